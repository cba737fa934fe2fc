package io.patchbay.gateway.outbound;

import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/**
 * An HTTP client that aggregates responses within a size limit and a deadline. Thread-safe and
 * non-blocking.
 */
record BoundedHttpClient(HttpClient http) {

    /**
     * Sends a request. The future fails with {@link java.util.concurrent.TimeoutException} if the
     * response is not complete in time. A timeout or cancellation closes the connection.
     */
    CompletableFuture<HttpResponse<byte[]>> send(HttpRequest request, Duration timeout) {
        CompletableFuture<HttpResponse<byte[]>> exchange =
                http.sendAsync(request, responseInfo -> new BoundedBodySubscriber());
        var result = exchange.copy().orTimeout(timeout.toNanos(), TimeUnit.NANOSECONDS);
        result.whenComplete((done, failure) -> exchange.cancel(true));
        return result;
    }
}
