package io.patchbay.gateway.rest.action;

import io.patchbay.api.http.HttpExchange;

import org.jspecify.annotations.Nullable;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Flow;

/**
 * Aggregates a streamed body up to a size limit. Canceling or failing the result cancels the
 * upstream subscription.
 */
final class BodyAggregator implements Flow.Subscriber<ByteBuffer> {
    private final CompletableFuture<byte[]> body = new CompletableFuture<>();
    private final ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    private final int maxBytes;
    private final HttpExchange exchange;
    private volatile Flow.@Nullable Subscription upstream;

    private BodyAggregator(int maxBytes, HttpExchange exchange) {
        this.exchange = exchange;
        this.maxBytes = maxBytes;
        body.whenComplete((result, failure) -> cancelOnFailure(failure));
    }

    private void cancelOnFailure(@Nullable Throwable failure) {
        Flow.Subscription subscription = upstream;
        if (failure != null && subscription != null) {
            subscription.cancel();
        }
    }

    static CompletableFuture<byte[]> aggregate(
            Flow.Publisher<ByteBuffer> source, int maxBytes, HttpExchange exchange) {
        var aggregator = new BodyAggregator(maxBytes, exchange);
        source.subscribe(aggregator);
        return aggregator.body;
    }

    @Override
    public void onSubscribe(Flow.Subscription subscription) {
        upstream = subscription;
        if (body.isDone()) {
            subscription.cancel();
        } else {
            subscription.request(Long.MAX_VALUE);
        }
    }

    @Override
    public void onNext(ByteBuffer chunk) {
        byte[] copy = new byte[chunk.remaining()];
        chunk.get(copy);
        bytes.writeBytes(copy);
        if (bytes.size() > maxBytes || !exchange.reserveMemory(2L * copy.length)) {
            body.completeExceptionally(
                    new IOException("upstream response body exceeds " + maxBytes + " bytes"));
        }
    }

    @Override
    public void onError(Throwable failure) {
        body.completeExceptionally(failure);
    }

    @Override
    public void onComplete() {
        body.complete(bytes.toByteArray());
    }
}
