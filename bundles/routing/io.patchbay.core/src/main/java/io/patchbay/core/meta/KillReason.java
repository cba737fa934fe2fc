package io.patchbay.core.meta;

import static io.patchbay.core.meta.MetaCallException.invalidArgument;

import io.patchbay.core.session.RouterSession;
import io.patchbay.wamp.Dict;
import io.patchbay.wamp.Uri;
import io.patchbay.wamp.WampError;

/**
 * The GOODBYE reason and details for a killed session, from the keyword arguments {@code reason}
 * and {@code message}.
 */
record KillReason(Uri reason, Dict details) {
    static final int MAX_MESSAGE_LENGTH = 1000;

    static KillReason of(MetaCall call) {
        return new KillReason(reason(call), details(call));
    }

    private static Uri reason(MetaCall call) {
        Object value = call.get("reason");
        if (value == null) {
            return WampError.KILLED;
        }
        if (value instanceof String text
                && text.length() <= Uri.MAX_LENGTH
                && Uri.of(text).isValid(call.caller().policy().uriRule())) {
            return Uri.of(text);
        }
        throw invalidArgument(WampError.INVALID_URI, "reason", value, "a URI");
    }

    private static Dict details(MetaCall call) {
        String message = call.string("message", MAX_MESSAGE_LENGTH);
        return message == null ? Dict.EMPTY : Dict.of("message", message);
    }

    void kill(RouterSession session) {
        session.kill(reason, details);
    }
}
