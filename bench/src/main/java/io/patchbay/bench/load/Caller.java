package io.patchbay.bench.load;

import java.util.function.LongSupplier;

/**
 * Tracks the scheduled time of each in-flight call of one connection, in a ring buffer indexed by
 * request ID.
 */
final class Caller {
    /** Returned by {@link #complete} for a request that is not in flight. */
    static final long UNKNOWN = 0;

    private final LongSupplier sender;
    private final long[] dueNanos;
    private final int mask;
    private int inFlight;
    private long lost;

    /**
     * @param sender sends one call and returns its request ID; IDs must be consecutive
     * @param limit the maximum number of in-flight calls, a power of two
     */
    Caller(LongSupplier sender, int limit) {
        this.sender = sender;
        dueNanos = new long[limit];
        mask = limit - 1;
    }

    boolean isFull() {
        return inFlight > mask;
    }

    int inFlight() {
        return inFlight;
    }

    /** Returns the number of calls that received no response. */
    long lost() {
        return lost + inFlight;
    }

    /** Sends a call that was scheduled for {@code due}, a {@link System#nanoTime} value. */
    void call(long due) {
        int slot = (int) sender.getAsLong() & mask;
        if (dueNanos[slot] == UNKNOWN) {
            inFlight++;
        } else {
            lost++;
        }
        dueNanos[slot] = due;
    }

    /** Completes a call and returns its scheduled time, or {@link #UNKNOWN}. */
    long complete(long id) {
        int slot = (int) id & mask;
        long due = dueNanos[slot];
        if (due != UNKNOWN) {
            dueNanos[slot] = UNKNOWN;
            inFlight--;
        }
        return due;
    }
}
