package io.patchbay.gateway.rest.traffic;

import static org.assertj.core.api.Assertions.assertThat;

import io.patchbay.gateway.rest.traffic.RateLimiter.Decision;
import io.patchbay.gateway.rest.traffic.RateLimiter.Scope;

import org.junit.jupiter.api.Test;

import java.time.Duration;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;

class TrafficLimitsTest {
    private static final int MAX_BUCKETS = 100_000;
    private static final long SECOND = 1_000_000_000;

    private long now = Long.MAX_VALUE - 5 * SECOND; // exercises clock overflow

    private final RateLimitBuckets buckets = new RateLimitBuckets(MAX_BUCKETS, () -> now);

    @Test
    void rateLimiterAllowsBurstThenRefills() {
        var limit = new RateLimiter(3, Duration.ofSeconds(30), Scope.ADDRESS, () -> 1, buckets);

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
    void limitsBucketsAcrossRoutesButGuaranteesSomeToEachRoute() {
        var small = new RateLimitBuckets(1000, () -> now);
        var first = new RateLimiter(1, Duration.ofSeconds(30), Scope.ADDRESS, () -> 1, small);
        var second = new RateLimiter(1, Duration.ofSeconds(30), Scope.ADDRESS, () -> 1, small);

        assertThat(allowedOf2000Clients(first)).isEqualTo(1000 + 1);
        assertThat(allowedOf2000Clients(second)).isEqualTo(RateLimitBuckets.GUARANTEED_BUCKETS + 1);
        now += 32 * SECOND;
        assertThat(allowedOf2000Clients(first)).isEqualTo(1000 + 1);
        assertThat(allowedOf2000Clients(second)).isEqualTo(RateLimitBuckets.GUARANTEED_BUCKETS + 1);
    }

    private static long allowedOf2000Clients(RateLimiter limit) {
        return IntStream.range(0, 2000)
                .filter(i -> limit.tryAcquire("client " + i).isAllowed())
                .count();
    }

    /** Scanning the full table for each new client would take ten billion steps here. */
    @Test
    void fullRateLimiterSharesOneBucketUntilEntriesExpire() {
        var limit = new RateLimiter(1, Duration.ofSeconds(30), Scope.ADDRESS, () -> 1, buckets);

        long allowed =
                IntStream.range(0, 2 * MAX_BUCKETS)
                        .filter(i -> limit.tryAcquire("client " + i).isAllowed())
                        .count();

        assertThat(allowed).isEqualTo(MAX_BUCKETS + 1);
        assertThat(limit.tryAcquire("client 0").isAllowed()).isFalse();
        now += 32 * SECOND;
        assertThat(limit.tryAcquire("joe").isAllowed()).isTrue();
        assertThat(limit.tryAcquire("ann").isAllowed()).isTrue();
    }

    @Test
    void rateLimiterKeepsBucketUntilRefilled() {
        var limit = new RateLimiter(10, Duration.ofSeconds(1), Scope.ADDRESS, () -> 1, buckets);
        IntStream.range(0, 10).forEach(i -> limit.tryAcquire("joe"));

        now += SECOND / 2;

        assertThat(limit.tryAcquire("joe").remaining()).isEqualTo(4);
    }

    @Test
    void rateLimiterDividesSharedQuotaBetweenNodes() {
        var nodes = new AtomicInteger(2);
        var limit = new RateLimiter(5, Duration.ofSeconds(30), Scope.ADDRESS, nodes::get, buckets);

        assertThat(limit.tryAcquire("joe")).isEqualTo(new Decision(true, 1, 15));
        assertThat(limit.tryAcquire("joe").isAllowed()).isTrue();
        assertThat(limit.tryAcquire("joe").isAllowed()).isFalse();

        nodes.set(9);
        assertThat(limit.tryAcquire("ann")).isEqualTo(new Decision(true, 0, 30));
        assertThat(limit.policyHeader()).isEqualTo("\"default\";q=1;w=30");
    }

    @Test
    void circuitBreakerOpensAndAllowsOneTrialAfterCooldown() {
        var breakers = new CircuitBreakerRegistry(() -> now);
        var limit = new CircuitBreakerRegistry.Policy(2, Duration.ofSeconds(10));
        breakers.recordResult("a", true);
        breakers.recordResult("a", false);
        breakers.recordResult("a", true);
        assertThat(breakers.allowRequest("a", limit)).isTrue();
        breakers.recordResult("a", true);
        assertThat(breakers.allowRequest("a", limit)).isFalse();
        assertThat(breakers.allowRequest("b", limit)).isTrue();
        assertThat(
                        breakers.allowRequest(
                                "a", new CircuitBreakerRegistry.Policy(3, Duration.ofSeconds(10))))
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
    void circuitBreakerBoundsTrackedUpstreams() {
        var breakers = new CircuitBreakerRegistry(() -> now);
        var limit = new CircuitBreakerRegistry.Policy(1, Duration.ofSeconds(10));

        for (int i = 0; i <= 1_000; i++) {
            breakers.recordResult("procedure " + i, true);
        }

        assertThat(IntStream.rangeClosed(0, 1_000))
                .filteredOn(i -> !breakers.allowRequest("procedure " + i, limit))
                .hasSize(1_000);
    }

    @Test
    void closesCircuitWhileProbeIsDownloadedAndReopensItIfThatFails() {
        var breakers = new CircuitBreakerRegistry(() -> now);
        var limit = new CircuitBreakerRegistry.Policy(2, Duration.ofHours(1));
        breakers.recordResult("a", true);
        breakers.recordResult("a", true);

        breakers.recordResponseHead("a");
        assertThat(breakers.allowRequest("a", limit)).isTrue();

        breakers.recordResult("a", true);
        assertThat(breakers.allowRequest("a", limit)).isFalse();
    }
}
