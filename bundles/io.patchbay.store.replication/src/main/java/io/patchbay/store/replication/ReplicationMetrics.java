package io.patchbay.store.replication;

import io.patchbay.api.metrics.MetricSource.Sink;
import io.patchbay.store.replication.replica.ReplicaCounters;

/** Reports replication metrics. */
final class ReplicationMetrics {
    private static final String EXCHANGED = "patchbay_replication_exchanged_total";
    private static final String EXCHANGED_HELP = "Records exchanged with other nodes";
    private static final String ALARMS = "patchbay_replication_alarms_total";
    private static final String ALARMS_HELP = "Replication anomalies detected";

    private final Sink sink;

    private ReplicationMetrics(Sink sink) {
        this.sink = sink;
    }

    static void collect(ReplicationLifecycle replication, Sink sink) {
        var metrics = new ReplicationMetrics(sink);
        metrics.collectState(replication.state());
        metrics.collectChannels(replication.channels());
        replication.replicator().ifPresent(running -> metrics.collectCounters(running.counters()));
    }

    private void collectState(ReplicaState state) {
        sink.gauge("patchbay_replication_records", "Replicated records", state.records());
        sink.gauge(
                "patchbay_replication_tombstones",
                "Tombstones retained until all nodes have seen the deletion",
                state.tombstones());
        sink.gauge(
                "patchbay_replication_conflicts",
                "Records with concurrent versions that have not been overwritten since",
                state.conflicts());
        sink.gauge(
                "patchbay_replication_peers_ahead",
                "Peers with changes that are missing locally",
                state.peersAhead());
    }

    private void collectChannels(ReplicationChannels channels) {
        sink.gauge("patchbay_replication_channels", "Open replication channels", channels.size());
        sink.counter(
                "patchbay_replication_dropped_total",
                "Messages dropped because of a slow peer, which later pulls what it missed",
                channels.dropped());
        alarm("malformed", channels.malformed());
    }

    private void collectCounters(ReplicaCounters counters) {
        records("written", counters.written.sum());
        records("merged", counters.merged.sum());
        records("sent", counters.pushed.sum());
        records("served", counters.served.sum());
        records("repaired", counters.repaired.sum());
        sink.counter(
                "patchbay_replication_pulls_total",
                "Pulls started to fetch missing changes",
                counters.pulls.sum());
        sink.counter(
                "patchbay_replication_pulls_aborted_total",
                "Pulls that were aborted",
                counters.pullsAborted.sum());
        alarm("mismatch", counters.mismatches.sum());
        alarm("rollback", counters.rollbacks.sum());
        alarm("clock_skew", counters.skewed.sum());
        alarm("expelled", counters.rejected.sum());
        alarm("oversized", counters.oversized.sum());
        alarm("unreadable", counters.unreadable.sum());
    }

    private void records(String operation, long count) {
        sink.counter(EXCHANGED, EXCHANGED_HELP, count, "operation", operation);
    }

    private void alarm(String kind, long count) {
        sink.counter(ALARMS, ALARMS_HELP, count, "kind", kind);
    }
}
