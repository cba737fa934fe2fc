package io.patchbay.transport.rawsocket;

import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.patchbay.api.transport.EventLoopExecutor.Timer;
import io.patchbay.net.NettyLoop;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.util.function.Consumer;

/**
 * Performs the client side of the handshake, then replaces itself with the {@link
 * RawSocketFrameReader}. Specification: "RawSocket Transport", "Handshake".
 */
final class ClientHandshake extends ChannelInboundHandlerAdapter {
    private static final int OCTETS = 4;
    private static final int MAGIC = 0x7f;

    private final NettyLoop loop;
    private final RawSocketSettings settings;
    private final int serializerId;
    private final ConnectionFactory connectionFactory;
    private final Consumer<Throwable> onFailure;
    private int octets;
    private int reply;
    private boolean isDone;
    private @Nullable Timer timer;

    /** Creates the connection after a successful handshake. */
    @FunctionalInterface
    interface ConnectionFactory {
        /**
         * Creates the connection.
         *
         * @param peerLimit the maximum message size that the server accepts, in bytes
         */
        RawSocketConnection open(Channel channel, int peerLimit);
    }

    /**
     * Creates the handler.
     *
     * @param onFailure called if the handshake fails, but not if the TCP connection attempt fails
     */
    ClientHandshake(
            NettyLoop loop,
            RawSocketSettings settings,
            int serializerId,
            ConnectionFactory connectionFactory,
            Consumer<Throwable> onFailure) {
        this.loop = loop;
        this.settings = settings;
        this.serializerId = serializerId;
        this.connectionFactory = connectionFactory;
        this.onFailure = onFailure;
    }

    @Override
    @SuppressWarnings("FutureReturnValueIgnored") // a failure closes the channel
    public void channelActive(ChannelHandlerContext context) {
        timer =
                loop.schedule(
                        () -> fail(context, new IOException("RawSocket handshake timed out")),
                        settings.handshakeTimeout());
        int request = MAGIC << 24 | settings.lengthNibble() << 20 | serializerId << 16;
        context.writeAndFlush(context.alloc().buffer(OCTETS).writeInt(request));
    }

    @Override
    public void channelRead(ChannelHandlerContext context, Object message) {
        var in = (ByteBuf) message;
        try {
            while (octets < OCTETS && in.isReadable()) {
                reply = reply << 8 | in.readUnsignedByte();
                octets++;
            }
            if (octets == OCTETS && !isDone) {
                handleReply(context, in);
            }
        } finally {
            in.release();
        }
    }

    private void handleReply(ChannelHandlerContext context, ByteBuf remaining) {
        if (reply >>> 24 != MAGIC) {
            fail(
                    context,
                    new IOException(
                            "Invalid handshake reply; the server is not a WAMP RawSocket endpoint"));
            return;
        }
        if ((reply >>> 16 & 0xf) != serializerId) {
            fail(
                    context,
                    new IOException(
                            "RawSocket handshake rejected with code " + (reply >>> 20 & 0xf)));
            return;
        }
        finish();
        int peerLimit = RawSocketFrameHeader.MIN_LENGTH << (reply >>> 20 & 0xf);
        RawSocketConnection connection = connectionFactory.open(context.channel(), peerLimit);
        context.pipeline().replace(this, null, connection.reader());
        // Pass any bytes after the handshake to the frame reader.
        context.fireChannelRead(remaining.retain());
    }

    @Override
    public void channelInactive(ChannelHandlerContext context) {
        fail(
                context,
                new IOException("The server closed the connection during the RawSocket handshake"));
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
        fail(context, cause.getCause() == null ? cause : cause.getCause());
    }

    private void finish() {
        isDone = true;
        if (timer != null) {
            timer.cancel();
        }
    }

    @SuppressWarnings("FutureReturnValueIgnored") // the result of closing is irrelevant
    private void fail(ChannelHandlerContext context, Throwable cause) {
        if (!isDone) {
            finish();
            context.close();
            onFailure.accept(cause);
        }
    }
}
