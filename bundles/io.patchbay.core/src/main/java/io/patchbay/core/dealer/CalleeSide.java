package io.patchbay.core.dealer;

import io.patchbay.core.session.ClientRole;
import io.patchbay.core.session.OutboundQueue.Kind;
import io.patchbay.core.session.Passthru;
import io.patchbay.core.session.RequestValidator;
import io.patchbay.core.session.RouterSession;
import io.patchbay.core.session.SessionMemory;
import io.patchbay.spi.realm.Feature;
import io.patchbay.spi.traffic.TraceStep;
import io.patchbay.support.memory.MemoryAccount;
import io.patchbay.support.memory.MemoryBudget.Use;
import io.patchbay.wamp.Dict;
import io.patchbay.wamp.Message;
import io.patchbay.wamp.Message.Result;
import io.patchbay.wamp.Message.Yield;
import io.patchbay.wamp.Payload;
import io.patchbay.wamp.Uri;
import io.patchbay.wamp.WampError;

import java.util.Map;

/**
 * The half of the call state machine that runs on the callee's event loop: sending INVOCATION and
 * INTERRUPT, and handling YIELD and ERROR. It hands off to {@link CallerSide}.
 */
final class CalleeSide {
    private static final Dict PROGRESS = Dict.of("progress", true);
    private static final String OVERLOADED = "the callee is overloaded";
    private static final String TOO_LARGE = "the call exceeds the callee's maximum message size";

    /**
     * A smaller response is not refused, so that a realm without free memory remains manageable.
     */
    private static final int MAX_UNCHARGED_RESPONSE_BYTES = 8 * 1024;

    private CalleeSide() {}

    /** Sends the INVOCATION, or returns the call if the callee has left or is overloaded. */
    static void invoke(PendingCall call, Callee callee, Payload payload) {
        RouterSession session = callee.session();
        PendingInvocations invocations = callee.state().invocations();
        if (!callee.isRegistered()) {
            returnForRerouting(
                    call, callee, payload, WampError.NO_SUCH_PROCEDURE, CallerSide.CALLEE_LEFT);
        } else if (!offer(call, session, payload) || !invocations.admitAnother()) {
            session.counters().invocationsRejected.increment();
            session.countDrop();
            returnForRerouting(call, callee, payload, WampError.UNAVAILABLE, OVERLOADED);
        } else if (send(call, callee, invocations.nextId(), call.options.progress(), payload)) {
            call.invocation = invocations.nextId();
            invocations.add(call);
            call.trace.step(TraceStep.Kind.ROUTED, session, "", payload);
        } else {
            callee.onCallEnded();
            fail(call, callee, WampError.PAYLOAD_SIZE_EXCEEDED, TOO_LARGE);
        }
    }

    private static boolean offer(PendingCall call, RouterSession callee, Payload payload) {
        return !callee.queue().offer(Kind.INVOCATION, payload.length(), call.caller).isRefused();
    }

    private static boolean send(
            PendingCall call, Callee callee, long id, boolean progress, Payload payload) {
        Dict details = progress ? call.details.with("progress", true) : call.details;
        return callee.send(call, id, details, payload);
    }

    /** Returns an undeliverable call to the caller side. */
    static void returnForRerouting(
            PendingCall call, Callee failedCallee, Payload payload, Uri error, String text) {
        failedCallee.onCallEnded();
        failedCallee.onCallRejected();
        call.trace.step(TraceStep.Kind.DROPPED, failedCallee.session(), text, Payload.EMPTY);
        call.caller.handOff(
                failedCallee.session(),
                payload.length(),
                () -> CallerSide.reroute(call, failedCallee, payload, error, text));
    }

    /** Sends a further chunk of a progressive call. */
    static void sendContinuation(
            PendingCall call, Callee callee, boolean progress, Payload payload) {
        if (!isInvoked(call, callee)) {
            return;
        }
        if (!offer(call, callee.session(), payload)) {
            callee.session().counters().invocationsRejected.increment();
            abort(call, callee, WampError.UNAVAILABLE, OVERLOADED);
        } else if (!send(call, callee, call.invocation, progress, payload)) {
            abort(call, callee, WampError.PAYLOAD_SIZE_EXCEEDED, TOO_LARGE);
        }
    }

    private static boolean isInvoked(PendingCall call, Callee callee) {
        return callee.state().invocations().contains(call);
    }

    /** Interrupts the callee and fails the call. */
    private static void abort(PendingCall call, Callee callee, Uri error, String text) {
        interrupt(call, callee, CancelMode.KILL_NO_WAIT, error);
        fail(call, callee, error, text);
    }

    /** Fails the call with a router error. */
    static void fail(PendingCall call, Callee callee, Uri error, String text) {
        call.caller.handOff(callee.session(), 0, () -> CallerSide.fail(call, error, text));
    }

    /** Fails a call whose callee's session has ended. */
    static void onCalleeEnded(PendingCall call) {
        call.callee.onCallEnded();
        fail(call, call.callee, WampError.CANCELED, CallerSide.CALLEE_LEFT);
    }

    /** Forwards a final or progressive result to the caller. */
    static void onYield(DealerSession state, Yield message) {
        RouterSession callee = state.session();
        Dict details = message.options().custom();
        if (Passthru.check(callee, ClientRole.CALLEE, details, message.payload())
                && !acceptPassthruOrFail(state, message)) {
            return;
        }
        if (CallOptions.isProgress(message.options())) {
            progress(state, message, details);
            return;
        }
        PendingCall call = state.invocations().complete(message.request());
        if (call != null) {
            call.callee.onCallEnded();
            ResponseFactory result = payload -> new Result(call.request, details, payload);
            respond(call, callee, message.payload(), result);
        }
    }

    /**
     * Fails the call and returns {@code false} if the caller does not support payload passthru
     * mode.
     */
    private static boolean acceptPassthruOrFail(DealerSession state, Yield message) {
        RouterSession callee = state.session();
        PendingCall call = state.invocations().findForProgress(message.request());
        if (call == null
                || call.caller.supports(ClientRole.CALLER, Feature.PAYLOAD_PASSTHRU_MODE)) {
            return true;
        }
        String text = "the caller does not support payload passthru mode";
        RequestValidator.of(callee, message).reject(WampError.FEATURE_NOT_SUPPORTED, text);
        interrupt(call, call.callee, CancelMode.SKIP, WampError.FEATURE_NOT_SUPPORTED);
        fail(call, call.callee, WampError.FEATURE_NOT_SUPPORTED, text);
        return false;
    }

    private static void progress(DealerSession state, Yield message, Dict custom) {
        RouterSession callee = state.session();
        PendingCall call = state.invocations().findForProgress(message.request());
        if (call == null) {
            callee.counters().resultsDropped.increment(); // the call has already ended
            return;
        }
        if (call.receivesProgress) {
            Dict details = custom.isEmpty() ? PROGRESS : custom.with("progress", true);
            boolean isSameLoop = call.caller.loopState() == callee.loopState();
            Payload payload = isSameLoop ? message.payload() : message.payload().detach();
            var result = new Result(call.request, details, payload);
            call.caller.handOff(callee, payload.length(), () -> CallerSide.progress(call, result));
        } else {
            callee.counters().resultsDropped.increment();
        }
    }

    /** Handles a callee's ERROR response to an invocation. */
    static void onError(DealerSession state, Message.Error message) {
        RouterSession callee = state.session();
        PendingCall call = state.invocations().complete(message.request());
        if (call == null) {
            return;
        }
        call.callee.onCallEnded();
        Uri error = message.error();
        if (error.equals(WampError.UNAVAILABLE) && call.callee.supportsReroute()) {
            Callee decliner = call.callee;
            call.caller.handOff(callee, 0, () -> CallerSide.decline(call, decliner));
        } else if (error.isValid(callee.policy().uriRule())) {
            Dict details = message.details();
            ResponseFactory response =
                    payload ->
                            new Message.Error(Message.CALL, call.request, details, error, payload);
            respond(call, callee, message.payload(), response);
        } else {
            String text = "the callee failed with '" + error + "', which is not a valid URI";
            fail(call, call.callee, WampError.INVALID_URI, text);
        }
    }

    /** Builds the response from a payload that is safe to use on the caller's event loop. */
    interface ResponseFactory {
        Message.ToClient create(Payload payload);
    }

    /** Forwards the final response to the caller. */
    private static void respond(
            PendingCall call, RouterSession callee, Payload payload, ResponseFactory factory) {
        if (call.caller.loopState() == callee.loopState()) {
            CallerSide.forward(call, factory, payload);
        } else if (payload.format() == null) {
            respondWithDecoded(call, callee, payload, factory);
        } else {
            Payload detached = payload.detach();
            call.caller.handOff(
                    callee, detached.length(), () -> CallerSide.forward(call, factory, detached));
        }
    }

    /**
     * Charges the response of an in-process callee to the caller until it is encoded. Back-pressure
     * does not bound these responses, because such a callee cannot be paused.
     */
    private static void respondWithDecoded(
            PendingCall call, RouterSession callee, Payload payload, ResponseFactory factory) {
        long bytes = payload.heapSize();
        MemoryAccount account = call.caller.memory().account();
        if (bytes <= MAX_UNCHARGED_RESPONSE_BYTES) {
            call.caller.handOff(callee, 0, () -> CallerSide.forward(call, factory, payload));
        } else if (account.tryReserve(bytes, Use.TRAFFIC)) {
            call.caller.handOff(
                    callee,
                    0,
                    () -> {
                        account.adjust(-bytes);
                        CallerSide.forward(call, factory, payload);
                    });
        } else {
            fail(call, call.callee, WampError.UNAVAILABLE, SessionMemory.EXHAUSTED);
        }
    }

    /** Cancels the invocation, if it is still pending. */
    static void interrupt(PendingCall call, Callee callee, CancelMode mode, Uri reason) {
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
            callee.interrupt(
                    call, Dict.of(Map.of("mode", mode.wireName(), "reason", reason.toString())));
            callee.state().invocations().onInterruptSent();
        }
    }
}
