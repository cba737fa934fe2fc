package io.patchbay.support.concurrent;

import java.time.Instant;
import java.time.InstantSource;
import java.util.function.LongSupplier;

/**
 * A hybrid logical clock. Its timestamps are ticks since the epoch. They follow the wall clock and
 * the observed timestamps of other nodes, but the latter only up to a minute ahead of the wall
 * clock. Thread-safe.
 */
public final class HybridLogicalClock {
    private static final long MAX_SKEW_MS = 60_000;
    private static final int COUNTER_BITS = 16;

    private final LongSupplier wallTime;
    private final long ticksPerMilli;
    private long last;

    private HybridLogicalClock(LongSupplier wallTime, long ticksPerMilli) {
        this.wallTime = wallTime;
        this.ticksPerMilli = ticksPerMilli;
    }

    /** Returns a clock of epoch milliseconds with a counter in the low 16 bits. */
    public static HybridLogicalClock ofMillis(LongSupplier millis) {
        return new HybridLogicalClock(() -> millis.getAsLong() << COUNTER_BITS, 1 << COUNTER_BITS);
    }

    /** Returns a clock of epoch microseconds. */
    public static HybridLogicalClock ofMicros(InstantSource source) {
        LongSupplier micros =
                () -> {
                    Instant now = source.instant();
                    return now.getEpochSecond() * 1_000_000 + now.getNano() / 1000;
                };
        return new HybridLogicalClock(micros, 1000);
    }

    /** Returns the wall-clock time of a regular or import timestamp, in whole milliseconds. */
    public Instant toInstant(long timestamp) {
        return Instant.ofEpochMilli(Math.abs(timestamp / ticksPerMilli));
    }

    /** Returns a timestamp greater than all earlier ones, even if the wall clock is set back. */
    public synchronized long next() {
        last = Math.max(last + 1, wallTime.getAsLong());
        return last;
    }

    /**
     * Returns the timestamp of a change that must be ordered after another one, however far ahead
     * that is. Unlike {@link #next}, this follows a wall clock that is set back by more than the
     * skew limit, so that a corrected clock does not keep winning against concurrent changes.
     *
     * @param predecessor the timestamp of the other change, or 0 if there is none
     */
    public synchronized long nextAfter(long predecessor) {
        long now = wallTime.getAsLong();
        last = last > skewLimit(now) ? now : Math.max(last + 1, now);
        return Math.max(last, predecessor + 1);
    }

    /**
     * Returns the timestamp for records that predate replication. It is the negated time, so it
     * loses to regular writes and to earlier imports: a joining node does not overwrite the
     * cluster's records.
     */
    public long importTimestamp() {
        return -wallTime.getAsLong();
    }

    /**
     * Advances the clock to a remote timestamp and returns whether that is within the skew limit.
     */
    public synchronized boolean observe(long timestamp) {
        long limit = skewLimit(wallTime.getAsLong());
        last = Math.max(last, Math.min(timestamp, limit));
        return timestamp <= limit;
    }

    private long skewLimit(long now) {
        return now + MAX_SKEW_MS * ticksPerMilli;
    }
}
