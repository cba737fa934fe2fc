package io.patchbay.gateway.outbound;

import io.patchbay.api.session.WampException;
import io.patchbay.wamp.Payload;

import org.jspecify.annotations.Nullable;

import java.net.http.HttpResponse.BodySubscriber;
import java.net.http.HttpResponse.BodySubscribers;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Flow;

/**
 * Aggregates a response body. If it exceeds the size limit, stops reading and fails with {@link
 * WampException}.
 */
final class BoundedBodySubscriber implements BodySubscriber<byte[]> {
    private static final int MAX_BYTES = 25_000_000;

    private final BodySubscriber<byte[]> delegate = BodySubscribers.ofByteArray();
    private long remainingBytes = MAX_BYTES;
    private Flow.@Nullable Subscription upstream;

    @Override
    public CompletionStage<byte[]> getBody() {
        return delegate.getBody();
    }

    @Override
    public void onSubscribe(Flow.Subscription subscription) {
        upstream = subscription;
        delegate.onSubscribe(subscription);
    }

    @Override
    public void onNext(List<ByteBuffer> buffers) {
        remainingBytes -= buffers.stream().mapToLong(ByteBuffer::remaining).sum();
        if (remainingBytes >= 0) {
            delegate.onNext(buffers);
        } else if (upstream != null) {
            upstream.cancel();
            delegate.onError(
                    new WampException(
                            HttpServiceInvoker.BAD_GATEWAY,
                            Payload.of("the response body exceeds " + MAX_BYTES + " bytes")));
        }
    }

    @Override
    public void onError(Throwable failure) {
        delegate.onError(failure);
    }

    @Override
    public void onComplete() {
        delegate.onComplete();
    }
}
