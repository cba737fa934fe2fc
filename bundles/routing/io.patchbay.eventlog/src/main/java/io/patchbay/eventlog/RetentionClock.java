package io.patchbay.eventlog;

import java.time.Duration;
import java.time.InstantSource;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/**
 * Decides which events have reached the maximum age, so that a step of the wall clock evicts none.
 *
 * <p>A step changes the offset between the wall clock and the monotonic clock. This clock uses the
 * lowest offset of the last one to two periods, where a period is the maximum age. A step forward
 * thus counts only when all earlier events have expired in real time.
 *
 * <p>The time for which the node was stopped cannot be told from such a step. It counts after
 * {@link #START_PERIOD}, which gives the host time to correct its clock. Not thread-safe.
 */
final class RetentionClock {
    static final Duration START_PERIOD = Duration.ofMinutes(5);

    private final InstantSource wall;
    private final LongSupplier nanoClock;
    private long previousOffset;
    private long currentOffset;
    private long periodStartMillis;
    private boolean isFirstPeriod = true;

    RetentionClock(InstantSource wall, LongSupplier nanoClock) {
        this.wall = wall;
        this.nanoClock = nanoClock;
    }

    /**
     * Starts the clock.
     *
     * @param latestEventMillis the time of the latest stored event, or {@link Long#MAX_VALUE}
     */
    void start(long latestEventMillis) {
        long now = wall.millis();
        periodStartMillis = monotonicMillis();
        currentOffset = now - periodStartMillis;
        previousOffset = Math.min(now, latestEventMillis) - periodStartMillis;
    }

    private long monotonicMillis() {
        return TimeUnit.NANOSECONDS.toMillis(nanoClock.getAsLong());
    }

    /** Returns the time before which events have expired. A maximum age of zero is no limit. */
    long expiredBefore(Duration maxAge) {
        if (maxAge.isZero()) {
            return Long.MIN_VALUE;
        }
        long monotonic = monotonicMillis();
        long offset = wall.millis() - monotonic;
        long period =
                Math.min(
                        maxAge.toMillis(),
                        isFirstPeriod ? START_PERIOD.toMillis() : Long.MAX_VALUE);
        currentOffset = Math.min(currentOffset, offset);
        if (monotonic - periodStartMillis >= period) {
            previousOffset = currentOffset;
            currentOffset = offset;
            periodStartMillis = monotonic;
            isFirstPeriod = false;
        }
        return monotonic + Math.min(previousOffset, currentOffset) - maxAge.toMillis();
    }

    /**
     * Returns the time of a new event. With a maximum age, it does not follow a step backward at
     * once, because the other nodes would take the event for expired.
     */
    long timeOfNewEvent(Duration maxAge) {
        long now = wall.millis();
        return maxAge.isZero() ? now : Math.max(now, monotonicMillis() + previousOffset);
    }
}
