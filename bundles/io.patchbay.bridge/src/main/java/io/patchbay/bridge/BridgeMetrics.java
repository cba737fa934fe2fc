package io.patchbay.bridge;

import io.patchbay.api.metrics.MetricSource.Sink;
import io.patchbay.bridge.failover.QueueReplicator;
import io.patchbay.bridge.mapping.RunningMapping;
import io.patchbay.bridge.support.MappingStats;

import java.util.Map;
import java.util.concurrent.atomic.LongAdder;

/** Exports the metrics of bridge links and mappings. */
final class BridgeMetrics {
    private static final double MILLIS_PER_SECOND = 1e3;

    private BridgeMetrics() {}

    static void collect(LinkAndMappingManager bridges, Sink sink) {
        bridges.mappings().forEach(mapping -> collect(mapping, sink));
        bridges.links()
                .forEach(
                        (name, link) ->
                                sink.gauge(
                                        "patchbay_bridge_link_up",
                                        "Whether the connection to the broker is healthy",
                                        link.currentError().isEmpty() ? 1 : 0,
                                        "link",
                                        name));
    }

    private static void collect(RunningMapping mapping, Sink sink) {
        String name = mapping.spec().name();
        MappingStats stats = mapping.stats;
        counter(
                sink,
                "patchbay_bridge_received_total",
                "Events and records received by the mapping",
                stats.received,
                name);
        counter(
                sink,
                "patchbay_bridge_delivered_total",
                "Events and records accepted by the destination",
                stats.delivered,
                name);
        counter(
                sink,
                "patchbay_bridge_retried_total",
                "Delivery attempts that failed with a retriable error",
                stats.retried,
                name);
        counter(
                sink,
                "patchbay_bridge_failed_total",
                "Events and records sent to the dead-letter queue",
                stats.failed,
                name);
        counter(
                sink,
                "patchbay_bridge_filtered_total",
                "Events and records excluded by the mapping's filter",
                stats.filtered,
                name);
        counter(
                sink,
                "patchbay_bridge_looped_total",
                "Events and records discarded by loop detection",
                stats.looped,
                name);
        Map.of(
                        "full", stats.droppedFull,
                        "expired", stats.droppedExpired,
                        "at_most_once", stats.droppedAtMostOnce)
                .forEach((reason, count) -> dropped(sink, name, reason, count.sum()));
        dropped(sink, name, "dead_letter_overflow", mapping.deadLetters.dropped());
        RunningMapping.QueueDepth depth = mapping.queueDepth();
        gauge(sink, "patchbay_bridge_queue_events", "Number of queued events", depth.size(), name);
        gauge(
                sink,
                "patchbay_bridge_queue_bytes",
                "Size of the queued events, in bytes",
                depth.bytes(),
                name);
        gauge(
                sink,
                "patchbay_bridge_lag",
                "Records on the broker that the mapping has not consumed yet",
                mapping.lag(),
                name);
        double age = RunningMapping.ageMillis(depth.oldestTimestamp()) / MILLIS_PER_SECOND;
        gauge(
                sink,
                "patchbay_bridge_oldest_event_age_seconds",
                "Age of the oldest queued event, in seconds",
                age,
                name);
        gauge(
                sink,
                "patchbay_bridge_dead_letters",
                "Number of entries in the dead-letter queue",
                mapping.deadLetters.size(),
                name);
        counter(
                sink,
                "patchbay_bridge_failover_events_total",
                "Events taken over from the queues of failed nodes",
                stats.takenOver,
                name);
        QueueReplicator.ReplicationStatus replication = mapping.context.replicator().status(name);
        gauge(
                sink,
                "patchbay_bridge_unreplicated_bytes",
                "Queued bytes not yet replicated to another node",
                replication.unreplicatedBytes(),
                name);
        replication
                .replicaBytes()
                .forEach(
                        (node, bytes) ->
                                sink.gauge(
                                        "patchbay_bridge_replica_bytes",
                                        "Bytes held in the replica of another node's queue",
                                        bytes,
                                        "mapping",
                                        name,
                                        "node",
                                        node));
        double isUp = mapping.currentError().isEmpty() ? 1 : 0;
        gauge(sink, "patchbay_bridge_mapping_up", "Whether the mapping is healthy", isUp, name);
    }

    private static void counter(
            Sink sink, String name, String help, LongAdder count, String mapping) {
        sink.counter(name, help, count.sum(), "mapping", mapping);
    }

    private static void gauge(Sink sink, String name, String help, double value, String mapping) {
        sink.gauge(name, help, value, "mapping", mapping);
    }

    private static void dropped(Sink sink, String mapping, String reason, double count) {
        sink.counter(
                "patchbay_bridge_dropped_total",
                "Events and records dropped, by reason",
                count,
                "mapping",
                mapping,
                "reason",
                reason);
    }
}
