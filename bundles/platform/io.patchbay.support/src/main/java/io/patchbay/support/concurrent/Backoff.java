package io.patchbay.support.concurrent;

import java.time.Duration;
import java.util.concurrent.ThreadLocalRandom;

/**
 * Capped exponential backoff.
 *
 * @param min the delay after the first failure; it doubles with each further failure
 * @param max the maximum delay
 */
public record Backoff(Duration min, Duration max) {
    /** The default for reconnecting to an external system. */
    public static final Backoff RECONNECT =
            new Backoff(Duration.ofMillis(200), Duration.ofSeconds(30));

    /** Returns the delay after the given number of consecutive failures, starting at 1. */
    public long delayNanos(int failures) {
        // The conversion to long saturates, whereas a shift would overflow.
        long delay = (long) Math.scalb((double) min.toNanos(), Math.max(failures, 1) - 1);
        return Math.min(delay, max.toNanos());
    }

    /** Returns a random delay between 50% and 100% of {@link #delayNanos} ("equal jitter"). */
    public long jitteredDelayNanos(int failures) {
        long half = delayNanos(failures) / 2;
        return half + ThreadLocalRandom.current().nextLong(half + 1);
    }
}
