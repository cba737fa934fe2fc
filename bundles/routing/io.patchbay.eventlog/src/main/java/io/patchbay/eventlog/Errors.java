package io.patchbay.eventlog;

import io.patchbay.api.session.WampException;
import io.patchbay.wamp.Payload;
import io.patchbay.wamp.Uri;
import io.patchbay.wamp.WampError;

/** Creates the errors that readers receive. */
final class Errors {
    private Errors() {}

    static WampException of(Uri error, String text) {
        return new WampException(error, Payload.of(text));
    }

    static WampException unavailable(String text) {
        return of(WampError.UNAVAILABLE, text);
    }

    static WampException noMemory() {
        return unavailable("memory limit reached: the session has no room for the events");
    }
}
