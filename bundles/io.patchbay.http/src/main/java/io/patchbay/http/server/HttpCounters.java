package io.patchbay.http.server;

import io.patchbay.api.metrics.MetricSource.Sink;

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
        for (int i = 0; i < STATUS_CLASSES; i++) {
            responses[i] = new LongAdder();
        }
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

    void collect(Sink sink, String listener) {
        for (int i = 1; i < STATUS_CLASSES; i++) {
            sink.counter(
                    "patchbay_http_responses_total",
                    "HTTP responses",
                    (double) responses[i].sum(),
                    "listener",
                    listener,
                    "status",
                    i + "xx");
        }
        rejections.forEach(
                (status, count) ->
                        sink.counter(
                                "patchbay_http_requests_rejected_total",
                                "HTTP requests rejected by the listener without a"
                                        + " response from a route",
                                (double) count.sum(),
                                "listener",
                                listener,
                                "status",
                                status.toString()));
        sink.counter(
                "patchbay_http_timeouts_total",
                "HTTP connections closed after a request or response timeout",
                (double) timeouts.sum(),
                "listener",
                listener);
        sink.counter(
                "patchbay_http_responses_aborted_total",
                "HTTP responses aborted because the body publisher failed",
                (double) abortedResponses.sum(),
                "listener",
                listener);
        sink.counter(
                "patchbay_http_upgrades_total",
                "HTTP connections upgraded to another protocol",
                (double) upgrades.sum(),
                "listener",
                listener);
    }
}
