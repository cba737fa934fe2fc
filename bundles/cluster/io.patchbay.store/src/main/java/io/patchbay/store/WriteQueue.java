package io.patchbay.store;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.TimeUnit;

/** The FIFO queue of the writer thread, bounded in bytes. Thread-safe. */
final class WriteQueue {
    /**
     * The size of a group commit: large enough to amortize an fsync, small enough not to delay it.
     */
    private static final long MAX_BATCH_BYTES = 4 << 20;

    private final Queue<StoreTask> tasks = new ArrayDeque<>();
    private volatile long limitBytes;
    private long bytes;
    private boolean closed;

    WriteQueue(long limitBytes) {
        this.limitBytes = limitBytes;
    }

    void setLimit(long limitBytes) {
        this.limitBytes = limitBytes;
    }

    /** The result of offering a commit. */
    enum OfferResult {
        ACCEPTED,
        FULL,
        CLOSED
    }

    /**
     * Queues a commit. One that exceeds the limit by itself is accepted if no other commit is
     * queued.
     */
    synchronized OfferResult offer(PendingCommit commit) {
        if (closed) {
            return OfferResult.CLOSED;
        }
        if (bytes > 0 && bytes + commit.estimatedHeapBytes() > limitBytes) {
            return OfferResult.FULL;
        }
        bytes += commit.estimatedHeapBytes();
        tasks.add(commit);
        notifyAll();
        return OfferResult.ACCEPTED;
    }

    /** Queues an exclusive task. Returns {@code false} if the queue is closed. */
    synchronized boolean offer(ExclusiveTask<?> task) {
        if (!closed) {
            tasks.add(task);
            notifyAll();
        }
        return !closed;
    }

    /**
     * Waits for tasks up to the timeout.
     *
     * @return one exclusive task or a batch of consecutive commits; empty on timeout or if the
     *     queue is closed and drained
     */
    synchronized List<StoreTask> take(long timeoutMillis) {
        long deadline = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(timeoutMillis);
        try {
            while (tasks.isEmpty() && !closed && deadline - System.nanoTime() > 0) {
                TimeUnit.NANOSECONDS.timedWait(this, deadline - System.nanoTime());
            }
        } catch (InterruptedException e) {
            throw new IllegalStateException("the store writer thread was interrupted", e);
        }
        return nextBatch();
    }

    private List<StoreTask> nextBatch() {
        if (tasks.peek() instanceof ExclusiveTask<?>) {
            return List.of(tasks.remove());
        }
        var batch = new ArrayList<StoreTask>();
        long batchBytes = 0;
        while (batchBytes < MAX_BATCH_BYTES && tasks.peek() instanceof PendingCommit commit) {
            batch.add(tasks.remove());
            batchBytes += commit.estimatedHeapBytes();
        }
        bytes -= batchBytes;
        return batch;
    }

    /** Rejects further tasks. Queued tasks can still be taken. */
    synchronized void close() {
        closed = true;
        notifyAll();
    }

    synchronized boolean isTerminated() {
        return closed && tasks.isEmpty();
    }

    synchronized long bytes() {
        return bytes;
    }
}
