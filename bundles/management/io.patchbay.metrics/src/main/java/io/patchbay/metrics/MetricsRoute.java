package io.patchbay.metrics;

import io.patchbay.api.http.HttpRequest;
import io.patchbay.api.http.HttpResponse;
import io.patchbay.api.http.HttpRoute;
import io.patchbay.api.metrics.MetricSource;
import io.patchbay.spi.management.AdminAccess;
import io.patchbay.support.plugin.PluginGuard;
import io.patchbay.wamp.Uri;

import org.jspecify.annotations.Nullable;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;
import org.osgi.service.component.annotations.ReferenceCardinality;
import org.osgi.service.component.annotations.ReferencePolicy;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.UnaryOperator;

/**
 * Serves {@code GET /metrics} from all {@link MetricSource} services. Only a client that may call
 * {@code bondy.cluster.health}, which returns the same samples, gets the names of realms.
 *
 * <p>One scrape with names and one without run at a time, each on a separate thread; concurrent
 * requests share its result.
 */
@Component(service = MetricsRoute.class)
public final class MetricsRoute implements HttpRoute {
    private static final Logger LOG = LoggerFactory.getLogger(MetricsRoute.class);

    private static final Uri HEALTH_PROCEDURE = Uri.of("bondy.cluster.health");

    private final Set<MetricSource> sources = ConcurrentHashMap.newKeySet();
    private final Scraper withRealmNames = new Scraper(sink -> sink);
    private final Scraper withoutRealmNames = new Scraper(RealmHidingSink::new);
    private final AtomicReference<@Nullable AdminAccess> access = new AtomicReference<>();

    public MetricsRoute() {
        bind(new JvmMetrics());
        bind(new ProblemMetrics());
        bind(new DiskMetrics());
    }

    @Reference(cardinality = ReferenceCardinality.MULTIPLE, policy = ReferencePolicy.DYNAMIC)
    void bind(MetricSource source) {
        sources.add(PluginGuard.guard(MetricSource.class, source));
    }

    void unbind(MetricSource source) {
        sources.remove(PluginGuard.guard(MetricSource.class, source));
    }

    void setAccess(AdminAccess added) {
        access.set(added);
    }

    void unsetAccess(AdminAccess removed) {
        access.compareAndSet(removed, null);
    }

    @Override
    public String path() {
        return "/metrics";
    }

    @Override
    public CompletionStage<HttpResponse> handle(HttpRequest request) {
        if (!request.method().equals("GET")) {
            return CompletableFuture.completedStage(
                    HttpResponse.of(405).withHeader("allow", "GET, HEAD"));
        }
        AdminAccess current = access.get();
        return current == null
                ? withoutRealmNames.scrape()
                : current.mayCall(request, HEALTH_PROCEDURE)
                        .thenCompose(
                                isAllowed ->
                                        (isAllowed ? withRealmNames : withoutRealmNames).scrape());
    }

    private final class Scraper {
        private final UnaryOperator<MetricSource.Sink> filter;
        private final AtomicReference<@Nullable CompletableFuture<HttpResponse>> inFlight =
                new AtomicReference<>();

        Scraper(UnaryOperator<MetricSource.Sink> filter) {
            this.filter = filter;
        }

        CompletionStage<HttpResponse> scrape() {
            var result = new CompletableFuture<HttpResponse>();
            var existing = inFlight.compareAndExchange(null, result);
            if (existing != null) {
                return existing;
            }
            Thread.ofVirtual().name("metrics-scrape").start(() -> complete(result));
            return result;
        }

        private void complete(CompletableFuture<HttpResponse> result) {
            try {
                var sink = new PrometheusMetricSink();
                collect(filter.apply(sink));
                var response =
                        HttpResponse.of(200, PrometheusMetricSink.CONTENT_TYPE, sink.encode())
                                .withHeader("cache-control", "no-store");
                inFlight.set(null);
                result.complete(response);
            } finally {
                inFlight.compareAndSet(result, null);
                result.completeExceptionally(new IllegalStateException("the scrape failed"));
            }
        }
    }

    /** Reads all sources, which may block. */
    void collect(MetricSource.Sink sink) {
        for (MetricSource source : sources) {
            try {
                source.collect(sink);
            } catch (RuntimeException e) {
                PluginGuard.logFailure(
                        LOG, "Metric source failed; its metrics are incomplete", source, e);
            }
        }
    }
}
