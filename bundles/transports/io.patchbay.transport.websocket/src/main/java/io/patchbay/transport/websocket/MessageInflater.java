package io.patchbay.transport.websocket;

import java.util.Arrays;
import java.util.zip.DataFormatException;
import java.util.zip.Inflater;

/**
 * Decompresses messages (RFC 7692 section 7.2.2). Not thread-safe; holds native memory until
 * closed.
 */
final class MessageInflater implements AutoCloseable {
    /** Returned instead of a length if the message exceeds the limit. */
    static final int TOO_BIG = -1;

    private static final int MIN_BUFFER_BYTES = 4 * 1024;
    static final int MAX_RETAINED_BYTES = 256 * 1024;

    /** The sync flush trailer, which the sender omits. */
    private static final byte[] TAIL = {0, 0, (byte) 0xff, (byte) 0xff};

    private final Inflater inflater = new Inflater(true);
    private byte[] buffer = new byte[MIN_BUFFER_BYTES];
    private int length;

    /** The bytes of the current message and its trailer that have been decompressed. */
    private int consumed;

    private boolean isSuspended;

    /**
     * Decompresses a message into {@link #output}. After {@link #TOO_BIG} and without a {@link
     * #reset}, the next call must pass the same message, and continues it.
     *
     * @return the length, or {@link #TOO_BIG} as soon as the output exceeds the limit
     */
    int inflate(byte[] data, int offset, int dataLength, int limit) throws DataFormatException {

        if (!isSuspended) {
            length = 0;
            consumed = 0;
        }
        int done = Math.min(consumed, dataLength);
        boolean fits = feed(data, offset + done, dataLength - done, limit);
        if (fits) {
            done = consumed - dataLength;
            fits = feed(TAIL, done, TAIL.length - done, limit);
        }
        isSuspended = !fits;
        return fits ? length : TOO_BIG;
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

    /** Resets the decompression context. */
    void reset() {
        isSuspended = false;
        inflater.reset();
    }

    @Override
    public void close() {
        inflater.end();
    }

    private boolean feed(byte[] data, int offset, int dataLength, int limit)
            throws DataFormatException {
        int end = offset + dataLength;
        inflater.setInput(data, offset, dataLength);
        while (true) {
            length += inflater.inflate(buffer, length, buffer.length - length);
            if (length > limit) {
                consumed += dataLength - inflater.getRemaining();
                inflater.setInput(TAIL, 0, 0); // drops the reference to the message

                return false;
            }
            if (length == buffer.length) {
                buffer = Arrays.copyOf(buffer, (int) Math.min(2L * buffer.length, limit + 1L));
            } else if (inflater.finished()) {
                // The peer may end a DEFLATE stream within a message and start another.
                int remaining = inflater.getRemaining();
                inflater.reset();
                inflater.setInput(data, end - remaining, remaining);
            } else if (inflater.needsInput()) {
                consumed += dataLength;
                return true;
            } else {
                throw new DataFormatException("Preset dictionaries are not supported");
            }
        }
    }
}
