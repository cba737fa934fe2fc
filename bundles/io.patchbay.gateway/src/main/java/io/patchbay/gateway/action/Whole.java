package io.patchbay.gateway.action;

import io.patchbay.api.http.HttpExchange;

import org.jspecify.annotations.Nullable;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Flow;

/** Collects a body up to a limit. Whoever gives the body up gives up what it comes from, too. */
final class Whole implements Flow.Subscriber<ByteBuffer> {
    private final CompletableFuture<byte[]> body = new CompletableFuture<>();
    private final ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    private final int limit;
    private final HttpExchange exchange;
    private volatile Flow.@Nullable Subscription upstream;

    private Whole(int limit, HttpExchange exchange) {
        this.exchange = exchange;
        this.limit = limit;
        body.whenComplete((whole, failure) -> leave(failure));
    }

    private void leave(@Nullable Throwable failure) {
        Flow.Subscription left = upstream;
        if (failure != null && left != null) {
            left.cancel();
        }
    }

    static CompletableFuture<byte[]> of(
            Flow.Publisher<ByteBuffer> source, int limit, HttpExchange exchange) {
        var whole = new Whole(limit, exchange);
        source.subscribe(whole);
        return whole.body;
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
    public void onNext(ByteBuffer piece) {
        byte[] next = new byte[piece.remaining()];
        piece.get(next);
        bytes.writeBytes(next);
        if (bytes.size() > limit || !exchange.reserveMemory(2L * next.length)) {
            body.completeExceptionally(new IOException("the answer is too large"));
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
