package io.patchbay.transport.rawsocket;

import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.patchbay.api.serializer.Serializer;
import io.patchbay.api.transport.CloseReason;
import io.patchbay.api.transport.ConnectionAcceptor;
import io.patchbay.api.transport.ConnectionHandler;
import io.patchbay.net.NettyChannels;
import io.patchbay.net.NettyLoop;
import io.patchbay.net.ShutdownEvent;
import io.patchbay.net.SocketListener;
import io.patchbay.net.TransportCounters;

import org.jspecify.annotations.Nullable;

import java.util.Locale;
import java.util.Optional;

/** The server side of the handshake, which negotiates the serializer and message size limits. */
@SuppressWarnings("FutureReturnValueIgnored") // the result of closing is irrelevant
final class ServerHandshake extends RawSocketHandshake {
    private final ConnectionAcceptor acceptor;
    private final SocketListener acceptedBy;
    private final boolean overLimit;

    /**
     * Creates the handler.
     *
     * @param acceptedBy the listener that accepted the connection
     * @param overLimit whether to reject the handshake because the connection limit is exceeded
     */
    ServerHandshake(
            NettyLoop loop,
            RawSocketSettings settings,
            TransportCounters counters,
            ConnectionAcceptor acceptor,
            SocketListener acceptedBy,
            boolean overLimit) {
        super(loop, settings, counters);
        this.acceptor = acceptor;
        this.acceptedBy = acceptedBy;
        this.overLimit = overLimit;
    }

    @Override
    public void handlerAdded(ChannelHandlerContext context) {
        startTimer(() -> drop(context, HandshakeError.TIMEOUT));
    }

    @Override
    public void userEventTriggered(ChannelHandlerContext context, Object event) {
        if (event instanceof ShutdownEvent) {
            context.close();
        }
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
        NettyChannels.logFailure("RawSocket", context.channel(), cause);
        context.close();
    }

    @Override
    void onInvalidMagic(ChannelHandlerContext context) {
        drop(context, HandshakeError.NOT_RAW_SOCKET);
    }

    @Override
    @Nullable RawSocketConnection onMessage(ChannelHandlerContext context) {
        if (serializerId() == 0) {
            drop(context, HandshakeError.NOT_RAW_SOCKET);
            return null;
        }
        Channel channel = context.channel();
        var connection = newConnection(channel, acceptedBy.connectionInfo(channel, "rawsocket"));
        HandshakeError error = open(connection);
        if (error == null) {
            connection.writeHandshakeReply(encode(settings.lengthNibble(), serializerId()));
        } else {
            countRejection(channel, error);
            connection.writeHandshakeReply(encode(error.code(), 0));
            connection.close(CloseReason.REFUSED);
        }
        return connection;
    }

    /** Hands the connection to the router. Returns the reason for a rejection, or null. */
    private @Nullable HandshakeError open(RawSocketConnection connection) {
        if (overLimit) {
            return HandshakeError.TOO_MANY_CONNECTIONS;
        }
        if (hasReservedBits()) {
            return HandshakeError.RESERVED_BITS;
        }
        for (Serializer serializer : acceptor.serializers()) {
            if (serializer.rawSocketId() == serializerId()) {
                Optional<ConnectionHandler> handler = acceptor.open(connection, serializer);
                handler.ifPresent(connection::attach);
                return handler.isPresent() ? null : HandshakeError.TOO_MANY_CONNECTIONS;
            }
        }
        return HandshakeError.UNSUPPORTED_SERIALIZER;
    }

    private void drop(ChannelHandlerContext context, HandshakeError reason) {
        isDone = true;
        countRejection(context.channel(), reason);
        context.close();
    }

    private void countRejection(Channel channel, HandshakeError error) {
        counters.rejected(error.name());
        String reason = error.name().toLowerCase(Locale.ROOT).replace('_', ' ');
        NettyChannels.reportRefusal("RawSocket", channel, "the handshake failed: " + reason);
    }
}
