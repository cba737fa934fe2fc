package io.patchbay.core.registry;

import org.jspecify.annotations.Nullable;

import java.util.Arrays;
import java.util.concurrent.atomic.AtomicReferenceArray;

/**
 * A set of records of equal length, each an array of numbers whose first is a uniformly distributed
 * key. It is a burst trie with copy-on-write leaves: a record has no object of its own, and no
 * change takes time proportional to the size. Reads are lock-free; writes must be serialized.
 */
final class FingerprintTrie {
    private static final int BITS_PER_LEVEL = 4;
    private static final int FAN_OUT = 1 << BITS_PER_LEVEL;
    private static final int MAX_LEAF_RECORDS = 64;
    private static final long[] EMPTY = {};

    private final int width;

    /** A node is a {@link Branch}, or a leaf with its records in one array. */
    private volatile Object root = EMPTY;

    private record Branch(AtomicReferenceArray<Object> children) {}

    FingerprintTrie(int width) {
        this.width = width;
    }

    boolean contains(long key) {
        return indexOf(leafOf(key), key) >= 0;
    }

    /** Returns a copy of the record with the key, or {@code null}. */
    long @Nullable [] get(long key) {
        long[] leaf = leafOf(key);
        int index = indexOf(leaf, key);
        return index < 0 ? null : Arrays.copyOfRange(leaf, index, index + width);
    }

    /** Adds a record, or replaces the one with the same key. */
    void put(long[] record) {
        root = update(root, 0, record[0], record);
    }

    void remove(long key) {
        root = update(root, 0, key, EMPTY);
    }

    private long[] leafOf(long key) {
        Object node = root;
        for (int level = 0; node instanceof Branch branch; level++) {
            node = branch.children.get(slot(key, level));
        }
        return (long[]) node;
    }

    private int indexOf(long[] leaf, long key) {
        for (int i = 0; i < leaf.length; i += width) {
            if (leaf[i] == key) {
                return i;
            }
        }
        return -1;
    }

    private static int slot(long key, int level) {
        return (int) (key >>> (level * BITS_PER_LEVEL)) & (FAN_OUT - 1);
    }

    /** Returns the node that takes the place of the given one. An empty record removes the key. */
    private Object update(Object node, int level, long key, long[] record) {
        if (node instanceof Branch branch) {
            int slot = slot(key, level);
            branch.children.set(slot, update(branch.children.get(slot), level + 1, key, record));
            return record.length == 0 ? mergeIfSparse(branch) : branch;
        }
        long[] leaf = concat(without((long[]) node, key), record);
        return leaf.length > MAX_LEAF_RECORDS * width ? split(leaf, level) : leaf;
    }

    private long[] without(long[] leaf, long key) {
        int index = indexOf(leaf, key);
        if (index < 0) {
            return leaf;
        }
        long[] rest = Arrays.copyOf(leaf, leaf.length - width);
        System.arraycopy(leaf, index + width, rest, index, rest.length - index);
        return rest;
    }

    private static long[] concat(long[] first, long[] second) {
        if (second.length == 0) {
            return first;
        }
        long[] both = Arrays.copyOf(first, first.length + second.length);
        System.arraycopy(second, 0, both, first.length, second.length);
        return both;
    }

    private Branch split(long[] leaf, int level) {
        var children = new Object[FAN_OUT];
        Arrays.fill(children, EMPTY);
        for (int i = 0; i < leaf.length; i += width) {
            int slot = slot(leaf[i], level);
            children[slot] =
                    concat((long[]) children[slot], Arrays.copyOfRange(leaf, i, i + width));
        }
        return new Branch(new AtomicReferenceArray<>(children));
    }

    private Object mergeIfSparse(Branch branch) {
        int length = 0;
        for (int i = 0; i < FAN_OUT; i++) {
            if (!(branch.children.get(i) instanceof long[] leaf)) {
                return branch;
            }
            length += leaf.length;
        }
        if (length > MAX_LEAF_RECORDS / 2 * width) {
            return branch;
        }
        long[] merged = EMPTY;
        for (int i = 0; i < FAN_OUT; i++) {
            merged = concat(merged, (long[]) branch.children.get(i));
        }
        return merged;
    }
}
