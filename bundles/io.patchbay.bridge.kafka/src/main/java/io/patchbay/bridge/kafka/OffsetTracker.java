package io.patchbay.bridge.kafka;

import java.util.ArrayDeque;
import java.util.concurrent.CompletableFuture;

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
        while (!pending.isEmpty()) {
            PendingRecord first = pending.getFirst();
            if (!first.done().isDone() || first.done().isCompletedExceptionally()) {
                break;
            }
            committableOffset = first.offset() + 1;
            pending.removeFirst();
        }
        return committableOffset;
    }

    boolean needsCommit() {
        return committableOffset() > committedOffset;
    }

    OffsetTracker markCommitted(long offset) {
        committedOffset = offset;
        return this;
    }

    /** Returns whether the oldest unprocessed record is still in flight, as opposed to failed. */
    boolean hasPendingRecord() {
        return committableOffset() >= 0
                && !pending.isEmpty()
                && !pending.getFirst().done().isDone();
    }
}
