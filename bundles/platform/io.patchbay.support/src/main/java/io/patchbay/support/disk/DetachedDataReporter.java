package io.patchbay.support.disk;

import io.patchbay.support.disk.DataCatalog.Detached;
import io.patchbay.support.disk.DataCatalog.Layout;
import io.patchbay.support.health.ProblemKind;
import io.patchbay.support.health.ProblemReporter;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.time.InstantSource;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Makes the detached data of a {@link DataCatalog} visible: in its listing, in the log, as a
 * problem and in the budget of the disk. Guarded by the lock of the catalog, except for {@link
 * #listed}.
 */
final class DetachedDataReporter implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(DataCatalog.class);

    private final String scope;
    private final Layout layout;
    private final Purges purges;
    private final InstantSource clock;
    private final ProblemReporter problems = new ProblemReporter();
    private volatile Map<String, Detached> detached = Map.of();

    /** Open while detached data is charged to its budget. */
    private @Nullable Disk disk;

    DetachedDataReporter(String scope, Layout layout, Purges purges, InstantSource clock) {
        this.scope = scope;
        this.layout = layout;
        this.purges = purges;
        this.clock = clock;
    }

    /** Returns the last report by {@link Detached#id}. Does not block. */
    Map<String, Detached> listed() {
        return detached;
    }

    /** Replaces the report. Leaves out the entries that have yet to be measured. */
    void report(List<CatalogEntry> detachedEntries) {
        var listed = new HashMap<String, Detached>();
        for (CatalogEntry entry : detachedEntries) {
            if (entry.bytes >= 0 || entry.hasFailed) {
                Detached data = toDetached(entry);
                listed.put(data.id(), data);
                if (!detached.containsKey(data.id())) {
                    LOG.warn(
                            "Detached {}, because {}; keeping its {} bytes until {}",
                            entry.describe(scope),
                            data.isPurged()
                                    ? "it has events from after its purge"
                                    : "its owner is missing",
                            data.bytes(),
                            data.deadline());
                }
            }
        }
        setDetached(listed);
        // One problem for all, because the administrators of realms control their number.
        problems.replaceAll(
                ProblemKind.DATA_DETACHED,
                listed.isEmpty() ? Map.of() : Map.of(scope, summarize(listed.values())));
    }

    private Detached toDetached(CatalogEntry entry) {
        return new Detached(
                scope + "." + entry.id,
                List.copyOf(entry.kinds),
                entry.realm,
                entry.owner,
                Math.max(0, entry.bytes),
                clock.instant().plus(DataCatalog.GRACE_PERIOD).minusMillis(entry.detachedMillis),
                purges.isPurged(entry.id) || purges.hasNewPurge(entry));
    }

    private static String summarize(Collection<Detached> listed) {
        Detached next = listed.stream().min(Comparator.comparing(Detached::deadline)).orElseThrow();
        return "%d detached; the next to be deleted is %s of %s"
                .formatted(listed.size(), next.id(), (next.realm() + " " + next.owner()).strip());
    }

    /** Charges the realms, which could otherwise exceed their share by renaming their rules. */
    private void setDetached(Map<String, Detached> listed) {
        if (listed.isEmpty() && detached.isEmpty()) {
            return;
        }
        Disk opened = disk;
        if (opened == null) {
            opened = Disk.open(layout.roots().getFirst());
            disk = opened;
        }
        opened.budget().replaceCharges(chargesOf(detached), chargesOf(listed));
        detached = listed;
        if (listed.isEmpty()) {
            opened.close();
            disk = null;
        }
    }

    private static Map<DataOwner, Long> chargesOf(Map<String, Detached> listed) {
        var charges = new HashMap<DataOwner, Long>();
        for (Detached data : listed.values()) {
            if (!data.realm().isEmpty() && !data.kinds().isEmpty()) {
                charges.put(
                        new DataOwner(data.kinds().getFirst(), data.realm(), data.id()),
                        data.bytes());
            }
        }
        return charges;
    }

    /** Withdraws the report. */
    @Override
    public void close() {
        setDetached(Map.of());
        problems.close();
    }
}
