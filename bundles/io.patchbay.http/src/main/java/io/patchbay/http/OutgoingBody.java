package io.patchbay.http;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.handler.codec.http.DefaultHttpContent;
import io.netty.handler.codec.http.DefaultLastHttpContent;
import io.netty.handler.codec.http.LastHttpContent;
import io.patchbay.api.http.HttpResponse;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.concurrent.Flow;

/**
 * Sends the body of an answer or a request piece by piece, and asks for the next when the peer has
 * room. Its publisher may use any thread; all else is on the loop.
 */
final class OutgoingBody implements Flow.Subscriber<ByteBuffer> {
    /** Bodies are written in slices of this size, so that a slow reader's progress is visible. */
    static final int SLICE_BYTES = 32 * 1024;

    /** Who sends the rest. On the loop. */
    interface Owner {
        /** A piece went out, or waits for the peer to read. */
        void onProgress();

        /** A slice of the body has been written to the socket. */
        default void onWritten(int bytes) {}

        /** The last piece is to be written as given. */
        void onEnd(LastHttpContent last);

        /** The body is not what was promised: the peer must not take it as whole. */
        void onBroken(Throwable why);
    }

    private final Channel channel;
    private final Owner owner;
    private final boolean sendsBody;
    private final @Nullable Compression compression;
    private long left;
    private Flow.@Nullable Subscription subscription;
    private boolean isAsked;
    private boolean isOver;

    /**
     * @param length of the body; -1 if nobody knows
     * @param sendsBody false if the peer gets only the head
     * @param compression null if pieces go out as they are
     */
    OutgoingBody(
            Channel channel,
            Owner owner,
            long length,
            boolean sendsBody,
            @Nullable Compression compression) {
        this.channel = channel;
        this.owner = owner;
        this.left = length;
        this.sendsBody = sendsBody;
        this.compression = compression;
    }

    /** Tells the one who makes the body of an answer that nobody will read it. */
    static void discard(HttpResponse response) {
        response.stream().ifPresent(body -> body.subscribe(new Discarding()));
    }

    /** The peer has room again, perhaps. */
    void proceed() {
        if (subscription != null && !isAsked && !isOver && channel.isWritable()) {
            isAsked = true;
            subscription.request(1);
        }
    }

    /** Nobody reads it any more. */
    void cancel() {
        isOver = true;
        if (subscription != null) {
            subscription.cancel();
        }
    }

    @Override
    public void onSubscribe(Flow.Subscription begun) {
        inLoop(
                () -> {
                    subscription = begun;
                    if (isOver) {
                        begun.cancel();
                    } else if (sendsBody) {
                        proceed();
                    } else {
                        cancel();
                        owner.onEnd(LastHttpContent.EMPTY_LAST_CONTENT);
                    }
                });
    }

    @Override
    public void onNext(ByteBuffer piece) {
        inLoop(() -> write(piece));
    }

    @Override
    public void onError(Throwable why) {
        inLoop(() -> fail(why));
    }

    @Override
    public void onComplete() {
        inLoop(
                () -> {
                    if (left > 0) {
                        fail(new IOException(left + " bytes are missing"));
                    } else if (!isOver) {
                        isOver = true;
                        owner.onEnd(last());
                    }
                });
    }

    private LastHttpContent last() {
        return compression == null
                ? LastHttpContent.EMPTY_LAST_CONTENT
                : new DefaultLastHttpContent(Unpooled.wrappedBuffer(compression.finish()));
    }

    private void write(ByteBuffer piece) {
        isAsked = false;
        if (isOver) {
            return;
        }
        int bytes = piece.remaining();
        if (left >= 0 && bytes > left) {
            cancel();
            owner.onBroken(new IOException("more bytes than promised"));
            return;
        }
        left = left < 0 ? left : left - bytes;
        if (bytes > 0) {
            ByteBuf content =
                    compression == null
                            ? Unpooled.wrappedBuffer(piece)
                            : Unpooled.wrappedBuffer(compression.add(piece));
            writeSlices(channel, content, owner);
            channel.flush();
        }
        proceed();
        owner.onProgress();
    }

    /** Writes and releases the content, without flushing. */
    static void writeSlices(Channel channel, ByteBuf content, Owner owner) {
        while (content.isReadable()) {
            int bytes = Math.min(content.readableBytes(), SLICE_BYTES);
            channel.write(new DefaultHttpContent(content.readRetainedSlice(bytes)))
                    .addListener(
                            done -> {
                                if (done.isSuccess()) {
                                    owner.onWritten(bytes);
                                }
                            });
        }
        content.release();
    }

    private void fail(Throwable why) {
        if (!isOver) {
            isOver = true;
            owner.onBroken(why);
        }
    }

    private void inLoop(Runnable task) {
        if (channel.eventLoop().inEventLoop()) {
            task.run();
        } else {
            channel.eventLoop().execute(task);
        }
    }

    private static final class Discarding implements Flow.Subscriber<ByteBuffer> {
        @Override
        public void onSubscribe(Flow.Subscription begun) {
            begun.cancel();
        }

        @Override
        public void onNext(ByteBuffer piece) {}

        @Override
        public void onError(Throwable why) {}

        @Override
        public void onComplete() {}
    }
}
