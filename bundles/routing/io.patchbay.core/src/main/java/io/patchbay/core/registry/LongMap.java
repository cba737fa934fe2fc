package io.patchbay.core.registry;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.IntStream;

/**
 * An open-addressing hash map with primitive, positive {@code long} keys. Its arrays are allocated
 * lazily. Not thread-safe.
 */
public final class LongMap<V> {
    private static final long[] NO_KEYS = new long[0];
    private static final @Nullable Object[] NO_VALUES = new Object[0];
    private static final int MIN_CAPACITY = 4;

    /** Clients choose request IDs, so a larger table hashes with a secret multiplier. */
    private static final int MAX_PREDICTABLE_CAPACITY = 256;

    private long multiplier = 0x9E3779B97F4A7C15L;
    private long[] keys = NO_KEYS;
    private @Nullable Object[] values = NO_VALUES;
    private int size;

    public int size() {
        return size;
    }

    public @Nullable V get(long key) {
        return size == 0 ? null : valueAt(slot(key));
    }

    public void put(long key, V value) {
        if (size * 3 >= keys.length * 2) {
            resize(Math.max(MIN_CAPACITY, keys.length * 2));
        }
        int slot = slot(key);
        if (values[slot] == null) {
            keys[slot] = key;
            size++;
        }
        values[slot] = value;
    }

    public @Nullable V remove(long key) {
        if (size == 0) {
            return null;
        }
        int slot = slot(key);
        V removed = valueAt(slot);
        if (removed != null) {
            removeAt(slot);
        }
        return removed;
    }

    /** Removes the entry only if the key maps to this exact instance. */
    public boolean remove(long key, V value) {
        if (size == 0) {
            return false;
        }
        int slot = slot(key);
        boolean matches = values[slot] == value;
        if (matches) {
            removeAt(slot);
        }
        return matches;
    }

    private void removeAt(int slot) {
        size--;
        shiftBack(slot);
        shrink();
    }

    /** Returns a snapshot of the values in unspecified order. */
    public List<V> values() {
        var all = new ArrayList<V>(size);
        for (Object value : values) {
            if (value != null) {
                all.add(cast(value));
            }
        }
        return all;
    }

    public boolean noneMatch(Predicate<V> predicate) {
        for (Object value : values) {
            if (value != null && predicate.test(cast(value))) {
                return false;
            }
        }
        return true;
    }

    /** Empties the map, handing each value to the consumer. */
    public void drain(Consumer<V> consumer) {
        @Nullable Object[] drained = values;
        clear();
        for (Object value : drained) {
            if (value != null) {
                consumer.accept(cast(value));
            }
        }
    }

    /** Empties the map in constant time, and returns the values in unspecified order. */
    public Iterator<V> removeAll() {
        @Nullable Object[] removed = values;
        clear();
        return IntStream.range(0, removed.length)
                .filter(slot -> removed[slot] != null)
                .mapToObj(slot -> cast(Objects.requireNonNull(removed[slot])))
                .iterator();
    }

    private void clear() {
        keys = NO_KEYS;
        values = NO_VALUES;
        size = 0;
    }

    private @Nullable V valueAt(int slot) {
        Object value = values[slot];
        return value == null ? null : cast(value);
    }

    @SuppressWarnings("unchecked") // only values of type V are stored
    private V cast(Object value) {
        return (V) value;
    }

    private int slot(long key) {
        int mask = keys.length - 1;
        int slot = hash(key) & mask;
        while (values[slot] != null && keys[slot] != key) {
            slot = slot + 1 & mask;
        }
        return slot;
    }

    /** Closes a gap in the probe sequence by backward-shift deletion. */
    private void shiftBack(int hole) {
        int mask = keys.length - 1;
        int next = hole + 1 & mask;
        while (values[next] != null) {
            int idealSlot = hash(keys[next]) & mask;
            if ((next - idealSlot & mask) >= (next - hole & mask)) {
                keys[hole] = keys[next];
                values[hole] = values[next];
                hole = next;
            }
            next = next + 1 & mask;
        }
        values[hole] = null;
    }

    private void shrink() {
        if (keys.length > 64 && size * 8 < keys.length) {
            resize(keys.length / 2);
        }
    }

    private void resize(int capacity) {
        long[] oldKeys = keys;
        @Nullable Object[] oldValues = values;
        if (capacity > MAX_PREDICTABLE_CAPACITY) {
            multiplier = ThreadLocalRandom.current().nextLong() | 1;
        }
        keys = new long[capacity];
        values = new Object[capacity];
        for (int i = 0; i < oldKeys.length; i++) {
            if (oldValues[i] != null) {
                int slot = slot(oldKeys[i]);
                keys[slot] = oldKeys[i];
                values[slot] = oldValues[i];
            }
        }
    }

    private int hash(long key) {
        long mixed = key * multiplier;
        return (int) (mixed ^ mixed >>> 32);
    }
}
