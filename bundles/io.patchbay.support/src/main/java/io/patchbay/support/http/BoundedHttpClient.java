package io.patchbay.support.http;

import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandler;
import java.net.http.HttpResponse.BodyHandlers;
import java.time.Duration;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.LongConsumer;

import javax.net.ssl.SSLContext;

/**
 * The JDK HTTP client with a response size limit and a total deadline. Does not follow redirects.
 * Thread-safe and non-blocking.
 *
 * <p>On JDK 21, {@link HttpRequest#timeout} ends when the headers arrive. The timeouts of this
 * class include the body and fail the future with {@link TimeoutException}. A timeout or {@code
 * cancel(true)} aborts the exchange.
 */
public final class BoundedHttpClient implements AutoCloseable {
    private final HttpClient http;

    public BoundedHttpClient(Duration connectTimeout) {
        this(connectTimeout, Optional.empty());
    }

    /** Creates a client with its own TLS context, or with the JVM's default if it is empty. */
    public BoundedHttpClient(Duration connectTimeout, Optional<SSLContext> tls) {
        HttpClient.Builder builder = HttpClient.newBuilder().connectTimeout(connectTimeout);
        tls.ifPresent(builder::sslContext);
        http = builder.build();
    }

    /**
     * Sends a request and aggregates the response. Fails with {@link ResponseTooLargeException} if
     * the body exceeds {@code maxBytes}.
     */
    public CompletableFuture<HttpResponse<byte[]>> send(
            HttpRequest request, Duration timeout, int maxBytes) {
        return send(request, timeout, maxBytes, bytes -> {});
    }

    /**
     * Like {@link #send(HttpRequest, Duration, int)}, with a callback for memory accounting.
     *
     * @param onData called on a thread of the client with the size of each part of the body; an
     *     exception aborts the exchange and fails the future
     */
    public CompletableFuture<HttpResponse<byte[]>> send(
            HttpRequest request, Duration timeout, int maxBytes, LongConsumer onData) {
        // A pooled connection keeps the handler of its first exchange. If the callback referenced
        // this client, neither could ever be collected, even after the client is closed.
        var callback = new AtomicReference<>(onData);
        LongConsumer forward = bytes -> Objects.requireNonNull(callback.get()).accept(bytes);
        return exchange(request, timeout, info -> new BoundedBodySubscriber(maxBytes, forward))
                .whenComplete((response, failure) -> callback.set(bytes -> {}));
    }

    /** Sends a request and discards the response body, regardless of its size. */
    public CompletableFuture<HttpResponse<Void>> sendDiscardingBody(
            HttpRequest request, Duration timeout) {
        return exchange(request, timeout, BodyHandlers.discarding());
    }

    private <T> CompletableFuture<HttpResponse<T>> exchange(
            HttpRequest request, Duration timeout, BodyHandler<T> handler) {
        // Futures derived from this one propagate their cancellation to it.
        CompletableFuture<HttpResponse<T>> exchange = http.sendAsync(request, handler);
        return exchange.copy()
                .orTimeout(timeout.toNanos(), TimeUnit.NANOSECONDS)
                .whenComplete((response, failure) -> exchange.cancel(true));
    }

    /** Aborts all exchanges without waiting for them. */
    @Override
    public void close() {
        http.shutdownNow();
    }
}
