package io.patchbay.eventlog;

import io.patchbay.api.bridge.Sink;
import io.patchbay.api.metrics.MetricSource;
import io.patchbay.spi.history.LogId;
import io.patchbay.support.metrics.ScopedSink;

import java.util.List;
import java.util.Map;
import java.util.function.LongSupplier;

/** The metrics of the logs, as of the last snapshots that their thread took. Thread-safe. */
final class LogMetrics implements MetricSource {
    private final LongSupplier expired;
    private volatile List<LogStatus> logs = List.of();
    private volatile Map<LogId, Subscriptions> subscriptions = Map.of();

    /** The number of durable subscriptions of a log, and their greatest lag. */
    record Subscriptions(long count, EventLog.Lag lag) {
        static final Subscriptions NONE = new Subscriptions(0, EventLog.Lag.UNKNOWN);
    }

    LogMetrics(LongSupplier expired) {
        this.expired = expired;
    }

    void setLogs(List<LogStatus> snapshot) {
        logs = snapshot;
    }

    void setSubscriptions(Map<LogId, Subscriptions> snapshot) {
        subscriptions = snapshot;
    }

    @Override
    public void collect(Sink sink) {
        sink.counter(
                "patchbay_history_subscriptions_expired_total",
                "Durable subscriptions that this node deleted because they were unused",
                expired.getAsLong());
        for (LogStatus log : logs) {
            LogId id = log.id();
            collect(
                    log,
                    subscriptions.getOrDefault(id, Subscriptions.NONE),
                    new ScopedSink(
                            sink,
                            "patchbay_history_",
                            "realm",
                            id.realm().toString(),
                            "rule",
                            id.uri().toString(),
                            "match",
                            id.match().wireName()));
        }
    }

    private static void collect(LogStatus log, Subscriptions durable, Sink sink) {
        sink.gauge("events", "Events of all nodes in this node's copy of the log", log.events());
        sink.gauge("bytes", "Size of those events in bytes", log.bytes());
        sink.counter(
                "appended_total",
                "Events published on this node and written to the log",
                log.appended());
        sink.counter(
                "unreplicated_total",
                "Events that no other member had confirmed when they were acknowledged",
                log.unreplicated());
        sink.counter(
                "write_failures_total",
                "Events that could not be written to the log",
                log.writeFailures());
        sink.counter("gaps_total", "Reads that failed because the log lacks events", log.gaps());
        sink.gauge("subscriptions", "Durable subscriptions of the log", durable.count);
        sink.gauge(
                "subscription_lag_events",
                "Most events after the position of a durable subscription",
                durable.lag.events());
        sink.gauge(
                "subscription_lag_seconds",
                "Age of the oldest event that a durable subscription has not acknowledged",
                durable.lag.millis() / 1000.0);
    }
}
