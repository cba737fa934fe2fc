package io.patchbay.store.replication.replica;

import org.jspecify.annotations.Nullable;

import java.util.Comparator;

/**
 * One version of a record.
 *
 * @param timestamp the hybrid logical clock time of the change
 * @param value {@code null} for a tombstone, or if the value is stored in the record's data map
 */
record RecordVersion(VersionDot dot, long timestamp, boolean isTombstone, byte @Nullable [] value) {
    /** The last-writer-wins order of concurrent versions, with the latest last. */
    static final Comparator<RecordVersion> BY_TIMESTAMP =
            Comparator.comparingLong(RecordVersion::timestamp).thenComparing(RecordVersion::dot);

    /** The timestamp that marks a change with the origin {@code CLEANUP}. */
    static final long CLEANUP_TIMESTAMP = Long.MIN_VALUE;

    /** Returns whether this is a removal that loses to every concurrent change. */
    boolean isCleanup() {
        return isTombstone && timestamp == CLEANUP_TIMESTAMP;
    }

    /** Returns whether this is a tombstone or has its value attached. */
    boolean isComplete() {
        return isTombstone || value != null;
    }

    RecordVersion withDot(VersionDot newDot) {
        return new RecordVersion(newDot, timestamp, isTombstone, value);
    }

    RecordVersion withValue(byte @Nullable [] newValue) {
        return new RecordVersion(dot, timestamp, isTombstone, newValue);
    }
}
