package io.patchbay.gateway.rest.traffic;

import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;

import java.time.Duration;
import java.util.function.LongSupplier;

/**
 * Circuit breakers keyed by upstream. After a number of consecutive failures, the circuit opens for
 * a cooldown period and then admits one trial request. Operations with the same upstream share its
 * failure count. Thread-safe.
 */
public final class CircuitBreakerRegistry {
    private static final int MAX_TRACKED_UPSTREAMS = 1_000;

    private final LongSupplier clock;
    private final Cache<String, FailureState> failuresByUpstream =
            Caffeine.newBuilder()
                    .executor(Runnable::run)
                    .maximumSize(MAX_TRACKED_UPSTREAMS)
                    .build();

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
        private boolean isResponding;
    }

    public CircuitBreakerRegistry(LongSupplier clock) {
        this.clock = clock;
    }

    /** Returns whether a request may proceed. Report its result with {@link #recordResult}. */
    public synchronized boolean allowRequest(String upstream, Policy policy) {
        FailureState state = failuresByUpstream.getIfPresent(upstream);
        if (state == null
                || state.isResponding
                || state.consecutiveFailures < policy.failureThreshold()) {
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
     * Closes the circuit because a response has begun, whose body may take any time. The failures
     * still count until its result is recorded.
     */
    public synchronized void recordResponseHead(String upstream) {
        FailureState state = failuresByUpstream.getIfPresent(upstream);
        if (state != null) {
            state.isResponding = true;
        }
    }

    /** Records the result of a request. At most 1,000 failing upstreams are tracked. */
    public synchronized void recordResult(String upstream, boolean isFailure) {
        if (!isFailure) {
            failuresByUpstream.invalidate(upstream);
            return;
        }
        FailureState state = failuresByUpstream.get(upstream, key -> new FailureState());
        state.consecutiveFailures++;
        state.isResponding = false;
        state.cooldownStartNanos = clock.getAsLong();
    }
}
