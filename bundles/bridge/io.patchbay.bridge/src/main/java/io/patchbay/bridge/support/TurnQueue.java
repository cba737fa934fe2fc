package io.patchbay.bridge.support;

import org.jspecify.annotations.Nullable;

import java.util.LinkedHashSet;
import java.util.SequencedSet;
import java.util.concurrent.TimeUnit;

/**
 * Lends a reserve of memory in the order of request, to buffers that have no room for a single
 * record. A record that exceeds the reserve gets it alone. Failing mappings have their own queue
 * and get every other turn, so their number does not delay the others. Thread-safe.
 */
public final class TurnQueue {
    // Separate, because an inbound publication can wait for an outbound mapping.
    public static final TurnQueue INBOUND = new TurnQueue(BridgeMemory.RESERVE_BYTES);
    public static final TurnQueue OUTBOUND = new TurnQueue(BridgeMemory.RESERVE_BYTES);

    private static final long REPORT_NANOS = TimeUnit.SECONDS.toNanos(1);

    private final long limitBytes;
    private final SequencedSet<Turn> waiting = new LinkedHashSet<>();
    private final SequencedSet<Turn> failing = new LinkedHashSet<>();
    private boolean prefersFailing;
    private long lentBytes;

    TurnQueue(long limitBytes) {
        this.limitBytes = limitBytes;
    }

    /**
     * Returns the handle for one buffer.
     *
     * @param onDue tells a waiting buffer to try again; must not block or take the buffer's lock
     */
    public Turn newTurn(Runnable onDue) {
        return new Turn(onDue);
    }

    public synchronized boolean hasWaiters() {
        return !waiting.isEmpty() || !failing.isEmpty();
    }

    /** Returns whether a mapping waits that is not known to be failing. */
    public synchronized boolean hasHealthyWaiters() {
        return !waiting.isEmpty();
    }

    private @Nullable Turn due() {
        Turn preferred = first(prefersFailing ? failing : waiting);
        return preferred != null ? preferred : first(prefersFailing ? waiting : failing);
    }

    private static @Nullable Turn first(SequencedSet<Turn> turns) {
        for (Turn turn : turns) {
            if (!turn.isSuspended) {
                return turn;
            }
        }
        return null;
    }

    private void wakeFirst() {
        Turn due = due();
        if (due != null) {
            due.onDue.run();
        }
    }

    /** A place in the queue, and then a part of the reserve. Its owner must end it. */
    public final class Turn {
        private final Runnable onDue;
        private volatile long heldBytes;
        private volatile boolean isWaiting;
        private volatile long waitingSinceNanos;
        private boolean isSuspended;

        private Turn(Runnable onDue) {
            this.onDue = onDue;
        }

        TurnQueue queue() {
            return TurnQueue.this;
        }

        /** Takes memory, or else joins the queue. */
        boolean tryTake(long bytes, boolean isFailing) {
            synchronized (TurnQueue.this) {
                if (!isWaiting) {
                    (isFailing ? failing : waiting).add(this);
                    waitingSinceNanos = System.nanoTime();
                    isWaiting = true;
                }
                isSuspended = false;
                if (due() != this || (lentBytes > 0 && lentBytes + bytes > limitBytes)) {
                    return false;
                }
                prefersFailing = !failing.contains(this);
                heldBytes = bytes;
                lentBytes += bytes;
                stopWaiting();
                return true;
            }
        }

        /** Lets others pass until the owner tries again, without giving up its place. */
        public void suspend() {
            if (isWaiting) {
                synchronized (TurnQueue.this) {
                    isSuspended = true;
                    wakeFirst();
                }
            }
        }

        /** Leaves the queue, so that the buffers behind this one are not held up. */
        public void stopWaiting() {
            if (isWaiting) {
                synchronized (TurnQueue.this) {
                    isWaiting = false;
                    waiting.remove(this);
                    failing.remove(this);
                    wakeFirst();
                }
            }
        }

        void giveBack() {
            if (isHeld()) {
                synchronized (TurnQueue.this) {
                    lentBytes -= heldBytes;
                    heldBytes = 0;
                    wakeFirst();
                }
            }
        }

        public boolean isHeld() {
            return heldBytes > 0;
        }

        /** Describes a lasting wait, or returns an empty string. */
        public String currentError() {
            return isWaiting && System.nanoTime() - waitingSinceNanos > REPORT_NANOS
                    ? "waiting for memory: the mappings of this node take turns; increase the heap"
                    : "";
        }
    }
}
