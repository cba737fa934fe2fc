package io.patchbay.security.cache;

import java.util.LinkedHashMap;
import java.util.Map;
import java.util.function.IntSupplier;

/**
 * A bounded map that evicts the least recently used entry. Use it instead of Caffeine where
 * correctness depends on keeping new entries, which Caffeine may evict first. Not thread-safe.
 */
public final class LruMap<K, V> extends LinkedHashMap<K, V> {
    private static final long serialVersionUID = 1;

    private final transient IntSupplier maxEntries;

    public LruMap(IntSupplier maxEntries) {
        super(16, 0.75f, true);
        this.maxEntries = maxEntries;
    }

    @Override
    protected boolean removeEldestEntry(Map.Entry<K, V> eldest) {
        return size() > maxEntries.getAsInt();
    }
}
