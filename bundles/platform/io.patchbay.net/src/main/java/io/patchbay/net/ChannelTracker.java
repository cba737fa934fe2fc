package io.patchbay.net;

import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelFutureListener;
import io.patchbay.support.concurrent.IncrementalTaskQueue;
import io.patchbay.wamp.Uri;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.time.Duration;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/**
 * Tracks the open channels of a listener or transport so that they can be shut down together.
 * Thread-safe.
 */
public final class ChannelTracker {
    private static final Logger LOG = LoggerFactory.getLogger(ChannelTracker.class);

    private static final Duration FORCED_CLOSE_TIMEOUT = Duration.ofSeconds(1);

    private final EventLoops loops;
    private final Set<Channel> open = ConcurrentHashMap.newKeySet();
    private final ChannelFutureListener onClose = this::onChannelClosed;

    private final CountDownLatch allClosed = new CountDownLatch(1);
    private volatile boolean isShutDown;

    public ChannelTracker(EventLoops loops) {
        this.loops = loops;
    }

    /**
     * Tracks a channel until it has closed and its input is delivered. A channel added after {@link
     * #shutDown} is closed immediately.
     */
    public void add(Channel channel) {
        open.add(channel);
        channel.closeFuture().addListener(onClose);
        if (isShutDown) {
            NettyChannels.closeNow(channel);
        }
    }

    public int size() {
        return open.size();
    }

    /**
     * Fires {@link ShutdownEvent} on every channel, waits for them to close, and forcibly closes
     * those still open after the grace period. Must not be called on an event loop.
     */
    public void shutDown(Uri reason, Duration gracePeriod) {
        isShutDown = true;
        var event = new ShutdownEvent(reason);
        forEach(
                channel -> {
                    if (channel.isOpen()) {
                        channel.pipeline().fireUserEventTriggered(event);
                    }
                });
        if (!awaitEmpty(gracePeriod)) {
            LOG.warn("Timed out waiting for {} connections to close; aborting them", open.size());
            forEach(ChannelTracker::abort);
            awaitEmpty(FORCED_CLOSE_TIMEOUT);
        }
    }

    private static void abort(Channel channel) {
        NettyConnection connection = NettyConnection.of(channel);
        if (connection == null) {
            NettyChannels.closeNow(channel);
        } else {
            connection.abort();
        }
    }

    private void forEach(Consumer<Channel> action) {
        IncrementalTaskQueue.forEachOnItsLoop(
                open.iterator(), channel -> loops.loop(channel.eventLoop()), action);
    }

    private boolean awaitEmpty(Duration timeout) {
        try {
            return open.isEmpty() || allClosed.await(timeout.toNanos(), TimeUnit.NANOSECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return open.isEmpty();
        }
    }

    private void onChannelClosed(ChannelFuture future) {
        Channel channel = future.channel();
        NettyConnection connection = NettyConnection.of(channel);
        if (connection == null) {
            remove(channel);
        } else {
            connection.whenDisconnected(() -> remove(channel));
        }
    }

    private void remove(Channel channel) {
        open.remove(channel);
        if (isShutDown && open.isEmpty()) {
            allClosed.countDown();
        }
    }
}
