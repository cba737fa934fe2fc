package io.patchbay.core.dealer;

import io.patchbay.core.session.RouterSession;
import io.patchbay.core.session.Sender;
import io.patchbay.core.session.Wording;
import io.patchbay.wamp.Dict;
import io.patchbay.wamp.Message;
import io.patchbay.wamp.Message.Result;
import io.patchbay.wamp.Message.ToClient;
import io.patchbay.wamp.Payload;
import io.patchbay.wamp.Uri;
import io.patchbay.wamp.WampError;

import java.util.Map;

/** What a caller gets for its call: parts of the result, and one final answer. Caller's loop. */
final class Answers {
    private static final String TOO_LARGE = "the result is larger than this session accepts";
    private static final String SLOW = "the caller does not keep up with the results";

    private Answers() {}

    /** Forwards the callee's final answer, or fails the call if the caller's queue is full. */
    static void forward(PendingCall call, Delivery.Answer answer, Payload payload) {
        RouterSession caller = call.caller;
        if (caller.isUnderPressure()
                && caller.calls().isOpen(call)
                && !caller.admitResult(call.callee.answering(caller), payload)) {
            fail(call, WampError.UNAVAILABLE, SLOW);
        } else {
            conclude(call, answer.with(payload));
        }
    }

    /** Gives the call its final answer, unless it has it already. */
    static void conclude(PendingCall call, ToClient answer) {
        RouterSession caller = call.caller;
        if (!caller.calls().close(call)) {
            return;
        }
        forget(call);
        if (!caller.send(answer)) {
            caller.send(error(call, WampError.PAYLOAD_SIZE_EXCEEDED, TOO_LARGE));
        }
    }

    /** Whatever is kept for a call that is closed goes. */
    static void forget(PendingCall call) {
        call.caller.calls().forget(call);
        call.caller.counters().callsClosed.increment();
        if (call.timeout != null) {
            call.timeout.stop();
        }
    }

    /** Ends the call because its caller has canceled it. */
    static void cancel(PendingCall call) {
        conclude(call, error(call, WampError.CANCELED, "the call was canceled"));
    }

    /** Ends the call with an error of the router. */
    static void fail(PendingCall call, Uri error, String text) {
        call.caller.counters().refused(error);
        conclude(call, error(call, error, text));
    }

    /**
     * Gives a call that nobody has taken back to the node from which it came: there may be callees
     * on others.
     */
    static void giveBack(PendingCall call, Payload payload, Uri error, String text) {
        if (call.caller.calls().close(call)) {
            forget(call);
            giveBack(call.caller, call.request, payload, error, text);
        }
    }

    /**
     * A call goes back, with what its caller is told if nobody else takes it; just that if the call
     * is too large for the way back.
     */
    static void giveBack(
            RouterSession guest, long request, Payload payload, Uri error, String text) {
        guest.counters().callsReturned.increment();
        Dict reason = Dict.of(Map.of("error", error.toString(), "message", text));
        if (!guest.send(new Message.Invocation(request, request, reason, payload))) {
            guest.send(error(request, error, text));
        }
    }

    private static Message.Error error(PendingCall call, Uri error, String text) {
        return error(call.request, error, text);
    }

    private static Message.Error error(long request, Uri error, String text) {
        return new Message.Error(
                Message.CALL, request, Dict.EMPTY, error, Payload.of(Wording.of(text)));
    }

    /** Ends the call with an error of the router, and its invocation with an interrupt. */
    static void giveUp(PendingCall call, Uri error, String text) {
        fail(call, error, text);
        Delivery.cancel(call, CancelMode.KILL_NO_WAIT, error);
    }

    /** Brings a part of the result, if the call is still open. */
    static void progress(PendingCall call, Result part) {
        RouterSession caller = call.caller;
        if (!caller.calls().isOpen(call)) {
            return;
        }
        call.isBound = true;
        Sender callee = call.callee.answering(caller);
        if (caller.isOverloaded(callee, part.payload())) {
            giveUp(call, WampError.UNAVAILABLE, SLOW);
        } else if (!caller.send(part)) {
            giveUp(call, WampError.PAYLOAD_SIZE_EXCEEDED, TOO_LARGE);
        } else {
            caller.applyBackPressure(call.request, callee);
            if (call.timeout != null) {
                call.timeout.restart();
            }
        }
    }
}
