package io.patchbay.spi.transport;

import io.patchbay.wamp.format.ByteArrayAccess;

import java.util.Arrays;

/**
 * Builds a batch of messages in the format that {@link BatchReader} reads. Reusable; not
 * thread-safe.
 */
public final class BatchWriter {
    static final byte SEPARATOR = 0x1e;

    /**
     * The separator used by AutobahnPython, which interprets the specification's {@code \30} as
     * octal.
     */
    static final byte OCTAL_SEPARATOR = 0x18;

    private static final byte[] EMPTY = {};
    private static final int MIN_CAPACITY = 256;

    private final boolean isText;
    private byte[] bytes = EMPTY;
    private int length;
    private byte separator = SEPARATOR;

    public BatchWriter(boolean isText) {
        this.isText = isText;
    }

    /** Sets the separator for text messages, to match the one that the peer uses. */
    public void separator(byte newSeparator) {
        separator = newSeparator;
    }

    /** Appends a message that consists of a head and a tail. */
    public void add(byte[] head, int headLength, byte[] tail, int tailOffset, int tailLength) {
        int messageLength = headLength + tailLength;
        reserve(messageLength + Integer.BYTES);
        if (!isText) {
            ByteArrayAccess.putInt(bytes, length, messageLength);
            length += Integer.BYTES;
        }
        System.arraycopy(head, 0, bytes, length, headLength);
        System.arraycopy(tail, tailOffset, bytes, length + headLength, tailLength);
        length += messageLength;
        if (isText) {
            bytes[length++] = separator;
        }
    }

    private void reserve(int additionalBytes) {
        if (length + additionalBytes > bytes.length) {
            int size = Math.max(length + additionalBytes, Math.max(MIN_CAPACITY, 2 * bytes.length));
            bytes = Arrays.copyOf(bytes, size);
        }
    }

    /** Returns the internal buffer, which holds the batch at [0, {@link #length}). */
    public byte[] bytes() {
        return bytes;
    }

    public int length() {
        return length;
    }

    /** Starts a new batch and releases the buffer. */
    public void reset() {
        bytes = EMPTY;
        length = 0;
    }
}
