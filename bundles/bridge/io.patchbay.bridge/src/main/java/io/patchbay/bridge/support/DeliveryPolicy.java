package io.patchbay.bridge.support;

import io.patchbay.support.concurrent.Backoff;

import java.time.Duration;

/**
 * The delivery guarantee and retry settings of a mapping.
 *
 * @param isAtLeastOnce whether failed deliveries are retried
 * @param backoff the delay between retries
 * @param retryTimeout for how long a key may fail before its records become dead letters
 * @param maxAge the age at which an event is dropped; zero for no limit
 * @param maxConcurrency the number of records that may be in flight
 * @param maxRate the attempts per second; 0 for no limit
 */
public record DeliveryPolicy(
        boolean isAtLeastOnce,
        Backoff backoff,
        Duration retryTimeout,
        Duration maxAge,
        int maxConcurrency,
        int maxRate) {
    /** Creates a policy that limits neither concurrency nor rate. */
    public DeliveryPolicy(
            boolean isAtLeastOnce, Backoff backoff, Duration retryTimeout, Duration maxAge) {
        this(isAtLeastOnce, backoff, retryTimeout, maxAge, Integer.MAX_VALUE, 0);
    }

    /**
     * Returns whether an event exceeds the maximum age.
     *
     * @param timestamp the publication time in milliseconds since the epoch
     */
    public boolean isExpired(long timestamp) {
        return !maxAge.isZero() && System.currentTimeMillis() - timestamp > maxAge.toMillis();
    }
}
