package io.patchbay.eventlog;

import java.time.Duration;

/**
 * Tells whether a peer has evicted events of a log too early, for example because it has started
 * with a wrong clock. Each node evicts by itself, so one is often slightly ahead. The peer's copy
 * is shorter only if this node keeps the events that the peer has evicted. Not thread-safe.
 */
final class StartComparison {
    private static final long REPORT_DELAY_NANOS = Duration.ofSeconds(15).toNanos();

    /** Longer than the interval at which an idle log evicts. */
    private static final long DOUBT_DELAY_NANOS = Duration.ofSeconds(2).toNanos();

    /** The order of the peer's oldest event when the difference was found. */
    private long peerOrder = Long.MIN_VALUE;

    private long foundAtNanos;
    private boolean isShorter;

    /** Records that the peer has evicted this node's oldest event, given the orders of both. */
    void onEvictedByPeer(long ownOldestOrder, long peerOldestOrder, long now) {
        if (ownOldestOrder >= peerOrder) {
            peerOrder = peerOldestOrder;
            foundAtNanos = now;
        }
        isShorter = now - foundAtNanos >= REPORT_DELAY_NANOS;
    }

    void onEqual() {
        peerOrder = Long.MIN_VALUE;
        isShorter = false;
    }

    boolean isShorter() {
        return isShorter;
    }

    /** Returns whether the difference has lasted too long to give up this node's copy. */
    boolean mayBeShorter(long now) {
        return peerOrder != Long.MIN_VALUE && now - foundAtNanos >= DOUBT_DELAY_NANOS;
    }
}
