package io.patchbay.cluster.wire;

import io.patchbay.api.transport.EventLoopExecutor.Timer;
import io.patchbay.cluster.config.LinkSettings;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.time.Duration;
import java.util.function.IntSupplier;

/**
 * Pings a silent connection and aborts it if no response arrives. It counts timer ticks rather than
 * time, so that a pause of this process is not blamed on the peer. Confined to the connection's
 * event loop.
 */
final class LinkHeartbeat {
    private static final Logger LOG = LoggerFactory.getLogger(LinkHeartbeat.class);
    private static final int TICKS_PER_INTERVAL = 2;

    private final LinkConnection connection;
    private final IntSupplier idleFactor;
    private final Duration tick;
    private final long timeoutTicks;
    private @Nullable Timer timer;
    private long silentTicks;
    private long ticksSincePing;
    private boolean isPingPending;
    private boolean expectsReply;

    /**
     * @param idleFactor supplies the multiplier of the interval while no reply is expected
     */
    LinkHeartbeat(LinkConnection connection, LinkSettings settings, IntSupplier idleFactor) {
        this.connection = connection;
        this.idleFactor = idleFactor;
        this.tick = settings.heartbeatInterval().dividedBy(TICKS_PER_INTERVAL);
        this.timeoutTicks = Math.ceilDiv(settings.heartbeatTimeout().toNanos(), tick.toNanos());
    }

    void start() {
        timer = connection.loop().schedule(this::onTick, tick);
    }

    void stop() {
        if (timer != null) {
            timer.cancel();
        }
    }

    void onDataReceived() {
        silentTicks = 0;
        isPingPending = false;
        expectsReply = false;
    }

    void expectReply() {
        expectsReply = true;
    }

    /** Sends a ping unless one is pending. */
    void ping() {
        if (!isPingPending) {
            isPingPending = true;
            ticksSincePing = 0;
            connection.sendHeartbeat(LinkConnection.PING);
        }
    }

    private void onTick() {
        if (isPingPending && ++ticksSincePing >= timeoutTicks) {
            LOG.warn(
                    "Cluster: heartbeat timeout for {}; closing the connection",
                    connection.info().remote());
            connection.abortAfterTimeout();
            return;
        }
        long intervalsBeforePing = expectsReply ? 1 : idleFactor.getAsInt();
        if (++silentTicks > TICKS_PER_INTERVAL * intervalsBeforePing) {
            ping();
        }
        start();
    }
}
