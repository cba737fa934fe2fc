package io.patchbay.core.registry;

import org.jspecify.annotations.Nullable;

import java.util.Arrays;
import java.util.Iterator;
import java.util.NoSuchElementException;
import java.util.Objects;

/**
 * A B+ tree of entries ordered by ID. Thread-safe. It is not used for routing, so reads and writes
 * share one lock, which is held only briefly at any table size.
 *
 * <p>It needs about 14 bytes per entry, where a {@code ConcurrentSkipListMap} needs about 59. The
 * difference is some 15 % of the heap used by a subscription or a remote registration.
 */
final class IdBPlusTree<E> {
    private static final int MAX_NODE_SIZE = 32;

    private static final int CAPACITY_INCREMENT = 6;

    private TreeNode root = new TreeNode(0);

    /**
     * A node with items in ascending ID order: entries in a leaf, otherwise children keyed by their
     * lower bound. The first child has no lower bound, so its ID is ignored.
     */
    private static final class TreeNode {
        final int level;
        int length;
        long[] ids = {};
        @Nullable Object[] items = {};

        TreeNode(int level) {
            this.level = level;
        }

        /** Searches for the ID, with the result convention of {@link Arrays#binarySearch}. */
        int find(long id) {
            return Arrays.binarySearch(ids, 0, length, id);
        }

        /** Returns the index of the child whose range contains the ID. */
        int childIndex(long id) {
            int position = Arrays.binarySearch(ids, 1, length, id);
            return position < 0 ? -position - 2 : position;
        }

        TreeNode child(int index) {
            return (TreeNode) items[index];
        }

        void insert(int position, long id, Object item) {
            if (length == ids.length) {
                resize(length + CAPACITY_INCREMENT);
            }
            move(position, position + 1);
            ids[position] = id;
            items[position] = item;
            length++;
        }

        void remove(int position) {
            move(position + 1, position);
            length--;
            items[length] = null;
            if (ids.length - length > 2 * CAPACITY_INCREMENT) {
                resize(length + CAPACITY_INCREMENT);
            }
        }

        private void move(int from, int to) {
            System.arraycopy(ids, from, ids, to, length - from);
            System.arraycopy(items, from, items, to, length - from);
        }

        /** Moves the upper half of the items to a new node and returns it. */
        TreeNode split() {
            var sibling = new TreeNode(level);
            int middle = length / 2;
            sibling.ids = Arrays.copyOfRange(ids, middle, length);
            sibling.items = Arrays.copyOfRange(items, middle, length);
            sibling.length = length - middle;
            length = middle;
            resize(middle);
            return sibling;
        }

        private void resize(int capacity) {
            ids = Arrays.copyOf(ids, capacity);
            items = Arrays.copyOf(items, capacity);
        }
    }

    synchronized @Nullable E get(long id) {
        TreeNode node = root;
        while (node.level > 0) {
            node = node.child(node.childIndex(id));
        }
        int position = node.find(id);
        return position < 0 ? null : entry(node.items[position]);
    }

    @SuppressWarnings("unchecked") // only values of type E are stored
    private E entry(@Nullable Object item) {
        return (E) Objects.requireNonNull(item);
    }

    /** Adds an entry, or returns {@code false} if the ID is in use. */
    synchronized boolean add(long id, E entry) {
        boolean isNew = add(root, id, entry);
        if (root.length > MAX_NODE_SIZE) {
            var newRoot = new TreeNode(root.level + 1);
            newRoot.insert(0, 0, root);
            newRoot.insert(1, root.ids[root.length / 2], root.split());
            root = newRoot;
        }
        return isNew;
    }

    /**
     * Inserts into a subtree. The node may overflow by one item, in which case the caller splits
     * it.
     */
    private static boolean add(TreeNode node, long id, Object entry) {
        if (node.level == 0) {
            int position = node.find(id);
            if (position < 0) {
                node.insert(-position - 1, id, entry);
            }
            return position < 0;
        }
        int index = node.childIndex(id);
        TreeNode child = node.child(index);
        boolean isNew = add(child, id, entry);
        if (child.length > MAX_NODE_SIZE) {
            node.insert(index + 1, child.ids[child.length / 2], child.split());
        }
        return isNew;
    }

    synchronized void remove(long id) {
        remove(root, id);
        while (root.level > 0 && root.length == 1) {
            root = root.child(0);
        }
    }

    /** Removes from a subtree. The node may become empty, in which case the caller removes it. */
    private static void remove(TreeNode node, long id) {
        if (node.level == 0) {
            int position = node.find(id);
            if (position >= 0) {
                node.remove(position);
            }
            return;
        }
        int index = node.childIndex(id);
        TreeNode child = node.child(index);
        remove(child, id);
        if (child.length == 0) {
            node.remove(index);
        }
    }

    /** Returns an iterator starting at the given ID; see {@link UriRegistry#from}. */
    Iterator<E> from(long id) {
        return new EntryIterator(id);
    }

    private final class EntryIterator implements Iterator<E> {
        /** A snapshot of the current leaf. */
        private @Nullable Object[] items = {};

        private int position;

        /** The lower bound of the next leaf, or {@code Long.MAX_VALUE} if there is none. */
        private long nextId;

        EntryIterator(long first) {
            nextId = first;
        }

        @Override
        public boolean hasNext() {
            while (position == items.length && nextId < Long.MAX_VALUE) {
                loadLeaf(nextId);
            }
            return position < items.length;
        }

        private void loadLeaf(long first) {
            synchronized (IdBPlusTree.this) {
                nextId = Long.MAX_VALUE;
                TreeNode node = root;
                while (node.level > 0) {
                    int index = node.childIndex(first);
                    nextId = index + 1 < node.length ? node.ids[index + 1] : nextId;
                    node = node.child(index);
                }
                int found = node.find(first);
                items = Arrays.copyOfRange(node.items, found < 0 ? -found - 1 : found, node.length);
            }
            position = 0;
        }

        @Override
        public E next() {
            if (!hasNext()) {
                throw new NoSuchElementException();
            }
            return entry(items[position++]);
        }
    }
}
