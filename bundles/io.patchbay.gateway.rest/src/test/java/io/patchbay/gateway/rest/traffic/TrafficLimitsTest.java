package io.patchbay.gateway.rest.traffic;

import static org.assertj.core.api.Assertions.assertThat;

import io.patchbay.gateway.rest.traffic.RateLimiter.Decision;
import io.patchbay.gateway.rest.traffic.RateLimiter.Scope;

import org.junit.jupiter.api.Test;

import java.time.Duration;
import java.util.concurrent.atomic.AtomicInteger;

class TrafficLimitsTest {
    private static final long SECOND = 1_000_000_000;

    private long now = Long.MAX_VALUE - 5 * SECOND; // exercises clock overflow

    @Test
    void rateLimiterAllowsBurstThenRefills() {
        var limit = new RateLimiter(3, Duration.ofSeconds(30), Scope.ADDRESS, () -> 1, () -> now);

        assertThat(limit.tryAcquire("joe")).isEqualTo(new Decision(true, 2, 10));
        assertThat(limit.tryAcquire("joe")).isEqualTo(new Decision(true, 1, 20));
        assertThat(limit.tryAcquire("joe")).isEqualTo(new Decision(true, 0, 30));
        assertThat(limit.tryAcquire("joe")).isEqualTo(new Decision(false, 0, 10));
        assertThat(limit.tryAcquire("ann").isAllowed()).isTrue();

        now += 10 * SECOND;
        assertThat(limit.tryAcquire("joe").isAllowed()).isTrue();
        assertThat(limit.tryAcquire("joe").isAllowed()).isFalse();
        assertThat(limit.policyHeader()).isEqualTo("\"default\";q=3;w=30");
    }

    @Test
    void rateLimiterDividesSharedQuotaBetweenNodes() {
        var nodes = new AtomicInteger(2);
        var limit =
                new RateLimiter(5, Duration.ofSeconds(30), Scope.ADDRESS, nodes::get, () -> now);

        assertThat(limit.tryAcquire("joe")).isEqualTo(new Decision(true, 1, 15));
        assertThat(limit.tryAcquire("joe").isAllowed()).isTrue();
        assertThat(limit.tryAcquire("joe").isAllowed()).isFalse();

        nodes.set(9);
        assertThat(limit.tryAcquire("ann")).isEqualTo(new Decision(true, 0, 30));
        assertThat(limit.policyHeader()).isEqualTo("\"default\";q=1;w=30");
    }

    @Test
    void circuitBreakerOpensAndAllowsOneTrialAfterCooldown() {
        var breakers = new CircuitBreakers(() -> now);
        var limit = new CircuitBreakers.Policy(2, Duration.ofSeconds(10));
        breakers.recordResult("a", true);
        breakers.recordResult("a", false);
        breakers.recordResult("a", true);
        assertThat(breakers.allowRequest("a", limit)).isTrue();
        breakers.recordResult("a", true);
        assertThat(breakers.allowRequest("a", limit)).isFalse();
        assertThat(breakers.allowRequest("b", limit)).isTrue();
        assertThat(
                        breakers.allowRequest(
                                "a", new CircuitBreakers.Policy(3, Duration.ofSeconds(10))))
                .isTrue();

        now += 10 * SECOND;
        assertThat(breakers.allowRequest("a", limit)).isTrue();
        assertThat(breakers.allowRequest("a", limit)).isFalse();
        breakers.recordResult("a", true);
        assertThat(breakers.allowRequest("a", limit)).isFalse();

        now += 10 * SECOND;
        assertThat(breakers.allowRequest("a", limit)).isTrue();
        breakers.recordResult("a", false);
        assertThat(breakers.allowRequest("a", limit)).isTrue();
    }

    @Test
    void circuitBreakerEvictsOldestUpstreamAtCapacity() {
        var breakers = new CircuitBreakers(() -> now);
        var limit = new CircuitBreakers.Policy(1, Duration.ofSeconds(10));

        for (int i = 0; i <= 1_000; i++) {
            breakers.recordResult("procedure " + i, true);
        }

        assertThat(breakers.allowRequest("procedure 0", limit)).isTrue();
        assertThat(breakers.allowRequest("procedure 1", limit)).isFalse();
        assertThat(breakers.allowRequest("procedure 1000", limit)).isFalse();
    }

    @Test
    void concurrencyLimiterRejectsRequestsAboveLimit() {
        var concurrency = new ConcurrencyLimiter(2);

        assertThat(concurrency.tryAcquire()).isTrue();
        assertThat(concurrency.tryAcquire()).isTrue();
        assertThat(concurrency.tryAcquire()).isFalse();
        concurrency.release();
        assertThat(concurrency.tryAcquire()).isTrue();
    }
}
