package io.patchbay.gateway.rest.traffic;

import java.time.Duration;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.IntSupplier;

/**
 * A rate limiter with one token bucket per key, implemented with the generic cell rate algorithm
 * (GCRA). It allows a burst up to the quota and refills at a constant rate. Thread-safe.
 */
public final class RateLimiter {
    private final long requests;
    private final long windowNanos;
    private final Scope scope;
    private final IntSupplier nodeCount;
    private final RateLimitBuckets buckets;
    private final AtomicInteger bucketCount = new AtomicInteger();

    /** Determines which requests share a bucket. */
    public enum Scope {
        ADDRESS,
        USER,
        KEY,
        ROUTE
    }

    /**
     * The result of a rate limit check.
     *
     * @param remaining the number of tokens left
     * @param resetSeconds the seconds until the bucket is full or, for a rejected request, until
     *     the next token is available
     */
    public record Decision(boolean isAllowed, long remaining, long resetSeconds) {}

    /**
     * @param nodeCount supplies the number of nodes that share the quota equally; each allows at
     *     least one request per window
     */
    public RateLimiter(
            long requests,
            Duration window,
            Scope scope,
            IntSupplier nodeCount,
            RateLimitBuckets buckets) {
        this.requests = requests;
        this.windowNanos = window.toNanos();
        this.scope = scope;
        this.nodeCount = nodeCount;
        this.buckets = buckets;
    }

    public Scope scope() {
        return scope;
    }

    /** Takes a token from the client's bucket if one is available. */
    public Decision tryAcquire(String clientKey) {
        long now = buckets.now();
        long interval = Math.max(1, windowNanos / localQuota());
        var decision = new Decision[1];
        buckets.update(
                bucketCount,
                clientKey,
                now,
                base -> {
                    long next = base + interval;
                    boolean isAllowed = next - now <= windowNanos;
                    long remaining = isAllowed ? (windowNanos - (next - now)) / interval : 0;
                    long resetNanos = isAllowed ? next - now : next - now - windowNanos;
                    decision[0] = new Decision(isAllowed, remaining, seconds(resetNanos));
                    return isAllowed ? next : base;
                });
        return decision[0];
    }

    private long localQuota() {
        return Math.max(1, requests / nodeCount.getAsInt());
    }

    private static long seconds(long nanos) {
        return Math.ceilDiv(nanos, 1_000_000_000L);
    }

    /**
     * Returns the value of the {@code RateLimit-Policy} header (IETF HTTPAPI working group draft).
     */
    public String policyHeader() {
        return "\"default\";q=" + localQuota() + ";w=" + seconds(windowNanos);
    }
}
