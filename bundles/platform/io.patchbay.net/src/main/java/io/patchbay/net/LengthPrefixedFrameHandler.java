package io.patchbay.net;

import io.netty.buffer.ByteBuf;

import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;
import java.time.Duration;

/**
 * A decoder for frames that consist of a four-byte big-endian header and a payload. Confined to the
 * event loop.
 */
public abstract class LengthPrefixedFrameHandler extends FrameHandler {
    private static final int HEADER_BYTES = Integer.BYTES;
    private static final VarHandle INT =
            MethodHandles.byteArrayViewVarHandle(int[].class, ByteOrder.BIG_ENDIAN);

    /** Creates a handler that counts traffic and enforces a frame timeout. */
    protected LengthPrefixedFrameHandler(
            NettyConnection connection, TrafficCounters.PerLoop traffic, Duration frameTimeout) {
        super(connection, traffic, frameTimeout);
    }

    /** Creates a handler without traffic counters or a frame timeout. */
    protected LengthPrefixedFrameHandler(NettyConnection connection) {
        super(connection);
    }

    /** Returns whether a header is acceptable. Must close the connection if it is not. */
    protected abstract boolean validateHeader(int header);

    /** Returns the payload length in bytes that a valid header declares. */
    protected abstract int payloadLength(int header);

    /** Handles a complete frame. The array is valid only during the call. */
    protected abstract void deliver(int header, byte[] data, int payloadOffset);

    /** Returns the number of buffered bytes above which {@link #mayBuffer} aborts. */
    protected abstract long maxBufferedBytes();

    /** Delivers buffered frames. Returns whether no complete frame remains. */
    public final boolean drainBacklog() {
        if (!hasBacklog) {
            return true; // avoids copying a partial frame
        }
        int length = bufferedBytes;
        byte[] data = detachBuffer();
        int end = deliverFrames(data, 0, length);
        bufferRemainder(data, end, length);
        connection.loop().frameBuffers().release(data);
        chargeInput();
        return !hasBacklog;
    }

    /** Decodes the input, copying it once into the array from which messages are delivered. */
    @Override
    protected final void read(ByteBuf in) {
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
        if (bufferedBytes < HEADER_BYTES) {
            fillBuffer(in, HEADER_BYTES);
            if (bufferedBytes < HEADER_BYTES || !validateHeader(header(buffer, 0))) {
                return;
            }
        }
        int header = header(buffer, 0);
        int frameSize = frameSize(header);
        fillBuffer(in, frameSize);
        if (bufferedBytes == frameSize) {
            byte[] frame = detachBuffer();
            onFrameComplete();
            deliver(header, frame, HEADER_BYTES);
            connection.loop().frameBuffers().release(frame);
            countDelivered(1);
        }
    }

    /**
     * Delivers complete frames while reading is enabled. Returns the offset of the first
     * undelivered byte.
     */
    private int deliverFrames(byte[] data, int from, int to) {
        int position = from;
        int delivered = 0;
        while (to - position >= HEADER_BYTES && connection.isReading()) {
            int header = header(data, position);
            if (!validateHeader(header)) {
                break;
            }
            int end = position + frameSize(header);
            if (end > to) {
                break;
            }
            onFrameComplete();
            deliver(header, data, position + HEADER_BYTES);
            delivered++;
            position = end;
        }
        countDelivered(delivered);
        return position;
    }

    private void bufferRemainder(byte[] data, int from, int to) {
        if (from == to || connection.isClosing()) {
            return;
        }
        int length = to - from;
        boolean hasHeader = length >= HEADER_BYTES && connection.isReading();
        appendOrAbort(data, from, length, hasHeader ? frameSize(header(data, from)) : length);
        hasBacklog = !connection.isReading();
        scheduleFrameTimeout();
    }

    private void appendOrAbort(byte[] data, int from, int length, int expectedSize) {
        if (!mayBuffer((long) bufferedBytes + length, maxBufferedBytes())) {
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
    protected final int countBufferedFrames() {
        int count = 0;
        long end = 0;
        while (end + HEADER_BYTES <= bufferedBytes) {
            end += Math.max(HEADER_BYTES, frameSize(header(buffer, (int) end)));
            count += end <= bufferedBytes ? 1 : 0;
        }
        return count;
    }

    private int frameSize(int header) {
        return HEADER_BYTES + payloadLength(header);
    }

    private static int header(byte[] data, int position) {
        return (int) INT.get(data, position);
    }
}
