package io.patchbay.management.rest;

import io.patchbay.api.health.ReadyCheck;
import io.patchbay.api.http.HttpRequest;
import io.patchbay.api.http.HttpResponse;
import io.patchbay.api.http.HttpRoute;
import io.patchbay.management.rest.api.JsonResponse;
import io.patchbay.management.rest.api.LocalLogin;
import io.patchbay.support.plugin.PluginGuard;

import org.osgi.framework.Bundle;
import org.osgi.framework.BundleContext;
import org.osgi.framework.InvalidSyntaxException;
import org.osgi.framework.ServiceReference;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;
import org.osgi.service.component.annotations.ReferenceCardinality;
import org.osgi.service.component.annotations.ReferencePolicy;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BooleanSupplier;

/**
 * Readiness probe. Responds to {@code GET /ready} with 204 if every {@link ReadyCheck} passes,
 * otherwise with 503. Only clients on this host get the pending conditions, which can quote files.
 */
@Component(service = ReadyRoute.class)
public final class ReadyRoute implements HttpRoute {
    private static final Logger LOG = LoggerFactory.getLogger(ReadyRoute.class);
    private final Set<ReadyCheck> checks = ConcurrentHashMap.newKeySet();
    private final BooleanSupplier registeredChecksPass;

    @Activate
    public ReadyRoute(BundleContext bundle) {
        this(() -> registeredChecksPass(bundle));
    }

    ReadyRoute(BooleanSupplier registeredChecksPass) {
        this.registeredChecksPass = registeredChecksPass;
    }

    /**
     * Confirms readiness with the service registry, because a check may be bound here only after
     * its dependents are ready. Blocks while a check is being activated.
     */
    private static boolean registeredChecksPass(BundleContext bundle) {
        if (bundle.getBundle(0).getState() != Bundle.ACTIVE) {
            return false;
        }
        try {
            var references = bundle.getServiceReferences(ReadyCheck.class, null);
            return references.stream().allMatch(reference -> passes(bundle, reference))
                    && references.containsAll(bundle.getServiceReferences(ReadyCheck.class, null));
        } catch (InvalidSyntaxException e) {
            throw new IllegalStateException(e); // impossible without a filter
        }
    }

    private static boolean passes(BundleContext bundle, ServiceReference<ReadyCheck> reference) {
        ReadyCheck check = bundle.getService(reference);
        try {
            return check != null
                    && unmetCondition(PluginGuard.guard(ReadyCheck.class, check)).isEmpty();
        } finally {
            bundle.ungetService(reference);
        }
    }

    @Reference(cardinality = ReferenceCardinality.MULTIPLE, policy = ReferencePolicy.DYNAMIC)
    void bind(ReadyCheck check) {
        checks.add(PluginGuard.guard(ReadyCheck.class, check));
    }

    void unbind(ReadyCheck check) {
        checks.remove(PluginGuard.guard(ReadyCheck.class, check));
    }

    @Override
    public String path() {
        return "/ready";
    }

    @Override
    public CompletionStage<HttpResponse> handle(HttpRequest request) {
        return request.method().equals("GET")
                ? CompletableFuture.supplyAsync(
                        () -> readinessResponse(request), Thread::startVirtualThread)
                : CompletableFuture.completedStage(
                        HttpResponse.of(405).withHeader("allow", "GET, HEAD"));
    }

    private HttpResponse readinessResponse(HttpRequest request) {
        List<String> pending =
                checks.stream()
                        .map(ReadyRoute::unmetCondition)
                        .flatMap(Optional::stream)
                        .distinct()
                        .sorted()
                        .toList();
        if (pending.isEmpty() && !registeredChecksPass.getAsBoolean()) {
            pending = List.of("not all components have started");
        }
        var notReady = new LinkedHashMap<String, Object>();
        notReady.put("ready", false);
        notReady.put(
                "waitingFor",
                LocalLogin.isFromThisHost(request)
                        ? pending
                        : List.of("run 'patchbay status' on the node for the reasons"));
        return pending.isEmpty() ? HttpResponse.of(204) : JsonResponse.of(503, notReady);
    }

    /**
     * Runs one check. A check that throws counts as not ready and does not hide the results of the
     * others.
     */
    private static Optional<String> unmetCondition(ReadyCheck check) {
        try {
            return check.unmetCondition();
        } catch (RuntimeException e) {
            PluginGuard.logFailure(
                    LOG, "Readiness check failed; the router is not ready", check, e);
            return Optional.of(
                    PluginGuard.describe(check) + " (readiness check failed: " + e + ")");
        }
    }
}
