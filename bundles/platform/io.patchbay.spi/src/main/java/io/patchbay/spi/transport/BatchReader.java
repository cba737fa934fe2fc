package io.patchbay.spi.transport;

import io.patchbay.wamp.format.ByteArrayAccess;
import io.patchbay.wamp.format.MalformedDocumentException;

/**
 * A cursor over a batch of messages, for use by transports. Text messages end with a record
 * separator; binary messages have a four-byte length prefix. Not thread-safe. Specification:
 * "Message Batching".
 */
public final class BatchReader {
    private final byte[] data;
    private final int end;
    private final boolean isText;
    private int next;
    private int offset;
    private int length;
    private byte separator = BatchWriter.SEPARATOR;

    /**
     * Creates a reader over the array without copying it.
     *
     * @throws MalformedDocumentException if the batch is empty
     */
    public BatchReader(byte[] data, int offset, int length, boolean isText) {
        if (length == 0) {
            throw new MalformedDocumentException("empty batch", offset);
        }
        this.data = data;
        this.next = offset;
        this.end = offset + length;
        this.isText = isText;
    }

    public boolean hasNext() {
        return next < end;
    }

    /**
     * Advances to the next message, whose location is then given by {@link #offset} and {@link
     * #length}.
     *
     * @throws MalformedDocumentException if the message is truncated
     */
    public void next() {
        if (isText) {
            offset = next;
            length = endOfText() - offset;
            next = offset + length + 1;
        } else {
            offset = next + Integer.BYTES;
            length = end < offset ? -1 : ByteArrayAccess.getInt(data, next);
            if (length < 0 || length > end - offset) {
                throw new MalformedDocumentException("truncated message in batch", next);
            }
            next = offset + length;
        }
    }

    private int endOfText() {
        for (int at = next; at < end; at++) {
            if (data[at] == BatchWriter.SEPARATOR || data[at] == BatchWriter.OCTAL_SEPARATOR) {
                separator = data[at];
                return at;
            }
        }
        throw new MalformedDocumentException(
                "missing separator after the last message in batch", end);
    }

    public byte[] data() {
        return data;
    }

    public int offset() {
        return offset;
    }

    public int length() {
        return length;
    }

    /**
     * Returns the separator that ended the current text message, for {@link BatchWriter#separator}.
     */
    public byte separator() {
        return separator;
    }

    /** Returns the index of the first byte after the current message. */
    public int position() {
        return next;
    }

    /** Returns the number of bytes after the current message. */
    public int remaining() {
        return end - next;
    }
}
