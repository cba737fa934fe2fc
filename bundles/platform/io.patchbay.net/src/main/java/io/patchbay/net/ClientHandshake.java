package io.patchbay.net;

import io.netty.buffer.ByteBufAllocator;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.handler.ssl.SslHandler;

import javax.net.ssl.SSLException;

/** The TLS handshake of one outbound connection, whose cryptography stays off the event loops. */
public final class ClientHandshake {
    private final SslHandler handler;

    /** Generates the key shares on the calling thread. Later steps run on virtual threads. */
    public ClientHandshake(TlsContext tls) throws SSLException {
        handler = tls.context().newHandler(ByteBufAllocator.DEFAULT, Thread::startVirtualThread);
        handler.engine().beginHandshake();
    }

    /** Adds TLS to a channel that has not connected yet. May be called once. */
    public void install(Channel channel) {
        TlsContext.install(channel, handler);
        channel.pipeline().addLast(new ClientHelloFlusher());
    }

    /** {@link SslHandler} sends the first message unasked only if it has begun the handshake. */
    private static final class ClientHelloFlusher extends ChannelInboundHandlerAdapter {
        @Override
        public void channelActive(ChannelHandlerContext context) {
            context.flush();
            context.fireChannelActive();
            context.pipeline().remove(this);
        }
    }
}
