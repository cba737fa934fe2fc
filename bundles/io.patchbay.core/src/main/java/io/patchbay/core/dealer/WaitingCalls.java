package io.patchbay.core.dealer;

import io.patchbay.core.session.Limits;
import io.patchbay.wamp.Payload;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.Predicate;

/**
 * The calls for which no callee of a registration has room, in the order in which they came. Room
 * is given away and given back under one lock, so that none is free while somebody waits for it.
 * Any thread.
 */
final class WaitingCalls {
    private final Map<PendingCall, Payload> calls = new LinkedHashMap<>();
    private long bytes;

    /** The largest payload since the queue was empty; it does not count towards the limit. */
    private int largest;

    /**
     * @param payload kept
     * @return whether there is room for one more
     */
    synchronized boolean add(PendingCall call, Payload payload) {
        Limits limits = call.caller.limits();
        int exempt = Math.max(calls.isEmpty() ? 0 : largest, payload.length());
        if (calls.size() >= limits.pendingCalls()
                || bytes + payload.length() - exempt > limits.outboundBytes()) {
            return false;
        }
        largest = exempt;
        calls.put(call, payload);
        bytes += payload.length();
        return true;
    }

    /** The call waits no more. */
    synchronized void remove(PendingCall call) {
        Payload payload = calls.remove(call);
        if (payload != null) {
            bytes -= payload.length();
        }
    }

    /**
     * Gives the room that a callee has for a call to the first that may go there, or frees it.
     *
     * @return whether somebody has got it
     */
    synchronized boolean serve(LimitedCallee callee) {
        for (PendingCall call : calls.keySet()) {
            if (!callee.isGone() && call.waitsFor(callee)) {
                take(call, payload -> Routing.resume(call, callee, payload));
                return true;
            }
        }
        callee.release();
        return false;
    }

    /** Lets those look for another callee that one has left without. */
    synchronized void abandon(Callee gone, Predicate<PendingCall> which) {
        for (PendingCall call : List.copyOf(calls.keySet())) {
            if (which.test(call)) {
                take(call, payload -> Routing.abandon(call, gone, payload));
            }
        }
    }

    /** Under the lock, so that calls of one caller go on in their order. */
    private void take(PendingCall call, Consumer<Payload> next) {
        Payload payload = calls.get(call);
        remove(call);
        call.caller.state().loop().execute(() -> next.accept(payload));
    }
}
