package io.patchbay.wamp.format;

import java.util.Arrays;

/**
 * A growable output buffer. Multi-byte values are written in big-endian order. Not thread-safe.
 *
 * <p>Transcoding can multiply the size of a payload, so the capacity is limited to one eighth of
 * the maximum heap size, but at least 32 MiB. Writing more, or more than the thread's {@link
 * EncodeBudget} allows, throws {@link EncodeLimitException}.
 */
public final class ByteSink {
    private static final int INITIAL_CAPACITY = 1024;
    private static final int MAX_RETAINED_CAPACITY = 1 << 20;
    private static final int MAX_CAPACITY =
            Math.clamp(DecodeBudget.DEFAULT_LIMIT_BYTES, 32 << 20, Integer.MAX_VALUE - 8);

    private byte[] array = new byte[INITIAL_CAPACITY];
    private int length;

    /** Clears the buffer, and releases the backing array if it has grown beyond 1 MiB. */
    public void reset() {
        length = 0;
        if (array.length > MAX_RETAINED_CAPACITY) {
            EncodeBudget.releaseCurrent(array.length);
            array = new byte[INITIAL_CAPACITY];
        }
    }

    /**
     * Returns the backing array, which holds the data at [0, {@link #length}). It is replaced when
     * the buffer grows.
     */
    public byte[] array() {
        return array;
    }

    public int length() {
        return length;
    }

    /** Sets the length, which must not exceed the current capacity. */
    public void length(int newLength) {
        length = newLength;
    }

    /** Ensures capacity for {@code count} more bytes and returns the backing array. */
    public byte[] ensureWritable(int count) {
        if (count > array.length - length) {
            grow(count);
        }
        return array;
    }

    private void grow(int count) {
        long needed = (long) length + count;
        if (needed > MAX_CAPACITY) {
            throw new EncodeLimitException(MAX_CAPACITY);
        }
        int old = array.length;
        long grown = old < MAX_RETAINED_CAPACITY ? 2L * old : old + old / 2L;
        // The slack takes the closing brackets after a large value without another copy.
        int capacity = (int) Math.min(MAX_CAPACITY, Math.max(needed + INITIAL_CAPACITY, grown));
        EncodeBudget.chargeCurrent(capacity);
        array = Arrays.copyOf(array, capacity);
        EncodeBudget.releaseCurrent(old);
    }

    /** Writes the low 8 bits of the value. */
    public void put(int value) {
        ensureWritable(1)[length++] = (byte) value;
    }

    /** Writes the low 16 bits of the value. */
    public void putShort(int value) {
        ByteArrayAccess.putShort(ensureWritable(2), length, value);
        length += 2;
    }

    public void putInt(int value) {
        ByteArrayAccess.putInt(ensureWritable(4), length, value);
        length += 4;
    }

    public void putLong(long value) {
        ByteArrayAccess.putLong(ensureWritable(8), length, value);
        length += 8;
    }

    /** Writes the low 8 bits of the tag, followed by the eight bytes of the value. */
    public void put(int tag, long value) {
        byte[] target = ensureWritable(9);
        target[length] = (byte) tag;
        ByteArrayAccess.putLong(target, length + 1, value);
        length += 9;
    }

    public void put(byte[] source, int offset, int count) {
        System.arraycopy(source, offset, ensureWritable(count), length, count);
        length += count;
    }

    /** Writes the string if it is ASCII; otherwise writes nothing and returns {@code false}. */
    boolean putAscii(String text) {
        int count = text.length();
        byte[] target = ensureWritable(count);
        for (int i = 0; i < count; i++) {
            char c = text.charAt(i);
            if (c >= 0x80) {
                return false;
            }
            target[length + i] = (byte) c;
        }
        length += count;
        return true;
    }
}
