package io.patchbay.management.rest;

import io.patchbay.api.health.ReadyCheck;
import io.patchbay.api.http.HttpRequest;
import io.patchbay.api.http.HttpResponse;
import io.patchbay.api.http.HttpRoute;

import org.osgi.framework.Bundle;
import org.osgi.framework.BundleContext;
import org.osgi.framework.InvalidSyntaxException;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;
import org.osgi.service.component.annotations.ReferenceCardinality;
import org.osgi.service.component.annotations.ReferencePolicy;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.IntPredicate;

/**
 * Readiness probe. Responds to {@code GET /ready} with 204 if every {@link ReadyCheck} passes,
 * otherwise with 503 and the pending conditions.
 */
@Component(property = HttpRoute.LISTENER + "=admin")
public final class ReadyRoute implements HttpRoute {
    private final Set<ReadyCheck> checks = ConcurrentHashMap.newKeySet();
    private final IntPredicate isComplete;

    @Activate
    public ReadyRoute(BundleContext bundle) {
        this(count -> isComplete(bundle, count));
    }

    /**
     * @param isComplete tests whether the given number of checks is all that there are
     */
    ReadyRoute(IntPredicate isComplete) {
        this.isComplete = isComplete;
    }

    /**
     * A check is registered before its dependents start, but may be bound here after they are
     * ready. Only counts the services, because getting one blocks while it is being activated.
     */
    private static boolean isComplete(BundleContext bundle, int count) {
        try {
            return bundle.getBundle(0).getState() == Bundle.ACTIVE
                    && bundle.getServiceReferences(ReadyCheck.class, null).size() == count;
        } catch (InvalidSyntaxException e) {
            throw new IllegalStateException(e); // impossible without a filter
        }
    }

    @Reference(cardinality = ReferenceCardinality.MULTIPLE, policy = ReferencePolicy.DYNAMIC)
    void bind(ReadyCheck check) {
        checks.add(check);
    }

    void unbind(ReadyCheck check) {
        checks.remove(check);
    }

    @Override
    public String path() {
        return "/ready";
    }

    @Override
    public CompletionStage<HttpResponse> handle(HttpRequest request) {
        return CompletableFuture.completedStage(
                ReadOnlyCheck.rejection(request).orElseGet(this::readinessResponse));
    }

    private HttpResponse readinessResponse() {
        List<ReadyCheck> evaluated = List.copyOf(checks);
        List<String> pending =
                evaluated.stream()
                        .map(ReadyRoute::waitingFor)
                        .flatMap(Optional::stream)
                        .sorted()
                        .toList();
        if (pending.isEmpty() && !isComplete.test(evaluated.size())) {
            pending = List.of("not all components have started");
        }
        var notReady = new LinkedHashMap<String, Object>();
        notReady.put("ready", false);
        notReady.put("waitingFor", pending);
        return pending.isEmpty() ? HttpResponse.of(204) : JsonResponse.of(503, notReady);
    }

    /**
     * Runs one check. A check that throws counts as not ready and does not hide the results of the
     * others.
     */
    private static Optional<String> waitingFor(ReadyCheck check) {
        try {
            return check.waitingFor();
        } catch (RuntimeException | LinkageError e) {
            return Optional.of(check.getClass().getName() + " (readiness check failed: " + e + ")");
        }
    }
}
