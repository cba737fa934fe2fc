package io.patchbay.http.server;

import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.codec.ByteToMessageDecoder;
import io.netty.handler.ssl.ApplicationProtocolNames;
import io.netty.handler.ssl.ApplicationProtocolNegotiationHandler;
import io.netty.handler.ssl.SslHandler;
import io.patchbay.net.Deadline;
import io.patchbay.net.NettyChannels;
import io.patchbay.net.ShutdownEvent;

import java.nio.charset.StandardCharsets;
import java.util.List;

/** Selects HTTP/1.1 or HTTP/2 for a new connection. Must be called on the event loop. */
final class ProtocolNegotiator {

    /** The protocols offered through ALPN, in order of preference. */
    static final List<String> ALPN_PROTOCOLS =
            List.of(ApplicationProtocolNames.HTTP_2, ApplicationProtocolNames.HTTP_1_1);

    private ProtocolNegotiator() {}

    /** Installs HTTP handling on a new channel. */
    static void install(Channel channel, ListenerContext listenerContext) {
        if (listenerContext.limits().streamsMax() == 0) {
            Http1Pipeline.install(channel, listenerContext);
        } else if (channel.pipeline().get(SslHandler.class) == null) {
            channel.pipeline().addLast(new PrefaceDetector(channel, listenerContext));
        } else {
            channel.pipeline().addLast(new AlpnHandler(listenerContext));
        }
    }

    /** Selects the protocol of a TLS connection through ALPN (RFC 7301). */
    private static final class AlpnHandler extends ApplicationProtocolNegotiationHandler {
        private final ListenerContext listenerContext;

        AlpnHandler(ListenerContext listenerContext) {
            super(ApplicationProtocolNames.HTTP_1_1);
            this.listenerContext = listenerContext;
        }

        @Override
        protected void configurePipeline(ChannelHandlerContext ctx, String protocol) {
            if (protocol.equals(ApplicationProtocolNames.HTTP_2)) {
                Http2ConnectionHandler.install(ctx.channel(), listenerContext);
            } else {
                Http1Pipeline.install(ctx.channel(), listenerContext);
            }
        }

        @Override
        protected void handshakeFailure(ChannelHandlerContext ctx, Throwable cause) {
            NettyChannels.logPeerFailure("TLS", ctx.channel(), cause);
            ctx.close();
        }

        @Override
        public void exceptionCaught(ChannelHandlerContext ctx, Throwable cause) {
            handshakeFailure(ctx, cause);
        }

        @Override
        public void userEventTriggered(ChannelHandlerContext ctx, Object event) throws Exception {
            if (event instanceof ShutdownEvent) {
                ctx.close();
            }
            super.userEventTriggered(ctx, event);
        }
    }

    /** Detects cleartext HTTP/2 with prior knowledge by its preface (RFC 9113 section 3.3). */
    private static final class PrefaceDetector extends ByteToMessageDecoder {
        private static final String PREFACE = "PRI ";

        private final ListenerContext listenerContext;
        private final Deadline deadline;

        PrefaceDetector(Channel channel, ListenerContext listenerContext) {
            this.listenerContext = listenerContext;
            this.deadline = new Deadline(channel.eventLoop(), channel::close);
        }

        @Override
        public void handlerAdded(ChannelHandlerContext ctx) {
            deadline.set(listenerContext.limits().requestTimeout());
        }

        @Override
        protected void handlerRemoved0(ChannelHandlerContext ctx) {
            deadline.cancel();
        }

        @Override
        protected void decode(ChannelHandlerContext ctx, ByteBuf in, List<Object> out) {
            int available = Math.min(in.readableBytes(), PREFACE.length());
            if (!PREFACE.startsWith(
                    in.toString(in.readerIndex(), available, StandardCharsets.ISO_8859_1))) {
                Http1Pipeline.install(ctx.channel(), listenerContext);
                ctx.pipeline().remove(this);
            } else if (available == PREFACE.length()) {
                Http2ConnectionHandler.install(ctx.channel(), listenerContext);
                ctx.pipeline().remove(this);
            }
        }

        @Override
        public void userEventTriggered(ChannelHandlerContext ctx, Object event) throws Exception {
            if (event instanceof ShutdownEvent) {
                ctx.close();
            }
            super.userEventTriggered(ctx, event);
        }

        @Override
        public void exceptionCaught(ChannelHandlerContext ctx, Throwable cause) {
            NettyChannels.logPeerFailure("HTTP", ctx.channel(), cause);
            ctx.close();
        }
    }
}
