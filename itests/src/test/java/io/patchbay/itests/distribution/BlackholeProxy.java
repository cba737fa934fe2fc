package io.patchbay.itests.distribution;

import io.netty.bootstrap.Bootstrap;
import io.netty.bootstrap.ServerBootstrap;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.ChannelOption;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.epoll.EpollIoHandler;
import io.netty.channel.epoll.EpollServerSocketChannel;
import io.netty.channel.epoll.EpollSocketChannel;
import io.netty.channel.unix.IntegerUnixChannelOption;

import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;

/**
 * A TCP proxy that can become unreachable for the server, without a FIN or RST. It needs Linux but
 * no privileges.
 */
final class BlackholeProxy implements AutoCloseable {
    /** The kernel silently drops packets whose TTL is below this socket option. */
    private static final ChannelOption<Integer> IP_MINTTL =
            new IntegerUnixChannelOption("IP_MINTTL", 0, 21);

    private static final InetAddress LOOPBACK = InetAddress.getLoopbackAddress();

    private final EventLoopGroup loop =
            new MultiThreadIoEventLoopGroup(1, EpollIoHandler.newFactory());
    private final List<Channel> upstreams = new CopyOnWriteArrayList<>();

    /** Listens on a free port that leads to the given one, and returns the former. */
    int forward(int serverPort) {
        Channel listener =
                new ServerBootstrap()
                        .group(loop)
                        .channel(EpollServerSocketChannel.class)
                        .childOption(ChannelOption.AUTO_READ, false)
                        .childHandler(
                                new ChannelInitializer<>() {
                                    @Override
                                    protected void initChannel(Channel client) {
                                        connect(client, serverPort);
                                    }
                                })
                        .bind(LOOPBACK, 0)
                        .syncUninterruptibly()
                        .channel();
        return ((InetSocketAddress) listener.localAddress()).getPort();
    }

    private void connect(Channel client, int serverPort) {
        Channel upstream =
                new Bootstrap()
                        .group(loop)
                        .channel(EpollSocketChannel.class)
                        .handler(new Relay(client))
                        .connect(LOOPBACK, serverPort)
                        .addListener(connected -> client.config().setAutoRead(true))
                        .channel();
        client.pipeline().addLast(new Relay(upstream));
        upstreams.add(upstream);
    }

    /** Drops all packets that the server sends on the existing connections. */
    void dropPackets() {
        upstreams.stream()
                .filter(Channel::isActive)
                .forEach(upstream -> upstream.config().setOption(IP_MINTTL, 255));
    }

    @Override
    public void close() {
        loop.shutdownGracefully(0, 0, TimeUnit.SECONDS).syncUninterruptibly();
    }

    private static final class Relay extends ChannelInboundHandlerAdapter {
        private final Channel target;

        Relay(Channel target) {
            this.target = target;
        }

        @Override
        public void channelRead(ChannelHandlerContext context, Object bytes) {
            target.writeAndFlush(bytes);
        }
    }
}
