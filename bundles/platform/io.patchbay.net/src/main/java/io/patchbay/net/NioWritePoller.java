package io.patchbay.net;

import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelOutboundBuffer;
import io.netty.channel.ChannelOutboundHandlerAdapter;
import io.netty.channel.EventLoop;
import io.netty.channel.nio.AbstractNioChannel;

import org.jspecify.annotations.Nullable;

import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;

/**
 * Retries blocked writes periodically. The selector reports a socket as writable only once much of
 * its buffer is free, which can take a slow reader minutes.
 */
final class NioWritePoller extends ChannelOutboundHandlerAdapter {
    private static final long INTERVAL_MILLIS = 250;

    private @Nullable Future<?> timer;

    @Override
    public void flush(ChannelHandlerContext context) {
        context.flush();
        schedule(context.channel());
    }

    private void schedule(Channel channel) {
        ChannelOutboundBuffer outbound = channel.unsafe().outboundBuffer();
        if (timer == null && channel.isActive() && outbound != null && !outbound.isEmpty()) {
            EventLoop loop = channel.eventLoop();
            timer = loop.schedule(() -> poll(channel), INTERVAL_MILLIS, TimeUnit.MILLISECONDS);
        }
    }

    private void poll(Channel channel) {
        timer = null;
        if (channel.isActive() && channel.unsafe() instanceof AbstractNioChannel.NioUnsafe nio) {
            nio.forceFlush();
            schedule(channel);
        }
    }
}
