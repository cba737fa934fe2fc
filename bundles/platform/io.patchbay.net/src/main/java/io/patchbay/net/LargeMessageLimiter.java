package io.patchbay.net;

import java.util.ArrayDeque;
import java.util.Queue;

/**
 * Limits the total size of the large messages that all event loops process at once. Decompressing
 * and routing a message takes a few uncharged copies of it, which would otherwise add up with the
 * number of loops. All sizes are in bytes. Thread-safe.
 *
 * <p>This is a fair semaphore that never blocks. Event loops hold bytes only for one task, so no
 * peer can keep them. A message above the limit is processed alone.
 */
public final class LargeMessageLimiter {
    /** Messages up to this size are processed without asking. */
    public static final int SMALL_MESSAGE_BYTES = NettyLoop.SCRATCH_BYTES;

    private final long limit;
    private final Queue<Waiter> waiters = new ArrayDeque<>();
    private long used;

    private record Waiter(int bytes, Runnable onAcquired) {}

    public LargeMessageLimiter(long limit) {
        this.limit = limit;
    }

    /** Acquires the bytes if they are free and nobody waits. The caller must then release them. */
    public synchronized boolean tryAcquire(int bytes) {
        return waiters.isEmpty() && take(bytes);
    }

    /**
     * Acquires the bytes after all earlier waiters.
     *
     * @param onAcquired called on any thread; must only schedule the task that releases the bytes
     */
    public synchronized void acquire(int bytes, Runnable onAcquired) {
        waiters.add(new Waiter(bytes, onAcquired));
        admitWaiters();
    }

    /** Returns acquired bytes. */
    public synchronized void release(int bytes) {
        used -= bytes;
        admitWaiters();
    }

    private void admitWaiters() {
        while (!waiters.isEmpty() && take(waiters.element().bytes)) {
            waiters.remove().onAcquired.run();
        }
    }

    private boolean take(int bytes) {
        boolean fits = used == 0 || used + bytes <= limit;
        if (fits) {
            used += bytes;
        }
        return fits;
    }
}
