package io.patchbay.core.registry;

import io.patchbay.wamp.Fingerprint;

import org.jspecify.annotations.Nullable;

import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.util.function.UnaryOperator;

/**
 * A hash table keyed by string fingerprints. Keys are stored inline and no strings are compared,
 * which avoids pointer chasing and cache misses in large tables. Thread-safe; reads are lock-free
 * and writes are serialized.
 */
final class FingerprintTable<E> {
    private static final VarHandle TAG = MethodHandles.arrayElementVarHandle(byte[].class);
    private static final VarHandle ENTRY = MethodHandles.arrayElementVarHandle(Object[].class);
    private static final int MIN_CAPACITY = 8;

    private volatile Slots slots = new Slots(MIN_CAPACITY);
    private volatile int size;

    int size() {
        return size;
    }

    @Nullable E get(Fingerprint key) {
        Slots current = slots;
        return entry(current, current.find(key.first(), key.second()));
    }

    @SuppressWarnings("unchecked") // only values of type E are stored
    private @Nullable E entry(Slots slots, int slot) {
        return slot < 0 ? null : (E) slots.entry(slot);
    }

    /**
     * Atomically updates the entry for a key.
     *
     * @param remapping maps the current entry, or {@code null} if absent, to the new entry, or
     *     {@code null} to remove it
     */
    @SuppressWarnings("NonAtomicVolatileUpdate") // guarded by this
    synchronized @Nullable E compute(Fingerprint key, UnaryOperator<@Nullable E> remapping) {
        int slot = slots.find(key.first(), key.second());
        E before = entry(slots, slot);
        E after = remapping.apply(before);
        if (before == null && after != null) {
            size++;
            add(key, slot, after);
        } else if (before != null) {
            slots.set(slot, after);
            if (after == null) {
                size--;
                shrink();
            }
        }
        return after;
    }

    private void add(Fingerprint key, int slot, E entry) {
        if (slot >= 0) {
            slots.set(slot, entry);
        } else {
            if (slots.isFull()) {
                slots = slots.copy(capacity());
            }
            slots.insert(key.first(), key.second(), entry);
        }
    }

    private void shrink() {
        if (slots.capacity() > MIN_CAPACITY && size * 8 < slots.capacity()) {
            slots = slots.copy(capacity());
        }
    }

    /**
     * Returns the capacity for a load factor of 0.5, which saves memory without forcing another
     * resize soon.
     */
    private int capacity() {
        return Math.max(MIN_CAPACITY, size * 2);
    }

    /**
     * Open-addressing storage with linear probing. A used slot keeps its key; a {@code null} entry
     * is a tombstone. A slot is published by its tag, which is written last and read first. The
     * compact tag array resolves most unsuccessful lookups without a cache miss.
     */
    private static final class Slots {
        /** Seven bits of each key, plus a high bit that marks the slot as used. */
        private final byte[] tags;

        /** Both halves of the key of each slot. */
        private final long[] keys;

        private final @Nullable Object[] entries;
        private int used;

        Slots(int capacity) {
            tags = new byte[capacity];
            keys = new long[2 * capacity];
            entries = new Object[capacity];
        }

        int capacity() {
            return entries.length;
        }

        boolean isFull() {
            return used * 4L >= entries.length * 3L;
        }

        /**
         * Returns the key's slot, or the bitwise complement of the free slot where it belongs.
         * Readers must not access the free slot, because a writer may fill it concurrently.
         */
        int find(long firstHalf, long secondHalf) {
            byte expectedTag = tag(firstHalf);
            int slot = Fingerprint.bucket(firstHalf, entries.length);
            for (byte found = tagAt(slot); found != 0; found = tagAt(slot)) {
                if (found == expectedTag
                        && keys[2 * slot] == firstHalf
                        && keys[2 * slot + 1] == secondHalf) {
                    return slot;
                }
                slot = slot + 1 == entries.length ? 0 : slot + 1;
            }
            return ~slot;
        }

        private static byte tag(long firstHalf) {
            return (byte) (firstHalf | 0x80);
        }

        private byte tagAt(int slot) {
            return (byte) TAG.getAcquire(tags, slot);
        }

        @Nullable Object entry(int slot) {
            return ENTRY.getAcquire(entries, slot);
        }

        void set(int slot, @Nullable Object entry) {
            ENTRY.setRelease(entries, slot, entry);
        }

        void insert(long firstHalf, long secondHalf, Object entry) {
            int slot = ~find(firstHalf, secondHalf);
            set(slot, entry);
            keys[2 * slot] = firstHalf;
            keys[2 * slot + 1] = secondHalf;
            TAG.setRelease(tags, slot, tag(firstHalf));
            used++;
        }

        /** Returns a rehashed copy without tombstones. */
        Slots copy(int capacity) {
            var copy = new Slots(capacity);
            for (int slot = 0; slot < entries.length; slot++) {
                Object entry = entry(slot);
                if (entry != null) {
                    copy.insert(keys[2 * slot], keys[2 * slot + 1], entry);
                }
            }
            return copy;
        }
    }
}
