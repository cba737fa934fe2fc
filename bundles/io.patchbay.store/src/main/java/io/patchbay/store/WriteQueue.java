package io.patchbay.store;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;

/** The FIFO queue of the writer thread, bounded in bytes. Thread-safe. */
final class WriteQueue {
    /**
     * The size of a group commit: large enough to amortize an fsync, small enough not to delay it.
     */
    private static final long MAX_BATCH_BYTES = 4 << 20;

    private final ReentrantLock lock = new ReentrantLock();
    private final Condition changed = lock.newCondition();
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
    OfferResult offer(PendingCommit commit) {
        lock.lock();
        try {
            if (closed) {
                return OfferResult.CLOSED;
            }
            if (bytes > 0 && bytes + commit.estimatedHeapBytes() > limitBytes) {
                return OfferResult.FULL;
            }
            bytes += commit.estimatedHeapBytes();
            tasks.add(commit);
            changed.signal();
            return OfferResult.ACCEPTED;
        } finally {
            lock.unlock();
        }
    }

    /** Queues an exclusive task. Returns {@code false} if the queue is closed. */
    boolean offer(ExclusiveTask<?> task) {
        lock.lock();
        try {
            if (!closed) {
                tasks.add(task);
                changed.signal();
            }
            return !closed;
        } finally {
            lock.unlock();
        }
    }

    /**
     * Waits for tasks up to the timeout.
     *
     * @return one exclusive task or a batch of consecutive commits; empty on timeout or if the
     *     queue is closed and drained
     */
    List<StoreTask> take(long timeoutMillis) {
        lock.lock();
        try {
            long nanos = TimeUnit.MILLISECONDS.toNanos(timeoutMillis);
            while (tasks.isEmpty() && !closed && nanos > 0) {
                nanos = changed.awaitNanos(nanos);
            }
            return nextBatch();
        } catch (InterruptedException e) {
            throw new IllegalStateException("the store writer thread was interrupted", e);
        } finally {
            lock.unlock();
        }
    }

    private List<StoreTask> nextBatch() {
        var batch = new ArrayList<StoreTask>();
        long batchBytes = 0;
        while (!tasks.isEmpty() && batchBytes < MAX_BATCH_BYTES) {
            if (tasks.peek() instanceof ExclusiveTask<?> && !batch.isEmpty()) {
                break;
            }
            StoreTask next = tasks.remove();
            batch.add(next);
            if (!(next instanceof PendingCommit commit)) {
                break;
            }
            batchBytes += commit.estimatedHeapBytes();
        }
        bytes -= batchBytes;
        return batch;
    }

    /** Rejects further tasks. Queued tasks can still be taken. */
    void close() {
        lock.lock();
        try {
            closed = true;
            changed.signal();
        } finally {
            lock.unlock();
        }
    }

    boolean isTerminated() {
        lock.lock();
        try {
            return closed && tasks.isEmpty();
        } finally {
            lock.unlock();
        }
    }

    long bytes() {
        lock.lock();
        try {
            return bytes;
        } finally {
            lock.unlock();
        }
    }
}
