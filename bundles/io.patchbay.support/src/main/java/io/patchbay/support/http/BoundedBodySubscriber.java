package io.patchbay.support.http;

import org.jspecify.annotations.Nullable;

import java.net.http.HttpResponse.BodySubscriber;
import java.net.http.HttpResponse.BodySubscribers;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Flow;

/**
 * Aggregates a response body. If it exceeds the size limit, stops reading and fails with {@link
 * ResponseTooLargeException}.
 */
final class BoundedBodySubscriber implements BodySubscriber<byte[]> {

    private final BodySubscriber<byte[]> delegate = BodySubscribers.ofByteArray();
    private final int maxBytes;
    private long receivedBytes;
    private Flow.@Nullable Subscription upstream;

    BoundedBodySubscriber(int maxBytes) {
        this.maxBytes = maxBytes;
    }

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
        receivedBytes += buffers.stream().mapToLong(ByteBuffer::remaining).sum();
        if (receivedBytes <= maxBytes) {
            delegate.onNext(buffers);
        } else if (upstream != null) {
            delegate.onError(new ResponseTooLargeException(maxBytes));
            upstream.cancel();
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
