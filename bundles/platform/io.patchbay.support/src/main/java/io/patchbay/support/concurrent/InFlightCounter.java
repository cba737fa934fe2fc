package io.patchbay.support.concurrent;

import java.time.Duration;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;

/** Counts operations in flight, so that a stopping component can wait for them. Thread-safe. */
public final class InFlightCounter {
    private static final long POLL_NANOS = 2_000_000;

    private final AtomicInteger count = new AtomicInteger();

    public void increment() {
        count.incrementAndGet();
    }

    public void decrement() {
        count.decrementAndGet();
    }

    /** Counts an operation until its stage completes, and returns the same stage. */
    public <T> CompletionStage<T> track(CompletionStage<T> stage) {
        increment();
        stage.whenComplete((result, failure) -> decrement());
        return stage;
    }

    /**
     * Blocks until nothing is in flight or the timeout expires, and returns the remaining count.
     */
    public int await(Duration timeout) {
        long deadline = System.nanoTime() + timeout.toNanos();
        while (count.get() > 0 && System.nanoTime() - deadline < 0) {
            LockSupport.parkNanos(POLL_NANOS);
        }
        return count.get();
    }
}
