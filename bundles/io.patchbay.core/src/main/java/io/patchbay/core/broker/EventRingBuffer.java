package io.patchbay.core.broker;

import org.jspecify.annotations.Nullable;

import java.util.Arrays;
import java.util.Objects;

/** A growable ring buffer of history events, sorted by position. Not thread-safe. */
final class EventRingBuffer {
    private @Nullable HistoryEvent[] ring = new HistoryEvent[4];
    private int head;
    private int size;

    int size() {
        return size;
    }

    HistoryEvent get(int index) {
        return Objects.requireNonNull(ring[slot(index)]);
    }

    private int slot(int index) {
        return (head + index) & (ring.length - 1);
    }

    /**
     * Adds an event by insertion sort, because events from different event loops can arrive
     * slightly out of order.
     */
    void add(HistoryEvent event) {
        if (size == ring.length) {
            grow();
        }
        int index = size++;
        while (index > 0 && get(index - 1).position().compareTo(event.position()) > 0) {
            ring[slot(index)] = get(index - 1);
            index--;
        }
        ring[slot(index)] = event;
    }

    private void grow() {
        @Nullable HistoryEvent[] grown = Arrays.copyOfRange(ring, head, head + 2 * size);
        System.arraycopy(ring, 0, grown, size - head, head);
        ring = grown;
        head = 0;
    }

    HistoryEvent removeFirst() {
        HistoryEvent removed = get(0);
        ring[head] = null;
        head = slot(1);
        size--;
        return removed;
    }

    /** Returns the index of the first event at or after the position. */
    int indexOf(EventPosition position) {
        int low = 0;
        int high = size;
        while (low < high) {
            int middle = (low + high) >>> 1;
            if (get(middle).position().compareTo(position) < 0) {
                low = middle + 1;
            } else {
                high = middle;
            }
        }
        return low;
    }
}
