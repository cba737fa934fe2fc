package io.patchbay.cluster.wire;

import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.handler.codec.DecoderException;
import io.patchbay.api.transport.ConnectionHandler;
import io.patchbay.net.NettyLoop;
import io.patchbay.net.ShutdownEvent;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;

/**
 * Decodes length-prefixed frames and delivers them. Incomplete frames, and data that arrives while
 * reading is paused, are buffered. The buffer grows with the bytes received, not with the declared
 * frame length.
 */
final class LinkReader extends ChannelInboundHandlerAdapter {
    private static final Logger LOG = LoggerFactory.getLogger(LinkReader.class);
    private static final VarHandle INT =
            MethodHandles.byteArrayViewVarHandle(int[].class, ByteOrder.BIG_ENDIAN);
    private static final byte[] EMPTY = {};

    /**
     * Bytes that may be buffered beyond one message while reading is paused, before the connection
     * is aborted.
     */
    private static final int BACKLOG_BYTES_MAX = 4 << 20;

    private final LinkConnection connection;
    private byte[] buffer = EMPTY;
    private int bufferedBytes;

    LinkReader(LinkConnection connection) {
        this.connection = connection;
    }

    @Override
    public void channelRead(ChannelHandlerContext context, Object message) {
        var in = (ByteBuf) message;
        try {
            connection.onBytesReceived(in.readableBytes());
            while (in.isReadable() && !connection.isClosing()) {
                read(in);
            }
        } finally {
            in.release();
        }
    }

    @Override
    public void channelInactive(ChannelHandlerContext context) {
        releaseBuffer();
        connection.onChannelInactive();
    }

    @Override
    public void userEventTriggered(ChannelHandlerContext context, Object event) {
        if (event instanceof ShutdownEvent) {
            connection.abort();
        }
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
        if (cause instanceof IOException || cause instanceof DecoderException) {
            LOG.debug("{}: {}", connection.info().remote(), cause.toString());
        } else {
            LOG.error(
                    "Cluster: unexpected error on the connection with {}; closing it",
                    connection.info().remote(),
                    cause);
        }
        connection.abort();
    }

    /** Delivers the buffered messages and returns whether reading may continue. */
    boolean drainBuffer() {
        deliverBuffered();
        return connection.isReading();
    }

    private void read(ByteBuf in) {
        if (bufferedBytes > 0 || !connection.isReading()) {
            accumulate(in);
            return;
        }
        byte[] scratch = connection.loop().scratch();
        int length = Math.min(in.readableBytes(), NettyLoop.SCRATCH_BYTES);
        in.readBytes(scratch, 0, length);
        int end = deliver(scratch, length);
        if (end < length && !connection.isClosing()) {
            ensureCapacity(length - end);
            System.arraycopy(scratch, end, buffer, 0, length - end);
            bufferedBytes = length - end;
        }
    }

    /** Buffers the rest of the current header or frame, or all input if reading is paused. */
    private void accumulate(ByteBuf in) {
        int length = in.readableBytes();
        if (bufferedBytes >= LinkConnection.HEADER_BYTES && connection.isReading()) {
            length = Math.min(length, Math.max(1, frameEnd(buffer, 0) - bufferedBytes));
        } else if (connection.isReading()) {
            length = Math.min(length, LinkConnection.HEADER_BYTES - bufferedBytes);
        }
        if ((long) bufferedBytes + length - connection.receiveLimit() > BACKLOG_BYTES_MAX) {
            connection.abort();
            return;
        }
        ensureCapacity(bufferedBytes + length);
        in.readBytes(buffer, bufferedBytes, length);
        bufferedBytes += length;
        if (connection.isReading()) {
            deliverBuffered();
        }
    }

    private void deliverBuffered() {
        int end = deliver(buffer, bufferedBytes);
        if (end == bufferedBytes || connection.isClosing()) {
            releaseBuffer();
        } else if (end > 0) {
            System.arraycopy(buffer, end, buffer, 0, bufferedBytes - end);
            bufferedBytes -= end;
        }
    }

    /**
     * Delivers complete messages while reading is enabled. Returns the offset of the first
     * undelivered one.
     */
    private int deliver(byte[] data, int length) {
        int position = 0;
        int delivered = 0;
        while (length - position >= LinkConnection.HEADER_BYTES && connection.isReading()) {
            int header = (int) INT.get(data, position);
            if (header > connection.receiveLimit() || header < LinkConnection.PONG) {
                rejectOversized(header);
                break;
            }
            int end = frameEnd(data, position);
            if (end > length) {
                break;
            }
            deliver(header, data, position + LinkConnection.HEADER_BYTES);
            delivered++;
            position = end;
        }
        connection.onMessagesDelivered(delivered);
        return position;
    }

    private void deliver(int header, byte[] data, int offset) {
        ConnectionHandler handler = connection.handler();
        if (header >= 0 && handler != null) {
            handler.receive(data, offset, header);
        } else if (header == LinkConnection.PING) {
            connection.sendHeartbeat(LinkConnection.PONG);
        }
    }

    private void rejectOversized(int header) {
        String description = "a message of %d bytes".formatted(header & 0xffff_ffffL);
        if (connection.handler() instanceof HandshakeHandler handshake) {
            handshake.onProtocolViolation(description);
        } else {
            LOG.warn(
                    "Cluster: {} sent {}, which exceeds the size limit; closing the connection",
                    connection.info().remote(),
                    description);
        }
        connection.abort();
    }

    private void ensureCapacity(int needed) {
        if (needed > buffer.length) {
            int frameSize =
                    bufferedBytes >= LinkConnection.HEADER_BYTES
                            ? Math.max(needed, frameEnd(buffer, 0))
                            : 0;
            buffer = connection.growFrameBuffer(buffer, bufferedBytes, needed, frameSize);
        }
    }

    private void releaseBuffer() {
        connection.loop().frameBuffers().release(buffer);
        buffer = EMPTY;
        bufferedBytes = 0;
    }

    /** Returns the end offset of the frame that starts at the given position. */
    private static int frameEnd(byte[] data, int position) {
        return position + LinkConnection.HEADER_BYTES + Math.max(0, (int) INT.get(data, position));
    }
}
