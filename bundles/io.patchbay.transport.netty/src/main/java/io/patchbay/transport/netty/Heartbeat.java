package io.patchbay.transport.netty;

import io.patchbay.api.transport.Loop.Timer;

import java.time.Duration;

/** Asks a peer that is silent for a sign of life, and gives up one that stays so. On the loop. */
public final class Heartbeat {
    /** The bytes that a peer is expected to read from network buffers per timeout. */
    private static final long BYTES_PER_TIMEOUT = 64 * 1024;

    /** Bounds the extra timeouts granted for data in network buffers. */
    private static final int EXTRA_TIMEOUTS_MAX = 12;

    private final NettyConnection connection;
    private final Duration interval;
    private final Duration timeout;
    private final Runnable ping;
    private final Runnable giveUp;
    private boolean heard;
    private boolean asked;
    private Timer timer;
    private int readingTurns;
    private long written;

    /** The connection's written byte count at which the outstanding ping reaches the socket. */
    private long pingOffset;

    /** An estimate of the bytes that were written to the socket but not yet read by the peer. */
    private long buffered;

    /**
     * @param interval how long the peer may be silent
     * @param timeout how long it may take to answer
     * @param ping asks it
     * @param giveUp closes the connection
     */
    public Heartbeat(
            NettyConnection connection,
            Duration interval,
            Duration timeout,
            Runnable ping,
            Runnable giveUp) {
        this.connection = connection;
        this.interval = interval;
        this.timeout = timeout;
        this.ping = ping;
        this.giveUp = giveUp;
        this.timer = connection.loop().schedule(this::check, interval);
    }

    /** Something came from the peer. */
    public void heard() {
        heard = true;
        if (asked) {
            asked = false;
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
        // While the router does not read, the peer's answer cannot be seen.
        boolean alive =
                heard || !connection.isReading() || readingTurns != connection.readingTurns();
        readingTurns = connection.readingTurns();
        boolean pingDelayed = sampleProgress();
        if (!alive && asked) {
            if (pingDelayed && connection.mayExtendTimeouts()) {
                timer = connection.loop().schedule(this::check, timeout);
            } else {
                giveUp.run();
            }
            return;
        }
        asked = !alive;
        if (asked) {
            pingOffset = connection.flushedBytes();
            ping.run();
        }
        heard = false;
        timer = connection.loop().schedule(this::check, asked ? timeout : interval);
    }

    /**
     * Returns whether the peer may still be reading data that precedes the ping. Later data does
     * not count, because the socket of a dead peer accepts data too.
     */
    private boolean sampleProgress() {
        long now = connection.writtenBytes();
        long progress = Math.max(0, (asked ? Math.min(now, pingOffset) : now) - written);
        written = now;
        boolean delayed = progress > 0 || buffered >= BYTES_PER_TIMEOUT;
        if (!asked || progress == 0) {
            long elapsed =
                    asked ? 1 : Math.max(1, interval.toNanos() / Math.max(1, timeout.toNanos()));
            buffered = Math.max(0, buffered - elapsed * BYTES_PER_TIMEOUT);
        }
        buffered = Math.min(buffered + progress, EXTRA_TIMEOUTS_MAX * BYTES_PER_TIMEOUT);
        return delayed;
    }
}
