package io.patchbay.transport.rawsocket;

import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.patchbay.api.transport.Connection;
import io.patchbay.api.transport.ConnectionHandler;
import io.patchbay.net.Dialer;
import io.patchbay.net.NettyLoop;
import io.patchbay.net.TransportCounters;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.util.function.Consumer;
import java.util.function.Function;

/** The client side of the handshake. */
@SuppressWarnings("FutureReturnValueIgnored") // a failed write closes the channel
final class ClientHandshake extends RawSocketHandshake {
    private final int requestedSerializerId;
    private final Dialer dialer;
    private final Function<Connection, ConnectionHandler> onOpen;
    private final Consumer<Throwable> onFailure;

    /**
     * Creates the handler.
     *
     * @param onFailure called if the handshake fails, but not if the TCP connection attempt fails
     */
    ClientHandshake(
            NettyLoop loop,
            RawSocketSettings settings,
            TransportCounters counters,
            int serializerId,
            Dialer dialer,
            Function<Connection, ConnectionHandler> onOpen,
            Consumer<Throwable> onFailure) {
        super(loop, settings, counters);
        this.requestedSerializerId = serializerId;
        this.dialer = dialer;
        this.onOpen = onOpen;
        this.onFailure = onFailure;
    }

    @Override
    public void channelActive(ChannelHandlerContext context) {
        startTimer(() -> fail(context, "RawSocket handshake timed out"));
        int request = encode(settings.lengthNibble(), requestedSerializerId);
        context.writeAndFlush(context.alloc().buffer(Integer.BYTES).writeInt(request));
    }

    @Override
    void onInvalidMagic(ChannelHandlerContext context) {
        fail(context, "Invalid handshake reply; the server is not a WAMP RawSocket endpoint");
    }

    @Override
    @Nullable RawSocketConnection onMessage(ChannelHandlerContext context) {
        if (serializerId() != requestedSerializerId) {
            fail(context, "RawSocket handshake rejected with code " + highNibble());
            return null;
        }
        isDone = true;
        Channel channel = context.channel();
        var connection = newConnection(channel, dialer.connectionInfo(channel, "rawsocket"));
        connection.markAuthenticated(); // outbound: no pre-authentication limit
        connection.attach(onOpen.apply(connection));
        return connection;
    }

    @Override
    public void channelInactive(ChannelHandlerContext context) {
        fail(context, "The server closed the connection during the RawSocket handshake");
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
        fail(context, cause.getCause() == null ? cause : cause.getCause());
    }

    private void fail(ChannelHandlerContext context, String reason) {
        fail(context, new IOException(reason));
    }

    private void fail(ChannelHandlerContext context, Throwable cause) {
        if (!isDone) {
            isDone = true;
            context.close();
            onFailure.accept(cause);
        }
    }
}
