package io.patchbay.bridge;

import io.patchbay.api.metrics.MetricSource.Sink;
import io.patchbay.bridge.mapping.RunningMapping;
import io.patchbay.bridge.support.MappingStats;
import io.patchbay.support.metrics.ScopedSink;

/** Exports the metrics of bridge links and mappings. */
final class BridgeMetrics {
    private static final String PREFIX = "patchbay_bridge_";
    private static final double MILLIS_PER_SECOND = 1e3;

    private BridgeMetrics() {}

    static void collect(LinkAndMappingManager bridges, Sink target) {
        for (var link : bridges.links().entrySet()) {
            var sink = new ScopedSink(target, PREFIX, "link", link.getKey());
            boolean isUp = link.getValue().currentError().isEmpty();
            sink.gauge("link_up", "Whether the connection to the broker is healthy", isUp ? 1 : 0);
        }
        for (RunningMapping mapping : bridges.mappings()) {
            var sink = new ScopedSink(target, PREFIX, "mapping", mapping.spec().name());
            collectCounters(mapping, sink);
            collectReplies(mapping.stats, sink);
            collectGauges(mapping, sink);
            mapping.stats.deliveryDurations.collect(
                    sink,
                    "delivery_duration_seconds",
                    "Time from the publication of an event (resolution 1 ms), or the"
                            + " arrival of a record, until the destination accepted it");
        }
        for (String name : bridges.unstartedStatuses().keySet()) {
            collectHealth(false, new ScopedSink(target, PREFIX, "mapping", name));
        }
    }

    private static void collectHealth(boolean isUp, Sink sink) {
        sink.gauge("mapping_up", "Whether the mapping is healthy", isUp ? 1 : 0);
    }

    private static void collectCounters(RunningMapping mapping, Sink sink) {
        MappingStats stats = mapping.stats;
        sink.counter(
                "received_total",
                "Events and records received by the mapping",
                stats.received.sum());
        sink.counter(
                "recovered_total",
                "Events found in the queue on disk when it was opened",
                stats.recovered.sum());
        sink.counter(
                "returned_total",
                "Events and records left on disk, with the broker or to another node",
                stats.returned.sum());

        sink.counter(
                "delivered_total",
                "Events and records accepted by the destination",
                stats.delivered.sum());
        sink.counter(
                "retried_total",
                "Delivery attempts that failed with a retriable error",
                stats.retried.sum());
        sink.counter(
                "failed_total",
                "Events and records sent to the dead-letter queue",
                stats.failed.sum());
        sink.counter(
                "filtered_total",
                "Events and records excluded by the mapping's filter, and private events",
                stats.filtered.sum());
        sink.counter(
                "looped_total",
                "Events and records discarded by loop detection",
                stats.looped.sum());
        sink.counter(
                "lost_by_subscribers_total",
                "Events of an inbound mapping that subscribers on this node lost, per subscriber",
                stats.lostBySubscribers.sum());
        sink.counter(
                "failover_events_total",
                "Events taken over from the queues of failed nodes",
                stats.takenOver.sum());
        String help =
                "Events and records dropped, by reason: `full`, `expired`,"
                        + " `at_most_once`, `corrupt` (a lower bound), `unread` (lost at the"
                        + " broker) or `dead_letter_overflow` (the content of a dead letter above 24 MiB)";
        mapping.dropCounts()
                .forEach((reason, n) -> sink.counter("dropped_total", help, n, "reason", reason));
    }

    private static void collectReplies(MappingStats stats, Sink sink) {
        String help =
                "Replies to requests: `result`, `error`, or `failed` if none could be" + " sent";
        sink.counter("replies_total", help, stats.resultReplies.sum(), "outcome", "result");
        sink.counter("replies_total", help, stats.errorReplies.sum(), "outcome", "error");
        sink.counter("replies_total", help, stats.failedReplies.sum(), "outcome", "failed");
    }

    private static void collectGauges(RunningMapping mapping, Sink sink) {
        RunningMapping.QueueDepth depth = mapping.queueDepth();
        double age = RunningMapping.ageMillis(depth.oldestTimestamp()) / MILLIS_PER_SECOND;
        int deadLetters = mapping.deadLetters.size();
        boolean isUp = mapping.health().error().isEmpty();
        sink.gauge("queue_events", "Number of queued events", depth.size());
        sink.gauge("queue_bytes", "Size of the queued events, in bytes", depth.bytes());
        sink.gauge(
                "lag",
                "Records on the broker that the mapping has not consumed yet, if the"
                        + " connector reports them (Kafka does)",
                mapping.lag());
        sink.gauge("oldest_event_age_seconds", "Age of the oldest queued event, in seconds", age);
        sink.gauge("dead_letters", "Number of entries in the dead-letter queue", deadLetters);
        collectHealth(isUp, sink);

        var replication = mapping.context.replicator().status(mapping.dataId);
        sink.gauge(
                "unreplicated_bytes",
                "Queued bytes not yet replicated to another node",
                replication.unreplicatedBytes());
        String help = "Bytes held in the replica of another node's queue";
        replication
                .replicaBytes()
                .forEach((node, bytes) -> sink.gauge("replica_bytes", help, bytes, "node", node));
    }
}
