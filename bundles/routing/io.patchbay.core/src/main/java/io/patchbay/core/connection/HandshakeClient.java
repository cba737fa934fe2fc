package io.patchbay.core.connection;

import io.patchbay.api.session.Identity;
import io.patchbay.api.transport.ConnectionInfo;
import io.patchbay.api.transport.EventLoopExecutor;
import io.patchbay.core.quota.SessionQuota;
import io.patchbay.core.realm.Realm;
import io.patchbay.core.session.ClientInfo;
import io.patchbay.wamp.HeapSized;
import io.patchbay.wamp.Message;
import io.patchbay.wamp.Uri;
import io.patchbay.wamp.WampError;

/**
 * The callbacks through which a {@link Handshake} drives a joining client. Confined to the client's
 * event loop.
 */
public interface HandshakeClient {
    EventLoopExecutor loop();

    ConnectionInfo info();

    /** Returns whether the given handshake is still the active one. */
    boolean isEstablishing(Handshake handshake);

    /** Sends a CHALLENGE. The response must be passed to {@link Handshake#authenticate}. */
    void challenge(Message.Challenge challenge);

    /**
     * Creates the session and adds it to the realm, without notifying the client yet.
     *
     * @param quota the session's quota, which is closed when the session ends
     */
    void admit(Realm realm, ClientInfo client, SessionQuota quota);

    /** Returns whether a router component decides how many sessions the client has. */
    default boolean isInProcess() {
        return false;
    }

    /** Returns false if the client only needs its identity. */
    default boolean needsSession() {
        return true;
    }

    /** Completes the handshake of a client that needs no session. */
    default void authenticated(Identity identity) {}

    /** Completes the handshake with WELCOME. */
    void welcome();

    /** Rejects the client. A network client gets ABORT unless the reason is temporary. */
    void abort(Uri reason, String text);

    /**
     * Rejects the client with a dynamic authenticator's error. By default the error is withheld,
     * because in-process clients translate only standard errors, for example into HTTP status 401.
     */
    default void abortWithApplicationError(Uri reason, String text) {
        abort(WampError.AUTHENTICATION_FAILED, "authentication failed");
    }

    /** Ends the handshake after an unexpected exception in the router. */
    void onInternalError(Throwable cause);

    /** Charges data that the handshake holds, or aborts it and returns {@code false}. */
    default boolean reserveMemory(HeapSized data) {
        return true;
    }

    /** See {@link io.patchbay.api.transport.Connection#retainMemory}. */
    default Runnable retainMemory() {
        return () -> {};
    }
}
