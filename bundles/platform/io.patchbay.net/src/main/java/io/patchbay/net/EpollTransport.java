package io.patchbay.net;

import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelException;
import io.netty.channel.epoll.AbstractEpollStreamChannel;
import io.netty.channel.epoll.Epoll;
import io.netty.channel.epoll.EpollIoHandler;
import io.netty.channel.epoll.EpollServerDomainSocketChannel;
import io.netty.channel.epoll.EpollServerSocketChannel;
import io.netty.channel.epoll.EpollSocketChannel;
import io.netty.channel.unix.DomainSocketAddress;

import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.net.SocketAddress;
import java.net.UnixDomainSocketAddress;
import java.util.Optional;

/**
 * The Linux epoll transport. Only the {@code Epoll} classes reference Netty's native transport
 * packages; using them throws {@link LinkageError} if those are missing.
 */
final class EpollTransport {
    /**
     * TCP_NOTSENT_LOWAT. Without it the kernel accepts megabytes at once, which hides a slow
     * reader's progress for minutes. It does not limit the data in flight.
     */
    private static final long MAX_UNSENT_BYTES = 64 * 1024;

    private static final int TCP_ESTABLISHED = 1;

    private EpollTransport() {}

    /**
     * Returns the transport.
     *
     * @throws LinkageError if the native library is missing or unusable on this system
     */
    static IoTransport create() {
        Epoll.ensureAvailability();
        return new IoTransport(
                "epoll",
                EpollIoHandler.newFactory(),
                EpollServerSocketChannel.class,
                EpollSocketChannel.class,
                EpollServerDomainSocketChannel.class,
                path -> new DomainSocketAddress(path.toString()),
                EpollTransport::toJdkAddress,
                EpollTransport::exposeWriteProgress,
                EpollDeadPeerDetector::install,
                EpollTransport::remainingInput);
    }

    /** Reads the socket directly, because Netty cannot poll it again once it has seen the close. */
    private static Optional<RemainingInput> remainingInput(Channel channel) {
        if (!(channel instanceof AbstractEpollStreamChannel socket)
                || !socket.isActive()
                || !isClosedByPeer(socket)) {
            return Optional.empty();
        }
        return Optional.of(
                buffer -> {
                    int length =
                            socket.fd()
                                    .read(
                                            buffer.nioBuffer(0, buffer.capacity()),
                                            0,
                                            buffer.capacity());
                    buffer.writerIndex(Math.max(0, length));
                });
    }

    private static boolean isClosedByPeer(AbstractEpollStreamChannel socket) {
        if (socket instanceof EpollSocketChannel tcp) {
            return tcp.tcpInfo().state() != TCP_ESTABLISHED;
        }
        // A Unix domain socket has no state to query, but even an empty write fails with EPIPE.
        try {
            socket.fd().write(Unpooled.EMPTY_BUFFER.nioBuffer(), 0, 0);
            return false;
        } catch (IOException e) {
            return true;
        }
    }

    private static SocketAddress toJdkAddress(SocketAddress address) {
        return address instanceof DomainSocketAddress unix
                ? UnixDomainSocketAddress.of(unix.path())
                : address;
    }

    private static void exposeWriteProgress(Channel channel) {
        if (channel instanceof EpollSocketChannel socket) {
            try {
                socket.config().setTcpNotSentLowAt(MAX_UNSENT_BYTES);
            } catch (ChannelException e) {
                LoggerFactory.getLogger(EpollTransport.class)
                        .debug(
                                "Cannot set TCP_NOTSENT_LOWAT on {}; ignoring: {}",
                                channel,
                                e.toString());
            }
        }
    }
}
