package io.patchbay.eventlog;

import io.patchbay.api.session.WampException;
import io.patchbay.wamp.Payload;
import io.patchbay.wamp.Uri;
import io.patchbay.wamp.ValueFormatter;
import io.patchbay.wamp.WampError;

import org.jspecify.annotations.Nullable;

/** Creates the errors that readers receive. */
final class Errors {
    /** Events are lost. Has the keyword arguments {@code position} and {@code oldest}. */
    static final Uri GAP = Uri.of("wamp.error.history_gap");

    private Errors() {}

    static WampException of(Uri error, String text) {
        return new WampException(error, Payload.of(text));
    }

    static WampException unavailable(String text) {
        return of(WampError.UNAVAILABLE, text);
    }

    static WampException invalidArgument(String name, @Nullable Object value, String expected) {
        String text = "argument '" + name + "' is " + ValueFormatter.format(value, 40);
        return of(WampError.INVALID_ARGUMENT, text + ", expected " + expected);
    }

    static WampException catchingUp() {
        return unavailable("the event history is catching up with other nodes");
    }

    static WampException noMemory() {
        return unavailable("memory limit reached: the session has no room for the events");
    }
}
