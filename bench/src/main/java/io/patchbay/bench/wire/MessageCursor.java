package io.patchbay.bench.wire;

import java.nio.charset.StandardCharsets;

/** A reusable read position in a received message. Not thread-safe. */
public final class MessageCursor {
    private static final int PREVIEW_BYTES = 300;

    private byte[] data = new byte[0];
    private int start;
    private int position;
    private int end;

    /** Wraps the range {@code [from, to)} of {@code source} without copying it. */
    public MessageCursor wrap(byte[] source, int from, int to) {
        data = source;
        start = from;
        position = from;
        end = to;
        return this;
    }

    /** Returns the next unsigned byte without advancing. */
    int peek() {
        if (position >= end) {
            throw new WireProtocolException("truncated message: " + preview());
        }
        return data[position] & 0xff;
    }

    /** Reads the next unsigned byte. */
    int next() {
        int value = peek();
        position++;
        return value;
    }

    boolean hasNext() {
        return position < end;
    }

    long bigEndian(int width) {
        long value = 0;
        for (int i = 0; i < width; i++) {
            value = value << 8 | next();
        }
        return value;
    }

    /**
     * Returns the index in {@link #array()} just after the next occurrence of {@code needle}, or -1
     * if there is none.
     */
    public int indexAfter(byte[] needle) {
        for (int i = position; i <= end - needle.length; i++) {
            if (data[i] == needle[0] && matches(needle, i)) {
                return i + needle.length;
            }
        }
        return -1;
    }

    private boolean matches(byte[] needle, int offset) {
        for (int i = 1; i < needle.length; i++) {
            if (data[offset + i] != needle[i]) {
                return false;
            }
        }
        return true;
    }

    public byte[] array() {
        return data;
    }

    /** Returns the index of the next byte in {@link #array()}. */
    public int position() {
        return position;
    }

    /** Returns the exclusive end index of the message in {@link #array()}. */
    public int end() {
        return end;
    }

    /**
     * Returns the start of the message for diagnostics, with dots for bytes that are not printable
     * ASCII.
     */
    public String preview() {
        int length = Math.min(end - start, PREVIEW_BYTES);
        return new String(data, start, length, StandardCharsets.ISO_8859_1)
                .replaceAll("[^ -~]", ".");
    }
}
