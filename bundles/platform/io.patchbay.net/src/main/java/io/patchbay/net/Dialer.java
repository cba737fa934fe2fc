package io.patchbay.net;

import io.netty.bootstrap.Bootstrap;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelOption;
import io.patchbay.api.transport.ConnectionInfo;

import java.net.ConnectException;
import java.net.InetSocketAddress;
import java.net.SocketException;
import java.time.Duration;
import java.util.function.Consumer;

/** Opens outbound TCP connections. Thread-safe and non-blocking. */
public final class Dialer {
    private final EventLoops loops;
    private final String name;

    /**
     * Creates a dialer.
     *
     * @param name the listener name reported in the connection info
     */
    public Dialer(EventLoops loops, String name) {
        this.loops = loops;
        this.name = name;
    }

    /**
     * Connects to an address, registering the channel with the given event loop.
     *
     * @param address a resolved address
     * @param initializer adds handlers on the channel's event loop before it connects
     * @param onFailure called on an event loop if the connection attempt fails
     */
    public void dial(
            NettyLoop loop,
            InetSocketAddress address,
            Duration timeout,
            Consumer<Channel> initializer,
            Consumer<Throwable> onFailure) {
        ChannelFuture connectFuture =
                new Bootstrap()
                        .group(loop.eventLoop())
                        .channel(loops.transport().socketChannel())
                        .option(ChannelOption.TCP_NODELAY, true)
                        .option(ChannelOption.SO_KEEPALIVE, true)
                        .option(ChannelOption.CONNECT_TIMEOUT_MILLIS, (int) timeout.toMillis())
                        .handler(
                                NettyChannels.initializer(
                                        channel -> initialize(channel, initializer)))
                        .connect(address);
        connectFuture.addListener(
                future -> {
                    if (!future.isSuccess()) {
                        onFailure.accept(withReadableMessage(future.cause()));
                    }
                });
    }

    /** Omits the address, which Netty appends in a wrapper and the caller names itself. */
    private static Throwable withReadableMessage(Throwable cause) {
        Throwable original = cause.getCause() == null ? cause : cause.getCause();
        return cause instanceof SocketException
                ? new ConnectException(NettyChannels.systemErrorMessage(original)).initCause(cause)
                : cause;
    }

    /**
     * Returns the connection info of a channel. Call only after the TLS handshake has completed.
     */
    public ConnectionInfo connectionInfo(Channel channel, String transport) {
        return loops.connectionInfo(channel, transport, name);
    }

    private void initialize(Channel channel, Consumer<Channel> initializer) {
        loops.transport().exposeWriteProgress().accept(channel);
        initializer.accept(channel);
    }
}
