package io.patchbay.core.meta;

import io.patchbay.core.session.RequestValidator;
import io.patchbay.core.session.RouterSession;
import io.patchbay.wamp.Message;

/** A procedure implemented by the router. */
interface MetaProcedure {
    /**
     * Handles a call on the caller's event loop. The response may be sent asynchronously.
     *
     * @throws MetaCallException if the call is invalid
     */
    void handle(MetaCall call);

    /** Handles a CALL message, and responds with ERROR if the call is invalid. */
    default void invoke(RouterSession caller, Message.Call message) {
        try {
            handle(new MetaCall(caller, message));
        } catch (MetaCallException e) {
            RequestValidator.of(caller, message).reject(e.error, String.valueOf(e.getMessage()));
        }
    }
}
