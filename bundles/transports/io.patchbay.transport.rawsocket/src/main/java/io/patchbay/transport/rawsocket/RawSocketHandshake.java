package io.patchbay.transport.rawsocket;

import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.patchbay.api.transport.ConnectionInfo;
import io.patchbay.api.transport.EventLoopExecutor.Timer;
import io.patchbay.net.NettyLoop;
import io.patchbay.net.TransportCounters;

import org.jspecify.annotations.Nullable;

/**
 * The common part of the client and server handshakes, which exchange four octets in each direction
 * and then replace themselves with the {@link RawSocketFrameReader}. Specification: "RawSocket
 * Transport", "Handshake".
 */
abstract class RawSocketHandshake extends ChannelInboundHandlerAdapter {
    private static final int OCTETS = 4;
    private static final int MAGIC = 0x7f;

    final NettyLoop loop;
    final RawSocketSettings settings;
    final TransportCounters counters;

    /** Whether the handshake has succeeded or failed, so that further input is ignored. */
    boolean isDone;

    private int octets;
    private int received;
    private @Nullable Timer timer;

    RawSocketHandshake(NettyLoop loop, RawSocketSettings settings, TransportCounters counters) {
        this.loop = loop;
        this.settings = settings;
        this.counters = counters;
    }

    /** Encodes a handshake message from the two halves of its second octet. */
    static int encode(int highNibble, int lowNibble) {
        return MAGIC << 24 | highNibble << 20 | lowNibble << 16;
    }

    /** Called as soon as the peer's first octet is not the magic octet. */
    abstract void onInvalidMagic(ChannelHandlerContext context);

    /**
     * Handles the peer's message. Returns the connection that takes over the channel, or null if
     * the channel was closed.
     */
    abstract @Nullable RawSocketConnection onMessage(ChannelHandlerContext context);

    final void startTimer(Runnable onTimeout) {
        timer = loop.schedule(onTimeout, settings.handshakeTimeout());
    }

    /** Returns the peer's encoded message limit or, in a rejection, its error code. */
    final int highNibble() {
        return received >>> 20 & 0xf;
    }

    final int serializerId() {
        return received >>> 16 & 0xf;
    }

    final boolean hasReservedBits() {
        return (received & 0xffff) != 0;
    }

    /** Creates a connection with the message limit that the peer announced. */
    final RawSocketConnection newConnection(Channel channel, ConnectionInfo info) {
        int peerLimit = RawSocketFrameHeader.MIN_LENGTH << highNibble();
        return new RawSocketConnection(channel, loop, info, peerLimit, settings, counters);
    }

    @Override
    public final void channelRead(ChannelHandlerContext context, Object message) {
        var in = (ByteBuf) message;
        try {
            if (!isDone && in.isReadable()) {
                read(context, in);
            }
        } finally {
            in.release();
        }
    }

    private void read(ChannelHandlerContext context, ByteBuf in) {
        while (octets < OCTETS && in.isReadable()) {
            received = received << 8 | in.readUnsignedByte();
            octets++;
        }
        if (received >>> (8 * (octets - 1)) != MAGIC) {
            onInvalidMagic(context);
            return;
        }
        RawSocketConnection connection = octets == OCTETS ? onMessage(context) : null;
        if (connection != null) {
            isDone = true;
            context.pipeline().replace(this, null, connection.reader());
            // Pass any bytes after the handshake to the frame reader.
            context.fireChannelRead(in.retain());
        }
    }

    @Override
    public final void handlerRemoved(ChannelHandlerContext context) {
        if (timer != null) {
            timer.cancel();
        }
    }
}
