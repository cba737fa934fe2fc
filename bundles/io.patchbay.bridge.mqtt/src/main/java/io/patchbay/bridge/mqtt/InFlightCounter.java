package io.patchbay.bridge.mqtt;

import java.util.concurrent.TimeUnit;

/**
 * Counts in-flight operations so that they can be awaited before closing a connection. Thread-safe.
 */
final class InFlightCounter {
    private static final long DRAIN_TIMEOUT_NS = TimeUnit.SECONDS.toNanos(5);

    private int count;

    synchronized void increment() {
        count++;
    }

    synchronized void decrement() {
        if (--count == 0) {
            notifyAll();
        }
    }

    /** Waits up to five seconds for the count to reach zero. */
    synchronized void awaitIdle() {
        long deadline = System.nanoTime() + DRAIN_TIMEOUT_NS;
        try {
            while (count > 0 && System.nanoTime() - deadline < 0) {
                TimeUnit.NANOSECONDS.timedWait(this, deadline - System.nanoTime());
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
