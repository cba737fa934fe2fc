package io.patchbay.transport.rawsocket;

import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.codec.DecoderException;
import io.patchbay.api.transport.CloseReason;
import io.patchbay.api.transport.ConnectionHandler;
import io.patchbay.net.FrameHandler;
import io.patchbay.net.NettyLoop;
import io.patchbay.net.ShutdownEvent;
import io.patchbay.net.TrafficCounters;
import io.patchbay.net.TransportCounters;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;

/** Decodes RawSocket frames and delivers their messages. */
final class RawSocketFrameReader extends FrameHandler {
    private static final Logger LOG = LoggerFactory.getLogger(RawSocketFrameReader.class);
    private static final VarHandle INT =
            MethodHandles.byteArrayViewVarHandle(int[].class, ByteOrder.BIG_ENDIAN);

    /**
     * The number of bytes that may be buffered beyond the message limit while reading is paused.
     * Exceeding it aborts the connection.
     */
    private static final int BACKLOG_BYTES_MAX = 1 << 20;

    private final RawSocketConnection connection;
    private final RawSocketSettings settings;
    private final TransportCounters counters;
    private final TrafficCounters.PerLoop traffic;

    RawSocketFrameReader(
            RawSocketConnection connection,
            RawSocketSettings settings,
            TransportCounters counters) {
        this(connection, settings, counters, counters.traffic().forLoop(connection.loop()));
    }

    private RawSocketFrameReader(
            RawSocketConnection connection,
            RawSocketSettings settings,
            TransportCounters counters,
            TrafficCounters.PerLoop traffic) {
        super(connection, traffic, settings.frameTimeout());
        this.connection = connection;
        this.settings = settings;
        this.counters = counters;
        this.traffic = traffic;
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
    public void channelInactive(ChannelHandlerContext context) {
        super.channelInactive(context);
        connection.onDisconnected();
    }

    @Override
    public void userEventTriggered(ChannelHandlerContext context, Object event) {
        if (event instanceof ShutdownEvent shutDown && connection.handler() != null) {
            connection.handler().shutDown(shutDown.reason());
        }
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
        if (cause instanceof IOException || cause instanceof DecoderException) {
            LOG.debug(
                    "Connection with {} failed: {}", connection.info().remote(), cause.toString());
            connection.abort();
        } else {
            LOG.error(
                    "Closing RawSocket connection with {} after an unexpected error",
                    connection.info().remote(),
                    cause);
            connection.close(CloseReason.INTERNAL_ERROR);
        }
    }

    /** Delivers buffered frames. Returns whether no complete frame remains. */
    boolean drainBacklog() {
        int length = bufferedBytes;
        byte[] data = detachBuffer();
        int end = deliverFrames(data, 0, length);
        bufferRemainder(data, end, length);
        connection.loop().frameBuffers().release(data);
        return !hasBacklog;
    }

    /** Decodes the input, copying it once into the array from which messages are delivered. */
    @Override
    protected void read(ByteBuf in) {
        while (in.isReadable() && !connection.isClosing()) {
            if (bufferedBytes > 0 && !hasBacklog && connection.isReading()) {
                completeBufferedFrame(in);
            } else {
                byte[] scratch = connection.loop().scratch();
                int length = Math.min(in.readableBytes(), NettyLoop.SCRATCH_BYTES);
                in.readBytes(scratch, 0, length);
                decode(scratch, length);
            }
        }
    }

    private void decode(byte[] data, int length) {
        if (hasBacklog || !connection.isReading()) {
            appendOrAbort(data, 0, length, Integer.MAX_VALUE);
            hasBacklog = true;
            return;
        }
        int end = deliverFrames(data, 0, length);
        bufferRemainder(data, end, length);
    }

    /** Appends to the buffered partial frame and delivers it if it is complete. */
    private void completeBufferedFrame(ByteBuf in) {
        if (bufferedBytes < Frame.HEADER_BYTES) {
            fillBuffer(in, Frame.HEADER_BYTES);
            if (bufferedBytes < Frame.HEADER_BYTES || !validateHeader(header(buffer, 0))) {
                return;
            }
        }
        int header = header(buffer, 0);
        int frameSize = frameSize(header);
        fillBuffer(in, frameSize);
        if (bufferedBytes == frameSize) {
            byte[] frame = detachBuffer();
            deliver(header, frame, Frame.HEADER_BYTES);
            connection.loop().frameBuffers().release(frame);
            traffic.delivered(1);
        }
    }

    /**
     * Delivers complete frames while reading is enabled. Returns the offset of the first
     * undelivered byte.
     */
    private int deliverFrames(byte[] data, int from, int to) {
        int position = from;
        int delivered = 0;
        while (to - position >= Frame.HEADER_BYTES && connection.isReading()) {
            int header = header(data, position);
            if (!validateHeader(header)) {
                break;
            }
            int end = position + frameSize(header);
            if (end > to) {
                break;
            }
            deliver(header, data, position + Frame.HEADER_BYTES);
            delivered++;
            position = end;
        }
        traffic.delivered(delivered);
        return position;
    }

    private void deliver(int header, byte[] data, int offset) {
        onFrameComplete();
        ConnectionHandler handler = connection.handler();
        switch (Frame.type(header)) {
            case Frame.MESSAGE -> {
                if (handler != null) {
                    handler.receive(data, offset, Frame.length(header));
                }
            }
            case Frame.PING -> connection.pong(data, offset, Frame.length(header));
            default -> {} // PONG: the heartbeat has already recorded the read.
        }
    }

    private boolean validateHeader(int header) {
        if (!Frame.isValid(header)) {
            fail("raw socket frame with reserved bits or of a reserved type");
            return false;
        }
        int limit = connection.inboundLimit(settings.messageLimitBytes());
        if (Frame.length(header) > limit) {
            fail("raw socket frame over the limit of " + limit + " bytes");
            return false;
        }
        return true;
    }

    private void fail(String reason) {
        counters.protocolViolation();
        ConnectionHandler handler = connection.handler();
        if (handler != null) {
            handler.onProtocolViolation(reason);
        }
        connection.close(CloseReason.PROTOCOL_VIOLATION);
        discardBuffer();
    }

    private void bufferRemainder(byte[] data, int from, int to) {
        if (from == to || connection.isClosing()) {
            return;
        }
        int length = to - from;
        boolean hasHeader = length >= Frame.HEADER_BYTES && connection.isReading();
        appendOrAbort(
                data, from, length, hasHeader ? frameSize(header(data, from)) : Integer.MAX_VALUE);
        hasBacklog = !connection.isReading();
        scheduleFrameTimeout();
    }

    private void appendOrAbort(byte[] data, int from, int length, int expectedSize) {
        if (bufferedBytes + length - connection.inboundLimit(settings.messageLimitBytes())
                > BACKLOG_BYTES_MAX) {
            connection.abort();
        } else {
            append(data, from, length, expectedSize);
        }
    }

    /** Appends input until the buffer reaches the given size or the input is exhausted. */
    private void fillBuffer(ByteBuf in, int frameSize) {
        append(in, Math.min(frameSize - bufferedBytes, in.readableBytes()), frameSize);
    }

    @Override
    protected void onFrameTimeout() {
        fail("timed out waiting for the rest of a raw socket frame");
    }

    private static int frameSize(int header) {
        return Frame.HEADER_BYTES + Frame.length(header);
    }

    private static int header(byte[] data, int position) {
        return (int) INT.get(data, position);
    }
}
