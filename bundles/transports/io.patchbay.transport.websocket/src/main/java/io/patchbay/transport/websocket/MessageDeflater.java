package io.patchbay.transport.websocket;

import java.util.Arrays;
import java.util.zip.Deflater;

/**
 * Compresses messages (RFC 7692 section 7.2.1). Not thread-safe; holds native memory until closed.
 */
final class MessageDeflater implements AutoCloseable {
    private static final byte[] EMPTY = {};
    private static final int MIN_BUFFER_BYTES = 4 * 1024;
    static final int MAX_RETAINED_BYTES = 256 * 1024;

    /** The length of the sync flush trailer, which is omitted on the wire. */
    private static final int TAIL_BYTES = 4;

    /** A flush might not terminate with less free space than this. */
    private static final int MIN_FLUSH_SPACE_BYTES = 16;

    private final Deflater deflater = new Deflater(Deflater.BEST_SPEED, true);
    private byte[] buffer = new byte[MIN_BUFFER_BYTES];
    private int length;

    /**
     * Compresses a message given as a head and a tail into {@link #output}, and returns the length.
     */
    int deflate(byte[] head, int headLength, byte[] tail, int tailOffset, int tailLength) {
        length = 0;
        deflater.setInput(head, 0, headLength);
        while (!deflater.needsInput()) {
            drain(Deflater.NO_FLUSH);
        }
        deflater.setInput(tail, tailOffset, tailLength);
        do {
            drain(Deflater.SYNC_FLUSH);
        } while (length == buffer.length);
        deflater.setInput(EMPTY); // drops the reference to the message
        return length - TAIL_BYTES;
    }

    /** Returns the output buffer, which is valid until the next message. */
    byte[] output() {
        return buffer;
    }

    /** Releases the output buffer if it is large, so that an idle connection does not retain it. */
    void releaseLargeBuffer() {
        if (buffer.length > MAX_RETAINED_BYTES) {
            buffer = new byte[MIN_BUFFER_BYTES];
        }
    }

    /** Resets the compression context. */
    void reset() {
        deflater.reset();
    }

    @Override
    public void close() {
        deflater.end();
    }

    private void drain(int flush) {
        if (buffer.length - length < MIN_FLUSH_SPACE_BYTES) {
            buffer = Arrays.copyOf(buffer, 2 * buffer.length);
        }
        length += deflater.deflate(buffer, length, buffer.length - length, flush);
    }
}
