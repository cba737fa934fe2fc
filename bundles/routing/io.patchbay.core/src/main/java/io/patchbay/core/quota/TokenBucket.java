package io.patchbay.core.quota;

import io.patchbay.spi.realm.Quota;
import io.patchbay.spi.realm.RealmQuotas;

import java.util.concurrent.atomic.AtomicLong;

/**
 * A token bucket that holds one second's worth of tokens and can go into debt. Implements the
 * generic cell rate algorithm, whose only state is the time at which the bucket is full again.
 * Thread-safe and lock-free.
 */
final class TokenBucket {
    private static final long SECOND_NANOS = 1_000_000_000;
    private static final long UNUSED = Long.MIN_VALUE;

    private final Quota quota;
    private final long rate;
    private final AtomicLong fullAtNanos = new AtomicLong(UNUSED);

    TokenBucket(Quota quota, RealmQuotas quotas) {
        this.quota = quota;
        this.rate = quotas.limit(quota);
    }

    Quota quota() {
        return quota;
    }

    /** Returns the tokens per second, or {@link RealmQuotas#UNLIMITED}. */
    long rate() {
        return rate;
    }

    /**
     * Takes tokens, even if that overdraws the bucket.
     *
     * @param tokens at most {@link Integer#MAX_VALUE}
     * @return the nanoseconds until the debt is repaid, or 0 if there is none
     */
    long take(long tokens, long nowNanos) {
        if (rate == RealmQuotas.UNLIMITED) {
            return 0;
        }
        while (true) {
            long fullAt = fullAtNanos.get();
            long refill = refillNanos(fullAt, tokens, nowNanos);
            if (fullAtNanos.compareAndSet(fullAt, nowNanos + refill)) {
                return Math.max(0, refill - SECOND_NANOS);
            }
        }
    }

    boolean isEmpty(long nowNanos) {
        return refillNanos(fullAtNanos.get(), 1, nowNanos) > SECOND_NANOS;
    }

    /** Returns how long the bucket would take to refill after the tokens were taken. */
    private long refillNanos(long fullAt, long tokens, long nowNanos) {
        long pending = fullAt == UNUSED ? 0 : Math.max(0, fullAt - nowNanos);
        return pending + tokens * SECOND_NANOS / rate;
    }
}
