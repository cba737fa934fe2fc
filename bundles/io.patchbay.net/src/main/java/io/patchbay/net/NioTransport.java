package io.patchbay.net;

import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.IoHandlerFactory;
import io.netty.channel.ServerChannel;
import io.netty.channel.nio.AbstractNioChannel;
import io.netty.channel.nio.NioIoHandler;
import io.netty.channel.socket.SocketChannel;
import io.netty.channel.socket.nio.NioServerDomainSocketChannel;
import io.netty.channel.socket.nio.NioServerSocketChannel;
import io.netty.channel.socket.nio.NioSocketChannel;

import org.jspecify.annotations.Nullable;

import java.net.SocketAddress;
import java.net.UnixDomainSocketAddress;
import java.nio.file.Path;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;

/** The JDK NIO transport, available on all platforms. */
final class NioTransport implements IoTransport {
    @Override
    public String name() {
        return "nio";
    }

    @Override
    public IoHandlerFactory ioHandlers() {
        return NioIoHandler.newFactory();
    }

    @Override
    public Class<? extends ServerChannel> serverChannel() {
        return NioServerSocketChannel.class;
    }

    @Override
    public Class<? extends SocketChannel> socketChannel() {
        return NioSocketChannel.class;
    }

    @Override
    public Class<? extends ServerChannel> unixServerChannel() {
        return NioServerDomainSocketChannel.class;
    }

    @Override
    public SocketAddress unixAddress(Path path) {
        return UnixDomainSocketAddress.of(path);
    }

    @Override
    public SocketAddress toJdkAddress(SocketAddress address) {
        return address;
    }

    @Override
    public void exposeWriteProgress(Channel channel) {
        channel.pipeline().addLast(new WritePoller());
    }

    /**
     * Retries blocked writes periodically. The selector reports a socket as writable only once much
     * of its buffer is free, which can take a slow reader minutes.
     */
    private static final class WritePoller extends ChannelInboundHandlerAdapter {
        private static final long INTERVAL_MILLIS = 250;

        private @Nullable Future<?> timer;

        @Override
        public void channelWritabilityChanged(ChannelHandlerContext context) {
            schedule(context.channel());
            context.fireChannelWritabilityChanged();
        }

        private void schedule(Channel channel) {
            if (timer == null && channel.isActive() && !channel.isWritable()) {
                timer =
                        channel.eventLoop()
                                .schedule(
                                        () -> poll(channel),
                                        INTERVAL_MILLIS,
                                        TimeUnit.MILLISECONDS);
            }
        }

        private void poll(Channel channel) {
            timer = null;
            if (channel.isActive()
                    && channel.unsafe() instanceof AbstractNioChannel.NioUnsafe nio) {
                nio.forceFlush();
                schedule(channel);
            }
        }
    }
}
