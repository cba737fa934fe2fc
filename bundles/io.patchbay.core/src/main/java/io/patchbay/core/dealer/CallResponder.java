package io.patchbay.core.dealer;

import io.patchbay.core.runtime.ErrorText;
import io.patchbay.core.runtime.FlowControlled;
import io.patchbay.core.session.RouterSession;
import io.patchbay.wamp.Dict;
import io.patchbay.wamp.Message;
import io.patchbay.wamp.Message.Result;
import io.patchbay.wamp.Message.ToClient;
import io.patchbay.wamp.Payload;
import io.patchbay.wamp.Uri;
import io.patchbay.wamp.WampError;

import java.util.Map;

/**
 * Sends progressive results and the single final RESULT or ERROR to a caller. All methods run on
 * the caller's event loop.
 */
final class CallResponder {
    private static final String TOO_LARGE = "the result exceeds the caller's maximum message size";
    private static final String SLOW = "the caller is not reading progressive results fast enough";

    private CallResponder() {}

    /** Forwards the callee's final answer, or fails the call if the caller's queue is full. */
    static void forward(
            PendingCall call, InvocationDispatcher.ResponseFactory response, Payload payload) {
        RouterSession caller = call.caller;
        if (caller.isUnderPressure()
                && call.callerState.calls().isOpen(call)
                && !caller.admitResult(call.callee.resultFlowControl(caller), payload)) {
            fail(call, WampError.UNAVAILABLE, SLOW);
        } else {
            complete(call, response.create(payload));
        }
    }

    /** Sends the final response unless the call is already closed. */
    static void complete(PendingCall call, ToClient response) {
        RouterSession caller = call.caller;
        if (!call.callerState.calls().close(call)) {
            return;
        }
        cleanUp(call);
        if (!caller.send(response)) {
            caller.send(error(call, WampError.PAYLOAD_SIZE_EXCEEDED, TOO_LARGE));
        }
    }

    /** Releases the resources of a closed call. */
    static void cleanUp(PendingCall call) {
        call.callerState.calls().cleanUp(call);
        call.caller.counters().callsClosed.increment();
        if (call.timeout != null) {
            call.timeout.stop();
        }
    }

    /** Completes the call with a cancellation error. */
    static void cancel(PendingCall call) {
        complete(call, error(call, WampError.CANCELED, "the call was canceled"));
    }

    /** Fails the call with a router error. */
    static void fail(PendingCall call, Uri error, String text) {
        call.caller.counters().rejected(error);
        complete(call, error(call, error, text));
    }

    /** Returns an undeliverable call to the caller's node, which may retry it on another node. */
    static void returnToOrigin(PendingCall call, Payload payload, Uri error, String text) {
        if (call.callerState.calls().close(call)) {
            cleanUp(call);
            returnToOrigin(call.caller, call.request, payload, error, text);
        }
    }

    /**
     * Returns a call together with the error to report if rerouting fails. Sends only the error if
     * the call is too large to return.
     */
    static void returnToOrigin(
            RouterSession remoteCaller, long request, Payload payload, Uri error, String text) {
        remoteCaller.counters().callsUndeliverable.increment();
        Dict reason = Dict.of(Map.of("error", error.toString(), "message", text));
        if (!remoteCaller.send(new Message.Invocation(request, request, reason, payload))) {
            remoteCaller.send(error(request, error, text));
        }
    }

    private static Message.Error error(PendingCall call, Uri error, String text) {
        return error(call.request, error, text);
    }

    private static Message.Error error(long request, Uri error, String text) {
        return new Message.Error(
                Message.CALL, request, Dict.EMPTY, error, Payload.of(ErrorText.truncate(text)));
    }

    /** Fails the call with a router error and interrupts the callee. */
    static void abort(PendingCall call, Uri error, String text) {
        fail(call, error, text);
        InvocationDispatcher.cancel(call, CancelMode.KILL_NO_WAIT, error);
    }

    /** Sends a progressive result if the call is still open. */
    static void progress(PendingCall call, Result result) {
        RouterSession caller = call.caller;
        if (!call.callerState.calls().isOpen(call)) {
            return;
        }
        call.isPinned = true;
        FlowControlled callee = call.callee.resultFlowControl(caller);
        if (caller.isOverloaded(callee, result.payload())) {
            abort(call, WampError.UNAVAILABLE, SLOW);
        } else if (!caller.send(result)) {
            abort(call, WampError.PAYLOAD_SIZE_EXCEEDED, TOO_LARGE);
        } else {
            caller.applyBackPressure(call.request, callee);
            if (call.timeout != null) {
                call.timeout.restart();
            }
        }
    }
}
