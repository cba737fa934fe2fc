package io.patchbay.deployer.framework;

import java.time.Duration;

/**
 * A timeout that does not count pauses of the whole process, during which a bundle cannot make
 * progress. It must be checked several times a second. Not thread-safe.
 */
public final class RunningTimeout {
    private static final long MAX_STEP_NANOS = Duration.ofSeconds(1).toNanos();
    private static final Duration POLL_INTERVAL = Duration.ofMillis(100);

    private long remainingNanos;
    private long lastNanos = System.nanoTime();

    public RunningTimeout(Duration timeout) {
        this.remainingNanos = timeout.toNanos();
    }

    /** Waits for a thread to end, and returns whether it did within the timeout. */
    public static boolean join(Thread thread, Duration timeout) throws InterruptedException {
        var deadline = new RunningTimeout(timeout);
        while (!thread.join(POLL_INTERVAL)) {
            if (deadline.hasExpired()) {
                return false;
            }
        }
        return true;
    }

    public boolean hasExpired() {
        long now = System.nanoTime();
        remainingNanos -= Math.min(now - lastNanos, MAX_STEP_NANOS);
        lastNanos = now;
        return remainingNanos <= 0;
    }
}
