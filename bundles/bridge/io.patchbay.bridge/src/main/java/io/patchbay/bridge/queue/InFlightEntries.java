package io.patchbay.bridge.queue;

import org.jspecify.annotations.Nullable;

/**
 * The entries read from an outbox and not yet acknowledged, as a doubly linked list in queue order.
 * An acknowledged entry is unlinked at once, so a stalled entry retains no later ones. Not
 * thread-safe.
 */
final class InFlightEntries {
    private volatile Outbox.@Nullable Entry first;
    private Outbox.@Nullable Entry last;

    /** The position up to which the outbox has been read. */
    private volatile long tail;

    /**
     * Creates an empty list.
     *
     * @param head the position before which all entries are acknowledged
     */
    InFlightEntries(long head) {
        this.tail = head;
    }

    void add(Outbox.Entry entry) {
        entry.start = tail;
        entry.previous = last;
        if (last == null) {
            first = entry;
        } else {
            last.next = entry;
        }
        last = entry;
        tail = entry.end; // last, so that head() never skips the entry
    }

    /** Removes an entry that is not yet acknowledged. */
    void acknowledge(Outbox.Entry entry) {
        entry.isAcknowledged = true;
        if (entry.previous == null) {
            first = entry.next;
        } else {
            entry.previous.next = entry.next;
        }
        if (entry.next == null) {
            last = entry.previous;
        } else {
            entry.next.previous = entry.previous;
        }
        entry.previous = null;
        entry.next = null;
    }

    /** Forgets all entries, moves the read position to the first, and returns their number. */
    int rewind() {
        tail = head();
        return discardBefore(Long.MAX_VALUE);
    }

    /** Returns the oldest entry, or {@code null}. */
    Outbox.@Nullable Entry first() {
        return first;
    }

    /**
     * Acknowledges all entries that start before the position, regardless of their later send
     * results.
     *
     * @return the number of entries that were unacknowledged
     */
    int discardBefore(long end) {
        int discarded = 0;
        while (first != null && first.start < end) {
            acknowledge(first);
            discarded++;
        }
        return discarded;
    }

    /** Advances the read position past bytes that yield no entry. */
    void skipTo(long position) {
        tail = position;
    }

    /** Returns the position up to which the outbox has been read. */
    long tail() {
        return tail;
    }

    boolean isEmpty() {
        return first == null;
    }

    /** Returns the publication time of the first entry, or 0 if there is none. */
    long oldestTimestamp() {
        return first == null ? 0 : first.event().timestamp();
    }

    /** Returns the position before which all entries are acknowledged. */
    long head() {
        long end = tail; // read first, because statistics are read without a lock
        Outbox.Entry oldest = first;
        return oldest == null ? end : oldest.start;
    }
}
