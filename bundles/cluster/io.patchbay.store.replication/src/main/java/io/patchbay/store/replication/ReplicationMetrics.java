package io.patchbay.store.replication;

import io.patchbay.api.metrics.MetricSource.Sink;
import io.patchbay.store.replication.replica.ReplicaCounters;
import io.patchbay.store.replication.replica.ReplicaState;
import io.patchbay.store.replication.replica.ReplicationAnomaly;
import io.patchbay.support.metrics.ScopedSink;

import java.util.Locale;

/** Reports replication metrics. */
final class ReplicationMetrics {
    private static final String EXCHANGED = "exchanged_total";
    private static final String EXCHANGED_HELP =
            "Records `written` on this node, `sent` unrequested, `served` on"
                    + " request, `merged` or `repaired`";
    private static final String ALARMS = "alarms_total";
    private static final String ALARMS_HELP = "Replication anomalies, by kind";

    private ReplicationMetrics() {}

    static void collect(ReplicationLifecycle replication, Sink target) {
        var sink = new ScopedSink(target, "patchbay_replication_");
        ReplicaState state = replication.state();
        sink.gauge("records", "Replicated records", state.records());
        String help = "Heap that records and tombstones count towards the quotas of their realms";
        replication
                .usage()
                .bytesByMap()
                .forEach((map, bytes) -> sink.gauge("charged_bytes", help, bytes, "map", map));
        sink.gauge(
                "tombstones",
                "Tombstones retained until all nodes have seen the deletion",
                state.tombstones());
        sink.gauge(
                "conflicts",
                "Records with concurrent versions that have not been overwritten since",
                state.conflicts());
        sink.gauge(
                "peers_ahead", "Peers with changes that are missing locally", state.peersAhead());
        sink.gauge("channels", "Open replication channels", replication.channels().size());
        replication.replicator().ifPresent(running -> collect(running.counters(), sink));
    }

    private static void collect(ReplicaCounters counters, Sink sink) {
        sink.counter(EXCHANGED, EXCHANGED_HELP, counters.written.sum(), "operation", "written");
        sink.counter(EXCHANGED, EXCHANGED_HELP, counters.merged.sum(), "operation", "merged");
        sink.counter(EXCHANGED, EXCHANGED_HELP, counters.pushed.sum(), "operation", "sent");
        sink.counter(EXCHANGED, EXCHANGED_HELP, counters.served.sum(), "operation", "served");
        sink.counter(EXCHANGED, EXCHANGED_HELP, counters.repaired.sum(), "operation", "repaired");
        sink.counter(
                "announcements_total",
                "Batches of changes spread by gossip",
                counters.announced.sum());
        sink.counter(
                "conflicts_detected_total",
                "Merges of concurrent versions that differ",
                counters.conflicts.sum());
        sink.counter("pulls_total", "Pulls started to fetch missing changes", counters.pulls.sum());
        sink.counter("pulls_aborted_total", "Pulls that were aborted", counters.pullsAborted.sum());
        sink.counter(
                "dropped_total",
                "Messages dropped because of a slow node, which later pulls what it missed",
                counters.dropped.sum());
        sink.counter(ALARMS, ALARMS_HELP, counters.malformed.sum(), "kind", "malformed");
        for (ReplicationAnomaly anomaly : ReplicationAnomaly.values()) {
            String kind = anomaly.name().toLowerCase(Locale.ROOT);
            sink.counter(ALARMS, ALARMS_HELP, counters.count(anomaly), "kind", kind);
        }
    }
}
