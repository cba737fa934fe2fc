package io.patchbay.store.replication.replica;

import io.patchbay.store.replication.replica.ReplicationMessage.Announcement;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.LongSupplier;

/**
 * Coalesces local changes into gossip announcements, and applies those of other nodes. An
 * announcement names the new dots, and includes the records if they are small and few nodes are
 * writing. Its size does not depend on the number of nodes.
 */
final class ChangeAnnouncer {
    /** Multiplied by the number of active writers, which limits the rate of the whole cluster. */
    private static final long INTERVAL_MS = 200;

    private static final long MAX_INTERVAL_MS = 5_000;
    private static final long ACTIVE_WRITER_MS = 2 * MAX_INTERVAL_MS;

    /** With more concurrent writers, receivers seldom have the context that the records require. */
    private static final int MAX_WRITERS_FOR_RECORDS = 4;

    private static final int MAX_RECORD_BYTES = 4096;
    private static final int MAX_RECORDS = 64;
    private static final int MAX_RANGES = 64;

    private final Replica replica;
    private final VersionedRecordStore store;
    private final LongSupplier millis;

    /** The time of the latest announcement of each other node. */
    private final Map<String, Long> writers = new HashMap<>();

    private CausalContext announced = CausalContext.EMPTY;
    private long lastAnnouncementMillis;

    ChangeAnnouncer(Replica replica) {
        this.replica = replica;
        this.store = replica.store;
        this.millis = replica.context.millis();
    }

    /** Marks all local changes as announced, because peers will learn of them from a status. */
    void skipPending() {
        announced = store.context();
    }

    /** Includes the dots of a rejected announcement in the next one. */
    void retry(Announcement rejected) {
        announced = announced.without(rejected.dots());
    }

    private LongRangeSet pendingNumbers() {
        ActorId self = replica.actor();
        return store.context().of(self).without(announced.of(self));
    }

    /** Returns the delay until an announcement is due, or {@link Long#MAX_VALUE} if none is. */
    long millisUntilDue() {
        if (pendingNumbers().isEmpty()) {
            return Long.MAX_VALUE;
        }
        long now = millis.getAsLong();
        writers.values().removeIf(time -> Math.abs(now - time) > ACTIVE_WRITER_MS);
        long interval = Math.min(MAX_INTERVAL_MS, INTERVAL_MS * (1 + writers.size()));
        return Math.max(0, interval - Math.abs(now - lastAnnouncementMillis));
    }

    /** Returns the announcement that is due, if any. */
    Optional<Announcement> poll() {
        if (millisUntilDue() > 0) {
            return Optional.empty();
        }
        LongRangeSet numbers = pendingNumbers();
        for (int excess = numbers.size() - MAX_RANGES; excess > 0; excess--) {
            numbers = numbers.without(LongRangeSet.of(numbers.first(0), numbers.last(0)));
        }
        CausalContext dots = CausalContext.EMPTY.with(replica.actor(), numbers);
        CausalContext base = store.context().without(dots);
        skipPending();
        lastAnnouncementMillis = millis.getAsLong();
        return Optional.of(
                new Announcement(replica.actor(), dots, base.fingerprint(), recordsSince(base)));
    }

    /** Returns the changed records, or {@code null} if receivers have to pull them. */
    private @Nullable List<RecordTransfer> recordsSince(CausalContext base) {
        Set<RecordKey> recordKeys = store.keysMissingFrom(base);
        if (writers.size() >= MAX_WRITERS_FOR_RECORDS
                || recordKeys.size() > MAX_RECORDS
                || store.isStale(base)) {
            return null;
        }
        var items = new ArrayList<RecordTransfer>();
        for (RecordKey recordKey : recordKeys) {
            RecordTransfer item = store.exportRecord(recordKey);
            if (item == null || PullCursor.estimateBytes(item) > MAX_RECORD_BYTES) {
                return null;
            }
            items.add(item);
        }
        int bytes = new ReplicaDataEncoder().writeRecords(items).toByteArray().length;
        return bytes > MAX_RECORD_BYTES ? null : items;
    }

    /** Applies an announcement if possible, and returns whether all its changes are now present. */
    boolean apply(Announcement announcement) {
        writers.put(announcement.actor().node(), millis.getAsLong());
        CausalContext dots = announcement.dots();
        if (store.context().covers(dots)) {
            return true;
        }
        List<RecordTransfer> items = announcement.items();
        // Merging requires the sender's context, which an equal fingerprint lets us reconstruct.
        if (items == null
                || store.context().without(dots).fingerprint() != announcement.baseFingerprint()) {
            return false;
        }
        CausalContext senderContext = store.context().with(dots);
        items.forEach(item -> store.merge(item, senderContext));
        store.mergeContext(dots);
        return true;
    }
}
