package io.patchbay.core.dealer;

import io.patchbay.core.session.RouterSession;
import io.patchbay.wamp.Message;
import io.patchbay.wamp.Uri;

/** Procedures that the router implements itself. They take precedence over registrations. */
public interface BuiltInProcedures {
    /** Returns false for a built-in procedure that is authorized by its arguments instead. */
    boolean requiresCallGrant(Uri procedure);

    /**
     * Handles an authorized call if it targets a built-in procedure. Runs on the caller's event
     * loop.
     *
     * @return whether the call was handled
     */
    boolean tryHandle(RouterSession caller, Message.Call message);

    /**
     * Cancels the call if a built-in procedure is still waiting. Runs on the caller's event loop.
     */
    void cancel(RouterSession caller, long request);
}
