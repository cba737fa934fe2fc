package io.patchbay.bridge.support;

import io.patchbay.api.bridge.SendResult;

import org.jspecify.annotations.Nullable;

import java.util.LinkedHashSet;
import java.util.SequencedSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;

/**
 * Divides the concurrent sends of a link among its sinks, without blocking. A free slot goes to the
 * waiting sink that has the fewest, and among those to the one that has waited longest.
 *
 * <p>A send that hangs cannot be taken back, so a shared link keeps slots free in advance. A sink
 * gets at most three quarters of what the others leave, and the sinks whose last send has timed out
 * get three quarters of the link together. Thread-safe.
 */
public final class SendSlots {
    private static final long REPORT_NANOS = TimeUnit.SECONDS.toNanos(10);

    private final int limit;
    private final BooleanSupplier isShared;
    private final LongSupplier clock;
    private final SequencedSet<Share> waiting = new LinkedHashSet<>();
    private int used;
    private int usedAfterTimeout;
    private long lastResponseNanos;

    /**
     * Creates the slots of one connection.
     *
     * @param limit the number of slots, or 0 for no limit
     * @param isShared returns whether the link has several mappings; must not take a lock
     * @param clock returns monotonic nanoseconds
     */
    public SendSlots(int limit, BooleanSupplier isShared, LongSupplier clock) {
        this.limit = limit;
        this.isShared = isShared;
        this.clock = clock;
        this.lastResponseNanos = clock.getAsLong();
    }

    /**
     * Returns the handle for one sink.
     *
     * @param onReserved tells a waiting sink that it has a slot; must not block
     */
    public Share newShare(Runnable onReserved) {
        return new Share(onReserved);
    }

    private boolean mayReserve(Share share) {
        int free = limit - used;
        if (free == 0 || !isShared.getAsBoolean()) {
            return free > 0;
        }
        if (share.hasTimedOut && usedAfterTimeout >= limit - (limit + 2) / 4) {
            return false;
        }
        return share.held == 0 || share.held < 3L * (free - 1);
    }

    private void serveWaiters() {
        for (Share next = nextWaiter(); next != null; next = nextWaiter()) {
            waiting.remove(next);
            next.reserve();
            next.onReserved.run();
        }
    }

    private @Nullable Share nextWaiter() {
        Share best = null;
        for (Share share : waiting) {
            if (used == limit || (best != null && best.held == 0)) {
                break;
            }
            if ((best == null || share.held < best.held) && mayReserve(share)) {
                best = share;
            }
        }
        return best;
    }

    /** The slots of one sink: those of its sends, and at most one that is reserved for the next. */
    public final class Share {
        private final Runnable onReserved;
        private int held;
        private boolean hasReservation;
        private boolean hasTimedOut;
        private long waitingSinceNanos;

        private Share(Runnable onReserved) {
            this.onReserved = onReserved;
        }

        public boolean isLimited() {
            return limit > 0;
        }

        /**
         * Reserves a slot unless one is reserved already, or else joins the queue. In both cases,
         * the caller must eventually {@link #use} a slot or {@link #cancel}.
         */
        public boolean tryReserve() {
            if (!isLimited()) {
                return true;
            }
            synchronized (SendSlots.this) {
                // This overtakes no waiter, because each release serves all that may have a slot.
                if (!hasReservation && mayReserve(this)) {
                    waiting.remove(this);
                    reserve();
                } else if (!hasReservation && waiting.add(this)) {
                    waitingSinceNanos = clock.getAsLong();
                }
                return hasReservation;
            }
        }

        private void reserve() {
            hasReservation = true;
            add(1);
        }

        private void add(int slots) {
            held += slots;
            used += slots;
            usedAfterTimeout += hasTimedOut ? slots : 0;
        }

        /** Keeps the reserved slot until a send has its result. */
        public void use(CompletableFuture<SendResult> result) {
            if (!isLimited()) {
                return;
            }
            synchronized (SendSlots.this) {
                if (!hasReservation) {
                    throw new IllegalStateException("no slot is reserved for the send");
                }
                hasReservation = false;
            }
            @SuppressWarnings("unused") // the sender handles the result itself
            var released = result.whenComplete((outcome, failure) -> release(outcome));
        }

        private void release(@Nullable SendResult outcome) {
            synchronized (SendSlots.this) {
                int remaining = held - 1;
                add(-held);
                hasTimedOut =
                        outcome instanceof SendResult.Failure failure
                                && failure.effect() == SendResult.Effect.TIMED_OUT;
                add(remaining);
                if (!hasTimedOut) {
                    lastResponseNanos = clock.getAsLong();
                }
                serveWaiters();
            }
        }

        /** Leaves the queue, and passes on a reserved slot. */
        public void cancel() {
            if (!isLimited()) {
                return;
            }
            synchronized (SendSlots.this) {
                waiting.remove(this);
                if (hasReservation) {
                    hasReservation = false;
                    add(-1);
                    serveWaiters();
                }
            }
        }

        /** Describes a wait behind sends that hang, or returns an empty string. */
        public String currentError() {
            synchronized (SendSlots.this) {
                long now = clock.getAsLong();
                return held == 0
                                && waiting.contains(this)
                                && now - waitingSinceNanos > REPORT_NANOS
                                && now - lastResponseNanos > REPORT_NANOS
                        ? "waiting for a connection: the link's other requests get no response"
                        : "";
            }
        }
    }
}
