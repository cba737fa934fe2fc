package io.patchbay.support.http;

import org.jspecify.annotations.Nullable;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/**
 * Fetches an access token on demand, and replaces it in the background shortly before it expires.
 * Concurrent callers share one request, and failed requests back off. Thread-safe and non-blocking.
 */
public final class TokenCache {
    private static final long REFRESH_PAUSE_NANOS = TimeUnit.SECONDS.toNanos(5);
    private static final long MIN_BACKOFF_NANOS = TimeUnit.MILLISECONDS.toNanos(250);
    private static final long MAX_BACKOFF_NANOS = TimeUnit.SECONDS.toNanos(10);

    /** A fetched token, and how long it is valid from now. */
    public record Token(String value, Duration lifetime) {}

    private record Entry(
            String value, long fetchedNanos, long refreshAgeNanos, long lifetimeNanos) {}

    private final Supplier<CompletableFuture<Token>> fetch;
    private final Duration margin;
    private final LongSupplier nanoTime;
    private @Nullable Entry current;
    private CompletableFuture<Token> request = new CompletableFuture<>();
    private boolean isRequesting;
    private long backoffNanos;
    private long failedNanos;
    private long nextRefreshNanos;

    /**
     * @param fetch requests a token without blocking
     * @param margin how long before its expiry a token is replaced; at most half of the token's
     *     lifetime applies, so that short-lived tokens are reused too
     */
    public TokenCache(Supplier<CompletableFuture<Token>> fetch, Duration margin) {
        this(fetch, margin, System::nanoTime);
    }

    TokenCache(Supplier<CompletableFuture<Token>> fetch, Duration margin, LongSupplier nanoTime) {
        this.fetch = fetch;
        this.margin = margin;
        this.nanoTime = nanoTime;
        this.nextRefreshNanos = nanoTime.getAsLong();
    }

    /**
     * Returns a token, or the last failure while there is no valid token and the next request is
     * not due. Canceling the result affects no other caller.
     */
    public synchronized CompletableFuture<String> get() {
        long now = nanoTime.getAsLong();
        Entry entry = current;
        boolean isDue = entry == null || now - entry.fetchedNanos >= entry.refreshAgeNanos;
        if (isDue && !isRequesting && (backoffNanos == 0 || now - failedNanos >= backoffNanos)) {
            CompletableFuture<Token> fetched = fetch.get();
            isRequesting = true;
            request = fetched.whenComplete((token, failure) -> onResponse(token));
        }
        return entry != null && now - entry.fetchedNanos < entry.lifetimeNanos
                ? CompletableFuture.completedFuture(entry.value)
                : request.thenApply(Token::value);
    }

    private synchronized void onResponse(@Nullable Token token) {
        isRequesting = false;
        if (token == null) {
            failedNanos = nanoTime.getAsLong();
            backoffNanos = Math.clamp(2 * backoffNanos, MIN_BACKOFF_NANOS, MAX_BACKOFF_NANOS);
        } else {
            backoffNanos = 0;
            current = toEntry(token);
        }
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
        if (current != null && current.value.equals(token)) {
            long now = nanoTime.getAsLong();
            if (now - nextRefreshNanos < 0) {
                return false;
            }
            current = null;
            nextRefreshNanos = isLastAttempt ? now + REFRESH_PAUSE_NANOS : now;
        }
        return !isLastAttempt;
    }

    private Entry toEntry(Token token) {
        long lifetime = TimeUnit.NANOSECONDS.convert(token.lifetime);
        long refreshAge = lifetime - Math.min(TimeUnit.NANOSECONDS.convert(margin), lifetime / 2);
        return new Entry(token.value, nanoTime.getAsLong(), refreshAge, lifetime);
    }
}
