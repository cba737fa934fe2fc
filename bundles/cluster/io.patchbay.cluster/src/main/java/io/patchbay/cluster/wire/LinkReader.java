package io.patchbay.cluster.wire;

import io.netty.channel.ChannelHandlerContext;
import io.patchbay.api.transport.ConnectionHandler;
import io.patchbay.net.LengthPrefixedFrameHandler;
import io.patchbay.net.NettyChannels;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Decodes the frames of a {@link LinkConnection} and delivers their messages. */
final class LinkReader extends LengthPrefixedFrameHandler {
    private static final Logger LOG = LoggerFactory.getLogger(LinkReader.class);

    private final LinkConnection connection;

    LinkReader(LinkConnection connection) {
        super(connection);
        this.connection = connection;
    }

    @Override
    public void channelRead(ChannelHandlerContext context, Object message) {
        connection.onDataReceived();
        super.channelRead(context, message);
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
        NettyChannels.logFailure("cluster", context.channel(), cause);
        connection.abort();
    }

    @Override
    protected void deliver(int header, byte[] data, int offset) {
        ConnectionHandler handler = connection.handler();
        if (header >= 0 && handler != null) {
            handler.receive(data, offset, header);
        } else if (header == LinkConnection.PING) {
            connection.sendHeartbeat(LinkConnection.PONG);
        }
    }

    @Override
    protected boolean validateHeader(int header) {
        if (header >= LinkConnection.PONG && header <= connection.receiveLimit()) {
            return true;
        }
        String description = "a message of %d bytes".formatted(header & 0xffff_ffffL);
        ConnectionHandler handshake = connection.isEstablished() ? null : connection.handler();
        if (handshake != null) {
            // The peer is not authenticated yet, so it must not be able to fill the log.
            handshake.onProtocolViolation(description);
        } else {
            LOG.warn(
                    "Cluster: {} sent {}, which exceeds the size limit; closing the connection",
                    connection.info().remote(),
                    description);
        }
        connection.abort();
        return false;
    }

    @Override
    protected int payloadLength(int header) {
        return Math.max(0, header);
    }

    @Override
    protected long maxBufferedBytes() {
        return (long) connection.receiveLimit() + LinkConnection.HEADER_BYTES;
    }
}
