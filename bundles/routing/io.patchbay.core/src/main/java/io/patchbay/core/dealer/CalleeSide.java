package io.patchbay.core.dealer;

import io.patchbay.core.runtime.HandOffMemory;
import io.patchbay.core.session.ClientRole;
import io.patchbay.core.session.OutboundQueue.Kind;
import io.patchbay.core.session.Passthru;
import io.patchbay.core.session.RequestValidator;
import io.patchbay.core.session.RouterSession;
import io.patchbay.core.session.SendFailure;
import io.patchbay.spi.realm.Feature;
import io.patchbay.spi.traffic.TraceStep;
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
            session.countDrops(1);
            returnForRerouting(call, callee, payload, WampError.UNAVAILABLE, OVERLOADED);
        } else if (send(call, callee, invocations.nextId(), call.options.progress(), payload)) {
            call.invocation = invocations.nextId();
            invocations.add(call);
            call.trace.step(TraceStep.Kind.ROUTED, session, "", payload);
        } else {
            var failure = SendFailure.of(session, TOO_LARGE);
            callee.onCallEnded();
            fail(call, callee, failure.error(), failure.text());
        }
    }

    private static boolean offer(PendingCall call, RouterSession callee, Payload payload) {
        var invocation = new Message.Invocation(0, 0, call.details, payload);
        return !callee.queue().offer(Kind.INVOCATION, invocation, call.caller).isRefused();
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
        Payload detached = payload.detach();
        Runnable reroute = () -> CallerSide.reroute(call, failedCallee, detached, error, text);
        if (!call.caller.tryHandOff(failedCallee.session(), call.with(detached), reroute)) {
            fail(call, failedCallee, error, text);
        }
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
            var failure = SendFailure.of(callee.session(), TOO_LARGE);
            abort(call, callee, failure.error(), failure.text());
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
        call.caller.handOff(callee.session(), call, () -> CallerSide.fail(call, error, text));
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
            respond(call, callee, new Result(call.request, details, message.payload()));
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
            boolean isInline = call.caller.loopState().runsInline(callee);
            Payload payload = isInline ? message.payload() : message.payload().detach();
            var result = new Result(call.request, details, payload);
            if (!call.caller.tryHandOff(
                    callee, call.with(result), () -> CallerSide.progress(call, result))) {
                abort(call, call.callee, WampError.UNAVAILABLE, HandOffMemory.EXHAUSTED);
            }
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
            call.caller.handOff(callee, call, () -> CallerSide.decline(call, decliner));
        } else if (error.toString().length() > Uri.MAX_LENGTH) {
            fail(
                    call,
                    call.callee,
                    WampError.INVALID_URI,
                    "the callee failed with a URI of more than " + Uri.MAX_LENGTH + " characters");
        } else if (error.isValid(callee.policy().uriRule())) {
            respond(
                    call,
                    callee,
                    new Message.Error(
                            Message.CALL,
                            call.request,
                            CallErrors.forwardedDetails(callee, message),
                            error,
                            message.payload()));
        } else {
            String text = "the callee failed with '" + error + "', which is not a valid URI";
            fail(call, call.callee, WampError.INVALID_URI, text);
        }
    }

    /** See {@link Dealer#refuseResponse}. */
    static void refuseResponse(
            DealerSession state, long invocation, boolean isProgress, Uri error, String text) {
        PendingInvocations invocations = state.invocations();
        PendingCall call =
                isProgress
                        ? invocations.findForProgress(invocation)
                        : invocations.complete(invocation);
        if (call == null) {
            state.session().counters().resultsDropped.increment();
        } else if (isProgress) {
            abort(call, call.callee, error, text);
        } else {
            call.callee.onCallEnded();
            fail(call, call.callee, error, text);
        }
    }

    /** Forwards the final RESULT or ERROR to the caller. */
    private static void respond(PendingCall call, RouterSession callee, Message response) {
        if (call.caller.loopState().runsInline(callee)) {
            CallerSide.forward(call, response);
            return;
        }
        Message detached = response.detach();
        if (!call.caller.tryHandOff(
                callee, call.with(detached), () -> CallerSide.forward(call, detached))) {
            fail(call, call.callee, WampError.UNAVAILABLE, HandOffMemory.EXHAUSTED);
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
