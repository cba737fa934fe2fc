package io.patchbay.bench.load;

/**
 * Tracks the scheduled time and the pending deliveries of each in-flight publication in a ring
 * buffer.
 */
final class InFlightPublications {
    /** Returned by {@link #recordDelivery} for a publication that is not in flight. */
    static final long UNKNOWN = 0;

    private static final int CAPACITY = 1 << 16;
    private static final int MASK = CAPACITY - 1;
    private static final long DELIVERY_TIMEOUT_NANOS = 1_000_000_000L;

    private final int receivers;
    private final int[] pendingDeliveries = new int[CAPACITY];
    private final long[] dueNanos = new long[CAPACITY];
    private long oldest;
    private long next;
    private int inFlight;
    private long lost;

    InFlightPublications(int receivers) {
        this.receivers = receivers;
    }

    boolean isFull() {
        return next - oldest >= CAPACITY;
    }

    int inFlight() {
        return inFlight;
    }

    /** Returns the number of deliveries that expired or are still pending. */
    long lost() {
        long pending = 0;
        for (int count : pendingDeliveries) {
            pending += count;
        }
        return lost + pending;
    }

    /**
     * Starts tracking a publication scheduled for {@code due} and returns its sequence number. The
     * buffer must not be full.
     */
    long begin(long due) {
        int slot = (int) next & MASK;
        pendingDeliveries[slot] = receivers;
        dueNanos[slot] = due;
        inFlight++;
        return next++;
    }

    /**
     * Records one delivery and returns the scheduled time of its publication, or {@link #UNKNOWN}.
     */
    long recordDelivery(long sequence) {
        int slot = (int) sequence & MASK;
        if (sequence < oldest || sequence >= next || pendingDeliveries[slot] == 0) {
            return UNKNOWN;
        }
        if (--pendingDeliveries[slot] == 0) {
            inFlight--;
            advancePastCompleted();
        }
        return dueNanos[slot];
    }

    private void advancePastCompleted() {
        while (oldest < next && pendingDeliveries[(int) oldest & MASK] == 0) {
            oldest++;
        }
    }

    /** Expires publications that were scheduled more than one second before {@code now}. */
    void expire(long now) {
        while (oldest < next && now - dueNanos[(int) oldest & MASK] > DELIVERY_TIMEOUT_NANOS) {
            int slot = (int) oldest & MASK;
            if (pendingDeliveries[slot] > 0) {
                lost += pendingDeliveries[slot];
                pendingDeliveries[slot] = 0;
                inFlight--;
            }
            oldest++;
        }
        advancePastCompleted();
    }
}
