package io.patchbay.bridge.queue;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;

/** The entries read from an outbox and not yet acknowledged, in queue order. Not thread-safe. */
final class InFlightEntries {
    private final Deque<Outbox.Entry> entries = new ArrayDeque<>();
    private long head;

    /**
     * Creates an empty list.
     *
     * @param head the position before which all entries are acknowledged
     */
    InFlightEntries(long head) {
        this.head = head;
    }

    void add(Outbox.Entry entry) {
        entries.addLast(entry);
    }

    void acknowledge(Outbox.Entry entry) {
        entry.isAcknowledged = true;
        while (!entries.isEmpty() && entries.getFirst().isAcknowledged) {
            head = entries.removeFirst().end;
        }
    }

    /** Returns the unacknowledged entries in order. */
    List<Outbox.Entry> unacknowledged() {
        return entries.stream().filter(entry -> !entry.isAcknowledged).toList();
    }

    /**
     * Acknowledges all entries that start before the position, regardless of their later send
     * results.
     *
     * @return the number of entries that were unacknowledged
     */
    int discardBefore(long end) {
        int discarded = 0;
        while (head < end && !entries.isEmpty()) {
            Outbox.Entry oldest = entries.getFirst();
            discarded += oldest.isAcknowledged ? 0 : 1;
            acknowledge(oldest);
        }
        return discarded;
    }

    /** Advances the acknowledged position. Requires that no entries are in flight. */
    void skipTo(long position) {
        head = position;
    }

    boolean isEmpty() {
        return entries.isEmpty();
    }

    /** Returns the publication time of the first entry, or 0 if there is none. */
    long oldestTimestamp() {
        return entries.isEmpty() ? 0 : entries.getFirst().event().timestamp();
    }

    long head() {
        return head;
    }
}
