package io.patchbay.net;

import io.netty.channel.Channel;
import io.netty.channel.epoll.EpollSocketChannel;
import io.netty.channel.epoll.EpollTcpInfo;
import io.netty.util.concurrent.Future;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.time.Duration;
import java.util.concurrent.TimeUnit;

/**
 * Closes a connection whose peer has stopped acknowledging. TCP keep-alive covers idle connections.
 * While data is unacknowledged the kernel sends no keep-alive probes and retransmits for about 15
 * minutes, so this class polls TCP_INFO. TCP_USER_TIMEOUT is not used, because it also closes
 * connections whose peer is reachable but not reading. Confined to the channel's event loop.
 */
final class EpollDeadPeerDetector implements Runnable {
    private static final Logger LOG = LoggerFactory.getLogger(EpollDeadPeerDetector.class);

    /** The unanswered retransmissions or window probes that rule out a single lost packet. */
    private static final int MIN_UNANSWERED = 2;

    private final EpollSocketChannel socket;
    private final long timeoutMs;
    private Future<?> timer;

    private EpollDeadPeerDetector(EpollSocketChannel socket, long timeoutMs) {
        this.socket = socket;
        this.timeoutMs = timeoutMs;
        this.timer = schedule(timeoutMs);
    }

    static void install(Channel channel, Duration timeout) {
        if (channel instanceof EpollSocketChannel socket) {
            TcpKeepAlive timing = TcpKeepAlive.of(timeout);
            socket.config()
                    .setTcpKeepIdle(timing.idleS())
                    .setTcpKeepIntvl(timing.intervalS())
                    .setTcpKeepCnt(TcpKeepAlive.PROBES);
            var detector = new EpollDeadPeerDetector(socket, timeout.toMillis());
            socket.closeFuture().addListener(closed -> detector.timer.cancel(false));
        }
    }

    @Override
    public void run() {
        if (!socket.isActive()) {
            return;
        }
        EpollTcpInfo info = socket.tcpInfo();
        long silentMs = Math.min(info.lastAckRecv(), info.lastDataRecv());
        if (silentMs >= timeoutMs
                && Math.max(info.retransmits(), info.probes()) >= MIN_UNANSWERED) {
            LOG.debug("Closing {}: the peer has acknowledged nothing for {} ms", socket, silentMs);
            NettyChannels.setCloseCause(socket, "the client's host has become unreachable");
            NettyChannels.closeNow(socket);
        } else {
            timer = schedule(silentMs < timeoutMs ? timeoutMs - silentMs : timeoutMs / 16);
        }
    }

    private Future<?> schedule(long delayMs) {
        return socket.eventLoop().schedule(this, delayMs, TimeUnit.MILLISECONDS);
    }
}
