package io.patchbay.api.auth;

import io.patchbay.api.transport.ConnectionInfo;
import io.patchbay.wamp.Uri;

import org.osgi.annotation.versioning.ConsumerType;

import java.util.Set;

/**
 * A WAMP authentication method. Register it as an OSGi service with the {@link #NAME} property,
 * preferably through {@link WampAuthMethod}. A realm offers the method if its configuration lists
 * that name.
 *
 * <p>One instance serves all clients and must be thread-safe. Every method is called on an event
 * loop and must not block: run I/O and password hashing on another executor, and return the result
 * through the stages of the {@link AuthExchange}.
 */
@ConsumerType
public interface AuthMethod {
    /**
     * The service property that holds the method name used in {@code HELLO.Details.authmethods}.
     */
    String NAME = "wamp.auth.method";

    /**
     * Returns the credentials that the exchange checks. If there are any, HELLO needs an {@code
     * authid} unless a dynamic authenticator supplies it.
     */
    default Set<CredentialType> requiredCredentials() {
        return Set.of();
    }

    /** Returns whether this method can be used for the given realm and connection. */
    default boolean supports(Uri realm, ConnectionInfo connection) {
        return true;
    }

    /**
     * Creates the authentication exchange for one client. Called on the client's event loop; must
     * not block.
     *
     * @throws io.patchbay.wamp.InvalidOptionException if the HELLO details are invalid; the message
     *     is sent to the client
     */
    AuthExchange begin(AuthRequest request);

    /**
     * Creates the exchange that verifies the argument of {@code wamp.session.renew}, for a session
     * whose identity has an {@linkplain io.patchbay.api.session.Authentication#unbound expiry}. The
     * exchange must yield exactly one challenge, to which the router responds with the new
     * credential; otherwise the renewal is refused. The router checks that the accepted identity,
     * including its {@code authextra}, is that of the session. Called on the client's event loop;
     * must not block.
     *
     * @param request its details have only the {@code authid} and {@code authextra} of HELLO
     */
    default AuthExchange beginRenewal(AuthRequest request) {
        return begin(request);
    }
}
