package io.patchbay.bench.net;

import java.util.concurrent.locks.LockSupport;

/**
 * Runs a task at a deadline with finer resolution than a selector's millisecond timeout. Setting a
 * deadline replaces the previous one.
 */
final class WakeupTimer implements AutoCloseable {
    private static final long NEVER = Long.MIN_VALUE;

    private final Runnable task;
    private final Thread thread;
    private volatile long deadlineNanos = NEVER;
    private volatile boolean closed;

    WakeupTimer(Runnable task) {
        this.task = task;
        thread = Thread.ofPlatform().daemon().name("alarm").start(this::run);
    }

    /** Sets the deadline, as a {@link System#nanoTime} value. */
    void setDeadline(long nanos) {
        if (deadlineNanos != nanos) {
            deadlineNanos = nanos;
            LockSupport.unpark(thread);
        }
    }

    private void run() {
        long lastFired = NEVER;
        while (!closed) {
            long next = deadlineNanos;
            long remainingNanos = next - System.nanoTime();
            if (next == lastFired) {
                LockSupport.park(this);
            } else if (remainingNanos > 0) {
                LockSupport.parkNanos(this, remainingNanos);
            } else {
                lastFired = next;
                task.run();
            }
        }
    }

    @Override
    public void close() {
        closed = true;
        LockSupport.unpark(thread);
    }
}
