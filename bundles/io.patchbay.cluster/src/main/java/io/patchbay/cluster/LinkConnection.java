package io.patchbay.cluster;

import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.patchbay.api.transport.ConnectionInfo;
import io.patchbay.api.transport.Loop.Timer;
import io.patchbay.transport.netty.Heartbeat;
import io.patchbay.transport.netty.NettyConnection;
import io.patchbay.transport.netty.NettyLoop;
import io.patchbay.transport.netty.Traffic;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.time.Duration;

/**
 * A connection between two nodes. Four octets before each message say how long it is; two lengths
 * that no message has stand for a question whether the other is there, and for its answer. On its
 * loop, unless said otherwise.
 */
final class LinkConnection extends NettyConnection {
    static final int HEADER_BYTES = 4;
    static final int PING = -1;
    static final int PONG = -2;

    /** The longest message until both know each other. */
    private static final int GREETING_BYTES_MAX = 4096;

    private static final Logger LOG = LoggerFactory.getLogger(LinkConnection.class);
    private static final byte[] NOTHING = {};
    private static final byte[] SWIM = {Words.NONE};

    private final LinkSettings settings;
    private final LinkReader reader;
    private int receiveLimit = GREETING_BYTES_MAX;
    private Traffic.@Nullable OfLoop traffic;
    private @Nullable Heartbeat heartbeat;
    private @Nullable Timer keepAlive;

    LinkConnection(Channel channel, NettyLoop loop, ConnectionInfo info, LinkSettings settings) {
        super(channel, loop, info, settings.messageLimitBytes());
        this.settings = settings;
        this.reader = new LinkReader(this);
    }

    LinkReader reader() {
        return reader;
    }

    /**
     * Both know each other: from now on messages may be long, and are counted.
     *
     * @param interval how long the other may be silent before it is asked whether it is there
     */
    void admit(Traffic counts, Duration interval, Duration timeout) {
        trust();
        receiveLimit = settings.messageLimitBytes();
        traffic = counts.of(loop());
        heartbeat = new Heartbeat(this, interval, timeout, () -> signal(PING), this::silent);
        scheduleKeepAlive(interval);
    }

    /**
     * Sends unsolicited PONGs. The other node's PING may be queued behind a large message, or
     * reading may be paused; neither means that this node is dead.
     */
    private void scheduleKeepAlive(Duration interval) {
        keepAlive =
                loop().schedule(
                                () -> {
                                    if (!isClosing()) {
                                        signal(PONG);
                                        scheduleKeepAlive(interval);
                                    }
                                },
                                interval);
    }

    private void silent() {
        LOG.warn("Cluster: {} does not answer; its connection is closed", info().remote());
        abort();
    }

    void send(Words words) {
        byte[] bytes = words.encode();
        send(bytes, bytes.length, NOTHING, 0, 0);
    }

    /** Sends a message of the membership protocol, which begins as no words do. Any thread. */
    void tell(byte[] message) {
        loop().execute(() -> send(SWIM, SWIM.length, message, 0, message.length));
    }

    /** What the other node does not take in time would fill the memory: it is cut off instead. */
    @Override
    public void send(byte[] head, int headLength, byte[] tail, int tailOffset, int tailLength) {
        if (!isClosing() && pendingBytes() > settings.queueLimitBytes()) {
            LOG.warn(
                    "Cluster: {} takes no messages: {} bytes wait; its connection is closed",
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

    /** A {@link #PING} or {@link #PONG}. */
    void signal(int kind) {
        // An unauthenticated peer that does not read must not accumulate PONG buffers.
        boolean isAdmitted = traffic != null;
        if (!isClosing() && (isAdmitted || pendingBytes() == 0)) {
            room(HEADER_BYTES).writeInt(kind);
        }
    }

    /** The longest message that is accepted now. */
    int receiveLimit() {
        return receiveLimit;
    }

    void received(int bytes) {
        if (traffic != null) {
            traffic.received(bytes);
        }
        if (heartbeat != null) {
            heartbeat.heard();
        }
    }

    void delivered(int messages) {
        if (traffic != null) {
            traffic.delivered(messages);
        }
    }

    void ended() {
        if (keepAlive != null) {
            keepAlive.cancel();
        }
        if (heartbeat != null) {
            heartbeat.stop();
        }
        disconnected();
    }

    @Override
    protected boolean catchUp() {
        return reader.catchUp();
    }
}
