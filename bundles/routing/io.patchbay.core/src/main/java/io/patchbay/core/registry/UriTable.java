package io.patchbay.core.registry;

import org.jspecify.annotations.Nullable;

import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.UnaryOperator;

/**
 * A map keyed by URI or pattern. Thread-safe; reads do not block and writes are serialized.
 *
 * <p>Clients choose the keys and can make their hash codes collide. The key type must therefore be
 * {@link Comparable}, so that the map searches colliding keys in logarithmic time.
 */
final class UriTable<E> {
    private final Map<String, E> entries = new ConcurrentHashMap<>();

    int size() {
        return entries.size();
    }

    @Nullable E get(String key) {
        return entries.get(key);
    }

    /**
     * Atomically updates the entry for a key.
     *
     * @param remapping maps the current entry, or {@code null} if absent, to the new entry, or
     *     {@code null} to remove it
     */
    synchronized @Nullable E compute(String key, UnaryOperator<@Nullable E> remapping) {
        E updated = remapping.apply(entries.get(key));
        if (updated == null) {
            entries.remove(key);
        } else {
            entries.put(key, updated);
        }
        return updated;
    }
}
