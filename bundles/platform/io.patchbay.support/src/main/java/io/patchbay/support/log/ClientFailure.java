package io.patchbay.support.log;

import io.patchbay.api.listener.ListenerRegistration;
import io.patchbay.api.session.Session;
import io.patchbay.api.transport.ConnectionInfo;
import io.patchbay.wamp.Uri;

import org.jspecify.annotations.Nullable;

import java.net.SocketAddress;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * A reason why a client could not connect, log in or act, or why it left. Unlike log lines, these
 * reports are not rate-limited; the node's listener keeps the recent ones for operators.
 *
 * @param realm an existing realm, or {@code null} if none is known
 * @param session the session ID, or 0 if there is no session
 * @param fields {@code address}, {@code transport} and {@code reason}, and where known {@code
 *     authid}, {@code authmethod}, {@code permission} and {@code uri}. A peer controls the values
 * @param explanation supplies a better reason that is too slow to compute on an event loop
 */
public record ClientFailure(
        Kind kind,
        @Nullable Uri realm,
        long session,
        Map<String, String> fields,
        @Nullable Supplier<String> explanation) {
    /** The name of the field that has the reason. */
    public static final String REASON = "reason";

    /** The name of the field that marks a login whose credentials were not checked. */
    public static final String THROTTLED = "throttled";

    private static final AtomicReference<@Nullable Consumer<ClientFailure>> LISTENER =
            new AtomicReference<>();

    /** The stage at which a client failed. */
    public enum Kind {
        /** The connection was refused or closed before HELLO. */
        CONNECTION,
        LOGIN,
        DENIAL,
        /** The router ended the session, or its connection was lost. */
        DISCONNECT,
        /** The client ended the session with GOODBYE. */
        GOODBYE
    }

    /** Replaces the listener, which must be thread-safe and must neither block nor throw. */
    public static ListenerRegistration listen(Consumer<ClientFailure> listener) {
        LISTENER.set(listener);
        return () -> LISTENER.compareAndSet(listener, null);
    }

    /** Describes a connection that failed before HELLO. */
    public static ClientFailure ofConnection(SocketAddress peer, String transport, String reason) {
        return new ClientFailure(Kind.CONNECTION, null, 0, fields(peer, transport, reason), null);
    }

    /**
     * Describes a login that did not lead to a session.
     *
     * @param authid the claimed identity, or {@code null} if the client named none
     */
    public static ClientFailure ofLogin(
            @Nullable Uri realm,
            @Nullable String authid,
            String method,
            ConnectionInfo connection,
            String reason) {
        Map<String, String> fields = fields(connection.remote(), connection.transport(), reason);
        fields.put("authmethod", method);
        if (authid != null) {
            fields.put("authid", authid);
        }
        return new ClientFailure(Kind.LOGIN, realm, 0, fields, null);
    }

    /** Describes a denied request. */
    static ClientFailure ofDenial(
            Session session,
            String permission,
            Uri uri,
            String reason,
            @Nullable Supplier<String> explanation) {
        Map<String, String> fields = fields(session, reason);
        fields.put("permission", permission);
        fields.put("uri", uri.toString());
        return new ClientFailure(Kind.DENIAL, session.realm(), session.id(), fields, explanation);
    }

    /** Describes the end of a session. */
    public static ClientFailure ofEnd(Kind kind, Session session, String reason) {
        return new ClientFailure(
                kind, session.realm(), session.id(), fields(session, reason), null);
    }

    private static Map<String, String> fields(Session session, String reason) {
        ConnectionInfo connection = session.connection();
        Map<String, String> fields = fields(connection.remote(), connection.transport(), reason);
        fields.put("authid", session.identity().authid());
        return fields;
    }

    private static Map<String, String> fields(SocketAddress peer, String transport, String reason) {
        var fields = new HashMap<String, String>();
        fields.put("address", LogFields.address(peer));
        fields.put("transport", transport);
        fields.put(REASON, reason);
        return fields;
    }

    /** Returns a copy that has the field {@link #THROTTLED}. */
    ClientFailure asThrottled() {
        var marked = new HashMap<>(fields);
        marked.put(THROTTLED, "true");
        return new ClientFailure(kind, realm, session, marked, explanation);
    }

    /** Passes this failure to the listener, if there is one. */
    public void report() {
        Consumer<ClientFailure> listener = LISTENER.get();
        if (listener != null) {
            listener.accept(this);
        }
    }
}
