package io.patchbay.bench.plugin;

import org.jspecify.annotations.Nullable;

import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;

/** Limits the operations in flight. One thread begins them, and any thread ends them. */
final class Window {
    private static final int SIZE = 256;
    private static final long STALL_NANOS = 120_000_000_000L;

    private final AtomicInteger inFlight = new AtomicInteger();
    private final AtomicReference<@Nullable String> failure = new AtomicReference<>();

    /** Waits for room, and counts an operation. */
    void begin() throws InterruptedException {
        awaitAtMost(SIZE - 1);
        expect(1);
    }

    /** Counts operations regardless of the limit. */
    void expect(int count) {
        inFlight.addAndGet(count);
    }

    void end() {
        inFlight.decrementAndGet();
    }

    /** Makes the waiting methods throw {@link IllegalStateException}. */
    void fail(String reason) {
        failure.compareAndSet(null, reason);
    }

    void awaitAll() throws InterruptedException {
        awaitAtMost(0);
    }

    /** Polls, so that ending an operation costs an event loop no system call. */
    private void awaitAtMost(int count) throws InterruptedException {
        long start = System.nanoTime();
        while (inFlight.get() > count && failure.get() == null) {
            if (System.nanoTime() - start > STALL_NANOS) {
                fail("timed out with " + inFlight + " operations in flight");
            }
            Thread.sleep(1);
        }
        if (failure.get() != null) {
            throw new IllegalStateException(failure.get());
        }
    }
}
