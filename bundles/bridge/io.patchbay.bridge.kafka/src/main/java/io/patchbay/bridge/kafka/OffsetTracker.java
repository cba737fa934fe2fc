package io.patchbay.bridge.kafka;

import java.util.ArrayDeque;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.stream.Stream;

/**
 * Tracks the highest contiguous processed offset of a partition, so that a commit never skips an
 * unprocessed record. Not thread-safe.
 */
final class OffsetTracker {
    private static final int MIN_COMPACT_SIZE = 1024;

    private final ArrayDeque<PendingRecord> pending = new ArrayDeque<>();
    private int compactAtSize = MIN_COMPACT_SIZE;
    private long committedOffset = -1;
    private long nextOffset;

    private record PendingRecord(long offset, CompletableFuture<Void> done) {
        boolean isProcessed() {
            return done.state() == Future.State.SUCCESS;
        }
    }

    /** Sets the consumer's position. All records before it must have been added. */
    void setPosition(long position) {
        nextOffset = position;
    }

    void add(long offset, CompletableFuture<Void> done) {
        pending.add(new PendingRecord(offset, done));
        nextOffset = offset + 1;
        if (pending.size() >= compactAtSize) {
            // Processed records must not accumulate behind one that is being retried.
            pending.removeIf(PendingRecord::isProcessed);
            compactAtSize = Math.max(MIN_COMPACT_SIZE, 2 * pending.size());
        }
    }

    /** Returns the offset at which to resume after a restart. */
    long committableOffset() {
        while (!pending.isEmpty() && pending.getFirst().isProcessed()) {
            pending.removeFirst();
        }
        return pending.isEmpty() ? nextOffset : pending.getFirst().offset();
    }

    /** Also true while a record waits, because a commit shows that the partition is still owned. */
    boolean needsCommit() {
        return committableOffset() != committedOffset || hasPendingRecord();
    }

    /** Returns the results that have not arrived. */
    Stream<CompletableFuture<Void>> unfinished() {
        return pending.stream().map(PendingRecord::done).filter(done -> !done.isDone());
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
