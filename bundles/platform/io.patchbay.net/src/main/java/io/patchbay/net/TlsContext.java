package io.patchbay.net;

import io.netty.channel.Channel;
import io.netty.channel.ChannelHandler.Sharable;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.handler.ssl.SslCloseCompletionEvent;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslHandler;

import java.security.cert.Certificate;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.stream.Stream;

import javax.net.ssl.SSLPeerUnverifiedException;

/** The TLS context of connections to other nodes, which use the JDK provider. Thread-safe. */
public final class TlsContext {
    private static final CloseNotifyHandler CLOSE_NOTIFY_HANDLER = new CloseNotifyHandler();

    private final SslContext context;

    TlsContext(SslContext context) {
        this.context = context;
    }

    /**
     * Adds TLS to the pipeline, ahead of the transport's handlers, with a ten-second handshake
     * timeout. A {@code close_notify} closes the channel like a TCP half-close, because the peer
     * may be waiting for ours.
     */
    static void install(Channel channel, SslHandler handler) {
        channel.pipeline().addLast(handler, CLOSE_NOTIFY_HANDLER);
    }

    /** Adds TLS ahead of a handler of an active channel, which starts the handshake. */
    public static void installBefore(ChannelHandlerContext next, SslHandler handler) {
        next.pipeline()
                .addBefore(next.name(), null, handler)
                .addBefore(next.name(), null, CLOSE_NOTIFY_HANDLER);
    }

    SslContext context() {
        return context;
    }

    @Sharable
    private static final class CloseNotifyHandler extends ChannelInboundHandlerAdapter {
        @Override
        public void userEventTriggered(ChannelHandlerContext context, Object event)
                throws Exception {
            if (event instanceof SslCloseCompletionEvent) {
                context.close();
            }
            super.userEventTriggered(context, event);
        }
    }

    /** Returns the peer's certificate chain; empty if it presented none or TLS is not used. */
    static List<X509Certificate> peerCertificates(Channel channel) {
        SslHandler handler = channel.pipeline().get(SslHandler.class);
        if (handler == null) {
            return List.of();
        }
        try {
            Certificate[] chain = handler.engine().getSession().getPeerCertificates();
            return Stream.of(chain).map(X509Certificate.class::cast).toList();
        } catch (SSLPeerUnverifiedException e) {
            return List.of();
        }
    }
}
