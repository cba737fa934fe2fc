package io.patchbay.cluster.wire;

import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.handler.ssl.SslHandshakeCompletionEvent;

import java.util.function.Consumer;
import java.util.function.Function;

/**
 * Waits until the channel is active and the TLS handshake, if any, has completed, then replaces
 * itself with the reader of a {@link LinkConnection}.
 */
public final class LinkInitializer extends ChannelInboundHandlerAdapter {
    private final boolean secure;
    private final Function<Channel, LinkConnection> connectionFactory;
    private final Consumer<Throwable> onFailure;
    private boolean hasFailed;

    /**
     * @param connectionFactory creates the connection and starts the link handshake
     */
    public LinkInitializer(
            boolean secure,
            Function<Channel, LinkConnection> connectionFactory,
            Consumer<Throwable> onFailure) {
        this.secure = secure;
        this.connectionFactory = connectionFactory;
        this.onFailure = onFailure;
    }

    @Override
    public void channelActive(ChannelHandlerContext context) {
        if (!secure) {
            open(context);
        }
    }

    @Override
    public void userEventTriggered(ChannelHandlerContext context, Object event) {
        if (event instanceof SslHandshakeCompletionEvent handshake) {
            if (handshake.isSuccess()) {
                open(context);
            } else {
                fail(context, handshake.cause());
            }
        }
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
        fail(context, cause);
    }

    private void open(ChannelHandlerContext context) {
        context.pipeline().replace(this, null, connectionFactory.apply(context.channel()).reader());
    }

    private void fail(ChannelHandlerContext context, Throwable cause) {
        if (!hasFailed) {
            hasFailed = true;
            onFailure.accept(cause);
            context.channel().unsafe().close(context.channel().unsafe().voidPromise());
        }
    }
}
