package io.patchbay.http.server;

import io.patchbay.api.metrics.MetricSource.Sink;
import io.patchbay.http.stream.RequestBodyBudget;
import io.patchbay.support.metrics.ScopedSink;

import java.util.Arrays;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.LongAdder;

/** The HTTP metrics of one listener. Thread-safe. */
final class HttpCounters {
    private static final int STATUS_CLASSES = 6;

    private final LongAdder[] responses = new LongAdder[STATUS_CLASSES];
    private final Map<Integer, LongAdder> rejections = new ConcurrentHashMap<>();
    private final LongAdder timeouts = new LongAdder();
    private final LongAdder upgrades = new LongAdder();
    private final LongAdder abortedResponses = new LongAdder();

    HttpCounters() {
        Arrays.setAll(responses, index -> new LongAdder());
    }

    void responded(int status) {
        responses[status / 100].increment();
    }

    /** Counts a request that the listener rejected or that a route did not respond to in time. */
    void rejected(int status) {
        rejections.computeIfAbsent(status, key -> new LongAdder()).increment();
    }

    void timedOut() {
        timeouts.increment();
    }

    /** Counts a response whose body ended prematurely. */
    void responseAborted() {
        abortedResponses.increment();
    }

    void upgraded() {
        upgrades.increment();
    }

    void collect(Sink sink, String listener, int connections, RequestBodyBudget budget) {
        var metrics = new ScopedSink(sink, "", "listener", listener);
        for (int i = 1; i < STATUS_CLASSES; i++) {
            metrics.counter(
                    "patchbay_http_responses_total",
                    "HTTP responses that were not cut off, by status class such as `2xx`. An event stream counts when it begins",
                    responses[i].sum(),
                    "status",
                    i + "xx");
        }
        for (var entry : rejections.entrySet()) {
            metrics.counter(
                    "patchbay_http_requests_rejected_total",
                    "HTTP requests that the listener rejected as malformed, too large or"
                            + " too slow",
                    entry.getValue().sum(),
                    "status",
                    entry.getKey().toString());
        }
        metrics.counter(
                "patchbay_http_timeouts_total",
                "HTTP connections closed after a request or response timeout",
                timeouts.sum());
        metrics.counter(
                "patchbay_http_responses_aborted_total",
                "HTTP responses that were cut off, because their source failed or the connection was closed",
                abortedResponses.sum());
        metrics.counter(
                "patchbay_http_upgrades_total",
                "HTTP connections upgraded to another protocol",
                upgrades.sum());
        metrics.gauge(
                "patchbay_http_connections",
                "Open connections, including upgraded ones",
                connections);
        metrics.gauge(
                "patchbay_http_body_memory_bytes",
                "Memory used by buffered request bodies",
                budget.used());
    }
}
