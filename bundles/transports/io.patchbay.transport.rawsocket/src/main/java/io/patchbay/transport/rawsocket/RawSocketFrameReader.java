package io.patchbay.transport.rawsocket;

import io.netty.channel.ChannelHandlerContext;
import io.patchbay.api.transport.CloseReason;
import io.patchbay.api.transport.ConnectionHandler;
import io.patchbay.net.LengthPrefixedFrameHandler;
import io.patchbay.net.NettyChannels;
import io.patchbay.net.TransportCounters;

/** Decodes RawSocket frames and delivers their messages. */
final class RawSocketFrameReader extends LengthPrefixedFrameHandler {

    /**
     * The number of bytes that may be buffered beyond the message limit while reading is paused.
     * Exceeding it aborts the connection.
     */
    private static final int MAX_BACKLOG_BYTES = 1 << 20;

    private final RawSocketConnection connection;
    private final RawSocketSettings settings;
    private final TransportCounters counters;

    RawSocketFrameReader(
            RawSocketConnection connection,
            RawSocketSettings settings,
            TransportCounters counters) {
        super(connection, counters.traffic().forLoop(connection.loop()), settings.frameTimeout());
        this.connection = connection;
        this.settings = settings;
        this.counters = counters;
    }

    @Override
    public void handlerAdded(ChannelHandlerContext context) {
        startHeartbeat(
                settings.pingInterval(),
                settings.pingTimeout(),
                connection::ping,
                () -> connection.close(CloseReason.GOING_AWAY));
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
        NettyChannels.logFailure("RawSocket", context.channel(), cause);
        if (NettyChannels.isPeerFailure(cause)) {
            // Unlike an abort, this keeps the messages that arrived before a reset.
            NettyChannels.closeNow(context.channel());
        } else {

            connection.close(CloseReason.INTERNAL_ERROR);
        }
    }

    @Override
    protected void deliver(int header, byte[] data, int offset) {
        switch (RawSocketFrameHeader.type(header)) {
            case RawSocketFrameHeader.MESSAGE ->
                    deliverMessage(data, offset, RawSocketFrameHeader.length(header));
            case RawSocketFrameHeader.PING ->
                    connection.pong(data, offset, RawSocketFrameHeader.length(header));
            default -> {} // PONG: the heartbeat has already recorded the read.
        }
    }

    @Override
    protected boolean validateHeader(int header) {
        if (!RawSocketFrameHeader.isValid(header)) {
            fail("RawSocket frame has a reserved bit set or a reserved type");
            return false;
        }
        int limit = connection.inboundLimit(settings.messageLimitBytes());
        if (RawSocketFrameHeader.length(header) > limit) {
            fail("RawSocket frame is over the limit of " + limit + " bytes");
            return false;
        }
        return true;
    }

    private void fail(String reason) {
        counters.protocolViolation("");
        ConnectionHandler handler = connection.handler();
        if (handler != null) {
            handler.onProtocolViolation(reason);
        }
        connection.close(CloseReason.PROTOCOL_VIOLATION);
        discardBuffer();
    }

    @Override
    protected long maxBufferedBytes() {
        return (long) connection.inboundLimit(settings.messageLimitBytes()) + MAX_BACKLOG_BYTES;
    }

    @Override
    protected void onFrameTimeout() {
        fail("timed out waiting for the rest of a RawSocket frame");
    }

    @Override
    protected int payloadLength(int header) {
        return RawSocketFrameHeader.length(header);
    }
}
