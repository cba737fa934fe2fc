package io.patchbay.transport.http;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.concurrent.Executor;
import java.util.concurrent.Flow;

/**
 * The body of a response that is written only as fast as the client reads. All methods except those
 * of {@link Flow} are confined to the connection's event loop.
 */
public final class ResponseStream implements Flow.Publisher<ByteBuffer>, Flow.Subscription {
    private final Executor loop;
    private final Runnable onWritable;
    private Flow.@Nullable Subscriber<? super ByteBuffer> client;
    private long demand;
    private boolean isTerminated;

    /**
     * Creates the stream.
     *
     * @param onWritable run on the event loop when more can be written
     */
    public ResponseStream(Executor loop, Runnable onWritable) {
        this.loop = loop;
        this.onWritable = onWritable;
    }

    @Override
    public void subscribe(Flow.Subscriber<? super ByteBuffer> subscriber) {
        loop.execute(
                () -> {
                    client = subscriber;
                    subscriber.onSubscribe(this);
                    if (isTerminated) {
                        signalAbort(subscriber);
                    }
                });
    }

    @Override
    public void request(long count) {
        loop.execute(
                () -> {
                    demand += count;
                    onWritable.run();
                });
    }

    /**
     * Stops the stream. The connection learns of the disconnect through the exchange's abort
     * callback.
     */
    @Override
    public void cancel() {
        loop.execute(() -> isTerminated = true);
    }

    public boolean isWritable() {
        return demand > 0 && !isTerminated;
    }

    /** Writes a chunk, which must not be modified afterwards. Requires {@link #isWritable}. */
    public void write(ByteBuffer chunk) {
        if (client != null && !isTerminated) {
            demand--;
            client.onNext(chunk);
        }
    }

    /** Ends the body after the last {@link #write}. */
    public void complete() {
        if (client != null && !isTerminated) {
            isTerminated = true;
            client.onComplete();
        }
    }

    /** Ends the body so that the client sees it as incomplete. */
    public void abort() {
        if (client != null && !isTerminated) {
            signalAbort(client);
        }
        isTerminated = true;
    }

    private static void signalAbort(Flow.Subscriber<?> subscriber) {
        subscriber.onError(new IOException("the receive request ended within a message"));
    }
}
