package io.patchbay.security.authentication;

import io.patchbay.security.cache.LruMap;
import io.patchbay.spi.transport.Cidr;
import io.patchbay.support.concurrent.Backoff;
import io.patchbay.support.crypto.Hashes;
import io.patchbay.wamp.format.LetterCase;

import java.net.InetAddress;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Arrays;
import java.util.Base64;
import java.util.Map;
import java.util.function.LongSupplier;

/**
 * Throttles repeated failures per key with exponential backoff. Keys are tracked in a bounded LRU
 * map. Thread-safe.
 */
final class BackoffThrottle {
    private static final int KEY_BYTES = 15;

    private final int threshold;
    private final Backoff backoff;
    private final LongSupplier nanoTime;
    private final Map<String, FailureState> entries;

    /**
     * @param threshold the number of failures at which throttling starts; 0 disables it
     * @param maxDelay the maximum delay, and the time after a delay until the failure count resets
     * @param maxEntries the maximum number of tracked keys
     */
    BackoffThrottle(int threshold, Duration maxDelay, int maxEntries, LongSupplier nanoTime) {
        this.threshold = threshold;
        this.backoff = new Backoff(Duration.ofSeconds(1), maxDelay);
        this.nanoTime = nanoTime;
        this.entries = new LruMap<>(() -> maxEntries);
    }

    /** Returns the throttle key for an address. */
    static String key(InetAddress address) {
        return Cidr.clientKey(address);
    }

    /** Returns a key of fixed size for a case-insensitive name within a scope. */
    static String key(String scope, String name) {
        String text = scope + '\0' + LetterCase.lower(name);
        byte[] digest = Hashes.sha256(text.getBytes(StandardCharsets.UTF_8));
        return Base64.getEncoder().encodeToString(Arrays.copyOf(digest, KEY_BYTES));
    }

    /** Returns how many failures would start the next delay, or 0 during a delay. */
    synchronized int remainingAttempts(String key) {
        if (threshold == 0) {
            return Integer.MAX_VALUE;
        }
        return isThrottled(key) ? 0 : Math.max(1, threshold - count(key, nanoTime.getAsLong()));
    }

    private int count(String key, long now) {
        FailureState state = entries.get(key);
        return state == null || now - state.blockedUntilNanos > backoff.max().toNanos()
                ? 0
                : state.count;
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
        int count = count(key, now) + 1;
        long delayNanos = count < threshold ? 0 : backoff.delayNanos(count - threshold + 1);
        entries.put(key, new FailureState(count, now + delayNanos));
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
