package io.patchbay.net;

import io.netty.channel.Channel;
import io.netty.channel.ChannelException;
import io.netty.channel.IoHandlerFactory;
import io.netty.channel.ServerChannel;
import io.netty.channel.epoll.Epoll;
import io.netty.channel.epoll.EpollIoHandler;
import io.netty.channel.epoll.EpollServerDomainSocketChannel;
import io.netty.channel.epoll.EpollServerSocketChannel;
import io.netty.channel.epoll.EpollSocketChannel;
import io.netty.channel.socket.SocketChannel;
import io.netty.channel.unix.DomainSocketAddress;

import org.slf4j.LoggerFactory;

import java.net.SocketAddress;
import java.net.UnixDomainSocketAddress;
import java.nio.file.Path;

/**
 * The Linux epoll transport. This is the only class that references Netty's native transport
 * packages; using it throws {@link LinkageError} if they are missing.
 */
final class EpollTransport implements IoTransport {
    /**
     * TCP_NOTSENT_LOWAT. Without it the kernel accepts megabytes at once, which hides a slow
     * reader's progress for minutes. It does not limit the data in flight.
     */
    private static final long MAX_UNSENT_BYTES = 64 * 1024;

    /** Returns whether the native library was loaded and is usable on this system. */
    static boolean isAvailable() {
        return Epoll.isAvailable();
    }

    static Throwable unavailabilityCause() {
        return Epoll.unavailabilityCause();
    }

    @Override
    public String name() {
        return "epoll";
    }

    @Override
    public IoHandlerFactory ioHandlers() {
        return EpollIoHandler.newFactory();
    }

    @Override
    public Class<? extends ServerChannel> serverChannel() {
        return EpollServerSocketChannel.class;
    }

    @Override
    public Class<? extends SocketChannel> socketChannel() {
        return EpollSocketChannel.class;
    }

    @Override
    public Class<? extends ServerChannel> unixServerChannel() {
        return EpollServerDomainSocketChannel.class;
    }

    @Override
    public SocketAddress unixAddress(Path path) {
        return new DomainSocketAddress(path.toString());
    }

    @Override
    public SocketAddress toJdkAddress(SocketAddress address) {
        return address instanceof DomainSocketAddress unix
                ? UnixDomainSocketAddress.of(unix.path())
                : address;
    }

    @Override
    public void exposeWriteProgress(Channel channel) {
        if (channel instanceof EpollSocketChannel socket) {
            try {
                socket.config().setTcpNotSentLowAt(MAX_UNSENT_BYTES);
            } catch (ChannelException e) {
                LoggerFactory.getLogger(EpollTransport.class)
                        .debug("Cannot set TCP_NOTSENT_LOWAT: {}", e.toString());
            }
        }
    }
}
