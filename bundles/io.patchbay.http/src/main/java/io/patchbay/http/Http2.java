package io.patchbay.http;

import io.netty.channel.Channel;
import io.netty.channel.ChannelHandler.Sharable;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.ChannelPipeline;
import io.netty.handler.codec.http2.Http2FrameCodecBuilder;
import io.netty.handler.codec.http2.Http2HeadersFrame;
import io.netty.handler.codec.http2.Http2MultiplexHandler;
import io.netty.handler.codec.http2.Http2Settings;
import io.netty.handler.codec.http2.Http2StreamChannel;
import io.netty.handler.codec.http2.Http2StreamFrameToHttpObjectCodec;
import io.netty.handler.ssl.SslHandler;
import io.netty.util.ReferenceCountUtil;
import io.patchbay.api.transport.ConnectionInfo;
import io.patchbay.transport.netty.ShutDown;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One connection of HTTP/2 (RFC 9113). Each of its streams is a channel with an {@link
 * HttpConnection} for its one request. On the loop.
 */
final class Http2 extends ChannelInboundHandlerAdapter {
    private static final Logger LOG = LoggerFactory.getLogger(Http2.class);
    private static final Paths PATHS = new Paths();
    private static final int QUEUED_CONTROL_FRAMES_MAX = 512;

    private final Channel channel;
    private final HttpService service;
    private final HttpService ofStreams;
    private final boolean tooMany;
    private final Deadline deadline;
    private final Http2Memory memory;
    private @Nullable ConnectionInfo info;
    private int open;
    private int served;

    private Http2(Channel channel, HttpService service, boolean tooMany) {
        this.channel = channel;
        this.service = service;
        this.ofStreams = service.describedBy(stream -> info());
        this.tooMany = tooMany;
        this.memory = new Http2Memory(channel, service.limits());
        this.deadline = new Deadline(channel.eventLoop(), channel::close);
    }

    /**
     * Lets a channel speak it whose client is about to.
     *
     * @param tooMany whether all that it gets is 503
     */
    static void install(Channel channel, HttpService service, boolean tooMany) {
        var connection = new Http2(channel, service, tooMany);
        HttpLimits limits = service.limits();
        ChannelPipeline pipeline = channel.pipeline();
        if (pipeline.get(SslHandler.class) == null) {
            pipeline.addLast(new ReadBufferRelease());
        }
        pipeline.addLast(
                Http2FrameCodecBuilder.forServer()
                        .initialSettings(
                                Http2Settings.defaultSettings()
                                        .maxConcurrentStreams(limits.streamsMax())
                                        .maxHeaderListSize(limits.headerBytes()))
                        .gracefulShutdownTimeoutMillis(limits.answerTimeout().toMillis())
                        .encoderEnforceMaxQueuedControlFrames(QUEUED_CONTROL_FRAMES_MAX)
                        .build(),
                connection.memory,
                new Http2MultiplexHandler(connection.new Streams()),
                connection);
    }

    @Override
    public void handlerAdded(ChannelHandlerContext ctx) {
        deadline.set(service.limits().requestTimeout());
    }

    @Override
    public void handlerRemoved(ChannelHandlerContext ctx) {
        deadline.end();
    }

    /** Frames that are about the connection: the codec has done what there is to do. */
    @Override
    public void channelRead(ChannelHandlerContext ctx, Object frame) {
        ReferenceCountUtil.release(frame);
    }

    /** Closing tells the client first, and waits for the streams that there are. */
    @Override
    public void userEventTriggered(ChannelHandlerContext ctx, Object event) {
        if (event instanceof ShutDown) {
            ctx.close();
        } else {
            ctx.fireUserEventTriggered(event);
        }
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext ctx, Throwable cause) {
        LOG.debug("{}: {}", channel.remoteAddress(), cause.toString());
        ctx.close();
    }

    private void begun(Channel stream) {
        open++;
        served++;
        deadline.clear();
        stream.closeFuture().addListener(closed -> ended());
        if (served == service.limits().requestsMax()) {
            channel.close();
        }
    }

    private void ended() {
        open--;
        if (open == 0) {
            deadline.set(service.limits().idleTimeout());
        }
    }

    private ConnectionInfo info() {
        if (info == null) {
            info = service.describe().apply(channel);
        }
        return info;
    }

    /**
     * The next handler throws at a path that cannot stand in a first line of HTTP/1.1, and loses a
     * buffer then. This makes one of it that is refused.
     */
    @Sharable
    private static final class Paths extends ChannelInboundHandlerAdapter {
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

    private final class Streams extends ChannelInitializer<Channel> {
        @Override
        protected void initChannel(Channel stream) {
            begun(stream);
            memory.register((Http2StreamChannel) stream);
            stream.pipeline()
                    .addLast(
                            PATHS,
                            new Http2StreamFrameToHttpObjectCodec(true),
                            new HttpConnection(stream, ofStreams, tooMany));
        }
    }
}
