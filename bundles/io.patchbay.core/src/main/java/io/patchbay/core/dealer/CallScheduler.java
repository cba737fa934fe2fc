package io.patchbay.core.dealer;

import io.patchbay.wamp.Payload;
import io.patchbay.wamp.Uri;
import io.patchbay.wamp.WampError;

import org.jspecify.annotations.Nullable;

/**
 * Dispatches a call to its selected callee, queues it while callees are busy, or reroutes it. All
 * methods run on the caller's event loop.
 */
final class CallScheduler {
    static final String CALLEE_LEFT = "the callee has left";

    private CallScheduler() {}

    /** Dispatches the call, or queues it if the callee is at its concurrency limit. */
    static void schedule(PendingCall call, Payload payload) {
        if (!(call.callee instanceof LimitedCallee limited)) {
            call.callee.onCallStarted();
            InvocationDispatcher.deliver(call, payload);
        } else if (!call.callerState.calls().hasQueuedCalls() && limited.tryAcquire()) {
            InvocationDispatcher.deliver(call, payload);
        } else {
            enqueue(call, limited, payload);
        }
    }

    private static void enqueue(PendingCall call, LimitedCallee busy, Payload payload) {
        if (!call.canBeQueued()) {
            reject(
                    call,
                    payload,
                    WampError.UNAVAILABLE,
                    "the callee has reached its concurrency limit and the call cannot be queued");
        } else if (!busy.queue().add(call, payload.detach())) {
            reject(
                    call,
                    payload,
                    WampError.UNAVAILABLE,
                    "the call queue of the registration is full");
        } else {
            call.callerState.calls().markQueued(call, busy.queue());
            CallTimeout.start(call, call.timeoutMillis());
            Registration registration = busy.registration();
            registration.dispatchQueuedCalls(); // a permit may have been released concurrently
            if (!registration.canServeLater(call)) { // or the callee may have left
                busy.queue().rerouteMatching(busy, other -> other == call);
            }
        }
    }

    /** Dispatches a queued call to the callee whose permit it was assigned. */
    static void resume(PendingCall call, LimitedCallee available, Payload payload) {
        if (call.callerState.calls().dequeue(call)) {
            call.callee = available;
            InvocationDispatcher.deliver(call, payload);
        } else {
            available.onCallEnded();
        }
    }

    /** Reroutes a queued call whose callee has left. */
    static void onCalleeLeft(PendingCall call, Callee removedCallee, Payload payload) {
        if (call.callerState.calls().dequeue(call)) {
            reroute(call, removedCallee, payload, WampError.NO_SUCH_PROCEDURE, CALLEE_LEFT);
        }
    }

    /** Reroutes a call that its callee declined. */
    static void decline(PendingCall call, Callee decliner) {
        Payload payload = call.payload;
        String text = "no callee is available for the call";
        if (payload == null) {
            CallResponder.fail(call, WampError.NO_AVAILABLE_CALLEE, text);
        } else {
            reroute(call, decliner, payload, WampError.NO_AVAILABLE_CALLEE, text);
        }
    }

    /**
     * Reroutes the call if another callee can accept it without violating call order.
     *
     * @param error the error to report otherwise
     */
    static void reroute(
            PendingCall call, Callee failedCallee, Payload payload, Uri error, String text) {
        if (!call.callerState.calls().isOpen(call)) {
            return;
        }
        if (error.equals(WampError.NO_AVAILABLE_CALLEE)) {
            call.declinedBy(failedCallee);
        }
        Callee alternative = call.isPinned ? null : findAlternative(call, failedCallee);
        if (alternative == null) {
            reject(call, payload, error, text);
        } else {
            call.callee = alternative;
            schedule(call, payload);
        }
    }

    /** Returns an available callee, otherwise a busy one to queue for, or {@code null}. */
    private static @Nullable Callee findAlternative(PendingCall call, Callee failedCallee) {
        Registration registration = failedCallee.registration();
        Callee available =
                registration.selectAlternative(
                        failedCallee,
                        call.caller,
                        call.options,
                        callee -> callee.acceptsCalls() && call.canRerouteTo(callee));
        return available == null
                ? registration.selectAlternative(
                        failedCallee,
                        call.caller,
                        call.options,
                        callee -> callee.isBusy() && call.canRerouteTo(callee))
                : available;
    }

    /**
     * Fails the call, or returns it to the caller's node if it can still be rerouted from there.
     */
    private static void reject(PendingCall call, Payload payload, Uri error, String text) {
        if (call.caller.isRemote() && !call.isPinned) {
            CallResponder.returnToOrigin(call, payload, error, text);
        } else {
            CallResponder.fail(call, error, text);
        }
    }
}
