package io.patchbay.transport.rawsocket;

import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.patchbay.api.transport.CloseReason;
import io.patchbay.api.transport.ConnectionInfo;
import io.patchbay.net.NettyConnection;
import io.patchbay.net.NettyLoop;
import io.patchbay.net.TrafficCounters;
import io.patchbay.net.TransportCounters;

import java.util.Set;

/** An established RawSocket connection. Confined to the event loop. */
final class RawSocketConnection extends NettyConnection {

    private static final Set<CloseReason> RECONNECT_REASONS =
            Set.of(CloseReason.RESTARTING, CloseReason.TRY_AGAIN_LATER, CloseReason.TOO_SLOW);

    private final TrafficCounters.PerLoop traffic;
    private final RawSocketFrameReader reader;

    RawSocketConnection(
            Channel channel,
            NettyLoop loop,
            ConnectionInfo info,
            int maxMessageBytes,
            RawSocketSettings settings,
            TransportCounters counters) {
        super(channel, loop, info, maxMessageBytes);
        this.traffic = counters.traffic().forLoop(loop);
        this.reader = new RawSocketFrameReader(this, settings, counters);
    }

    /** Returns the handler that decodes input after the handshake. */
    RawSocketFrameReader reader() {
        return reader;
    }

    void writeHandshakeReply(int reply) {
        outputBuffer(Integer.BYTES).writeInt(reply);
    }

    void ping() {
        writeFrame(RawSocketFrameHeader.PING, 0);
    }

    /** Responds to a PING. Pauses reading if the peer does not read the PONGs. */
    void pong(byte[] payload, int offset, int length) {
        writeFrame(RawSocketFrameHeader.PONG, length).writeBytes(payload, offset, length);
        onPongWritten(length);
    }

    /**
     * Sends an unsolicited PONG to a client that should reconnect. AutobahnJS ignores the end of
     * the stream, but closes its side after such a PONG. Other clients discard it.
     */
    @Override
    protected void writeCloseFrame(CloseReason reason) {
        if (RECONNECT_REASONS.contains(reason)) {
            writeFrame(RawSocketFrameHeader.PONG, 1).writeByte(0);
        }
    }

    @Override
    protected void writeHeader(ByteBuf out, int messageLength) {
        out.writeInt(RawSocketFrameHeader.header(RawSocketFrameHeader.MESSAGE, messageLength));
        traffic.sent(RawSocketFrameHeader.HEADER_BYTES + messageLength);
    }

    @Override
    protected boolean drainBacklog() {
        return reader.drainBacklog();
    }

    private ByteBuf writeFrame(int type, int length) {
        ByteBuf out = outputBuffer(RawSocketFrameHeader.HEADER_BYTES + length);
        out.writeInt(RawSocketFrameHeader.header(type, length));
        traffic.sent(RawSocketFrameHeader.HEADER_BYTES + length);
        return out;
    }
}
