package io.patchbay.gateway.rest.traffic;

import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.SequencedMap;
import java.util.function.LongSupplier;

/**
 * Circuit breakers keyed by upstream. After a number of consecutive failures, the circuit opens for
 * a cooldown period and then admits one trial request. Operations with the same upstream share its
 * failure count. Thread-safe.
 */
public final class CircuitBreakers {
    private static final int MAX_TRACKED_UPSTREAMS = 1_000;

    private final LongSupplier clock;
    private final SequencedMap<String, FailureState> failuresByUpstream = new LinkedHashMap<>();

    /**
     * The threshold and cooldown that an operation applies.
     *
     * @param failureThreshold the number of consecutive failures that opens the circuit
     */
    public record Policy(int failureThreshold, Duration cooldown) {}

    /** The failures of an upstream since its last success. */
    private static final class FailureState {
        private long consecutiveFailures;
        private long cooldownStartNanos;
    }

    public CircuitBreakers(LongSupplier clock) {
        this.clock = clock;
    }

    /** Returns whether a request may proceed. Report its result with {@link #recordResult}. */
    public synchronized boolean allowRequest(String upstream, Policy policy) {
        FailureState state = failuresByUpstream.get(upstream);
        if (state == null || state.consecutiveFailures < policy.failureThreshold()) {
            return true;
        }
        long now = clock.getAsLong();
        if (now - state.cooldownStartNanos < policy.cooldown().toNanos()) {
            return false;
        }
        state.cooldownStartNanos = now;
        return true;
    }

    /**
     * Records the result of a request. If more than 1,000 upstreams are failing, the oldest entry
     * is evicted.
     */
    public synchronized void recordResult(String upstream, boolean isFailure) {
        if (!isFailure) {
            failuresByUpstream.remove(upstream);
            return;
        }
        if (failuresByUpstream.size() >= MAX_TRACKED_UPSTREAMS
                && !failuresByUpstream.containsKey(upstream)) {
            failuresByUpstream.pollFirstEntry();
        }
        FailureState state =
                failuresByUpstream.computeIfAbsent(upstream, key -> new FailureState());
        state.consecutiveFailures++;
        state.cooldownStartNanos = clock.getAsLong();
    }
}
