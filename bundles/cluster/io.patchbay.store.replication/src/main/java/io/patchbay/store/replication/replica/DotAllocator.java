package io.patchbay.store.replication.replica;

import java.util.LinkedHashMap;
import java.util.SequencedMap;
import java.util.function.LongSupplier;
import java.util.random.RandomGenerator;

/**
 * Issues the sequence numbers of local changes so that a node restored from a snapshot does not
 * issue them again. A node cannot tell that it was restored, so it abandons its current range of
 * numbers whenever that is possible: at startup, after a clock jump, and after a channel to a peer
 * has changed. The next range starts at the current time plus a random offset.
 */
final class DotAllocator {
    /** The replica ticks every second, so a longer interval means a pause or a clock step. */
    private static final long MAX_CLOCK_STEP_MS = 5_000;

    private static final int BITS_PER_MILLISECOND = 20;
    private static final long MAX_RANDOM_OFFSET = 1L << 30;

    /** Keeps a wrong clock from exhausting the numbers. */
    private static final long MAX_MILLIS = 1L << 42;

    /** Bounds the bookkeeping of a node that has no peer to confirm its changes. */
    private static final int MAX_UNCONFIRMED_RANGES = 64;

    private static final int MAX_RECENT_CHANGES = 4096;

    private final LongSupplier millis;
    private final RandomGenerator random;

    /** The timestamps of the latest changes, by sequence number. */
    private final SequencedMap<Long, Long> timestamps = new LinkedHashMap<>();

    private boolean isRangeOpen;
    private long last;
    private long lastSeenMillis;
    private LongRangeSet unconfirmed = LongRangeSet.EMPTY;

    DotAllocator(LongSupplier millis, RandomGenerator random) {
        this.millis = millis;
        this.random = random;
    }

    /**
     * Returns the next sequence number.
     *
     * @param used the numbers of the local actor that the replica has seen
     * @param timestamp the timestamp of the change
     */
    long next(LongRangeSet used, long timestamp) {
        checkClock();
        if (!isRangeOpen || used.last() > last) {
            long time = Math.clamp(lastSeenMillis, 0, MAX_MILLIS) << BITS_PER_MILLISECOND;
            last = Math.max(Math.max(last, used.last()), time);
            last += 1 + random.nextLong(MAX_RANDOM_OFFSET);
            isRangeOpen = true;
        }
        last++;
        timestamps.put(last, timestamp);
        if (timestamps.size() > MAX_RECENT_CHANGES) {
            timestamps.pollFirstEntry();
        }
        unconfirmed = unconfirmed.with(LongRangeSet.of(last, last));
        if (unconfirmed.size() > MAX_UNCONFIRMED_RANGES) {
            confirm(LongRangeSet.of(unconfirmed.first(0), unconfirmed.last(0)));
        }
        return last;
    }

    /** Abandons the current range if the clock has jumped since the previous call. */
    void checkClock() {
        long now = millis.getAsLong();
        isRangeOpen &= Math.abs(now - lastSeenMillis) <= MAX_CLOCK_STEP_MS;
        lastSeenMillis = now;
    }

    void abandonRange() {
        isRangeOpen = false;
    }

    /** Abandons the current range and continues above the given number. */
    void skipPast(long number) {
        last = Math.max(last, number);
        abandonRange();
    }

    /** Returns the numbers issued by this process that no peer is known to have received. */
    LongRangeSet unconfirmed() {
        return unconfirmed;
    }

    /** Returns whether this process has recently issued the version's number for another change. */
    boolean isReused(RecordVersion version) {
        Long timestamp = timestamps.get(version.dot().sequence());
        return timestamp != null && timestamp != version.timestamp();
    }

    void confirm(LongRangeSet received) {
        unconfirmed = unconfirmed.without(received);
    }
}
