package io.patchbay.net;

import io.netty.channel.Channel;
import io.netty.channel.IoHandlerFactory;
import io.netty.channel.ServerChannel;
import io.netty.channel.nio.NioIoHandler;
import io.netty.channel.socket.SocketChannel;
import io.netty.channel.socket.nio.NioServerDomainSocketChannel;
import io.netty.channel.socket.nio.NioServerSocketChannel;
import io.netty.channel.socket.nio.NioSocketChannel;

import java.net.SocketAddress;
import java.net.UnixDomainSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.UnaryOperator;

/**
 * A Netty I/O transport: epoll or NIO.
 *
 * @param unixAddress creates the address that {@code unixServerChannel} binds
 * @param toJdkAddress converts a channel's address to the corresponding JDK type
 * @param exposeWriteProgress configures a new channel so that its writes complete at the pace of a
 *     slow reader
 * @param detectDeadPeer configures a new channel to close once its peer is unreachable for the
 *     timeout
 * @param remainingInput returns what a peer has sent before it closed or reset the connection, or
 *     empty if it has not. Only needed for a transport that then reads even while it is paused
 */
record IoTransport(
        String name,
        IoHandlerFactory ioHandlers,
        Class<? extends ServerChannel> serverChannel,
        Class<? extends SocketChannel> socketChannel,
        Class<? extends ServerChannel> unixServerChannel,
        Function<Path, SocketAddress> unixAddress,
        UnaryOperator<SocketAddress> toJdkAddress,
        Consumer<Channel> exposeWriteProgress,
        BiConsumer<Channel, Duration> detectDeadPeer,
        Function<Channel, Optional<RemainingInput>> remainingInput) {

    /** Returns the JDK NIO transport, which is available on all platforms. */
    static IoTransport nio() {
        return new IoTransport(
                "nio",
                NioIoHandler.newFactory(),
                NioServerSocketChannel.class,
                NioSocketChannel.class,
                NioServerDomainSocketChannel.class,
                UnixDomainSocketAddress::of,
                UnaryOperator.identity(),
                channel -> channel.pipeline().addLast(new NioWritePoller()),
                TcpKeepAlive.forNio(),
                channel -> Optional.empty());
    }
}
