package io.patchbay.gateway.rest.traffic;

import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;
import com.github.benmanes.caffeine.cache.Expiry;

import io.patchbay.support.memory.MemoryPolicy;

import java.time.Duration;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.LongSupplier;
import java.util.function.LongUnaryOperator;

/**
 * The token buckets of all rate limiters, bounded in total. A bucket is stored as the time at which
 * it will be full again, and expires then. Buckets are never evicted by size, which would reset a
 * client's limit. Thread-safe.
 */
public final class RateLimitBuckets {

    /** The number of buckets that a limiter gets even if the others have filled the table. */
    static final int GUARANTEED_BUCKETS = 100;

    private static final int BUCKET_BYTES = 250;

    /** The buckets of this process. */
    public static final RateLimitBuckets SHARED =
            new RateLimitBuckets(
                    MemoryPolicy.RATE_LIMIT_BUCKETS.bytes() / BUCKET_BYTES, System::nanoTime);

    /** The key of the bucket that new clients share while the table is full. */
    private static final String OVERFLOW_KEY = "\0others";

    /**
     * @param limiter the number of buckets of a limiter; its identity distinguishes the limiters
     */
    private record Key(AtomicInteger limiter, String client) implements Comparable<Key> {
        /** Keeps lookups fast if clients choose names with the same hash code. */
        @Override
        public int compareTo(Key other) {
            return client.compareTo(other.client);
        }
    }

    private final long maxBuckets;
    private final LongSupplier clock;
    private final Cache<Key, Long> refillTimes;

    RateLimitBuckets(long maxBuckets, LongSupplier clock) {
        this.maxBuckets = maxBuckets;
        this.clock = clock;
        Expiry<Key, Long> whenFull =
                Expiry.writing((key, time) -> Duration.ofNanos(time - clock.getAsLong()));
        this.refillTimes =
                Caffeine.newBuilder()
                        .executor(Runnable::run)
                        .ticker(clock::getAsLong)
                        .expireAfter(whenFull)
                        .evictionListener(
                                (key, time, cause) -> {
                                    if (key != null) {
                                        key.limiter.decrementAndGet();
                                    }
                                })
                        .build();
    }

    /** Returns the time of the monotonic clock, in nanoseconds. */
    long now() {
        return clock.getAsLong();
    }

    /** Atomically replaces the refill time of a bucket. That of a new bucket is {@code now}. */
    void update(AtomicInteger limiter, String client, long now, LongUnaryOperator change) {
        refillTimes
                .asMap()
                .compute(
                        keyFor(limiter, client),
                        (key, refillTime) -> {
                            if (refillTime == null) {
                                limiter.incrementAndGet();
                            }
                            boolean isFull = refillTime == null || refillTime - now < 0;
                            return change.applyAsLong(isFull ? now : refillTime);
                        });
    }

    private Key keyFor(AtomicInteger limiter, String client) {
        var key = new Key(limiter, client);
        if (hasRoom(limiter) || refillTimes.asMap().containsKey(key)) {
            return key;
        }
        refillTimes.cleanUp(); // advances a timer wheel; amortized constant time
        return hasRoom(limiter) ? key : new Key(limiter, OVERFLOW_KEY);
    }

    private boolean hasRoom(AtomicInteger limiter) {
        return limiter.get() < GUARANTEED_BUCKETS || refillTimes.estimatedSize() < maxBuckets;
    }
}
