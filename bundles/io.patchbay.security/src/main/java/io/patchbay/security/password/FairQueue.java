package io.patchbay.security.password;

import org.jspecify.annotations.Nullable;

import java.util.ArrayDeque;
import java.util.Collections;
import java.util.Comparator;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.SequencedMap;

/**
 * A bounded queue that serves its keys in round-robin order. When it is full, the key with the most
 * elements loses its newest one (longest queue drop). Thread-safe.
 */
final class FairQueue<K, E> {
    private final SequencedMap<K, Deque<E>> queues = new LinkedHashMap<>();
    private final int capacity;
    private int size;

    FairQueue(int capacity) {
        this.capacity = capacity;
    }

    /** Adds an element, and returns the one that was dropped for lack of room, if any. */
    synchronized @Nullable E add(K key, E element) {
        Deque<E> own = queues.computeIfAbsent(key, absent -> new ArrayDeque<>());
        own.add(element);
        if (size < capacity) {
            size++;
            return null;
        }
        Deque<E> longest = Collections.max(queues.values(), Comparator.comparingInt(Deque::size));
        E dropped = (longest.size() > own.size() ? longest : own).removeLast();
        if (own.isEmpty()) {
            queues.remove(key);
        }
        return dropped;
    }

    /** Removes the oldest element of the next key. The queue must not be empty. */
    synchronized E remove() {
        Map.Entry<K, Deque<E>> next = queues.pollFirstEntry();
        E element = next.getValue().remove();
        if (!next.getValue().isEmpty()) {
            queues.put(next.getKey(), next.getValue());
        }
        size--;
        return element;
    }

    synchronized int size() {
        return size;
    }
}
