package io.patchbay.store.replication.replica;

import java.time.Instant;
import java.util.function.LongSupplier;

/**
 * A hybrid logical clock: wall-clock milliseconds with a counter in the low 16 bits. Timestamps
 * increase monotonically and follow observed ones, but only up to {@link #MAX_SKEW_MS} ahead of the
 * wall clock.
 */
final class HybridLogicalClock {
    static final long MAX_SKEW_MS = 60_000;

    private static final int COUNTER_BITS = 16;

    private final LongSupplier millis;
    private long last;

    HybridLogicalClock(LongSupplier millis) {
        this.millis = millis;
    }

    /** Returns the wall-clock time of a regular or import timestamp. */
    static Instant toInstant(long timestamp) {
        return Instant.ofEpochMilli(Math.abs(timestamp >> COUNTER_BITS));
    }

    long next() {
        last = Math.max(last + 1, millis.getAsLong() << COUNTER_BITS);
        return last;
    }

    /**
     * Returns the timestamp for records that predate replication. It is the negated time, so it
     * loses to regular writes and to earlier imports: a joining node does not overwrite the
     * cluster's records.
     */
    long importTimestamp() {
        return -(millis.getAsLong() << COUNTER_BITS);
    }

    /**
     * Advances the clock to a remote timestamp and returns whether that is within the skew limit.
     */
    boolean observe(long timestamp) {
        long limit = (millis.getAsLong() + MAX_SKEW_MS) << COUNTER_BITS;
        last = Math.max(last, Math.min(timestamp, limit));
        return timestamp <= limit;
    }
}
