package io.patchbay.bridge.inbound;

import io.patchbay.api.bridge.Source;
import io.patchbay.bridge.support.BufferAccount;
import io.patchbay.support.memory.MemoryPolicy;

import org.jspecify.annotations.Nullable;

import java.util.concurrent.TimeUnit;

/**
 * Counts the records that a source has delivered and that have no result yet, and pauses the source
 * while they exceed a limit in bytes. Thread-safe.
 */
final class InboundBuffer {
    /** The source is paused at this size, or when the budget is exhausted, and resumed at half. */
    static final long MAX_BYTES = MemoryPolicy.BRIDGE_INBOUND.bytes();

    private final BufferAccount memory = new BufferAccount("an inbound mapping");
    private @Nullable Source source;
    private int count;
    private boolean isSourcePaused;
    private volatile boolean isFull;
    private volatile boolean isClosed;

    /** Sets the source to apply back-pressure to. It may already have delivered records. */
    synchronized void setSource(Source newSource) {
        source = newSource;
        updateBackPressure();
    }

    /** Adds a record and runs the action atomically, or returns false if the buffer is closed. */
    synchronized boolean add(long bytes, Runnable action) {
        if (isClosed) {
            return false;
        }
        count++;
        memory.add(bytes);
        action.run();
        updateBackPressure();
        return true;
    }

    synchronized void remove(long bytes) {
        count--;
        memory.add(-bytes);
        if (isClosed && count == 0) {
            notifyAll();
        }
        updateBackPressure();
    }

    private void updateBackPressure() {
        isFull = isClosed || memory.bytes() >= memory.capacity(MAX_BYTES) / (isFull ? 2 : 1);
        if (source != null && isFull != isSourcePaused) {
            isSourcePaused = isFull;
            if (isFull) {
                source.pause();
            } else {
                source.resume();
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
        return isFull;
    }

    boolean isClosed() {
        return isClosed;
    }

    /** Rejects further records and pauses the source. */
    synchronized void close() {
        isClosed = true;
        updateBackPressure();
    }

    /** If closed, waits until the buffer is empty or the deadline has passed. */
    synchronized void awaitEmpty(long deadlineNanos) throws InterruptedException {
        while (isClosed && count > 0 && deadlineNanos - System.nanoTime() > 0) {
            TimeUnit.NANOSECONDS.timedWait(this, deadlineNanos - System.nanoTime());
        }
    }
}
