package io.patchbay.bridge.delivery;

import org.jspecify.annotations.Nullable;

import java.util.Map;
import java.util.TreeMap;

/** The unfinished records of one {@link OrderingKey}. Confined to the window's thread. */
final class KeyQueue<T> {
    final OrderingKey key;

    /** Unique within the window; breaks ties in the retry schedule. */
    final long id;

    /** The records that are not in flight, by sequence number. */
    final TreeMap<Long, Delivery<T>> waiting = new TreeMap<>();

    int inFlight;
    int maxInFlight;

    /** Set by a failure, and cleared when the next attempt is due. */
    volatile boolean isHalted;

    boolean isReady;
    boolean isScheduled;
    long retryAtNanos;
    long stuckSinceNanos;
    long lastSentNanos;

    /** Whether the last failure was a long timeout that overload does not explain. */
    boolean hasHung;

    /** The records in a row that were found to be at fault without having been rejected. */
    int faultyRecords;

    /**
     * The probes in a row that found the destination unavailable, although the oldest record had
     * not.
     */
    int interruptedProbes;

    /** The record to send instead of the oldest one, if any. */
    @Nullable Delivery<T> nextProbe;

    /**
     * A probe that the destination has accepted. It is finished if all earlier records become dead
     * letters. Otherwise it is sent again, so that the key ends up with its latest value.
     */
    @Nullable Delivery<T> acceptedProbe;

    /** The highest sequence number of a record that has failed for what may be its own fault. */
    long triedSequence = -1;

    private long repeatedProbeSequence = -1;

    KeyQueue(OrderingKey key, long id, int maxInFlight) {
        this.key = key;
        this.id = id;
        this.maxInFlight = maxInFlight;
    }

    int size() {
        return waiting.size() + inFlight;
    }

    /** Returns the oldest waiting record, which must exist. */
    Delivery<T> head() {
        return waiting.firstEntry().getValue();
    }

    boolean canSend() {
        return !isHalted && inFlight < maxInFlight && !waiting.isEmpty();
    }

    /** Returns the first record after all that have failed, if any. */
    @Nullable Delivery<T> firstUntried() {
        return after(triedSequence);
    }

    /** Returns the records behind the oldest in turn, since they may have failed in an outage. */
    @Nullable Delivery<T> nextRepeatedProbe() {
        Delivery<T> next = after(Math.max(repeatedProbeSequence, head().sequence));
        repeatedProbeSequence = next == null ? -1 : next.sequence;
        return next;
    }

    private @Nullable Delivery<T> after(long sequence) {
        Map.Entry<Long, Delivery<T>> entry = waiting.higherEntry(sequence);
        return entry == null ? null : entry.getValue();
    }
}
