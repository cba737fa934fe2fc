package io.patchbay.net.http;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.handler.codec.http.DefaultHttpContent;
import io.netty.handler.codec.http.DefaultLastHttpContent;
import io.netty.handler.codec.http.LastHttpContent;
import io.patchbay.api.http.HttpResponse;
import io.patchbay.net.NettyChannels;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.concurrent.Flow;
import java.util.function.IntConsumer;

/**
 * Writes a streamed request or response body, requesting each chunk only when the socket has taken
 * the previous one, so that a slow peer costs one chunk. The publisher may signal on any thread;
 * everything else is confined to the event loop.
 */
public final class OutgoingBody implements Flow.Subscriber<ByteBuffer> {
    /** Bodies are written in slices of this size, so that a slow reader's progress is visible. */
    public static final int SLICE_BYTES = 32 * 1024;

    /** Receives the progress and outcome of the body. Called on the event loop. */
    public interface Callback {
        /** Called after a chunk was passed to the channel, where it may still be buffered. */
        void onProgress();

        /** A slice of the body has been written to the socket. */
        default void onWritten(int bytes) {}

        /** Called at the end of the body with the final content, which the callback must write. */
        void onBodyEnd(LastHttpContent last);

        /**
         * Called if the body fails or has the wrong length. The peer must not see it as complete.
         */
        void onBodyError(Throwable cause);
    }

    /** Compresses one body. Called on the event loop. */
    public interface Compressor extends AutoCloseable {
        byte[] compressChunk(ByteBuffer chunk);

        /** Returns the end of the body, and closes the compressor. */
        byte[] finish();

        @Override
        void close();
    }

    private final Channel channel;
    private final Callback callback;
    private final boolean sendsBody;
    private final @Nullable Compressor compressor;
    private long remainingBytes;
    private Flow.@Nullable Subscription subscription;
    private long unwrittenBytes;
    private boolean isRequested;
    private boolean isTerminated;

    /**
     * Creates the subscriber.
     *
     * @param length the body length in bytes, or -1 if unknown
     * @param sendsBody false if only the message head is sent
     * @param compressor the compressor, which this body closes, or null to send chunks uncompressed
     */
    public OutgoingBody(
            Channel channel,
            Callback callback,
            long length,
            boolean sendsBody,
            @Nullable Compressor compressor) {
        this.channel = channel;
        this.callback = callback;
        this.remainingBytes = length;
        this.sendsBody = sendsBody;
        this.compressor = compressor;
    }

    /** Cancels the body stream of a response that will not be sent. */
    public static void discard(@Nullable HttpResponse response) {
        if (response != null && response.stream().isPresent()) {
            response.stream().get().subscribe(new CancelingSubscriber());
        }
    }

    /** Returns whether the body waits for the peer to read. */
    public boolean isBlocked() {
        return unwrittenBytes > 0;
    }

    /** Returns whether everything so far has been written, and the body has not ended. */
    public boolean isAwaitingSource() {
        return !isBlocked() && !isTerminated;
    }

    private void requestNext() {
        if (subscription != null && !isRequested && !isTerminated && !isBlocked()) {
            isRequested = true;
            subscription.request(1);
        }
    }

    private void onWritten(int bytes) {
        unwrittenBytes -= bytes;
        callback.onWritten(bytes);
        requestNext();
    }

    /** Cancels the subscription and ignores further chunks. */
    public void cancel() {
        terminate();
        if (subscription != null) {
            subscription.cancel();
        }
    }

    @Override
    public void onSubscribe(Flow.Subscription newSubscription) {
        NettyChannels.runOnEventLoop(channel, () -> start(newSubscription));
    }

    private void start(Flow.Subscription newSubscription) {
        subscription = newSubscription;
        if (isTerminated) {
            newSubscription.cancel();
        } else if (sendsBody) {
            requestNext();
        } else {
            cancel();
            callback.onBodyEnd(LastHttpContent.EMPTY_LAST_CONTENT);
        }
    }

    @Override
    public void onNext(ByteBuffer chunk) {
        NettyChannels.runOnEventLoop(channel, () -> write(chunk));
    }

    @Override
    public void onError(Throwable cause) {
        NettyChannels.runOnEventLoop(channel, () -> fail(cause));
    }

    @Override
    public void onComplete() {
        NettyChannels.runOnEventLoop(channel, this::finish);
    }

    private void finish() {
        if (remainingBytes > 0) {
            fail(
                    new IOException(
                            "Body ended " + remainingBytes + " bytes short of its Content-Length"));
        } else if (!isTerminated) {
            isTerminated = true;
            callback.onBodyEnd(lastContent());
        }
    }

    private LastHttpContent lastContent() {
        return compressor == null
                ? LastHttpContent.EMPTY_LAST_CONTENT
                : new DefaultLastHttpContent(Unpooled.wrappedBuffer(compressor.finish()));
    }

    private void write(ByteBuffer chunk) {
        isRequested = false;
        if (isTerminated) {
            return;
        }
        int bytes = chunk.remaining();
        if (remainingBytes >= 0 && bytes > remainingBytes) {
            cancel();
            callback.onBodyError(new IOException("Body exceeds its Content-Length"));
            return;
        }
        remainingBytes = remainingBytes < 0 ? remainingBytes : remainingBytes - bytes;
        if (bytes > 0) {
            ByteBuf content =
                    compressor == null
                            ? Unpooled.wrappedBuffer(chunk)
                            : Unpooled.wrappedBuffer(compressor.compressChunk(chunk));
            unwrittenBytes += content.readableBytes();
            writeSlices(channel, content, this::onWritten);
            channel.flush();
        }
        if (!isTerminated) {
            callback.onProgress();
        }
        requestNext();
    }

    /** Writes and releases the content, without flushing. */
    public static void writeSlices(Channel channel, ByteBuf content, IntConsumer onWritten) {
        while (content.isReadable()) {
            int bytes = Math.min(content.readableBytes(), SLICE_BYTES);
            channel.write(new DefaultHttpContent(content.readRetainedSlice(bytes)))
                    .addListener(
                            done -> {
                                if (done.isSuccess()) {
                                    onWritten.accept(bytes);
                                }
                            });
        }
        content.release();
    }

    private void fail(Throwable cause) {
        if (!isTerminated) {
            terminate();
            callback.onBodyError(cause);
        }
    }

    private void terminate() {
        isTerminated = true;
        if (compressor != null) {
            compressor.close();
        }
    }

    private static final class CancelingSubscriber implements Flow.Subscriber<ByteBuffer> {
        @Override
        public void onSubscribe(Flow.Subscription newSubscription) {
            newSubscription.cancel();
        }

        @Override
        public void onNext(ByteBuffer chunk) {}

        @Override
        public void onError(Throwable cause) {}

        @Override
        public void onComplete() {}
    }
}
