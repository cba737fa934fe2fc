package io.patchbay.net;

import io.netty.channel.Channel;
import io.netty.channel.IoHandlerFactory;
import io.netty.channel.ServerChannel;
import io.netty.channel.socket.SocketChannel;

import java.net.SocketAddress;
import java.nio.file.Path;

/** A Netty I/O transport: epoll or NIO. */
sealed interface IoTransport permits EpollTransport, NioTransport {
    String name();

    IoHandlerFactory ioHandlers();

    Class<? extends ServerChannel> serverChannel();

    Class<? extends SocketChannel> socketChannel();

    Class<? extends ServerChannel> unixServerChannel();

    SocketAddress unixAddress(Path path);

    /** Converts a channel's address to the corresponding JDK type. */
    SocketAddress toJdkAddress(SocketAddress address);

    /** Configures a new channel so that its writes complete at the pace of a slow reader. */
    void exposeWriteProgress(Channel channel);
}
