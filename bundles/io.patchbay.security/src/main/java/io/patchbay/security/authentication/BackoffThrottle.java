package io.patchbay.security.authentication;

import io.patchbay.security.cache.LruMap;

import java.net.InetAddress;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/**
 * Throttles repeated failures per key with exponential backoff. Keys are tracked in a bounded LRU
 * map. Thread-safe.
 */
final class BackoffThrottle {
    private static final long INITIAL_DELAY_NANOS = TimeUnit.SECONDS.toNanos(1);
    private static final int MAX_KEY_LENGTH = 512;
    private static final int MAX_DOUBLINGS = 30;

    /** IPv6 addresses are grouped by /64, the smallest network assigned to a client. */
    private static final int NETWORK_BYTES = 8;

    private final int threshold;
    private final long maxDelayNanos;
    private final LongSupplier nanoTime;
    private final Map<String, FailureState> entries;

    /**
     * @param threshold the number of failures at which throttling starts; 0 disables it
     * @param maxDelayS the maximum delay in seconds, and the time after a delay until the failure
     *     count resets
     * @param maxEntries the maximum number of tracked keys
     */
    BackoffThrottle(int threshold, int maxDelayS, int maxEntries, LongSupplier nanoTime) {
        this.threshold = threshold;
        this.maxDelayNanos = TimeUnit.SECONDS.toNanos(maxDelayS);
        this.nanoTime = nanoTime;
        this.entries = new LruMap<>(() -> maxEntries);
    }

    /** Returns the throttle key for an address. */
    static String key(InetAddress address) {
        byte[] bytes = address.getAddress();
        return HexFormat.of()
                .formatHex(Arrays.copyOf(bytes, Math.min(bytes.length, NETWORK_BYTES)));
    }

    /** Returns the throttle key for an authid, whether or not the user exists. */
    static String key(String realm, String authid) {
        String key = realm + '\0' + authid.toLowerCase(Locale.ROOT);
        return key.length() <= MAX_KEY_LENGTH ? key : key.substring(0, MAX_KEY_LENGTH);
    }

    synchronized boolean isThrottled(String key) {
        FailureState state = entries.get(key);
        return state != null && state.blockedUntilNanos - nanoTime.getAsLong() > 0;
    }

    synchronized void recordFailure(String key) {
        if (threshold == 0) {
            return;
        }
        long now = nanoTime.getAsLong();
        FailureState previous = entries.get(key);
        int previousCount =
                previous == null || now - previous.blockedUntilNanos > maxDelayNanos
                        ? 0
                        : previous.count;
        int count = previousCount + 1;
        entries.put(key, new FailureState(count, now + delayNanos(count)));
    }

    private long delayNanos(int count) {
        if (count < threshold) {
            return 0;
        }
        return Math.min(
                maxDelayNanos, INITIAL_DELAY_NANOS << Math.min(count - threshold, MAX_DOUBLINGS));
    }

    synchronized void reset(String key) {
        entries.remove(key);
    }

    synchronized int size() {
        return entries.size();
    }

    /**
     * @param blockedUntilNanos the {@code nanoTime} at which the delay ends
     */
    private record FailureState(int count, long blockedUntilNanos) {}
}
