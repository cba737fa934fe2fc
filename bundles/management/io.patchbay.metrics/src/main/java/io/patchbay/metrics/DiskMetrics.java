package io.patchbay.metrics;

import io.patchbay.api.metrics.MetricSource;
import io.patchbay.support.disk.DamageReports;
import io.patchbay.support.disk.DataOwner;
import io.patchbay.support.disk.Disk;
import io.patchbay.support.disk.DiskUsage;
import io.patchbay.support.metrics.ScopedSink;

/** Exports the disk budget and the damage to journals, without accessing a disk. Thread-safe. */
final class DiskMetrics implements MetricSource {
    private static final String PREFIX = "patchbay_disk_";

    @Override
    public void collect(Sink target) {
        for (DiskUsage usage : Disk.usage()) {
            var sink = new ScopedSink(target, PREFIX, "disk", usage.disk());
            sink.gauge("free_bytes", "Free space of the file system", usage.freeBytes());
            sink.gauge(
                    "reserve_bytes", "Free space that is kept for the store", usage.reserveBytes());
            usage.realms().forEach(realm -> collectRealm(usage.disk(), realm, target));
        }
        for (DataOwner.Kind kind : DataOwner.Kind.values()) {
            DamageReports.Totals totals = DamageReports.totals(kind);
            var sink = new ScopedSink(target, PREFIX, "kind", kind.label());
            sink.counter(
                    "damage_incidents_total",
                    "Times that stored data was found corrupt or missing",
                    totals.incidents());
            sink.counter(
                    "damaged_bytes_total",
                    "Stored bytes that were found corrupt or missing",
                    totals.damagedBytes());
            sink.counter(
                    "repaired_bytes_total",
                    "Damaged bytes that were restored from another node",
                    totals.repairedBytes());
        }
    }

    private static void collectRealm(String disk, DiskUsage.Realm realm, Sink target) {
        var sink = new ScopedSink(target, PREFIX, "disk", disk, "realm", realm.uri());
        sink.gauge(
                "used_bytes",
                "Size of the realm's histories, queues, queue copies and dead letters",
                realm.usedBytes());
        sink.gauge(
                "share_bytes", "Size up to which the realm may currently grow", realm.shareBytes());
        sink.counter(
                "refused_total",
                "Events refused because the realm's share was full or the disk did not respond",
                realm.refusals());
    }
}
