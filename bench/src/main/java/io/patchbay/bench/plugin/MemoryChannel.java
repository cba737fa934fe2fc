package io.patchbay.bench.plugin;

import io.netty.buffer.ByteBuf;
import io.netty.channel.AbstractChannel;
import io.netty.channel.Channel;
import io.netty.channel.ChannelConfig;
import io.netty.channel.ChannelMetadata;
import io.netty.channel.ChannelOption;
import io.netty.channel.ChannelOutboundBuffer;
import io.netty.channel.ChannelPromise;
import io.netty.channel.DefaultChannelConfig;
import io.netty.channel.EventLoop;

import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.SocketAddress;

/**
 * The router's side of a connection without a socket. It takes every write entirely, like the
 * socket of a client that keeps up.
 */
abstract class MemoryChannel extends AbstractChannel {
    private static final ChannelMetadata METADATA = new ChannelMetadata(false);

    private final ChannelConfig config = new SocketlessConfig(this);

    private volatile boolean isOpen = true;

    MemoryChannel(Channel server) {
        super(server);
    }

    /** Consumes what the router has written, on the event loop. */
    abstract void onWritten(ByteBuf bytes);

    /** Passes bytes to the router in a later task of the event loop. Thread-safe. */
    final void deliver(byte[] bytes) {
        eventLoop()
                .execute(
                        () -> {
                            if (isOpen) {
                                ByteBuf in = alloc().directBuffer(bytes.length).writeBytes(bytes);
                                pipeline().fireChannelRead(in).fireChannelReadComplete();
                            }
                        });
    }

    @Override
    protected final void doWrite(ChannelOutboundBuffer out) {
        while (out.current() instanceof ByteBuf bytes) {
            onWritten(bytes);
            out.remove();
        }
    }

    @Override
    protected final AbstractUnsafe newUnsafe() {
        return new AbstractUnsafe() {
            @Override
            public void connect(SocketAddress remote, SocketAddress local, ChannelPromise promise) {
                promise.setFailure(new UnsupportedOperationException("already connected"));
            }
        };
    }

    @Override
    protected final boolean isCompatible(EventLoop loop) {
        return true;
    }

    @Override
    protected final SocketAddress localAddress0() {
        return parent().localAddress();
    }

    @Override
    protected final SocketAddress remoteAddress0() {
        return new InetSocketAddress(InetAddress.getLoopbackAddress(), 1);
    }

    @Override
    protected final void doBind(SocketAddress address) {
        throw new UnsupportedOperationException("already connected");
    }

    @Override
    protected final void doDisconnect() {
        doClose();
    }

    @Override
    protected final void doClose() {
        isOpen = false;
    }

    @Override
    protected final void doBeginRead() {}

    @Override
    public final ChannelConfig config() {
        return config;
    }

    @Override
    public final boolean isOpen() {
        return isOpen;
    }

    @Override
    public final boolean isActive() {
        return isOpen;
    }

    @Override
    public final ChannelMetadata metadata() {
        return METADATA;
    }

    /** Accepts the listener's TCP options, which Netty would otherwise log for each channel. */
    private static final class SocketlessConfig extends DefaultChannelConfig {
        SocketlessConfig(Channel channel) {
            super(channel);
        }

        @Override
        public <T> boolean setOption(ChannelOption<T> option, T value) {
            super.setOption(option, value);
            return true;
        }
    }
}
