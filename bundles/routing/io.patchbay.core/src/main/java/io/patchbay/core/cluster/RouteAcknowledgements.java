package io.patchbay.core.cluster;

import io.patchbay.api.transport.EventLoopExecutor;

import org.jspecify.annotations.Nullable;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.concurrent.CompletableFuture;

/**
 * Numbers the route changes for one peer and tracks which of them it has applied, so that a call
 * can wait for the routes of its session. A peer that is suspended or too slow is not waited for;
 * new subscriptions may then miss its events, which a gap event reports. Thread-safe; the {@code
 * on} methods run on the control channel's event loop.
 */
final class RouteAcknowledgements {
    static final Duration TIMEOUT = Duration.ofSeconds(3);

    private final PeerChannel channel;
    private final Deque<Waiter> waiters = new ArrayDeque<>();
    private EventLoopExecutor.@Nullable Timer timer;
    private long lastChange;
    private long lastSubscription;
    private long acknowledged;

    /** Whether calls do not wait, because the peer is unreachable or an answer is overdue. */
    private boolean isLate;

    /** The change whose acknowledgement ends a gap, or 0 if there is no gap. */
    private long gapEnd;

    private record Waiter(long change, long deadline, CompletableFuture<Void> applied) {}

    RouteAcknowledgements(PeerChannel channel) {
        this.channel = channel;
    }

    /** Returns the sequence number of a new change. */
    synchronized long addChange(boolean isNewSubscription) {
        lastChange++;
        if (isNewSubscription) {
            lastSubscription = lastChange;
        }
        return lastChange;
    }

    synchronized long lastChange() {
        return lastChange;
    }

    /**
     * Returns a future that completes when the peer has applied all changes so far or is late, or
     * {@code null} if that is already so.
     */
    synchronized @Nullable CompletableFuture<Void> whenApplied() {
        if (isLate || acknowledged == lastChange) {
            return null;
        }
        if (waiters.isEmpty()) {
            channel.loop().execute(this::onTimer);
        }
        if (waiters.isEmpty() || waiters.getLast().change != lastChange) {
            long deadline = channel.loop().nanoTime() + TIMEOUT.toNanos();
            waiters.add(new Waiter(lastChange, deadline, new CompletableFuture<>()));
        }
        return waiters.getLast().applied;
    }

    /** Gives up on an overdue peer, or else waits for the deadline of the oldest waiter. */
    private synchronized void onTimer() {
        cancelTimer();
        if (!waiters.isEmpty()) {
            long remaining = waiters.getFirst().deadline - channel.loop().nanoTime();
            if (remaining > 0) {
                timer = channel.loop().schedule(this::onTimer, Duration.ofNanos(remaining));
            } else {
                onUnresponsive();
            }
        }
    }

    /** Stops waiting until the peer responds again. */
    synchronized void onUnresponsive() {
        isLate = true;
        release(Long.MAX_VALUE);
    }

    synchronized void onResumed() {
        isLate = acknowledged != lastChange;
    }

    /** Records that the peer has applied all changes up to the given one. */
    void onAcknowledged(long change) {
        if (acknowledge(change)) {
            channel.gaps.reportLocally();
        }
    }

    /** Returns whether the acknowledgement ends a gap. */
    private synchronized boolean acknowledge(long change) {
        if (isLate && lastSubscription > acknowledged) {
            gapEnd = lastSubscription;
        }
        isLate = channel.isSuspended();
        acknowledged = change;
        release(change);
        boolean endsGap = gapEnd != 0 && change >= gapEnd;
        if (endsGap) {
            gapEnd = 0;
        }
        return endsGap;
    }

    private void release(long change) {
        while (!waiters.isEmpty() && waiters.getFirst().change <= change) {
            waiters.removeFirst().applied.complete(null);
        }
        if (waiters.isEmpty()) {
            cancelTimer();
        }
    }

    private void cancelTimer() {
        if (timer != null) {
            timer.cancel();
            timer = null;
        }
    }
}
