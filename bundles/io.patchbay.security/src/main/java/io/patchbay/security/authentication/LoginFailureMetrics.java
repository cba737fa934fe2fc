package io.patchbay.security.authentication;

import io.patchbay.api.metrics.MetricSource;

import java.util.concurrent.atomic.LongAdder;

/** Counters for failed and throttled logins. Thread-safe. */
final class LoginFailureMetrics {
    final LongAdder failed = new LongAdder();
    final LongAdder throttledByAddress = new LongAdder();
    final LongAdder throttledByAuthid = new LongAdder();

    void collect(MetricSource.Sink sink) {
        sink.counter("patchbay_logins_failed_total", "Failed login attempts", failed.sum());
        String throttled = "patchbay_logins_throttled_total";
        String help =
                "Login attempts rejected because of too many earlier failures of the"
                        + " `address` or `authid`";
        sink.counter(throttled, help, throttledByAddress.sum(), "scope", "address");
        sink.counter(throttled, help, throttledByAuthid.sum(), "scope", "authid");
    }
}
