package io.patchbay.core.dealer;

import io.patchbay.api.realm.Feature;
import io.patchbay.core.session.ClientRole;
import io.patchbay.core.session.RouterSession;
import io.patchbay.wamp.Dict;
import io.patchbay.wamp.Message;
import io.patchbay.wamp.Payload;
import io.patchbay.wamp.Uri;
import io.patchbay.wamp.WampError;

import java.util.Map;

/**
 * Passes invocations and results between the event loops of caller and callee. Each method
 * documents the event loop it runs on and hands off to the other as needed.
 */
final class InvocationDispatcher {
    private static final String OVERLOADED = "the callee is overloaded";
    private static final String TOO_LARGE = "the call exceeds the callee's maximum message size";

    /**
     * Added to the router's timeout so that a callee that enforces the timeout itself can respond
     * first.
     */
    private static final int TIMEOUT_GRACE_MILLIS = 1000;

    private InvocationDispatcher() {}

    /** Dispatches the call to its callee. Runs on the caller's event loop. */
    static void deliver(PendingCall call, Payload payload) {
        Callee callee = call.callee;
        RouterSession caller = call.caller;
        long timeout = call.timeoutMillis();
        call.receivesProgress = receivesProgress(call);
        call.details = callee.details(call, timeout);
        if (!callee.forwardsTimeout()) {
            CallTimeout.start(call, timeout);
        } else if (caller.limits().enforcesTimeout(call.options.timeout())) {
            CallTimeout.start(call, timeout + TIMEOUT_GRACE_MILLIS);
        }
        boolean isReroutable =
                callee.supportsReroute() && callee.registration().hasMultipleTargets();
        if (callee.session().loopState() == caller.loopState() && !isReroutable) {
            invoke(call, callee, payload);
            return;
        }
        Payload detached = payload.detach();
        if (isReroutable) {
            call.callerState.calls().savePayload(call, detached);
        }
        callee.session()
                .loopState()
                .run(caller, detached.length(), () -> invoke(call, callee, detached));
    }

    private static boolean receivesProgress(PendingCall call) {
        return call.options.receivesProgress()
                && call.caller.supports(ClientRole.CALLER, Feature.PROGRESSIVE_CALL_RESULTS)
                && call.callee
                        .session()
                        .supports(ClientRole.CALLEE, Feature.PROGRESSIVE_CALL_RESULTS);
    }

    /** Runs on the callee's event loop. */
    private static void invoke(PendingCall call, Callee callee, Payload payload) {
        RouterSession session = callee.session();
        if (!callee.isRegistered()) {
            returnForRerouting(
                    call, callee, payload, WampError.NO_SUCH_PROCEDURE, CallScheduler.CALLEE_LEFT);
        } else if (!session.acceptsInvocation(
                call.caller, payload, callee.state().invocations().size())) {
            session.counters().invocationsRejected.increment();
            returnForRerouting(call, callee, payload, WampError.UNAVAILABLE, OVERLOADED);
        } else if (send(
                call,
                callee,
                callee.state().invocations().nextId(),
                call.options.progress(),
                payload)) {
            call.invocation = callee.state().invocations().nextId();
            callee.state().invocations().add(call);
        } else {
            callee.onCallEnded();
            fail(call, callee, WampError.PAYLOAD_SIZE_EXCEEDED, TOO_LARGE);
        }
    }

    private static boolean send(
            PendingCall call, Callee callee, long id, boolean progress, Payload payload) {
        Dict details = progress ? call.details.with("progress", true) : call.details;
        return callee.send(call, id, details, payload);
    }

    /** Returns an undeliverable call to the scheduler. Runs on the callee's event loop. */
    static void returnForRerouting(
            PendingCall call, Callee failedCallee, Payload payload, Uri error, String text) {
        failedCallee.onCallEnded();
        failedCallee.onCallRejected();
        call.caller
                .loopState()
                .run(
                        failedCallee.session(),
                        payload.length(),
                        () -> CallScheduler.reroute(call, failedCallee, payload, error, text));
    }

    /** Dispatches a further chunk of a progressive call. Runs on the caller's event loop. */
    static void continueCall(PendingCall call, boolean progress, Payload payload) {
        Callee callee = call.callee;
        call.callerState.calls().onContinuation(call);
        if (callee.session().loopState() == call.caller.loopState()) {
            sendContinuation(call, callee, progress, payload);
        } else {
            Payload detached = payload.detach();
            callee.session()
                    .loopState()
                    .run(
                            call.caller,
                            detached.length(),
                            () -> sendContinuation(call, callee, progress, detached));
        }
    }

    /** Runs on the callee's event loop. */
    private static void sendContinuation(
            PendingCall call, Callee callee, boolean progress, Payload payload) {
        if (!isInvoked(call, callee)) {
            return;
        }
        if (callee.session().isOverloaded(call.caller, payload)) {
            callee.session().counters().invocationsRejected.increment();
            abort(call, callee, WampError.UNAVAILABLE, OVERLOADED);
        } else if (!send(call, callee, call.invocation, progress, payload)) {
            abort(call, callee, WampError.PAYLOAD_SIZE_EXCEEDED, TOO_LARGE);
        }
    }

    private static boolean isInvoked(PendingCall call, Callee callee) {
        return callee.state().invocations().contains(call);
    }

    /** Interrupts the callee and fails the call. Runs on the callee's event loop. */
    private static void abort(PendingCall call, Callee callee, Uri error, String text) {
        interrupt(call, callee, CancelMode.KILL_NO_WAIT, error);
        fail(call, callee, error, text);
    }

    /**
     * Fails a call whose callee has already been notified that its YIELD was rejected. Runs on the
     * callee's event loop.
     */
    static void failWithoutInterrupt(PendingCall call, Callee callee, Uri error, String text) {
        interrupt(call, callee, CancelMode.SKIP, error);
        fail(call, callee, error, text);
    }

    /** Fails the call with a router error. Runs on the callee's event loop. */
    static void fail(PendingCall call, Callee callee, Uri error, String text) {
        call.caller
                .loopState()
                .run(callee.session(), 0, () -> CallResponder.fail(call, error, text));
    }

    /** Builds the response from a payload that is safe to use on the caller's event loop. */
    interface ResponseFactory {
        Message.ToClient create(Payload payload);
    }

    /** Forwards the final response to the caller. Runs on the callee's event loop. */
    static void respond(
            PendingCall call, RouterSession callee, Payload payload, ResponseFactory factory) {
        if (call.caller.loopState() == callee.loopState()) {
            CallResponder.forward(call, factory, payload);
        } else {
            Payload detached = payload.detach();
            call.caller
                    .loopState()
                    .run(
                            callee,
                            detached.length(),
                            () -> CallResponder.forward(call, factory, detached));
        }
    }

    /** Forwards a progressive result to the caller. Runs on the callee's event loop. */
    static void progress(PendingCall call, RouterSession callee, Dict details, Payload payload) {
        Payload detached =
                call.caller.loopState() == callee.loopState() ? payload : payload.detach();
        var result = new Message.Result(call.request, details, detached);
        call.caller
                .loopState()
                .run(callee, detached.length(), () -> CallResponder.progress(call, result));
    }

    /**
     * Cancels the invocation, sending INTERRUPT if the mode and the callee allow it. Runs on the
     * caller's event loop.
     */
    static void cancel(PendingCall call, CancelMode mode, Uri reason) {
        Callee callee = call.callee;
        call.isPinned = true;
        callee.session()
                .loopState()
                .run(call.caller, 0, () -> interrupt(call, callee, mode, reason));
    }

    /** Runs on the callee's event loop. */
    private static void interrupt(PendingCall call, Callee callee, CancelMode mode, Uri reason) {
        if (!isInvoked(call, callee)) {
            return;
        }
        RouterSession session = callee.session();
        if (mode != CancelMode.KILL) {
            if (callee.isFreedBy(mode)) {
                callee.state().invocations().abandon(call);
                callee.onCallEnded();
            } else {
                callee.state().invocations().abandon(call, callee::onCallEnded);
            }
        }
        if (mode != CancelMode.SKIP
                && session.supports(ClientRole.CALLEE, Feature.CALL_CANCELING)) {
            Map<String, Object> options =
                    Map.of("mode", mode.wireName(), "reason", reason.toString());
            callee.interrupt(call, Dict.of(options));
            callee.state().invocations().onInterruptSent();
        }
    }
}
