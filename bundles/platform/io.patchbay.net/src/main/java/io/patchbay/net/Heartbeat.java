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

    private boolean awaitingPong;
    private long lastActivityNanos;
    private long lastSampleNanos;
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
     * @param interval the idle time after which the peer is pinged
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
        this.lastActivityNanos = now();
        this.lastSampleNanos = lastActivityNanos;
        this.timer = connection.loop().schedule(this::check, interval);
    }

    /** Records inbound data. Any data counts as a response to a ping. */
    public void onDataReceived() {
        lastActivityNanos = now();
        if (awaitingPong) {
            awaitingPong = false;
            timer.cancel();
            timer = connection.loop().schedule(this::check, interval);
        }
    }

    public void stop() {
        timer.cancel();
    }

    private long now() {
        return connection.channel().eventLoop().ticker().nanoTime();
    }

    private void check() {
        if (connection.isClosing()) {
            return;
        }
        long now = now();
        // A pong cannot be received while reading is paused.
        boolean wasPaused =
                !connection.isReading()
                        || (awaitingPong && readStateChanges != connection.readStateChanges());
        readStateChanges = connection.readStateChanges();
        boolean pingDelayed = sampleProgress(now - lastSampleNanos);
        lastSampleNanos = now;
        if (wasPaused) {
            awaitingPong = false;
            lastActivityNanos = now;
        }
        if (!awaitingPong) {
            pingIfIdle(interval.minusNanos(now - lastActivityNanos));
        } else if (pingDelayed && connection.mayExtendTimeouts()) {
            timer = connection.loop().schedule(this::check, timeout);
        } else {
            NettyChannels.setCloseCause(connection.channel(), "the client did not answer a ping");
            onTimeout.run();
        }
    }

    private void pingIfIdle(Duration remaining) {
        awaitingPong = !remaining.isPositive();
        if (awaitingPong) {
            pingOffset = connection.flushedBytes();
            ping.run();
        }
        timer = connection.loop().schedule(this::check, awaitingPong ? timeout : remaining);
    }

    /**
     * Returns whether the peer may still be reading data that precedes the ping. Later data does
     * not count, because the socket of a dead peer accepts data too.
     */
    private boolean sampleProgress(long elapsedNanos) {
        long now = connection.writtenBytes();
        long progress = Math.max(0, (awaitingPong ? Math.min(now, pingOffset) : now) - written);
        written = now;
        boolean delayed = progress > 0 || buffered >= BYTES_PER_TIMEOUT;
        if (!awaitingPong || progress == 0) {
            double timeouts =
                    awaitingPong ? 1 : (double) elapsedNanos / Math.max(1, timeout.toNanos());
            buffered = Math.max(0, buffered - (long) (timeouts * BYTES_PER_TIMEOUT));
        }
        buffered = Math.min(buffered + progress, MAX_EXTRA_TIMEOUTS * BYTES_PER_TIMEOUT);
        return delayed;
    }
}
