package io.patchbay.store.replication;

import io.patchbay.store.replication.replica.ReplicaCounters;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.util.HashMap;
import java.util.Map;

/** Logs replication anomalies. Not thread-safe. */
final class AnomalyLogger {
    private static final Logger LOG = LoggerFactory.getLogger(AnomalyLogger.class);

    private final ReplicaCounters counters;
    private final Map<String, Long> loggedCounts = new HashMap<>();

    AnomalyLogger(ReplicaCounters counters) {
        this.counters = counters;
    }

    /** Logs the anomalies that have occurred since the last call. */
    void check() {
        logIfIncreased(
                counters.mismatches.sum(),
                "digest mismatch between replicas that have seen the same changes; repairing");
        logIfIncreased(
                counters.rollbacks.sum(),
                "peers have changes from this node that its store lacks, possibly"
                        + " after a rollback; requesting a full resync");
        logIfIncreased(
                counters.skewed.sum(),
                "received changes from a node whose clock is more than a minute ahead");
        logIfIncreased(
                counters.rejected.sum(), "rejected a node that was expelled from the cluster");
        logIfIncreased(
                counters.oversized.sum(),
                "records larger than half of message.limit.bytes were not replicated");
        logIfIncreased(
                counters.unreadable.sum(),
                "values could not be read; requesting them from other nodes");
    }

    private void logIfIncreased(long count, String message) {
        long previous = loggedCounts.getOrDefault(message, 0L);
        if (count > previous) {
            LOG.warn("Replication: {} ({} times so far)", message, count);
            loggedCounts.put(message, count);
        }
    }
}
