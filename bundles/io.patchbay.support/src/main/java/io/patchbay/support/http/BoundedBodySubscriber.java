package io.patchbay.support.http;

import org.jspecify.annotations.Nullable;

import java.net.http.HttpResponse.BodySubscriber;
import java.net.http.HttpResponse.BodySubscribers;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Flow;
import java.util.function.LongConsumer;

/**
 * Aggregates a response body. If it exceeds the size limit, stops reading and fails with {@link
 * ResponseTooLargeException}.
 */
final class BoundedBodySubscriber implements BodySubscriber<byte[]> {

    private final BodySubscriber<byte[]> delegate = BodySubscribers.ofByteArray();
    private final int maxBytes;
    private final LongConsumer onData;
    private long receivedBytes;
    private boolean isAborted;
    private Flow.@Nullable Subscription upstream;

    BoundedBodySubscriber(int maxBytes, LongConsumer onData) {
        this.onData = onData;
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
        if (isAborted) {
            return;
        }
        long bytes = buffers.stream().mapToLong(ByteBuffer::remaining).sum();
        receivedBytes += bytes;
        try {
            if (receivedBytes > maxBytes) {
                throw new ResponseTooLargeException(maxBytes);
            }
            onData.accept(bytes);
            delegate.onNext(buffers);
        } catch (ResponseTooLargeException | RuntimeException e) {
            isAborted = true;
            delegate.onError(e);
            Objects.requireNonNull(upstream).cancel();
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
