package io.patchbay.transport.rawsocket;

import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.handler.codec.DecoderException;
import io.patchbay.api.serializer.Serializer;
import io.patchbay.api.transport.CloseReason;
import io.patchbay.api.transport.ConnectionHandler;
import io.patchbay.api.transport.EventLoopExecutor.Timer;
import io.patchbay.net.ShutdownEvent;
import io.patchbay.net.SocketListener;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.util.Optional;

/**
 * Negotiates the serializer and message size limits, using four octets in each direction, then
 * replaces itself with the {@link RawSocketFrameReader}. Specification: "RawSocket Transport",
 * "Handshake".
 */
final class ServerHandshake extends ChannelInboundHandlerAdapter {
    private static final Logger LOG = LoggerFactory.getLogger(ServerHandshake.class);
    private static final int OCTETS = 4;
    private static final int MAGIC = 0x7f;

    private final RawSocketListener listener;
    private final SocketListener acceptedBy;
    private final RawSocketSettings settings;
    private final boolean overLimit;
    private int octets;
    private int request;
    private boolean dropped;
    private @Nullable Timer timer;

    /**
     * Creates the handler.
     *
     * @param acceptedBy the listener that accepted the connection
     * @param overLimit whether to reject the handshake because the connection limit is exceeded
     */
    ServerHandshake(
            RawSocketListener listener,
            SocketListener acceptedBy,
            RawSocketSettings settings,
            boolean overLimit) {
        this.listener = listener;
        this.acceptedBy = acceptedBy;
        this.settings = settings;
        this.overLimit = overLimit;
    }

    @Override
    public void handlerAdded(ChannelHandlerContext context) {
        timer =
                listener.loop(context.channel())
                        .schedule(() -> onTimeout(context), settings.handshakeTimeout());
    }

    @Override
    public void handlerRemoved(ChannelHandlerContext context) {
        if (timer != null) {
            timer.cancel();
        }
    }

    @Override
    public void channelRead(ChannelHandlerContext context, Object message) {
        var in = (ByteBuf) message;
        try {
            read(context, in);
        } finally {
            in.release();
        }
    }

    @Override
    public void userEventTriggered(ChannelHandlerContext context, Object event) {
        if (event instanceof ShutdownEvent) {
            close(context);
        }
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
        if (cause instanceof IOException || cause instanceof DecoderException) {
            LOG.debug(
                    "Connection with {} failed: {}",
                    context.channel().remoteAddress(),
                    cause.toString());
        } else {
            LOG.error(
                    "Closing connection from {} after an unexpected error in the"
                            + " RawSocket handshake",
                    context.channel().remoteAddress(),
                    cause);
        }
        close(context);
    }

    private void read(ChannelHandlerContext context, ByteBuf in) {
        while (octets < OCTETS && in.isReadable()) {
            request = request << 8 | in.readUnsignedByte();
            octets++;
        }
        if (dropped) {
            return;
        }
        if (request >>> (8 * (octets - 1)) != MAGIC) {
            drop(context, HandshakeError.NOT_RAW_SOCKET);
        } else if (octets == OCTETS) {
            handleRequest(context, in);
        }
    }

    private void handleRequest(ChannelHandlerContext context, ByteBuf in) {
        int serializerId = request >>> 16 & 0xf;
        if (serializerId == 0) {
            drop(context, HandshakeError.NOT_RAW_SOCKET);
            return;
        }
        RawSocketConnection connection = connection(context.channel());
        open(connection, serializerId);
        context.pipeline().replace(this, null, connection.reader());
        // Pass any bytes after the handshake to the frame reader.
        context.fireChannelRead(in.retain());
    }

    private RawSocketConnection connection(Channel channel) {
        int lengthNibble = request >>> 20 & 0xf;
        return new RawSocketConnection(
                channel,
                listener.loop(channel),
                acceptedBy.connectionInfo(channel, "rawsocket"),
                RawSocketFrameHeader.MIN_LENGTH << lengthNibble,
                settings,
                listener.counters());
    }

    private void open(RawSocketConnection connection, int serializerId) {
        if (overLimit) {
            reject(connection, HandshakeError.TOO_MANY_CONNECTIONS);
            return;
        }
        if ((request & 0xffff) != 0) {
            reject(connection, HandshakeError.RESERVED_BITS);
            return;
        }
        Optional<Serializer> serializer = listener.serializer(serializerId);
        if (serializer.isEmpty()) {
            reject(connection, HandshakeError.UNSUPPORTED_SERIALIZER);
            return;
        }
        Optional<ConnectionHandler> handler =
                listener.acceptor().open(connection, serializer.get());
        if (handler.isEmpty()) {
            reject(connection, HandshakeError.TOO_MANY_CONNECTIONS);
            return;
        }
        connection.attach(handler.get());
        connection.writeHandshakeReply(settings.lengthNibble(), serializerId);
    }

    private void reject(RawSocketConnection connection, HandshakeError reason) {
        listener.counters().rejected(reason.name());
        connection.writeHandshakeReply(reason.code(), 0);
        connection.close(CloseReason.REFUSED);
    }

    private void onTimeout(ChannelHandlerContext context) {
        drop(context, HandshakeError.TIMEOUT);
    }

    private void drop(ChannelHandlerContext context, HandshakeError reason) {
        dropped = true;
        listener.counters().rejected(reason.name());
        close(context);
    }

    @SuppressWarnings("FutureReturnValueIgnored") // the result of closing is irrelevant
    private static void close(ChannelHandlerContext context) {
        context.close();
    }
}
