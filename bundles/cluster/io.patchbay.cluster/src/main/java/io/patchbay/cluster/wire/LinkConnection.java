package io.patchbay.cluster.wire;

import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.EventLoop;
import io.netty.util.concurrent.EventExecutor;
import io.patchbay.api.transport.ConnectionInfo;
import io.patchbay.cluster.config.LinkSettings;
import io.patchbay.net.EventLoops;
import io.patchbay.net.NettyConnection;
import io.patchbay.net.NettyLoop;
import io.patchbay.net.TrafficCounters;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.util.function.Consumer;
import java.util.function.IntSupplier;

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

    /** Fits the largest membership message. Channels split their messages into segments. */
    private static final int MAX_FRAME_BYTES = 2 << 20;

    /** Far more than the windows of all channels allow, unless the peer has stopped reading. */
    private static final int MAX_PENDING_BYTES = 32 << 20;

    private final EventLoops loops;
    private final LinkSettings settings;
    private final LinkReader reader;
    private TrafficCounters.@Nullable PerLoop traffic;
    private @Nullable LinkHeartbeat heartbeat;
    private volatile boolean hasTimedOut;

    public LinkConnection(
            Channel channel, EventLoops loops, ConnectionInfo info, LinkSettings settings) {
        this(channel, loops, loops.loop(channel.eventLoop()), info, settings);
    }

    private LinkConnection(
            Channel channel,
            EventLoops loops,
            NettyLoop loop,
            ConnectionInfo info,
            LinkSettings settings) {
        super(channel, loop, info, MAX_FRAME_BYTES);
        this.loops = loops;
        this.settings = settings;
        this.reader = new LinkReader(this);
    }

    /** Returns whether this node has opened the connection. Thread-safe. */
    public boolean isOutbound() {
        return channel().parent() == null;
    }

    /**
     * Moves the socket to another event loop. No data may be in transit in either direction, and
     * this object must not be used afterwards.
     *
     * @param onMoved receives the replacement on the target loop, unless the socket closes first
     */
    public void moveTo(NettyLoop target, Consumer<LinkConnection> onMoved) {
        markAuthenticated(); // removes the memory meter, which is bound to this loop
        var moved = new LinkConnection(channel(), loops, target, info(), settings);
        channel().deregister().addListener(future -> moved.register(reader, onMoved));
    }

    private void register(LinkReader previous, Consumer<LinkConnection> onRegistered) {
        if (!channel().isOpen()) {
            return;
        }
        channel().pipeline().replace(previous, null, reader);
        for (EventExecutor executor : loops.workers()) {
            if (executor instanceof EventLoop eventLoop && loops.loop(eventLoop) == loop()) {
                eventLoop
                        .register(channel())
                        .addListener(
                                future -> {
                                    if (future.isSuccess()) {
                                        onRegistered.accept(this);
                                    }
                                });
            }
        }
    }

    LinkReader reader() {
        return reader;
    }

    /**
     * Lifts the handshake size limit and starts traffic counting and heartbeats.
     *
     * @param idleFactor supplies the multiplier of the heartbeat interval while the connection is
     *     idle
     */
    public void establish(TrafficCounters counters, IntSupplier idleFactor) {
        markAuthenticated();
        traffic = counters.forLoop(loop());
        reader.countTrafficIn(traffic);
        heartbeat = new LinkHeartbeat(this, settings, idleFactor);
        heartbeat.start();
    }

    /** Applies the configured heartbeat interval until the peer next sends data. */
    public void expectReply() {
        if (heartbeat != null) {
            heartbeat.expectReply();
        }
    }

    /** Checks at once whether an established connection still works. Thread-safe. */
    public void ping() {
        loop().execute(
                        () -> {
                            if (heartbeat != null) {
                                heartbeat.ping();
                            }
                        });
    }

    void abortAfterTimeout() {
        hasTimedOut = true;
        abort();
    }

    /** Returns whether a missing heartbeat has closed the connection. Thread-safe. */
    public boolean hasTimedOut() {
        return hasTimedOut;
    }

    void onDataReceived() {
        if (heartbeat != null) {
            heartbeat.onDataReceived();
        }
    }

    public void send(ControlMessage message) {
        byte[] bytes = message.encode();
        send(bytes, bytes.length, EMPTY, 0, 0);
    }

    /** Sends a message, or aborts the connection if the outbound queue exceeds its limit. */
    @Override
    protected boolean takesTurns() {
        return false;
    }

    @Override
    public void send(byte[] head, int headLength, byte[] tail, int tailOffset, int tailLength) {
        if (!isClosing() && pendingBytes() > MAX_PENDING_BYTES) {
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
        if (!isClosing() && (isEstablished() || pendingBytes() == 0)) {
            outputBuffer(HEADER_BYTES).writeInt(kind);
        }
    }

    /** Returns the current maximum size of an inbound message, in bytes. */
    int receiveLimit() {
        return isEstablished() ? MAX_FRAME_BYTES : MAX_HANDSHAKE_BYTES;
    }

    boolean isEstablished() {
        return traffic != null;
    }

    @Override
    public void onDisconnected() {
        if (heartbeat != null) {
            heartbeat.stop();
        }
        super.onDisconnected();
    }

    @Override
    protected boolean drainBacklog() {
        return reader.drainBacklog();
    }
}
