package io.patchbay.bench;

import io.netty.bootstrap.ServerBootstrap;
import io.netty.channel.Channel;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.ChannelOption;
import io.netty.channel.ChannelPipeline;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.IoHandlerFactory;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.epoll.Epoll;
import io.netty.channel.epoll.EpollIoHandler;
import io.netty.channel.epoll.EpollServerSocketChannel;
import io.netty.channel.nio.NioIoHandler;
import io.netty.channel.socket.ServerSocketChannel;
import io.netty.channel.socket.SocketChannel;
import io.netty.channel.socket.nio.NioServerSocketChannel;

import picocli.CommandLine.Option;

import java.util.function.Consumer;

/** A plain Netty server with one event loop, used as a performance baseline. */
final class BaselineServer {
    private static final int USE_DEFAULT_PORT = -1;

    @Option(
            names = "--port",
            defaultValue = "-1",
            description =
                    "port to listen on, or 0 for any free port; default: 19150 for relay,"
                            + " 19151 for hello")
    private int port;

    @Option(
            names = "--transport",
            defaultValue = "auto",
            description = "auto, epoll or nio; default: ${DEFAULT-VALUE}")
    private Transport transport = Transport.AUTO;

    /** The Netty I/O transport. */
    enum Transport {
        AUTO,
        EPOLL,
        NIO;

        boolean usesEpoll() {
            return this == EPOLL || (this == AUTO && Epoll.isAvailable());
        }
    }

    /**
     * Binds to loopback, prints the URL and serves until the process is killed.
     *
     * @return the exit code
     */
    int run(String scheme, int defaultPort, Consumer<ChannelPipeline> handlers)
            throws InterruptedException {
        boolean epoll = transport.usesEpoll();
        IoHandlerFactory factory = epoll ? EpollIoHandler.newFactory() : NioIoHandler.newFactory();
        Class<? extends ServerSocketChannel> type =
                epoll ? EpollServerSocketChannel.class : NioServerSocketChannel.class;
        EventLoopGroup group = new MultiThreadIoEventLoopGroup(1, factory);
        try {
            Channel listener =
                    listen(group, type, port == USE_DEFAULT_PORT ? defaultPort : port, handlers);
            System.out.println(scheme + "://" + listener.localAddress().toString().substring(1));
            listener.closeFuture().sync();
            return 0;
        } finally {
            group.shutdownGracefully().syncUninterruptibly();
        }
    }

    private static Channel listen(
            EventLoopGroup group,
            Class<? extends ServerSocketChannel> type,
            int port,
            Consumer<ChannelPipeline> handlers)
            throws InterruptedException {
        return new ServerBootstrap()
                .group(group)
                .channel(type)
                .option(ChannelOption.SO_BACKLOG, 1024)
                .childOption(ChannelOption.TCP_NODELAY, true)
                .childHandler(
                        new ChannelInitializer<SocketChannel>() {
                            @Override
                            protected void initChannel(SocketChannel channel) {
                                handlers.accept(channel.pipeline());
                            }
                        })
                .bind("127.0.0.1", port)
                .sync()
                .channel();
    }
}
