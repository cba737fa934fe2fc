package io.patchbay.metrics;

import io.patchbay.api.http.HttpRequest;
import io.patchbay.api.http.HttpResponse;
import io.patchbay.api.http.HttpRoute;
import io.patchbay.api.metrics.MetricSource;
import io.patchbay.support.plugin.PluginGuard;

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

/**
 * Serves {@code GET /metrics} from all {@link MetricSource} services. One scrape runs at a time, on
 * a separate thread; concurrent requests share its result.
 */
@Component(service = MetricsRoute.class)
public final class MetricsRoute implements HttpRoute {
    private static final Logger LOG = LoggerFactory.getLogger(MetricsRoute.class);

    private final Set<MetricSource> sources = ConcurrentHashMap.newKeySet();
    private final AtomicReference<@Nullable CompletableFuture<HttpResponse>> inFlight =
            new AtomicReference<>();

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
        var result = new CompletableFuture<HttpResponse>();
        var existing = inFlight.compareAndExchange(null, result);
        if (existing != null) {
            return existing;
        }
        Thread.ofVirtual().name("metrics-scrape").start(() -> scrape(result));
        return result;
    }

    private void scrape(CompletableFuture<HttpResponse> result) {
        try {
            var sink = new PrometheusMetricSink();
            collect(sink);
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
