package io.patchbay.jwt;

import org.jspecify.annotations.Nullable;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/**
 * A document of an issuer that is fetched on demand, refreshed ahead of its expiry and kept through
 * an outage. Concurrent callers share one fetch, and while the rate limit is reached they get the
 * outcome of the latest one. Thread-safe and non-blocking.
 */
final class CachedDocument<T> {
    /** One fetch for an expired document, and one for a key that appears right after it. */
    private static final int FETCHES_PER_INTERVAL = 2;

    private final Supplier<CompletionStage<T>> source;
    private final long ttlNanos;
    private final long toleranceNanos;
    private final long intervalNanos;
    private final LongSupplier nanoTime;

    private @Nullable T document;
    private long fetchedAt;

    /** The failure of the latest completed fetch, or null if it succeeded. */
    private @Nullable Throwable failure;

    private @Nullable CompletableFuture<T> latest;
    private long intervalStart;
    private int fetchesInInterval;

    /**
     * @param tolerance how long after its expiry the document is used if it cannot be fetched
     * @param interval the interval of the rate limit; less than {@code ttl}
     */
    CachedDocument(
            Supplier<CompletionStage<T>> source,
            Duration ttl,
            Duration tolerance,
            Duration interval,
            LongSupplier nanoTime) {
        this.source = source;
        this.ttlNanos = ttl.toNanos();
        this.toleranceNanos = tolerance.toNanos();
        this.intervalNanos = interval.toNanos();
        this.nanoTime = nanoTime;
    }

    /** Returns the document. Fails only if there is no usable copy and the fetch fails. */
    synchronized CompletionStage<T> get() {
        T cached = document;
        long age = nanoTime.getAsLong() - fetchedAt;
        if (cached == null || age >= ttlNanos + toleranceNanos) {
            return fetch();
        }
        if (age < ttlNanos / 4 * 3) {
            return CompletableFuture.completedStage(cached);
        }
        CompletionStage<T> next = fetch();
        // An issuer that has just failed may take the whole timeout to fail again.
        boolean waitsForIssuer = age >= ttlNanos && failure == null;
        return waitsForIssuer
                ? next.exceptionally(outage -> cached)
                : CompletableFuture.completedStage(cached);
    }

    /** Returns the current document, because the cached one lacks something. Fails in an outage. */
    synchronized CompletionStage<T> refresh() {
        CompletionStage<T> next = fetch();
        return failure == null ? next : CompletableFuture.failedStage(failure);
    }

    private CompletionStage<T> fetch() {
        long now = nanoTime.getAsLong();
        if (latest == null || now - intervalStart >= intervalNanos) {
            intervalStart = now;
            fetchesInInterval = 0;
        }
        if (latest == null || (latest.isDone() && fetchesInInterval < FETCHES_PER_INTERVAL)) {
            fetchesInInterval++;
            latest = source.get().whenComplete(this::onFetched).toCompletableFuture();
        }
        return latest;
    }

    private synchronized void onFetched(@Nullable T fetched, @Nullable Throwable cause) {
        failure = cause;
        if (cause == null) {
            document = fetched;
            fetchedAt = nanoTime.getAsLong();
        }
    }
}
