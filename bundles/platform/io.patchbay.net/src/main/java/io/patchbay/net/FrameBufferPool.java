package io.patchbay.net;

import org.jspecify.annotations.Nullable;

import java.util.Arrays;

/**
 * A per-event-loop pool of arrays for partially received frames, which avoids allocating and
 * zeroing memory for large frames. It retains a few arrays, up to {@link #MAX_BYTES} in total.
 * Arrays may contain data from other connections, so callers must read only what they wrote.
 * Confined to the event loop.
 */
public final class FrameBufferPool {
    static final int MAX_BYTES = 2 << 20;
    private static final int MAX_COUNT = 16;
    private static final int MIN_POOLED_BYTES = 8 * 1024;
    private static final byte[] EMPTY = {};

    private final byte[][] idle = new byte[MAX_COUNT][];
    private final long maxBytes;
    private int count;
    private int bytes;

    FrameBufferPool(long maxBytes) {
        this.maxBytes = Math.min(maxBytes, MAX_BYTES);
    }

    /**
     * Returns a larger array and releases the given one to the pool.
     *
     * @param used the number of bytes to copy
     * @param minCapacity the minimum length of the result
     * @param expectedSize the expected final length; because it may come from an untrusted header,
     *     at most twice {@code minCapacity} is allocated
     */
    public byte[] grow(byte[] array, int used, int minCapacity, int expectedSize) {
        byte[] grown = borrow(Math.max(minCapacity, expectedSize));
        if (grown == null) {
            grown = new byte[(int) Math.max(minCapacity, Math.min(2L * minCapacity, expectedSize))];
        }
        System.arraycopy(array, 0, grown, 0, used);
        release(array);
        return grown;
    }

    private byte @Nullable [] borrow(int length) {
        for (int i = count - 1; i >= 0; i--) {
            byte[] candidate = idle[i];
            if (candidate.length >= length) {
                idle[i] = idle[--count];
                idle[count] = EMPTY;
                bytes -= candidate.length;
                return candidate;
            }
        }
        return null;
    }

    /** Offers an array to the pool. The caller must not use it afterwards. */
    public void release(byte[] array) {
        if (array.length >= MIN_POOLED_BYTES
                && count < MAX_COUNT
                && bytes + array.length <= maxBytes) {
            idle[count++] = array;
            bytes += array.length;
        }
    }

    /** Returns the total size of the pooled arrays in bytes. */
    int idleBytes() {
        return Arrays.stream(idle, 0, count).mapToInt(array -> array.length).sum();
    }
}
