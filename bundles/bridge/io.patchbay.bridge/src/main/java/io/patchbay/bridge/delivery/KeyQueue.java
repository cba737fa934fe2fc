package io.patchbay.bridge.delivery;

import io.patchbay.api.bridge.SendResult.Failure;

import org.jspecify.annotations.Nullable;

/**
 * The unfinished records of one {@link OrderingKey}, as a linked list in their order, and the time
 * for which the key has failed. Confined to the window's thread.
 */
final class KeyQueue<T> {
    enum State {
        /** The records before {@link #unsent} are in flight, and it may follow. */
        SENDING,

        /** An attempt has not succeeded. The key waits for the results of its other attempts. */
        HALTED,

        /** Nothing is in flight, and the oldest record is retried at {@link #retryAtNanos}. */
        BACKING_OFF
    }

    final OrderingKey key;

    /** Unique within the window; breaks ties in the retry schedule. */
    final long id;

    volatile State state = State.SENDING;
    @Nullable Delivery<T> oldest;
    private @Nullable Delivery<T> newest;
    @Nullable Delivery<T> unsent;
    int size;
    int inFlight;
    int maxInFlight;

    /** Whether the window has this key in its queue of those that may send. */
    boolean isEnqueued;

    long retryAtNanos;

    /** The last failure since the key's last success, described for operators. */
    @Nullable Failure failure;

    long stuckSinceNanos;

    /** The time for which the key has failed since its last success, without outages. */
    long failedNanos;

    /** The time up to which {@link #failedNanos} has been counted. */
    long countedUntilNanos;

    KeyQueue(OrderingKey key, long id, int maxInFlight, long failedNanos) {
        this.key = key;
        this.id = id;
        this.maxInFlight = maxInFlight;
        this.failedNanos = failedNanos;
    }

    boolean canSend() {
        return state == State.SENDING && inFlight < maxInFlight && unsent != null;
    }

    /** Continues with the oldest record, one at a time at first. Nothing must be in flight. */
    void resume() {
        unsent = oldest;
        maxInFlight = 1;
        state = State.SENDING;
    }

    void add(Delivery<T> delivery) {
        delivery.previous = newest;
        if (newest == null) {
            oldest = delivery;
        } else {
            newest.next = delivery;
        }
        newest = delivery;
        unsent = unsent == null ? delivery : unsent;
        size++;
    }

    void remove(Delivery<T> delivery) {
        unsent = unsent == delivery ? delivery.next : unsent;
        if (delivery.previous == null) {
            oldest = delivery.next;
        } else {
            delivery.previous.next = delivery.next;
        }
        if (delivery.next == null) {
            newest = delivery.previous;
        } else {
            delivery.next.previous = delivery.previous;
        }
        delivery.previous = null;
        delivery.next = null;
        size--;
    }
}
