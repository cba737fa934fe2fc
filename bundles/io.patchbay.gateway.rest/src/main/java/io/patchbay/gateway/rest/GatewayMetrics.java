package io.patchbay.gateway.rest;

import io.patchbay.api.metrics.MetricSource.Sink;

import java.util.Arrays;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.LongAdder;

/** Response counts by status class and total request duration, per API. Thread-safe. */
final class GatewayMetrics {
    private static final int STATUS_CLASSES = 6;

    private final Map<String, ApiCounters> countersByApi = new ConcurrentHashMap<>();

    private static final class ApiCounters {
        private final LongAdder[] responses = new LongAdder[STATUS_CLASSES];
        private final LongAdder nanos = new LongAdder();

        ApiCounters() {
            Arrays.setAll(responses, index -> new LongAdder());
        }
    }

    private ApiCounters countersFor(String api) {
        return countersByApi.computeIfAbsent(api, key -> new ApiCounters());
    }

    void recordResponse(String api, int status) {
        countersFor(api).responses[Math.min(status / 100, STATUS_CLASSES - 1)].increment();
    }

    void recordDuration(String api, long nanos) {
        countersFor(api).nanos.add(nanos);
    }

    void collect(Sink sink) {
        countersByApi.forEach((api, counters) -> collect(sink, api, counters));
    }

    private static void collect(Sink sink, String api, ApiCounters counters) {
        for (int i = 2; i < STATUS_CLASSES; i++) {
            String[] labels = {"api", api, "status", i + "xx"};
            sink.counter(
                    "patchbay_gateway_responses_total",
                    "Gateway responses by API and status class",
                    counters.responses[i].doubleValue(),
                    labels);
        }
        sink.counter(
                "patchbay_gateway_request_duration_seconds_total",
                "Total request processing time by API, in seconds",
                counters.nanos.sum() / 1e9,
                "api",
                api);
    }
}
