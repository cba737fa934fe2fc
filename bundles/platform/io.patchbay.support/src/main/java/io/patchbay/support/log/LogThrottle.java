package io.patchbay.support.log;

import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/**
 * Limits log messages per key and in total, in fixed windows of one minute. The total limit also
 * bounds the number of keys in memory. To omit lines, use {@link RateLimitedLog}. Thread-safe.
 */
public final class LogThrottle {
    private static final long WINDOW_NANOS = TimeUnit.MINUTES.toNanos(1);

    private final int maxPerKey;
    private final int maxTotal;
    private final Map<Object, Integer> counts = new HashMap<>();
    private long windowStartNanos;
    private int total;
    private long suppressed;

    /** Creates a throttle with the given positive numbers of messages per window. */
    public LogThrottle(int maxPerKey, int maxTotal) {
        this.maxPerKey = maxPerKey;
        this.maxTotal = maxTotal;
    }

    /**
     * Counts a message and returns whether the caller may log it.
     *
     * @param key the subject of the message, such as a client address
     * @param nowNanos the time on a monotonic clock
     */
    public synchronized boolean tryAcquire(Object key, long nowNanos) {
        boolean hasRoom = hasRoom(key, nowNanos);
        if (hasRoom) {
            counts.merge(key, 1, Integer::sum);
            total++;
        } else {
            suppressed++;
        }
        return hasRoom;
    }

    /** Returns the number of messages that were refused since the last call. */
    public synchronized long takeSuppressed() {
        long count = suppressed;
        suppressed = 0;
        return count;
    }

    /** Returns what {@link #tryAcquire} would, without counting a message. */
    synchronized boolean hasRoom(Object key, long nowNanos) {
        if (total == 0 || nowNanos - windowStartNanos >= WINDOW_NANOS) {
            windowStartNanos = nowNanos;
            total = 0;
            counts.clear();
        }
        return total < maxTotal && counts.getOrDefault(key, 0) < maxPerKey;
    }
}
