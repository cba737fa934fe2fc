package io.patchbay.http.server;

import io.netty.channel.Channel;
import io.netty.channel.ChannelHandler.Sharable;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelPipeline;
import io.netty.handler.codec.http2.Http2FrameCodecBuilder;
import io.netty.handler.codec.http2.Http2HeadersFrame;
import io.netty.handler.codec.http2.Http2MultiplexHandler;
import io.netty.handler.codec.http2.Http2Settings;
import io.netty.handler.codec.http2.Http2StreamChannel;
import io.netty.handler.codec.http2.Http2StreamFrameToHttpObjectCodec;
import io.netty.handler.ssl.SslHandler;
import io.netty.util.ReferenceCountUtil;
import io.patchbay.http.stream.ReadBufferCopyHandler;
import io.patchbay.net.Deadline;
import io.patchbay.net.NettyChannels;
import io.patchbay.net.ReadLimiter;
import io.patchbay.net.ShutdownEvent;

/**
 * Handles one HTTP/2 connection (RFC 9113). Each stream is a child channel with its own {@link
 * HttpServerConnection} for a single request. Confined to the event loop.
 */
final class Http2ConnectionHandler extends ChannelInboundHandlerAdapter {

    private static final PathSanitizer PATH_SANITIZER = new PathSanitizer();
    private static final int MAX_QUEUED_CONTROL_FRAMES = 512;

    private final Channel channel;
    private final ListenerContext listenerContext;

    private final Deadline deadline;
    private final Http2MemoryAccount memory;

    private int openStreams;

    private Http2ConnectionHandler(Channel channel, ListenerContext listenerContext) {
        this.channel = channel;
        this.listenerContext = listenerContext;

        this.memory = new Http2MemoryAccount(channel, listenerContext.limits());
        this.deadline = new Deadline(channel.eventLoop(), channel::close);
    }

    /** Installs the handlers on a channel whose client has selected HTTP/2. */
    static void install(Channel channel, ListenerContext listenerContext) {
        ReadLimiter.detach(channel, HttpServerConnection.INITIAL_READ_LIMIT);
        var connection = new Http2ConnectionHandler(channel, listenerContext);
        HttpLimits limits = listenerContext.limits();
        ChannelPipeline pipeline = channel.pipeline();
        if (pipeline.get(SslHandler.class) == null) {
            pipeline.addLast(new ReadBufferCopyHandler());
        }
        Http2Settings settings =
                Http2Settings.defaultSettings()
                        .maxConcurrentStreams(limits.streamsMax())
                        .maxHeaderListSize(limits.headerBytes());
        pipeline.addLast(
                Http2FrameCodecBuilder.forServer()
                        .initialSettings(settings)
                        .gracefulShutdownTimeoutMillis(limits.responseTimeout().toMillis())
                        .encoderEnforceMaxQueuedControlFrames(MAX_QUEUED_CONTROL_FRAMES)
                        .build(),
                connection.memory,
                new Http2MultiplexHandler(NettyChannels.initializer(connection::onStreamOpened)),
                connection);
    }

    @Override
    public void handlerAdded(ChannelHandlerContext ctx) {
        deadline.set(listenerContext.limits().requestTimeout());
    }

    @Override
    public void handlerRemoved(ChannelHandlerContext ctx) {
        deadline.cancel();
    }

    /** Releases connection-level frames, which the codec has already handled. */
    @Override
    public void channelRead(ChannelHandlerContext ctx, Object frame) {
        ReferenceCountUtil.release(frame);
    }

    /** Closes gracefully on shutdown: the codec sends GOAWAY and waits for open streams. */
    @Override
    public void userEventTriggered(ChannelHandlerContext ctx, Object event) {
        if (event instanceof ShutdownEvent) {
            ctx.close();
        } else {
            ctx.fireUserEventTriggered(event);
        }
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext ctx, Throwable cause) {
        NettyChannels.logPeerFailure("HTTP/2", channel, cause);
        ctx.close();
    }

    private void onStreamOpened(Channel stream) {
        openStreams++;
        deadline.clear();
        stream.closeFuture().addListener(closed -> onStreamClosed());
        memory.register((Http2StreamChannel) stream);
        var codec = new Http2StreamFrameToHttpObjectCodec(true);
        stream.pipeline()
                .addLast(PATH_SANITIZER, codec, new HttpServerConnection(stream, listenerContext));
    }

    private void onStreamClosed() {
        openStreams--;
        if (openStreams == 0) {
            deadline.set(listenerContext.limits().idleTimeout());
        }
    }

    /**
     * Replaces a path that is illegal in an HTTP/1.1 request line with one that is rejected later.
     * Otherwise the next handler would throw and leak a buffer.
     */
    @Sharable
    private static final class PathSanitizer extends ChannelInboundHandlerAdapter {
        @Override
        public void channelRead(ChannelHandlerContext ctx, Object frame) {
            if (frame instanceof Http2HeadersFrame head) {
                CharSequence path = head.headers().path();
                if (path != null && path.chars().anyMatch(c -> c <= ' ' || c >= 0x7f)) {
                    head.headers().path("*");
                }
            }
            ctx.fireChannelRead(frame);
        }
    }
}
