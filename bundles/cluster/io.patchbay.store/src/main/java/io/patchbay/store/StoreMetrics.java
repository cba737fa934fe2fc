package io.patchbay.store;

import io.patchbay.api.metrics.MetricSource.Sink;

/** Reports store metrics. */
final class StoreMetrics {
    private static final double NANOS_PER_SECOND = 1e9;

    private StoreMetrics() {}

    static void collect(DurableStore store, Sink sink) {
        var counters = store.counters();
        sink.gauge("patchbay_store_records", "Records in the store", store.recordCount());
        sink.gauge(
                "patchbay_store_records_bytes",
                "Approximate size of all records",
                store.liveBytes());
        sink.gauge(
                "patchbay_store_file_bytes", "Size of the database and its log", store.fileBytes());
        sink.gauge(
                "patchbay_store_corrupt_records",
                "Corrupt records, which are unreadable until they are written again",
                store.corruptCount());
        String backups = "patchbay_store_backups_total";
        String help = "Backups and restores that are `done` or have `failed`";
        sink.counter(backups, help, counters.backups.sum(), "outcome", "done");
        sink.counter(backups, help, counters.backupFailures.sum(), "outcome", "failed");
        sink.counter(
                "patchbay_store_commits_total", "Commits made durable", counters.commits.sum());
        sink.counter(
                "patchbay_store_commit_seconds_total",
                "Total commit latency, from submission until durable",
                counters.commitNanos.sum() / NANOS_PER_SECOND);
        sink.counter(
                "patchbay_store_changed_bytes_total",
                "Bytes of keys and values committed",
                counters.changedBytes.sum());
        sink.counter(
                "patchbay_store_disk_failures_total",
                "Times that the store became unwritable",
                counters.diskFailures.sum());
        sink.counter(
                "patchbay_store_overloaded_total",
                "Commits rejected because the write queue was full",
                counters.overloaded.sum());
        sink.gauge(
                "patchbay_store_write_queue_bytes", "Size of the write queue", store.queuedBytes());
        sink.counter(
                "patchbay_store_syncs_total",
                "Transactions, each of which syncs a group of commits",
                counters.syncs.sum());
        sink.counter(
                "patchbay_store_sync_seconds_total",
                "Time spent writing and syncing transactions",
                counters.syncNanos.sum() / NANOS_PER_SECOND);
    }
}
