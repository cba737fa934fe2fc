package io.patchbay.bench.wire;

import java.util.Arrays;

/** A growable byte buffer. Not thread-safe. */
public final class ByteArrayBuilder {
    private byte[] data;
    private int size;

    public ByteArrayBuilder() {
        this(256);
    }

    public ByteArrayBuilder(int capacity) {
        data = new byte[capacity];
    }

    /** Appends the lowest eight bits of {@code value}. */
    public void put(int value) {
        reserve(1);
        data[size++] = (byte) value;
    }

    public void put(byte[] source) {
        put(source, 0, source.length);
    }

    public void put(byte[] source, int from, int length) {
        reserve(length);
        System.arraycopy(source, from, data, size, length);
        size += length;
    }

    /** Appends the lowest {@code width} bytes of {@code value} in big-endian order. */
    public void putBigEndian(long value, int width) {
        reserve(width);
        for (int shift = 8 * (width - 1); shift >= 0; shift -= 8) {
            data[size++] = (byte) (value >>> shift);
        }
    }

    /**
     * Ensures that {@code additional} bytes can be appended without reallocating {@link #array()}.
     */
    public void reserve(int additional) {
        if (size + additional > data.length) {
            data = Arrays.copyOf(data, Math.max(2 * data.length, size + additional));
        }
    }

    public int size() {
        return size;
    }

    /** Truncates the content, or includes bytes that were written directly to {@link #array()}. */
    public void setSize(int newSize) {
        size = newSize;
    }

    public int capacity() {
        return data.length;
    }

    /** Returns the backing array, which is valid up to {@link #size()} until the buffer grows. */
    public byte[] array() {
        return data;
    }

    public byte[] toArray() {
        return Arrays.copyOf(data, size);
    }

    public void clear() {
        size = 0;
    }
}
