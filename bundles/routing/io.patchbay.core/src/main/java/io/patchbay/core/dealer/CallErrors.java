package io.patchbay.core.dealer;

import io.patchbay.core.runtime.ErrorTextLimit;
import io.patchbay.core.session.RouterSession;
import io.patchbay.wamp.Dict;
import io.patchbay.wamp.Message;
import io.patchbay.wamp.Payload;
import io.patchbay.wamp.Uri;
import io.patchbay.wamp.WampError;

/**
 * Marks the errors of calls for which the router has found no callee, so that a caller can safely
 * repeat them. The error URI does not prove that: a callee may pass it on from a nested call.
 */
public final class CallErrors {
    private static final String NO_CALLEE_KEY = "x_no_callee";

    /** The details of the router's own {@link WampError#NO_SUCH_PROCEDURE}. */
    static final Dict NO_CALLEE = Dict.of(NO_CALLEE_KEY, true);

    private CallErrors() {}

    /** Returns an error that the router itself raises for a call. */
    public static Message.Error of(long request, Uri error, String text) {
        Dict details = error.equals(WampError.NO_SUCH_PROCEDURE) ? NO_CALLEE : Dict.EMPTY;
        Payload payload = Payload.of(ErrorTextLimit.truncate(text));
        return new Message.Error(Message.CALL, request, details, error, payload);
    }

    /**
     * Returns the details of a callee's error without the mark. Another node may set it, and has
     * already removed it from the errors of its own callees.
     */
    static Dict forwardedDetails(RouterSession callee, Message.Error error) {
        boolean isPeer = callee.output().peerNode() != null;
        return isPeer ? error.details() : error.details().without(NO_CALLEE_KEY);
    }
}
