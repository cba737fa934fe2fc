package io.patchbay.http.stream;

import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;

/**
 * Copies inbound data out of the event loop's shared read buffer, because the HTTP decoder retains
 * its input. Removed on upgrade, after which the new protocol reads from the shared buffer
 * directly.
 */
public final class ReadBufferCopyHandler extends ChannelInboundHandlerAdapter {
    @Override
    public void channelRead(ChannelHandlerContext ctx, Object msg) {
        var shared = (ByteBuf) msg;
        ByteBuf copy = ctx.alloc().heapBuffer(shared.readableBytes());
        try {
            copy.writeBytes(shared);
        } finally {
            shared.release();
        }
        ctx.fireChannelRead(copy);
    }
}
