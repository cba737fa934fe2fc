package io.patchbay.wamp.internal;

import io.patchbay.wamp.format.ByteArrayAccess;
import io.patchbay.wamp.format.StringConverter;

import org.jspecify.annotations.Nullable;

import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.function.Function;

/**
 * A direct-mapped cache of objects created from short UTF-8 strings. A hit requires neither
 * decoding nor allocation; a miss evicts the entry in its slot. Not thread-safe.
 */
public final class InternTable<T> implements StringConverter<T> {
    private static final int MAX_KEY_BYTES = 128;
    private static final long HASH_MULTIPLIER = 0x9e37_79b9_7f4a_7c15L;

    private final Function<String, T> factory;
    private final byte[] @Nullable [] keys;
    private final @Nullable Object[] values;

    /**
     * @param slots the number of slots, a power of two
     */
    public InternTable(int slots, Function<String, T> factory) {
        this.factory = factory;
        this.keys = new byte[slots][];
        this.values = new Object[slots];
    }

    /** Returns the cached or newly created object for the bytes, which must be valid UTF-8. */
    @SuppressWarnings("unchecked") // All values come from the factory.
    @Override
    public T convert(byte[] data, int offset, int length) {
        if (length > MAX_KEY_BYTES) {
            return factory.apply(new String(data, offset, length, StandardCharsets.UTF_8));
        }
        int slot = hash(data, offset, length) & keys.length - 1;
        byte[] key = keys[slot];
        Object value = values[slot];
        if (key != null
                && value != null
                && Arrays.equals(key, 0, key.length, data, offset, offset + length)) {
            return (T) value;
        }
        T created = factory.apply(new String(data, offset, length, StandardCharsets.UTF_8));
        keys[slot] = Arrays.copyOfRange(data, offset, offset + length);
        values[slot] = created;
        return created;
    }

    private static int hash(byte[] data, int offset, int length) {
        long hash = length;
        int i = offset;
        for (; i <= offset + length - 8; i += 8) {
            hash = (hash ^ ByteArrayAccess.word(data, i)) * HASH_MULTIPLIER;
            hash ^= hash >>> 32;
        }
        for (; i < offset + length; i++) {
            hash = hash * 31 + data[i];
        }
        return (int) ((hash * HASH_MULTIPLIER) >>> 40);
    }
}
