package io.patchbay.core.dealer;

import java.util.concurrent.atomic.AtomicInteger;

/** A callee with a concurrency limit. Thread-safe. */
final class LimitedCallee extends Callee {
    private final CallQueue queue;
    private final int maxConcurrency;
    private final AtomicInteger inFlight = new AtomicInteger();
    private volatile boolean hasLeft;

    /**
     * @param queue the call queue shared by the registration's limited callees
     */
    LimitedCallee(
            Registration registration,
            DealerSession session,
            RegisterOptions options,
            CallQueue queue) {
        super(registration, session, options, false);
        this.queue = queue;
        this.maxConcurrency = options.concurrency();
    }

    CallQueue queue() {
        return queue;
    }

    /** Marks the callee as unregistered so that it receives no more queued calls. */
    void leave() {
        hasLeft = true;
    }

    boolean hasLeft() {
        return hasLeft;
    }

    @Override
    public int load() {
        return inFlight.get();
    }

    @Override
    boolean isBusy() {
        return inFlight.get() >= maxConcurrency;
    }

    @Override
    boolean acceptsCalls() {
        return super.acceptsCalls() && !isBusy();
    }

    /**
     * Tries to acquire a permit for one call, which is held until {@link #onCallEnded} is called.
     */
    boolean tryAcquire() {
        int current = inFlight.get();
        while (current < maxConcurrency) {
            if (inFlight.compareAndSet(current, current + 1)) {
                return true;
            }
            current = inFlight.get();
        }
        return false;
    }

    /** Releases a permit that no queued call needs. */
    void release() {
        inFlight.decrementAndGet();
    }

    /** Passes the finished call's permit to the next queued call, or releases it. */
    @Override
    void onCallEnded() {
        queue.assignPermit(this);
    }

    @Override
    boolean tracksLoad() {
        return true;
    }
}
