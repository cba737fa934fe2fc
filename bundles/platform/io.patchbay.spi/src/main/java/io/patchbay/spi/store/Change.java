package io.patchbay.spi.store;

import org.jspecify.annotations.Nullable;

/**
 * A write or removal of one record. Ownership of the value passes to the store; it must not be
 * modified afterwards.
 *
 * @param map the map name
 * @param key the record key, 1 to 1024 characters
 * @param value the new value, or {@code null} to remove the record
 */
public record Change(String map, String key, byte @Nullable [] value) {
    public static Change put(String map, String key, byte[] value) {
        return new Change(map, key, value);
    }

    public static Change remove(String map, String key) {
        return new Change(map, key, null);
    }
}
