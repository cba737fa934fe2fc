package io.patchbay.net.outbound;

import io.patchbay.api.http.HttpResponse;
import io.patchbay.api.outbound.OutboundException;
import io.patchbay.api.outbound.OutboundException.Reason;

import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Flow;
import java.util.function.LongConsumer;

/**
 * Completes a future with a response and its whole body. Failing the future closes the connection.
 * Confined to the connection's event loop.
 */
final class ResponseAggregator implements Flow.Subscriber<ByteBuffer> {
    /** The limit that discards the body. */
    static final int DISCARD = -1;

    private final HttpResponse head;
    private final CompletableFuture<HttpResponse> result;
    private final int maxBytes;
    private final LongConsumer onData;
    private final ByteArrayOutputStream body = new ByteArrayOutputStream();

    ResponseAggregator(
            HttpResponse head,
            CompletableFuture<HttpResponse> result,
            int maxBytes,
            LongConsumer onData) {
        this.head = head;
        this.result = result;
        this.maxBytes = maxBytes;
        this.onData = onData;
    }

    @Override
    public void onSubscribe(Flow.Subscription subscription) {
        result.whenComplete(
                (response, failure) -> {
                    if (failure != null) {
                        subscription.cancel();
                    }
                });
        subscription.request(Long.MAX_VALUE);
    }

    @Override
    public void onNext(ByteBuffer chunk) {
        if (maxBytes == DISCARD || result.isDone()) {
            return;
        }
        if (chunk.remaining() > maxBytes - body.size()) {
            String message = "the response body exceeds " + maxBytes + " bytes";
            onError(new OutboundException(Reason.TOO_LARGE, message));
            return;
        }
        try {
            onData.accept(chunk.remaining());
            body.write(chunk.array(), chunk.arrayOffset() + chunk.position(), chunk.remaining());
        } catch (RuntimeException e) {
            onError(e);
        }
    }

    @Override
    public void onError(Throwable failure) {
        result.completeExceptionally(failure);
    }

    @Override
    public void onComplete() {
        result.complete(
                new HttpResponse(
                        head.status(), head.headers(), body.toByteArray(), Optional.empty()));
    }
}
