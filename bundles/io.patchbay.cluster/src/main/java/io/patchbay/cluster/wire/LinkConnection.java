package io.patchbay.cluster.wire;

import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.patchbay.api.transport.ConnectionInfo;
import io.patchbay.api.transport.EventLoopExecutor.Timer;
import io.patchbay.cluster.config.LinkSettings;
import io.patchbay.net.EventLoops;
import io.patchbay.net.NettyConnection;
import io.patchbay.net.TrafficCounters;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.time.Duration;

/**
 * A connection between two nodes. Each message has a four-byte length prefix; two negative lengths
 * encode ping and pong. Confined to its event loop unless noted otherwise.
 */
public final class LinkConnection extends NettyConnection {
    static final int HEADER_BYTES = 4;
    static final int PING = -1;
    static final int PONG = -2;

    /** Maximum message size until the handshake has completed. */
    private static final int MAX_HANDSHAKE_BYTES = 4096;

    private static final Logger LOG = LoggerFactory.getLogger(LinkConnection.class);
    private static final byte[] EMPTY = {};
    private static final byte[] SWIM_PREFIX = {ControlMessage.SWIM_MARKER};

    private final LinkSettings settings;
    private final LinkReader reader;
    private int receiveLimit = MAX_HANDSHAKE_BYTES;
    private TrafficCounters.@Nullable PerLoop traffic;
    private @Nullable Timer keepAlive;

    public LinkConnection(
            Channel channel, EventLoops loops, ConnectionInfo info, LinkSettings settings) {
        super(channel, loops.loop(channel.eventLoop()), info, settings.messageLimitBytes());
        this.settings = settings;
        this.reader = new LinkReader(this);
    }

    LinkReader reader() {
        return reader;
    }

    /**
     * Lifts the handshake size limit and starts traffic counting and heartbeats.
     *
     * @param heartbeatFactor the multiplier for the configured heartbeat times
     */
    public void establish(TrafficCounters counters, int heartbeatFactor) {
        Duration interval = settings.heartbeatInterval().multipliedBy(heartbeatFactor);
        Duration timeout = settings.heartbeatTimeout().multipliedBy(heartbeatFactor);
        markAuthenticated();
        receiveLimit = settings.messageLimitBytes();
        traffic = counters.forLoop(loop());
        reader.countTrafficIn(traffic);
        reader.startHeartbeat(
                interval, timeout, () -> sendHeartbeat(PING), this::onHeartbeatTimeout);
        scheduleKeepAlive(interval);
    }

    /**
     * Sends unsolicited PONGs. The other node's PING may be queued behind a large message, or
     * reading may be paused; neither means that this node is dead.
     */
    private void scheduleKeepAlive(Duration interval) {
        keepAlive = loop().schedule(() -> sendKeepAlive(interval), interval);
    }

    private void sendKeepAlive(Duration interval) {
        if (!isClosing()) {
            sendHeartbeat(PONG);
            scheduleKeepAlive(interval);
        }
    }

    private void onHeartbeatTimeout() {
        LOG.warn("Cluster: heartbeat timeout for {}; closing the connection", info().remote());
        abort();
    }

    public void send(ControlMessage message) {
        byte[] bytes = message.encode();
        send(bytes, bytes.length, EMPTY, 0, 0);
    }

    /** Sends a SWIM message, prefixed to distinguish it from a control message. Thread-safe. */
    public void sendSwim(byte[] message) {
        loop().execute(() -> send(SWIM_PREFIX, SWIM_PREFIX.length, message, 0, message.length));
    }

    /** Sends a message, or aborts the connection if the outbound queue exceeds its limit. */
    @Override
    public void send(byte[] head, int headLength, byte[] tail, int tailOffset, int tailLength) {
        if (!isClosing() && pendingBytes() > settings.queueLimitBytes()) {
            LOG.warn(
                    "Cluster: outbound queue limit exceeded for {} with {} bytes"
                            + " pending; closing the connection",
                    info().remote(),
                    pendingBytes());
            abort();
        }
        super.send(head, headLength, tail, tailOffset, tailLength);
    }

    @Override
    protected void writeHeader(ByteBuf out, int messageLength) {
        out.writeInt(messageLength);
        if (traffic != null) {
            traffic.sent(HEADER_BYTES + messageLength);
        }
    }

    /** Sends a {@link #PING} or {@link #PONG}. */
    void sendHeartbeat(int kind) {
        // An unauthenticated peer that does not read must not accumulate PONG buffers.
        boolean isAdmitted = traffic != null;
        if (!isClosing() && (isAdmitted || pendingBytes() == 0)) {
            outputBuffer(HEADER_BYTES).writeInt(kind);
        }
    }

    /** Returns the current maximum size of an inbound message, in bytes. */
    int receiveLimit() {
        return receiveLimit;
    }

    void onChannelInactive() {
        if (keepAlive != null) {
            keepAlive.cancel();
        }
        onDisconnected();
    }

    @Override
    protected boolean drainBacklog() {
        return reader.drainBacklog();
    }
}
