package io.patchbay.support.http;

import org.jspecify.annotations.Nullable;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/**
 * Fetches an access token on demand and keeps it until shortly before it expires. Concurrent
 * callers share one request. Thread-safe and non-blocking.
 */
public final class TokenCache {
    private static final long REFRESH_PAUSE_NANOS = TimeUnit.SECONDS.toNanos(5);

    /** A fetched token, and how long it is valid from now. */
    public record Token(String value, Duration lifetime) {}

    private record Entry(String value, long fetchedNanos, long usableNanos) {}

    private final Supplier<CompletableFuture<Token>> fetch;
    private final Duration margin;
    private @Nullable CompletableFuture<Entry> current;
    private long nextRefreshNanos = System.nanoTime();

    /**
     * @param fetch requests a token without blocking
     * @param margin how long before its expiry a token is replaced; at most half of the token's
     *     lifetime applies, so that short-lived tokens are reused too
     */
    public TokenCache(Supplier<CompletableFuture<Token>> fetch, Duration margin) {
        this.fetch = fetch;
        this.margin = margin;
    }

    /** Returns a token. A failure is not cached. Canceling the result affects no other caller. */
    public synchronized CompletableFuture<String> get() {
        if (current == null || current.isCompletedExceptionally() || isDue(current.getNow(null))) {
            current = fetch.get().thenApply(this::toEntry);
        }
        return current.thenApply(Entry::value);
    }

    /**
     * Discards a token that a server has rejected, unless it has already been replaced. After a
     * last attempt has failed, the next token is kept for five seconds, because the token may not
     * be the cause.
     *
     * @param isLastAttempt whether the request will not be repeated
     * @return whether to repeat the request with another token
     */
    public synchronized boolean invalidate(String token, boolean isLastAttempt) {
        if (current != null
                && current.state() == CompletableFuture.State.SUCCESS
                && current.resultNow().value.equals(token)) {
            long now = System.nanoTime();
            if (now - nextRefreshNanos < 0) {
                return false;
            }
            current = null;
            nextRefreshNanos = isLastAttempt ? now + REFRESH_PAUSE_NANOS : now;
        }
        return !isLastAttempt;
    }

    private static boolean isDue(@Nullable Entry entry) {
        return entry != null && System.nanoTime() - entry.fetchedNanos >= entry.usableNanos;
    }

    private Entry toEntry(Token token) {
        long lifetime = TimeUnit.NANOSECONDS.convert(token.lifetime);
        long usable = lifetime - Math.min(TimeUnit.NANOSECONDS.convert(margin), lifetime / 2);
        return new Entry(token.value, System.nanoTime(), usable);
    }
}
