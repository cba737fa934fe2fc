package io.patchbay.bridge.kafka;

import java.util.ArrayDeque;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;

/**
 * Tracks the highest contiguous processed offset of a partition, so that a commit never skips an
 * unprocessed record. Not thread-safe.
 */
final class OffsetTracker {
    private final ArrayDeque<PendingRecord> pending = new ArrayDeque<>();
    private long committedOffset;
    private long committableOffset;

    private record PendingRecord(long offset, CompletableFuture<Void> done) {}

    OffsetTracker(long position) {
        this.committedOffset = position;
        this.committableOffset = position;
    }

    void add(long offset, CompletableFuture<Void> done) {
        pending.add(new PendingRecord(offset, done));
    }

    /** Returns the offset at which to resume after a restart. */
    long committableOffset() {
        while (!pending.isEmpty() && pending.getFirst().done().state() == Future.State.SUCCESS) {
            committableOffset = pending.removeFirst().offset() + 1;
        }
        return committableOffset;
    }

    boolean needsCommit() {
        return committableOffset() > committedOffset;
    }

    void markCommitted(long offset) {
        committedOffset = offset;
    }

    /** Returns whether the oldest unprocessed record is still in flight, as opposed to failed. */
    boolean hasPendingRecord() {
        committableOffset(); // removes the processed records
        return !pending.isEmpty() && !pending.getFirst().done().isDone();
    }
}
