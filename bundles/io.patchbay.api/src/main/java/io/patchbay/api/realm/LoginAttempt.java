package io.patchbay.api.realm;

import io.patchbay.api.auth.CredentialType;
import io.patchbay.api.auth.Principal;
import io.patchbay.api.session.Identity;
import io.patchbay.wamp.Dict;

import org.osgi.annotation.versioning.ProviderType;

import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletionStage;

/**
 * The state of one client's attempt to join a realm. Confined to the client's event loop; no method
 * blocks.
 */
@ProviderType
public interface LoginAttempt {
    /**
     * Returns why the client must not use the selected method now, or empty if authentication may
     * proceed. Called before each step of the method.
     */
    Optional<JoinDecision.Rejected> rejection(String method);

    /** Returns whether the client may use the given authentication method. */
    boolean allowsMethod(String method);

    /** Returns whether the claimed user has the credentials that a method requires. */
    boolean hasCredentials(String method, Set<CredentialType> required);

    /** Returns whether the method can identify a client whose HELLO has no {@code authid}. */
    default boolean resolvesAuthid(String method) {
        return false;
    }

    /**
     * Resolves the claimed user, or a dummy principal if there is no such user. If a dynamic
     * authenticator is called, the stage may complete on any thread, and may fail with {@link
     * LoginRejectedException}.
     *
     * @param method the authentication method
     * @param session the session ID that the client will have
     * @param details {@code HELLO.Details}
     * @param isRealmRequested whether HELLO named the realm, rather than leaving the choice to the
     *     router
     */
    CompletionStage<Principal> principal(
            String method, long session, Dict details, boolean isRealmRequested);

    /** Resolves the claimed user of a client whose HELLO named the realm. */
    default CompletionStage<Principal> principal(String method, long session, Dict details) {
        return principal(method, session, details, true);
    }

    /**
     * Decides whether an authenticated client may join.
     *
     * @param authenticated the identity established by the authentication method
     * @param details {@code HELLO.Details}
     */
    JoinDecision authorizeJoin(Identity authenticated, Dict details);

    /**
     * Checks for a concurrent revocation. Called after the session has joined and become visible to
     * session termination.
     *
     * @param admitted the identity admitted by {@link #authorizeJoin}
     * @return {@code false} if the credentials were invalidated during the login and the session
     *     must end
     */
    boolean confirmJoin(Identity admitted);

    /** Records that the client failed to authenticate with the method. */
    void recordFailure(String method);

    /**
     * Returns the most likely reason why authentication with the method failed. It reveals whether
     * the user exists, so it is only for the log and must not be sent to the client.
     */
    default String failureReason(String method) {
        return "invalid credentials";
    }
}
