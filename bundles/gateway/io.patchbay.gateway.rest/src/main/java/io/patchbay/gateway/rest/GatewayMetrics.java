package io.patchbay.gateway.rest;

import io.patchbay.api.http.HttpExchange;
import io.patchbay.api.http.HttpResponse;
import io.patchbay.api.metrics.MetricSource.Sink;
import io.patchbay.gateway.rest.spec.ApiOperation;
import io.patchbay.gateway.rest.spec.ApiResource;
import io.patchbay.support.metrics.LatencyHistogramFamily;

import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.LongAdder;

/** Response counts per API and request durations per route. Thread-safe. */
final class GatewayMetrics {
    private static final int STATUS_CLASSES = 6;

    private final Map<String, ApiCounters> countersByApi = new ConcurrentHashMap<>();

    private final LatencyHistogramFamily durations =
            new LatencyHistogramFamily(
                    "patchbay_gateway_request_duration_seconds",
                    "Time from the start of an API operation to its response headers;"
                            + " `route` is the path in the specification",
                    List.of("api", "route"),
                    List.of("method", "status"));

    private static final class ApiCounters {
        private final LongAdder[] responses = new LongAdder[STATUS_CLASSES];
        private final LongAdder aborted = new LongAdder();

        ApiCounters() {
            Arrays.setAll(responses, index -> new LongAdder());
        }
    }

    private ApiCounters countersFor(String api) {
        return countersByApi.computeIfAbsent(api, key -> new ApiCounters());
    }

    /**
     * Counts a response when it has ended. An event stream normally ends when the client leaves.
     */
    void recordResponse(String api, HttpResponse response, HttpExchange exchange) {
        ApiCounters counters = countersFor(api);
        LongAdder sent = counters.responses[Math.min(response.status() / 100, STATUS_CLASSES - 1)];
        if (response.stream().isPresent() && response.isEventStream()) {
            sent.increment();
        } else {
            exchange.onEnd(() -> (exchange.isAborted() ? counters.aborted : sent).increment());
        }
    }

    void recordDuration(ApiOperation operation, int status, long nanos) {
        ApiResource resource = operation.resource();
        List<String> labels =
                List.of(
                        resource.version().api(),
                        resource.path(),
                        operation.method(),
                        Integer.toString(status));
        durations.record(labels, nanos);
    }

    /** Reports the metrics, after removing those of deleted APIs. */
    void collect(Sink sink, Set<String> apis) {
        durations.collect(sink, apis::contains);
        countersByApi.keySet().retainAll(apis);
        countersByApi.forEach((api, counters) -> collect(sink, api, counters));
    }

    private static void collect(Sink sink, String api, ApiCounters counters) {
        for (int i = 2; i < STATUS_CLASSES; i++) {
            collect(sink, api, i + "xx", counters.responses[i]);
        }
        collect(sink, api, "aborted", counters.aborted);
    }

    private static void collect(Sink sink, String api, String status, LongAdder count) {
        sink.counter(
                "patchbay_gateway_responses_total",
                "Gateway responses by API and status class, or `aborted` if the client did not get all of it",
                count.doubleValue(),
                "api",
                api,
                "status",
                status);
    }
}
