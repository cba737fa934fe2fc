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
import java.util.function.UnaryOperator;

/** The client side of the handshake. */
@SuppressWarnings("FutureReturnValueIgnored") // a failed write closes the channel
final class ClientHandshake extends RawSocketHandshake {
    private final int requestedSerializerId;
    private final Dialer dialer;
    private final Function<Connection, ConnectionHandler> onOpen;
    private final Consumer<Throwable> onFailure;
    private final UnaryOperator<Throwable> explain;

    /**
     * Creates the handler, which starts when it is added to an active channel.
     *
     * @param onFailure called if the handshake fails
     * @param explain names the cause of a lost connection
     */
    ClientHandshake(
            NettyLoop loop,
            RawSocketSettings settings,
            TransportCounters counters,
            int serializerId,
            Dialer dialer,
            Function<Connection, ConnectionHandler> onOpen,
            Consumer<Throwable> onFailure,
            UnaryOperator<Throwable> explain) {
        super(loop, settings, counters);
        this.requestedSerializerId = serializerId;
        this.dialer = dialer;
        this.onOpen = onOpen;
        this.onFailure = onFailure;
        this.explain = explain;
    }

    @Override
    public void handlerAdded(ChannelHandlerContext context) {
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
        String message =
                "The server closed the connection during the RawSocket handshake; check the port, and whether it requires TLS";
        fail(context, explain.apply(new IOException(message)));
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
        fail(context, explain.apply(cause.getCause() == null ? cause : cause.getCause()));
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
