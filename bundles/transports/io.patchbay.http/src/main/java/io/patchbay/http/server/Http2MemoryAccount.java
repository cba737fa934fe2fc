package io.patchbay.http.server;

import io.netty.channel.Channel;
import io.netty.channel.ChannelDuplexHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelPromise;
import io.netty.handler.codec.http2.Http2DataFrame;
import io.netty.handler.codec.http2.Http2FrameStream;
import io.netty.handler.codec.http2.Http2HeadersFrame;
import io.netty.handler.codec.http2.Http2StreamChannel;
import io.netty.handler.codec.http2.Http2StreamFrame;
import io.netty.handler.codec.http2.Http2UnknownFrame;
import io.netty.util.ReferenceCountUtil;
import io.patchbay.net.ChannelMemoryAccount;
import io.patchbay.net.http.HttpSizes;

import java.util.HashMap;
import java.util.Map;

/**
 * Charges an HTTP/2 connection for its streams and for the frames queued on streams that are not
 * reading. Flow control does not bound these: it counts payload bytes of DATA frames only. Sits
 * between the frame codec and the multiplexer, and runs on the event loop.
 */
final class Http2MemoryAccount extends ChannelInboundHandlerAdapter {
    private static final int CONNECTION_BYTES = 12 * 1024;
    private static final int STREAM_BYTES = 2048;

    /** The codec's buffer for a partial frame, and the HPACK table. */
    private static final int CODEC_BYTES = 96 * 1024;

    private final ChannelMemoryAccount memory;
    private final long inputLimit;
    private final Map<Http2FrameStream, StreamMeter> streams = new HashMap<>();

    Http2MemoryAccount(Channel channel, HttpLimits limits) {
        memory = ChannelMemoryAccount.of(channel);
        inputLimit = CODEC_BYTES + 2L * limits.headerBytes();
        memory.adjust(CONNECTION_BYTES);
    }

    /** Starts accounting for a new stream. */
    void register(Http2StreamChannel channel) {
        var meter = new StreamMeter(channel);
        streams.put(channel.stream(), meter);
        memory.adjust(STREAM_BYTES);
        channel.pipeline().addFirst(meter);
    }

    @Override
    public void channelRead(ChannelHandlerContext ctx, Object message) {
        if (message instanceof Http2UnknownFrame || memory.isShed()) {
            ReferenceCountUtil.release(message);
            return;
        }
        Object forwarded = message;
        if (message instanceof Http2StreamFrame frame) {
            StreamMeter meter = streams.get(frame.stream());
            if (meter != null && !meter.channel.config().isAutoRead()) {
                meter.adjust(sizeOf(frame));
            }
            if (frame instanceof Http2DataFrame data) {
                // The content is a slice that would retain the whole read buffer.
                forwarded = data.copy().stream(data.stream());
                data.release();
            }
        }
        ctx.fireChannelRead(forwarded);
    }

    @Override
    public void channelReadComplete(ChannelHandlerContext ctx) {
        memory.limitInput(inputLimit);
        ctx.fireChannelReadComplete();
    }

    private static long sizeOf(Object frame) {
        return switch (frame) {
            case Http2DataFrame data ->
                    2L * HttpSizes.OBJECT_BYTES + data.content().readableBytes();
            case Http2HeadersFrame head ->
                    HttpSizes.OBJECT_BYTES + HttpSizes.sizeOfHeaders(head.headers().iterator());
            default -> 0;
        };
    }

    private final class StreamMeter extends ChannelDuplexHandler {
        private final Http2StreamChannel channel;
        private long queuedBytes;
        private long unsentBytes;
        private long outputBytes;

        StreamMeter(Http2StreamChannel channel) {
            this.channel = channel;
        }

        void adjust(long bytes) {
            queuedBytes += bytes;
            memory.adjust(bytes);
        }

        @Override
        public void channelRead(ChannelHandlerContext ctx, Object frame) {
            if (queuedBytes > 0) {
                adjust(-Math.min(queuedBytes, sizeOf(frame)));
            }
            ctx.fireChannelRead(frame);
        }

        /**
         * Output that waits for the peer's flow-control window is not yet in the socket's queue.
         */
        @Override
        @SuppressWarnings("FutureReturnValueIgnored") // the caller holds the promise
        public void write(ChannelHandlerContext ctx, Object frame, ChannelPromise promise) {
            long bytes = sizeOf(frame);
            unsentBytes += bytes;
            if (unsentBytes > outputBytes) {
                memory.adjust(unsentBytes - outputBytes);
                outputBytes = unsentBytes;
            }
            ctx.write(frame, promise.unvoid().addListener(done -> written(bytes)));
        }

        /** The last unsent slice of a response retains all of it. */
        private void written(long bytes) {
            unsentBytes -= bytes;
            if (unsentBytes == 0) {
                memory.adjust(-outputBytes);
                outputBytes = 0;
            }
        }

        @Override
        public void handlerRemoved(ChannelHandlerContext ctx) {
            streams.remove(channel.stream());
            memory.adjust(-queuedBytes - STREAM_BYTES);
        }
    }
}
