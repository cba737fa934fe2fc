package io.patchbay.gateway.rest.action;

import static java.util.Objects.requireNonNull;

import io.patchbay.api.http.BodyWriter;
import io.patchbay.api.http.HttpResponse;
import io.patchbay.net.outbound.UpgradedConnection;

import org.jspecify.annotations.Nullable;

import java.nio.ByteBuffer;
import java.util.Optional;
import java.util.concurrent.Flow;
import java.util.function.Consumer;

/** Reports how a response ends, because a server can still fail after it has sent the head. */
public final class ResponseObserver implements Flow.Subscriber<ByteBuffer>, Flow.Subscription {
    private final Flow.Subscriber<? super ByteBuffer> subscriber;
    private final Consumer<@Nullable Throwable> onEnd;
    private volatile Flow.@Nullable Subscription subscription;
    private volatile boolean hasRequested;

    private ResponseObserver(
            Flow.Subscriber<? super ByteBuffer> subscriber, Consumer<@Nullable Throwable> onEnd) {
        this.subscriber = subscriber;
        this.onEnd = onEnd;
    }

    /**
     * Returns the response to send instead of the given one. A tunnel or an event stream may be
     * silent and need not end, so it has succeeded with its head.
     *
     * @param onEnd receives the failure of the body, or null. It is not called if the client leaves
     */
    public static HttpResponse observe(HttpResponse response, Consumer<@Nullable Throwable> onEnd) {
        Flow.Publisher<ByteBuffer> body = response.stream().orElse(null);
        if (body == null
                || body instanceof UpgradedConnection
                || body instanceof BodyWriter // the listener charges its backlog
                || response.isEventStream()) {
            onEnd.accept(null);
            return response;
        }
        Flow.Publisher<ByteBuffer> observed = it -> body.subscribe(new ResponseObserver(it, onEnd));
        return new HttpResponse(
                response.status(), response.headers(), response.body(), Optional.of(observed));
    }

    @Override
    public void onSubscribe(Flow.Subscription newSubscription) {
        subscription = newSubscription;
        subscriber.onSubscribe(this);
    }

    @Override
    public void request(long count) {
        hasRequested = true;
        requireNonNull(subscription).request(count);
    }

    @Override
    public void cancel() {
        if (!hasRequested) {
            onEnd.accept(null); // the response has no body, like that for HEAD
        }
        requireNonNull(subscription).cancel();
    }

    @Override
    public void onNext(ByteBuffer chunk) {
        subscriber.onNext(chunk);
    }

    @Override
    public void onError(Throwable failure) {
        onEnd.accept(failure);
        subscriber.onError(failure);
    }

    @Override
    public void onComplete() {
        onEnd.accept(null);
        subscriber.onComplete();
    }
}
