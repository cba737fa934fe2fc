package io.patchbay.core.dealer;

import io.patchbay.api.intercept.MessageKind;
import io.patchbay.core.session.Interception;
import io.patchbay.wamp.Dict;
import io.patchbay.wamp.Message;
import io.patchbay.wamp.Message.Result;
import io.patchbay.wamp.Payload;
import io.patchbay.wamp.Uri;

import org.jspecify.annotations.Nullable;

/**
 * Intercepts the messages of a pending call, on the caller's event loop. Each method returns the
 * message or payload to pass on, or ends the call and returns {@code null}.
 */
final class CallInterception {
    private CallInterception() {}

    static @Nullable Payload continuation(PendingCall call, Payload payload) {
        Interception interception = Interception.of(call.caller, MessageKind.CALL, call.procedure);
        if (interception == null) {
            return payload;
        }
        Dict options = call.options.custom().with("progress", call.expectsMore);
        return passOrEnd(call, interception.run(options, payload, null, true, call.trace), true);
    }

    /**
     * @param isProgress whether the callee is still working on the call
     */
    static @Nullable Result result(PendingCall call, Result result, boolean isProgress) {
        Interception interception =
                Interception.of(call.caller, MessageKind.RESULT, call.procedure);
        if (interception == null) {
            return result;
        }
        Dict details = result.details();
        Payload payload =
                passOrEnd(
                        call,
                        interception.run(details, result.payload(), null, false, call.trace),
                        isProgress);
        return payload == null ? null : new Result(result.request(), details, payload);
    }

    static Message.@Nullable Error error(PendingCall call, Message.Error error) {
        Interception interception = Interception.of(call.caller, MessageKind.ERROR, call.procedure);
        if (interception == null) {
            return error;
        }
        Dict details = error.details();
        Uri uri = error.error();
        Payload payload =
                passOrEnd(
                        call,
                        interception.run(details, error.payload(), uri, false, call.trace),
                        false);
        return payload == null
                ? null
                : new Message.Error(Message.CALL, error.request(), details, uri, payload);
    }

    private static @Nullable Payload passOrEnd(
            PendingCall call, Interception.Outcome outcome, boolean isRunning) {
        return switch (outcome) {
            case Interception.Passed(Payload payload) -> payload;
            case Interception.Rejected rejected -> {
                CallerSide.failIntercepted(call, rejected, isRunning);
                yield null;
            }
        };
    }
}
