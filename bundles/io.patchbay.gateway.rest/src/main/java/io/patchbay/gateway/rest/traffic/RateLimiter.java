package io.patchbay.gateway.rest.traffic;

import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;
import com.github.benmanes.caffeine.cache.Expiry;

import java.time.Duration;
import java.util.Map;
import java.util.function.IntSupplier;
import java.util.function.LongSupplier;

/**
 * A rate limiter with one token bucket per key, implemented with the generic cell rate algorithm
 * (GCRA). It allows a burst up to the quota and refills at a constant rate. Thread-safe.
 */
public final class RateLimiter {
    static final int MAX_BUCKETS = 100_000;

    /** The key of the bucket that new clients share once the bucket limit is reached. */
    private static final String OVERFLOW_KEY = "\0others";

    private final long requests;
    private final long windowNanos;
    private final Scope scope;
    private final IntSupplier nodeCount;
    private final LongSupplier clock;

    /**
     * The time at which each bucket will be full again, in nanoseconds. Entries expire at that
     * time. They are never evicted by size, which would reset a client's limit.
     */
    private final Cache<String, Long> refillTimes;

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
            LongSupplier clock) {
        this.requests = requests;
        this.windowNanos = window.toNanos();
        this.scope = scope;
        this.nodeCount = nodeCount;
        this.clock = clock;
        Expiry<String, Long> whenFull =
                Expiry.writing((key, time) -> Duration.ofNanos(time - clock.getAsLong()));
        this.refillTimes =
                Caffeine.newBuilder()
                        .executor(Runnable::run)
                        .ticker(clock::getAsLong)
                        .expireAfter(whenFull)
                        .build();
    }

    public Scope scope() {
        return scope;
    }

    /** Takes a token from the client's bucket if one is available. */
    public Decision tryAcquire(String clientKey) {
        String key = bucketKey(clientKey);
        long now = clock.getAsLong();
        long interval = Math.max(1, windowNanos / localQuota());
        var decision = new Decision[1];
        Map<String, Long> buckets = refillTimes.asMap();
        buckets.compute(
                key,
                (ignored, refillTime) -> {
                    long base = refillTime == null || refillTime - now < 0 ? now : refillTime;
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

    private String bucketKey(String clientKey) {
        if (refillTimes.estimatedSize() < MAX_BUCKETS
                || refillTimes.asMap().containsKey(clientKey)) {
            return clientKey;
        }
        refillTimes.cleanUp(); // advances a timer wheel; amortized constant time
        return refillTimes.estimatedSize() < MAX_BUCKETS ? clientKey : OVERFLOW_KEY;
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
