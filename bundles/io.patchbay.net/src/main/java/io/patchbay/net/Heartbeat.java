package io.patchbay.net;

import io.patchbay.api.transport.EventLoopExecutor.Timer;

import java.time.Duration;

/**
 * Pings an idle peer and closes the connection if it does not respond. Confined to the event loop.
 */
public final class Heartbeat {
    /** The bytes that a peer is expected to read from network buffers per timeout. */
    private static final long BYTES_PER_TIMEOUT = 64 * 1024;

    /** Bounds the extra timeouts granted for data in network buffers. */
    private static final int MAX_EXTRA_TIMEOUTS = 12;

    private final NettyConnection connection;
    private final Duration interval;
    private final Duration timeout;
    private final Runnable ping;
    private final Runnable onTimeout;
    private boolean dataReceived;
    private boolean awaitingPong;
    private Timer timer;
    private int readStateChanges;
    private long written;

    /** The connection's written byte count at which the outstanding ping reaches the socket. */
    private long pingOffset;

    /** An estimate of the bytes that were written to the socket but not yet read by the peer. */
    private long buffered;

    /**
     * Starts the heartbeat.
     *
     * @param interval the interval at which the peer is checked for inactivity
     * @param timeout the time allowed for a response to a ping
     * @param ping sends a ping
     * @param onTimeout closes the connection
     */
    public Heartbeat(
            NettyConnection connection,
            Duration interval,
            Duration timeout,
            Runnable ping,
            Runnable onTimeout) {
        this.connection = connection;
        this.interval = interval;
        this.timeout = timeout;
        this.ping = ping;
        this.onTimeout = onTimeout;
        this.timer = connection.loop().schedule(this::check, interval);
    }

    /** Records inbound data. Any data counts as a response to a ping. */
    public void onDataReceived() {
        dataReceived = true;
        if (awaitingPong) {
            awaitingPong = false;
            timer.cancel();
            timer = connection.loop().schedule(this::check, interval);
        }
    }

    public void stop() {
        timer.cancel();
    }

    private void check() {
        if (connection.isClosing()) {
            return;
        }
        // A pong cannot be received while reading is paused.
        boolean alive =
                dataReceived
                        || !connection.isReading()
                        || readStateChanges != connection.readStateChanges();
        readStateChanges = connection.readStateChanges();
        boolean pingDelayed = sampleProgress();
        if (!alive && awaitingPong) {
            if (pingDelayed && connection.mayExtendTimeouts()) {
                timer = connection.loop().schedule(this::check, timeout);
            } else {
                onTimeout.run();
            }
            return;
        }
        awaitingPong = !alive;
        if (awaitingPong) {
            pingOffset = connection.flushedBytes();
            ping.run();
        }
        dataReceived = false;
        timer = connection.loop().schedule(this::check, awaitingPong ? timeout : interval);
    }

    /**
     * Returns whether the peer may still be reading data that precedes the ping. Later data does
     * not count, because the socket of a dead peer accepts data too.
     */
    private boolean sampleProgress() {
        long now = connection.writtenBytes();
        long progress = Math.max(0, (awaitingPong ? Math.min(now, pingOffset) : now) - written);
        written = now;
        boolean delayed = progress > 0 || buffered >= BYTES_PER_TIMEOUT;
        if (!awaitingPong || progress == 0) {
            long elapsed =
                    awaitingPong
                            ? 1
                            : Math.max(1, interval.toNanos() / Math.max(1, timeout.toNanos()));
            buffered = Math.max(0, buffered - elapsed * BYTES_PER_TIMEOUT);
        }
        buffered = Math.min(buffered + progress, MAX_EXTRA_TIMEOUTS * BYTES_PER_TIMEOUT);
        return delayed;
    }
}
