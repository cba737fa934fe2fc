package io.patchbay.cluster.link;

import java.time.Duration;

/** A point in time on the monotonic clock, initially in the past. Thread-safe. */
final class Deadline {
    private volatile long nanos = System.nanoTime();

    /** Moves the deadline to the given time from now. */
    void set(Duration delay) {
        nanos = System.nanoTime() + delay.toNanos();
    }

    boolean hasPassed() {
        return System.nanoTime() - nanos >= 0;
    }

    /** Returns whether the deadline has passed, and if so, sets it again. */
    boolean renewIfPassed(Duration delay) {
        boolean hasPassed = hasPassed();
        if (hasPassed) {
            set(delay);
        }
        return hasPassed;
    }
}
