package io.patchbay.transport.websocket;

import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerAdapter;
import io.netty.channel.ChannelHandlerContext;

import java.util.function.Function;

/**
 * A handler that is added after the upgrade response and immediately replaces itself with the
 * {@link WebSocketFrameReader}.
 */
final class WebSocketInitializer extends ChannelHandlerAdapter {
    private final Function<Channel, WebSocketFrameReader> readerFactory;

    WebSocketInitializer(Function<Channel, WebSocketFrameReader> readerFactory) {
        this.readerFactory = readerFactory;
    }

    @Override
    public void handlerAdded(ChannelHandlerContext context) {
        context.pipeline().replace(this, null, readerFactory.apply(context.channel()));
    }
}
