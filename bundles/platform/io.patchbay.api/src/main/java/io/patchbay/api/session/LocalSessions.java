package io.patchbay.api.session;

import io.patchbay.api.listener.ListenerRegistration;
import io.patchbay.api.transport.ConnectionInfo;
import io.patchbay.api.transport.EventLoopExecutor;
import io.patchbay.wamp.Dict;
import io.patchbay.wamp.Uri;

import org.osgi.annotation.versioning.ConsumerType;
import org.osgi.annotation.versioning.ProviderType;

import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletionStage;

/** An OSGi service of the core that opens in-process sessions. Thread-safe. */
@ProviderType
public interface LocalSessions {
    /**
     * A key in the {@code hello} of {@link #join}. If it is {@code true}, the session belongs to
     * one client, not to a pool. It counts toward the session quota of its user, and may be closed
     * when memory is exhausted.
     */
    String DEDICATED = "x_dedicated";

    /**
     * Opens a session with the given identity, or returns empty if the realm does not exist. No
     * credentials are checked. The role {@link Identity#TRUSTED} needs no grants. Use {@link
     * #watch} to open the session whenever the realm becomes available.
     */
    Optional<LocalSession> open(Uri realm, Identity identity);

    /**
     * Opens a session for a client that does not use a WAMP transport, such as an HTTP client. The
     * client is authenticated, throttled and counted like any other.
     *
     * @param hello {@code HELLO.Details} without roles, containing the claimed identity and the
     *     authentication methods
     * @param signature the response to a challenge; a second challenge fails the login
     * @param connection the client's connection
     * @param loop the event loop for the session, or empty to use one that serves no connections
     * @return the session; on ABORT the stage fails with a {@link WampException} that has the
     *     reason as its URI and the message as its argument. The reason of every temporary failure,
     *     including a shutdown and a timeout, is {@code wamp.error.unavailable} or {@link
     *     WampException#QUOTA_EXCEEDED}. The client should then keep its credentials. So should a
     *     client that is throttled after failed logins, for which the reason is {@code
     *     bondy.error.too_many_requests}
     */
    CompletionStage<LocalSession> join(
            Uri realm,
            Dict hello,
            String signature,
            ConnectionInfo connection,
            Optional<EventLoopExecutor> loop);

    /**
     * Authenticates a client like {@link #join}, but keeps no session. This suits protocols that
     * repeat the credentials in every request. The router uses no quota for it, and publishes no
     * login event.
     *
     * @return the identity that a session would have; fails like {@link #join}
     */
    default CompletionStage<Identity> authenticate(
            Uri realm,
            Dict hello,
            String signature,
            ConnectionInfo connection,
            Optional<EventLoopExecutor> loop) {
        return join(realm, hello, signature, connection, loop)
                .thenApply(
                        session -> {
                            session.close();
                            return session.identity();
                        });
    }

    /**
     * Reports credentials that the caller has refused without a {@link #join} to the log and to
     * {@code patchbay failures}. Does not block.
     *
     * @param reason may quote the client, because it is shortened and sanitized; must not contain
     *     secrets
     */
    void reportFailedLogin(Uri realm, String method, ConnectionInfo connection, String reason);

    /**
     * Returns whether this node serves the clients of a realm. It does not while it starts or
     * stops, nor while it is isolated from its cluster or catching up, because it may have missed a
     * revocation. {@link #join} checks this itself; code that issues credentials without a session
     * must ask.
     */
    boolean isServing(Uri realm);

    /**
     * Returns the number that distinguishes a realm from deleted realms with the same URI, or empty
     * if the realm does not exist. It is the same on all nodes. Does not block.
     */
    OptionalLong generation(Uri realm);

    /** Returns the session of any client by ID, or empty if it is not in the realm. */
    Optional<Session> find(Uri realm, long id);

    /**
     * Adds a listener, which is notified immediately of all joinable realms and then of every
     * change.
     */
    ListenerRegistration watch(RealmListener listener);

    /** A listener for realm availability. Called by one thread at a time; must not block. */
    @ConsumerType
    interface RealmListener {
        /** Called when a realm starts accepting sessions. */
        void opened(Uri realm);

        /** Called when a realm is removed, which closes its sessions. */
        void closed(Uri realm);
    }
}
