package io.patchbay.bridge.support;

import java.time.Duration;
import java.util.concurrent.ThreadLocalRandom;

/** Exponential backoff with jitter. */
public record Backoff(Duration min, Duration max) {
    public static final Backoff RECONNECT =
            new Backoff(Duration.ofMillis(200), Duration.ofSeconds(30));

    /**
     * Returns the delay before the next attempt.
     *
     * @param attempts the number of failed attempts, starting at 1
     * @return a random delay in nanoseconds, between 50% and 100% of the capped exponential delay
     */
    public long delayNanos(int attempts) {
        long delay = min.toNanos() << Math.min(attempts - 1, 20);
        long bounded = delay <= 0 ? max.toNanos() : Math.min(delay, max.toNanos());
        return bounded / 2 + ThreadLocalRandom.current().nextLong(bounded / 2 + 1);
    }
}
