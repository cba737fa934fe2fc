package io.patchbay.core.dealer;

import io.patchbay.core.runtime.SessionLimits;
import io.patchbay.wamp.Payload;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.Predicate;

/**
 * The FIFO queue of calls waiting for a concurrency-limited callee of one registration. Permits are
 * assigned and released under one lock, so none stays unused while an eligible call is queued.
 * Thread-safe.
 */
final class CallQueue {
    private static final int MIN_SHRINK_SIZE = 64;

    private Map<PendingCall, Payload> calls = new LinkedHashMap<>();
    private int peakSize;
    private long bytes;

    /** The largest payload since the queue was empty; it does not count towards the limit. */
    private int largest;

    /**
     * Enqueues a call.
     *
     * @param payload a detached payload
     * @return {@code false} if the queue is full
     */
    synchronized boolean add(PendingCall call, Payload payload) {
        SessionLimits limits = call.caller.limits();
        int exempt = Math.max(calls.isEmpty() ? 0 : largest, payload.length());
        if (calls.size() >= limits.maxPendingCalls()
                || bytes + payload.length() - exempt > limits.outboundBytes()) {
            return false;
        }
        largest = exempt;
        calls.put(call, payload);
        peakSize = Math.max(peakSize, calls.size());
        bytes += payload.length();
        return true;
    }

    synchronized void remove(PendingCall call) {
        Payload payload = calls.remove(call);
        if (payload != null) {
            bytes -= payload.length();
        }
        if (peakSize > MIN_SHRINK_SIZE && calls.size() < peakSize / 8) {
            calls = new LinkedHashMap<>(calls); // the table never shrinks, and is not charged
            peakSize = calls.size();
        }
    }

    /**
     * Assigns a permit of the callee to the first eligible call, or releases it.
     *
     * @return whether the permit was assigned
     */
    synchronized boolean assignPermit(LimitedCallee callee) {
        for (PendingCall call : calls.keySet()) {
            if (!callee.hasLeft() && call.canBeServedBy(callee)) {
                dequeue(call, payload -> CallerSide.resume(call, callee, payload));
                return true;
            }
        }
        callee.release();
        return false;
    }

    /** Dequeues and reroutes the matching calls after a callee has left. */
    synchronized void rerouteMatching(Callee removedCallee, Predicate<PendingCall> filter) {
        for (PendingCall call : List.copyOf(calls.keySet())) {
            if (filter.test(call)) {
                dequeue(call, payload -> CallerSide.onCalleeLeft(call, removedCallee, payload));
            }
        }
    }

    /**
     * Removes a call and schedules the action. Requires the lock, to preserve each caller's call
     * order.
     */
    private void dequeue(PendingCall call, Consumer<Payload> action) {
        Payload payload = calls.get(call);
        remove(call);
        call.caller.loop().execute(() -> action.accept(payload));
    }
}
