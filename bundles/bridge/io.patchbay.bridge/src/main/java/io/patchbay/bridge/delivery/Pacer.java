package io.patchbay.bridge.delivery;

import io.patchbay.bridge.support.DeliveryPolicy;

import java.util.LinkedHashSet;
import java.util.SequencedSet;

/**
 * Limits the rate and the concurrency of attempts. The concurrency is halved whenever an attempt
 * times out behind earlier ones, and grows again with each success, the faster the further it is
 * from that timeout. Not thread-safe.
 */
final class Pacer {
    /** Unused time up to this length is made up for, because threads wake late. */
    private static final long BURST_NANOS = 20_000_000;

    /** The concurrency that is halved first, if the configured one is higher. */
    private static final int MAX_OVERLOADED_CONCURRENCY = 64;

    /** For how many times its own duration a slow success counts as recent. */
    private static final int SLOWEST_LIFETIME = 20;

    private static final double CAUTIOUS_GROWTH = 0.05;

    private final long intervalNanos;
    private final int maxConcurrency;

    /** The attempts without a result, in the order of sending. */
    private final SequencedSet<Delivery<?>> inFlight = new LinkedHashSet<>();

    /** When the oldest attempt in flight became the oldest. */
    private long oldestSinceNanos;

    private int retriesInFlight;
    private double concurrency;
    private long observedTimeoutNanos;
    private long nextSendNanos;
    private long newestSuccessSentNanos;

    /** The duration and end of the slowest recent success. */
    private long slowestNanos;

    private long slowestAtNanos;

    Pacer(DeliveryPolicy policy, long now) {
        this.intervalNanos = policy.maxRate() == 0 ? 0 : 1_000_000_000L / policy.maxRate();
        this.maxConcurrency = policy.maxConcurrency();
        this.concurrency = maxConcurrency;
        this.nextSendNanos = now;
        this.newestSuccessSentNanos = now;
    }

    int inFlight() {
        return inFlight.size();
    }

    boolean hasSlot() {
        return inFlight.size() < (int) concurrency;
    }

    /** Retries get half of the slots, so that records which hang do not stop the others. */
    boolean hasRetrySlot() {
        return retriesInFlight < Math.max(1, (int) concurrency / 2);
    }

    /** Returns the nanoseconds until the rate allows the next attempt. */
    long delayNanos(long now) {
        return Math.max(0, nextSendNanos - now);
    }

    void onSend(Delivery<?> delivery, long now) {
        if (inFlight.isEmpty()) {
            oldestSinceNanos = now;
        }
        inFlight.add(delivery);
        retriesInFlight += delivery.isRetry ? 1 : 0;
        delivery.sentNanos = now;
        charge(now);
    }

    void clear() {
        inFlight.clear();
    }

    /** Counts an attempt towards the rate. */
    void charge(long now) {
        nextSendNanos = now + Math.max(nextSendNanos - now, -BURST_NANOS) + intervalNanos;
    }

    /** Frees the slot of an attempt, whatever its result. */
    void onEnd(Delivery<?> delivery, long now) {
        if (inFlight.getFirst() == delivery) {
            oldestSinceNanos = now;
        }
        inFlight.remove(delivery);
        retriesInFlight -= delivery.isRetry ? 1 : 0;
    }

    /** Exempts an attempt from the rate, because it never reached the destination. */
    void refund() {
        nextSendNanos -= intervalNanos;
    }

    void onSuccess(Delivery<?> delivery, long now) {
        long duration = now - delivery.sentNanos;
        if (delivery.sentNanos - newestSuccessSentNanos > 0) {
            newestSuccessSentNanos = delivery.sentNanos;
        }
        if (duration >= slowestNanos || now - slowestAtNanos > SLOWEST_LIFETIME * slowestNanos) {
            slowestNanos = duration;
            slowestAtNanos = now;
        }
        concurrency = Math.min(maxConcurrency, concurrency + growth(duration));
    }

    private double growth(long duration) {
        // An answer that takes longer than the timeout shows that it was not a real one.
        if (duration < observedTimeoutNanos / 4 || duration > 2 * observedTimeoutNanos) {
            return 1;
        }
        return (duration < observedTimeoutNanos / 2 ? 1 : CAUTIOUS_GROWTH) / concurrency;
    }

    /**
     * Lowers the concurrency if an attempt has spent more than a tenth of its timeout behind
     * earlier ones. Must precede {@link #onEnd}.
     */
    void onTimeout(Delivery<?> delivery, long now) {
        long duration = now - delivery.sentNanos;
        if (inFlight.getFirst() == delivery
                && oldestSinceNanos - delivery.sentNanos <= duration / 10) {
            return;
        }
        if (newestSuccessSentNanos - delivery.sentNanos > 0 && slowestNanos < duration / 10) {
            return; // later records pass it quickly, so it hangs instead of waiting in line
        }
        observedTimeoutNanos = duration;
        concurrency = Math.max(1, Math.min(concurrency, MAX_OVERLOADED_CONCURRENCY) / 2);
    }
}
