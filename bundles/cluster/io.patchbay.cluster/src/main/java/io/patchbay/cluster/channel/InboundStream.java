package io.patchbay.cluster.channel;

import io.patchbay.api.transport.ConnectionHandler;
import io.patchbay.net.FrameBufferPool;
import io.patchbay.wamp.format.ByteArrayAccess;

import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.Arrays;

/**
 * Splits a channel's inbound byte stream into messages, and holds the bytes that arrive while
 * reading is paused. Confined to the channel's event loop.
 */
final class InboundStream {
    private static final byte[] EMPTY = {};

    private final FrameBufferPool pool;
    private final int maxMessageBytes;
    private final ArrayDeque<ByteBuffer> backlog = new ArrayDeque<>(0);
    private boolean isReading = true;
    private long received;
    private long consumed;

    // The message that spans segments.
    private int lengthBytesRead;
    private int partialLength;
    private byte[] partial = EMPTY;
    private int partialBytes;

    InboundStream(FrameBufferPool pool, int maxMessageBytes) {
        this.pool = pool;
        this.maxMessageBytes = maxMessageBytes;
    }

    /** Returns the offset of the next expected byte. */
    long received() {
        return received;
    }

    /** Returns the offset up to which bytes have left the backlog and may be acknowledged. */
    long consumed() {
        return consumed;
    }

    long bufferedBytes() {
        return received - consumed + partial.length;
    }

    void setReading(boolean enabled) {
        isReading = enabled;
    }

    /**
     * Adds the next bytes of the stream and delivers the complete messages.
     *
     * @throws IllegalArgumentException if a message exceeds the size limit
     */
    void append(byte[] data, int from, int to, ConnectionHandler handler) {
        received += to - from;
        int position = backlog.isEmpty() ? deliver(data, from, to, handler) : from;
        if (position < to) {
            backlog.add(ByteBuffer.wrap(Arrays.copyOfRange(data, position, to)));
        }
    }

    /** Delivers the messages that arrived while reading was paused. */
    void drainBacklog(ConnectionHandler handler) {
        while (isReading && !backlog.isEmpty()) {
            ByteBuffer next = backlog.getFirst();
            next.position(deliver(next.array(), next.position(), next.limit(), handler));
            if (!next.hasRemaining()) {
                backlog.removeFirst();
            }
        }
    }

    /** Returns the position of the first byte that was not consumed. */
    private int deliver(byte[] data, int from, int to, ConnectionHandler handler) {
        int position = from;
        while (isReading && position < to) {
            int available = to - position - Integer.BYTES;
            int length =
                    lengthBytesRead == 0 && available >= 0
                            ? ByteArrayAccess.getInt(data, position)
                            : -1;
            if (length >= 0 && length <= available) {
                position += Integer.BYTES + length;
                consumed += Integer.BYTES + length;
                handler.receive(data, position - length, length);
            } else {
                position += assemble(data, position, to, handler);
            }
        }
        return position;
    }

    /** Adds bytes to the partial message, delivers it if complete, and returns their number. */
    private int assemble(byte[] data, int from, int to, ConnectionHandler handler) {
        int position = from;
        for (; lengthBytesRead < Integer.BYTES && position < to; lengthBytesRead++) {
            partialLength = (partialLength << Byte.SIZE) | (data[position++] & 0xff);
        }
        if (partialLength < 0 || partialLength > maxMessageBytes) {
            throw new IllegalArgumentException("received a message above message.limit");
        }
        int count = Math.min(to - position, partialLength - partialBytes);
        if (partialBytes + count > partial.length) {
            partial = pool.grow(partial, partialBytes, partialBytes + count, partialLength);
        }
        System.arraycopy(data, position, partial, partialBytes, count);
        partialBytes += count;
        consumed += position + count - from;
        if (lengthBytesRead == Integer.BYTES && partialBytes == partialLength) {
            handler.receive(partial, 0, partialLength);
            releasePartial();
        }
        return position + count - from;
    }

    private void releasePartial() {
        pool.release(partial);
        partial = EMPTY;
        lengthBytesRead = 0;
        partialLength = 0;
        partialBytes = 0;
    }

    /** Discards all buffered input. */
    void clear() {
        backlog.clear();
        releasePartial();
    }
}
