package io.patchbay.net.http;

import io.netty.buffer.ByteBuf;
import io.netty.util.concurrent.EventExecutor;
import io.patchbay.api.http.BodyWriter;

import org.jspecify.annotations.Nullable;

import java.nio.ByteBuffer;
import java.util.concurrent.Flow;

/**
 * Publishes an inbound request or response body to a single subscriber. Subscribing and the
 * subscription are thread-safe; everything else is confined to the event loop.
 */
public final class IncomingBody implements Flow.Publisher<ByteBuffer> {
    private final EventExecutor loop;
    private final Runnable onDemand;
    private final long limit;
    private Flow.@Nullable Subscriber<? super ByteBuffer> reader;
    private @Nullable Throwable failure;
    private long demand;
    private long length;
    private boolean isComplete;
    private boolean isTerminated;

    /**
     * Creates the publisher.
     *
     * @param onDemand run when the subscriber requests more or cancels
     * @param limit the maximum body size in bytes
     */
    public IncomingBody(EventExecutor loop, Runnable onDemand, long limit) {
        this.loop = loop;
        this.onDemand = onDemand;
        this.limit = limit;
    }

    @Override
    public void subscribe(Flow.Subscriber<? super ByteBuffer> subscriber) {
        runOnLoop(() -> addSubscriber(subscriber));
    }

    /** Avoids a task, so that a chunk that arrives with the head need not pause the reading. */
    private void runOnLoop(Runnable action) {
        if (loop.inEventLoop()) {
            action.run();
        } else {
            loop.execute(action);
        }
    }

    /** Returns whether the subscriber is waiting for another chunk. */
    public boolean hasDemand() {
        return demand > 0 && !isTerminated;
    }

    /** Returns whether the subscriber canceled before the end of the body. */
    public boolean isCanceled() {
        return isTerminated && !isComplete && failure == null;
    }

    /**
     * Publishes a copy of the chunk; requires demand. Returns false if the body exceeds the limit.
     */
    public boolean push(ByteBuf chunk) {
        int bytes = chunk.readableBytes();
        length += bytes;
        if (length > limit) {
            return false;
        }
        if (bytes > 0 && reader != null && !isTerminated) {
            demand--;
            var copy = ByteBuffer.allocate(bytes);
            chunk.readBytes(copy);
            reader.onNext(copy.flip());
        }
        return true;
    }

    /** Signals the end of the body. */
    public void complete() {
        isComplete = true;
        signalTermination();
    }

    /** Signals an error unless the body has already completed or failed. */
    public void fail(Throwable cause) {
        if (failure == null && !isComplete) {
            failure = cause;
            signalTermination();
        }
    }

    private void addSubscriber(Flow.Subscriber<? super ByteBuffer> subscriber) {
        if (reader != null) {
            var rejected = new BodyWriter(0);
            rejected.fail(new IllegalStateException("The body already has a subscriber"));
            rejected.subscribe(subscriber);
            return;
        }
        reader = subscriber;
        subscriber.onSubscribe(new BodySubscription());
        signalTermination();
    }

    private void signalTermination() {
        if (reader == null || isTerminated) {
            return;
        }
        if (isComplete) {
            isTerminated = true;
            reader.onComplete();
        } else if (failure != null) {
            isTerminated = true;
            reader.onError(failure);
        }
    }

    private final class BodySubscription implements Flow.Subscription {
        @Override
        public void request(long count) {
            runOnLoop(() -> demand = demand + count < 0 ? Long.MAX_VALUE : demand + count);
            loop.execute(onDemand); // never within onNext, while the connection handles a chunk
        }

        @Override
        public void cancel() {
            loop.execute(
                    () -> {
                        isTerminated = true;
                        onDemand.run();
                    });
        }
    }
}
