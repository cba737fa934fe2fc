package io.patchbay.core.dealer;

import io.patchbay.core.registry.LongMap;
import io.patchbay.core.session.RouterSession;
import io.patchbay.support.memory.MemoryBudget.Use;
import io.patchbay.wamp.Ids;
import io.patchbay.wamp.codec.ProtocolViolationException;

import org.jspecify.annotations.Nullable;

import java.util.function.Consumer;

/**
 * The invocations of one session that await a final response, keyed by {@code INVOCATION.Request}.
 * Confined to the session's event loop.
 */
public final class PendingInvocations {
    private static final int ABANDONED_BYTES = 64;

    private final RouterSession callee;
    private final LongMap<PendingCall> pending = new LongMap<>();

    /** Callbacks to run when the callee responds to an abandoned invocation. */
    private final LongMap<Runnable> abandoned = new LongMap<>();

    private long lastId;

    /** Whether responses to invocations that are no longer pending are tolerated. */
    private boolean allowLateResponses;

    PendingInvocations(RouterSession callee) {
        this.callee = callee;
    }

    public int size() {
        return pending.size();
    }

    /** Returns whether another invocation fits. If not, load balancers avoid the callee. */
    boolean admitAnother() {
        boolean fits = pending.size() < callee.limits().maxPendingCalls();
        if (!fits) {
            callee.queue().markOverloaded();
        }
        return fits;
    }

    /** Returns the next invocation ID, which is not consumed until the invocation is added. */
    long nextId() {
        return Ids.next(lastId);
    }

    void add(PendingCall call) {
        lastId = call.invocation;
        pending.put(lastId, call);
    }

    /** Returns whether the call has a pending invocation on this session. */
    boolean contains(PendingCall call) {
        return pending.get(call.invocation) == call;
    }

    /** Returns whether the invocation is pending, or abandoned with a callback. */
    public boolean expectsResponse(long id) {
        return pending.get(id) != null || abandoned.get(id) != null;
    }

    /**
     * Returns the call for a progressive result, or {@code null} if the result must be dropped. The
     * final response may have overtaken it, because AutobahnJS sends long-poll requests in
     * parallel.
     */
    @Nullable PendingCall findForProgress(long id) {
        PendingCall call = pending.get(id);
        if (id > lastId) {
            checkKnown(id, call);
        }
        return call;
    }

    public boolean isPending(long id) {
        return pending.get(id) != null;
    }

    /**
     * Removes and returns the call for a final response, or {@code null} if the response must be
     * dropped.
     */
    @Nullable PendingCall complete(long id) {
        PendingCall call = pending.remove(id);
        checkKnown(id, call);
        callee.queue().onInvocationRemoved();
        Runnable onEnd = call == null ? abandoned.remove(id) : null;
        if (onEnd != null) {
            callee.memory().release(ABANDONED_BYTES);
            onEnd.run();
        }
        return call;
    }

    private void checkKnown(long id, @Nullable PendingCall call) {
        if (call == null && !(allowLateResponses && id <= lastId)) {
            throw new ProtocolViolationException("received a response to unknown invocation " + id);
        }
    }

    /** Removes an invocation so that any later response is dropped. */
    void abandon(PendingCall call) {
        allowLateResponses |= pending.remove(call.invocation) != null;
        callee.queue().onInvocationRemoved();
    }

    /**
     * Abandons an invocation that the callee is still working on.
     *
     * @param onEnd runs when the callee responds or leaves, or immediately if too many invocations
     *     are tracked
     */
    void abandon(PendingCall call, Runnable onEnd) {
        abandon(call);
        if (abandoned.size() < callee.limits().maxPendingCalls()
                && callee.memory().tryCharge(ABANDONED_BYTES, Use.STATE)) {
            abandoned.put(call.invocation, onEnd);
        } else {
            onEnd.run();
        }
    }

    /**
     * Tolerates late responses, because the INTERRUPT may have crossed with the callee's response.
     */
    void onInterruptSent() {
        allowLateResponses = true;
    }

    /** Removes all invocations and passes the pending calls to the consumer, many in batches. */
    void drain(Consumer<PendingCall> consumer) {
        callee.releaseAll(pending, consumer);
        callee.releaseAll(abandoned, Runnable::run);
    }
}
