package io.patchbay.core.dealer;

import io.patchbay.core.registry.LongMap;
import io.patchbay.core.session.RouterSession;
import io.patchbay.wamp.Payload;

import org.jspecify.annotations.Nullable;

import java.util.List;
import java.util.function.Consumer;

/** The calls of one session that await a final response. Confined to the session's event loop. */
public final class PendingCalls {
    private final LongMap<PendingCall> pending = new LongMap<>();
    private long lastSequence;
    private long lastCompletedSequence;
    private long highestRequestId;
    private int queuedCount;
    private long savedPayloadBytes;
    private long optionsBytes;

    public int size() {
        return pending.size();
    }

    /** Returns the call with the given {@code CALL.Request} ID, or {@code null}. */
    public @Nullable PendingCall get(long request) {
        return pending.get(request);
    }

    /** Records a request ID and returns whether it is greater than all earlier ones. */
    boolean recordRequestId(long request) {
        boolean isNew = request > highestRequestId;
        highestRequestId = Math.max(highestRequestId, request);
        return isNew;
    }

    /** Returns the estimated size of the custom options of all pending calls. */
    long optionsBytes() {
        return optionsBytes;
    }

    void open(PendingCall call) {
        optionsBytes += call.options.customBytes();
        call.sequence = ++lastSequence;
        pending.put(call.request, call);
    }

    /**
     * Pins a progressive call to its callee and renews its sequence number, because ordering also
     * applies to later chunks.
     */
    void onContinuation(PendingCall call) {
        call.sequence = ++lastSequence;
        call.isPinned = true;
    }

    /** Returns whether this is the caller's most recent call. */
    boolean isLatest(PendingCall call) {
        return call.sequence == lastSequence;
    }

    /**
     * Returns whether any call is queued for a busy callee, in which case later calls must queue
     * too.
     */
    boolean hasQueuedCalls() {
        return queuedCount > 0;
    }

    void markQueued(PendingCall call, CallQueue queue) {
        call.queue = queue;
        queuedCount++;
    }

    /**
     * Removes the call from its queue.
     *
     * @return whether the call was queued
     */
    boolean dequeue(PendingCall call) {
        CallQueue queue = call.queue;
        if (queue == null) {
            return false;
        }
        queue.remove(call);
        call.queue = null;
        queuedCount--;
        return true;
    }

    /**
     * Saves the payload for rerouting, unless the saved payloads exceed the outbound limit.
     *
     * @param payload a detached payload
     */
    void savePayload(PendingCall call, Payload payload) {
        if (call.payload == null
                && savedPayloadBytes <= call.caller.limits().outboundBytes()
                && call.tryCharge(payload)) {
            call.payload = payload;
            savedPayloadBytes += payload.length();
        }
    }

    /** Dequeues a closed call and releases its memory. */
    void cleanUp(PendingCall call) {
        call.caller.memory().release(call.chargedBytes);
        dequeue(call);
        if (call.payload != null) {
            savedPayloadBytes -= call.payload.length();
            call.payload = null;
        }
    }

    boolean isOpen(PendingCall call) {
        return pending.get(call.request) == call;
    }

    /**
     * Closes the call and returns whether it was open. If so, the calling code must send the final
     * response.
     */
    boolean close(PendingCall call) {
        boolean isOpen = pending.remove(call.request, call);
        if (isOpen) {
            optionsBytes -= call.options.customBytes();
            lastCompletedSequence = Math.max(lastCompletedSequence, call.sequence);
        }
        return isOpen;
    }

    /**
     * Returns whether the call can be rerouted to the callee without arriving after a later call.
     *
     * <p>Specification: Basic Profile, "Ordering Guarantees".
     */
    boolean preservesOrder(RouterSession callee, PendingCall call) {
        return lastCompletedSequence < call.sequence
                && pending.noneMatch(
                        later ->
                                later.sequence > call.sequence && later.callee.session() == callee);
    }

    List<PendingCall> snapshot() {
        return pending.values();
    }

    /** Closes all calls of a session that has ended and passes them on, many in batches. */
    void drain(RouterSession caller, Consumer<PendingCall> consumer) {
        if (hasQueuedCalls()) {
            // At once, because a callee that becomes free would otherwise still be invoked.
            pending.values().forEach(this::dequeue);
        }
        caller.releaseAll(pending, consumer);
    }
}
