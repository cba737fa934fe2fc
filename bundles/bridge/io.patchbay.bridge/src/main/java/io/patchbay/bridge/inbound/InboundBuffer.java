package io.patchbay.bridge.inbound;

import io.patchbay.api.bridge.Source;
import io.patchbay.bridge.support.BridgeThreads;
import io.patchbay.bridge.support.BufferAccount;
import io.patchbay.bridge.support.TurnQueue;
import io.patchbay.support.memory.MemoryPolicy;

import org.jspecify.annotations.Nullable;

import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;

/**
 * Counts the records that a source has delivered and that have no result yet, and pauses the source
 * while they exceed a limit in bytes. Thread-safe.
 */
final class InboundBuffer {
    /** The source is paused at this size, or when the budget is exhausted, and resumed at half. */
    static final long MAX_BYTES = MemoryPolicy.BRIDGE_INBOUND.bytes();

    private final BufferAccount memory = new BufferAccount("an inbound mapping");
    private final Queue<PendingRecord> arrivals = new ConcurrentLinkedQueue<>();
    private final AtomicBoolean isSignaling = new AtomicBoolean();
    private final TurnQueue.Turn turn = TurnQueue.INBOUND.newTurn(this::notifyAvailable);
    private final AtomicReference<@Nullable Runnable> refused = new AtomicReference<>();
    private long reservedBytes;
    private int count;
    private volatile @Nullable Source source;
    private volatile boolean isSourcePaused;
    private volatile boolean isFull;
    private volatile boolean isClosed;

    /** Sets the source to apply back-pressure to. It may already have delivered records. */
    void setSource(Source newSource) {
        source = newSource;
        signalSource();
    }

    /** Returns the added records that the publisher has not taken yet. */
    Queue<PendingRecord> arrivals() {
        return arrivals;
    }

    /** See {@link io.patchbay.api.bridge.RecordHandler#tryReserve}. */
    synchronized boolean tryReserve(long bytes, Runnable onAvailable) {
        memory.add(-reservedBytes);
        reservedBytes = 0;
        if (bytes == 0 || isClosed) {
            turn.stopWaiting();
            refused.set(null);
            return !isClosed;
        }
        refused.set(onAvailable); // first, because the turn can come at any time
        if (isFull || !memory.tryAdd(bytes, turn, false)) {
            return false;
        }
        refused.set(null);
        reservedBytes = bytes;
        return true;
    }

    /** Uses another thread, because the caller may hold the lock of another source. */
    private void notifyAvailable() {
        Runnable onAvailable = refused.getAndSet(null);
        if (onAvailable != null) {
            BridgeThreads.execute("bridge-memory", onAvailable);
        }
    }

    /**
     * Returns whether the source waits for memory for its next record. Takes the lock, because a
     * successful reservation also sets the callback for a moment.
     */
    synchronized boolean isRefusing() {
        return refused.get() != null;
    }

    TurnQueue.Turn turn() {
        return turn;
    }

    /** Adds a record, or returns false if the buffer is closed. */
    boolean add(PendingRecord record) {
        synchronized (this) {
            if (isClosed) {
                return false;
            }
            count++;
            long unreserved = record.memoryBytes - reservedBytes;
            reservedBytes = 0;
            charge(unreserved);
            arrivals.add(record);
        }
        signalSource();
        return true;
    }

    void remove(PendingRecord record) {
        synchronized (this) {
            count--;
            charge(-record.memoryBytes);
            if (isClosed && count == 0) {
                notifyAll();
            }
        }
        notifyAvailable();
        signalSource();
    }

    /** Resumes the source without waiting for the buffer to drain to half of its limit. */
    void resumeIfBelowLimit() {
        synchronized (this) {
            if (!isFull || memory.bytes() - reservedBytes >= memory.capacity(MAX_BYTES)) {
                return;
            }
            isFull = false;
        }
        notifyAvailable();
        signalSource();
    }

    private void charge(long bytes) {
        memory.add(bytes);
        long highWaterMark = memory.capacity(MAX_BYTES);
        long lowWaterMark = highWaterMark / 2;
        // Without the reservation, whose record a paused source might never deliver.
        long held = memory.bytes() - reservedBytes;
        if (held >= highWaterMark) {
            isFull = true;
        } else if (held < lowWaterMark) {
            isFull = false;
        }
    }

    /** Holds no lock, because the source has its own. One thread signals on behalf of all. */
    private void signalSource() {
        while (source != null && isFull() != isSourcePaused && !isSignaling.getAndSet(true)) {
            try {
                if (isFull() && !isSourcePaused) {
                    isSourcePaused = true;
                    source.pause();
                } else if (!isFull() && isSourcePaused) {
                    isSourcePaused = false;
                    source.resume();
                }
            } finally {
                isSignaling.set(false);
            }
        }
    }

    synchronized int count() {
        return count;
    }

    synchronized long bytes() {
        return memory.bytes();
    }

    boolean isFull() {
        return isFull || isClosed;
    }

    boolean isClosed() {
        return isClosed;
    }

    /** Rejects further records and pauses the source. */
    void close() {
        synchronized (this) {
            isClosed = true;
            tryReserve(0, () -> {});
        }
        signalSource();
    }

    /**
     * If closed, waits until the buffer is empty or the deadline has passed. Returns the number of
     * records that were waited for in vain.
     */
    synchronized long awaitEmpty(long deadlineNanos) throws InterruptedException {
        while (isClosed && count > 0 && deadlineNanos - System.nanoTime() > 0) {
            TimeUnit.NANOSECONDS.timedWait(this, deadlineNanos - System.nanoTime());
        }
        return isClosed ? count : 0;
    }
}
