package io.patchbay.net;

import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelFutureListener;
import io.patchbay.wamp.Uri;

import java.time.Duration;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;

/**
 * Tracks the open channels of a listener or transport so that they can be shut down together.
 * Thread-safe.
 */
public final class ChannelTracker {
    private static final Duration FORCED_CLOSE_TIMEOUT = Duration.ofSeconds(1);

    private final Set<Channel> open = ConcurrentHashMap.newKeySet();
    private final ChannelFutureListener onClose = this::onChannelClosed;
    private final ReentrantLock lock = new ReentrantLock();
    private final Condition empty = lock.newCondition();
    private volatile boolean isShutDown;

    /**
     * Tracks a channel until it closes. A channel added after {@link #shutDown} is closed
     * immediately.
     */
    public void add(Channel channel) {
        open.add(channel);
        channel.closeFuture().addListener(onClose);
        if (isShutDown) {
            closeNow(channel);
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
        for (Channel channel : open) {
            channel.eventLoop().execute(() -> channel.pipeline().fireUserEventTriggered(event));
        }
        if (!awaitEmpty(gracePeriod)) {
            open.forEach(ChannelTracker::closeNow);
            awaitEmpty(FORCED_CLOSE_TIMEOUT);
        }
    }

    /**
     * Returns the operating system's error message without the system call name and error number
     * that native transports prepend.
     */
    static String systemErrorMessage(Throwable cause) {
        String message = Optional.ofNullable(cause.getMessage()).orElse(cause.toString());
        int prefixEnd = message.lastIndexOf("): ");
        return prefixEnd < 0 ? message : message.substring(prefixEnd + 3);
    }

    /** Closes a channel immediately, bypassing its outbound handlers. */
    static void closeNow(Channel channel) {
        channel.eventLoop().execute(() -> channel.unsafe().close(channel.unsafe().voidPromise()));
    }

    private boolean awaitEmpty(Duration timeout) {
        long remainingNanos = timeout.toNanos();
        lock.lock();
        try {
            while (!open.isEmpty() && remainingNanos > 0) {
                remainingNanos = empty.awaitNanos(remainingNanos);
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } finally {
            lock.unlock();
        }
        return open.isEmpty();
    }

    private void onChannelClosed(ChannelFuture future) {
        open.remove(future.channel());
        if (isShutDown && open.isEmpty()) {
            lock.lock();
            try {
                empty.signalAll();
            } finally {
                lock.unlock();
            }
        }
    }
}
