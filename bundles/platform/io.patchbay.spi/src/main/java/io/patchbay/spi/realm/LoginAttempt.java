package io.patchbay.spi.realm;

import io.patchbay.api.auth.Principal;
import io.patchbay.api.session.Identity;
import io.patchbay.api.session.Session;
import io.patchbay.wamp.Dict;

import org.osgi.annotation.versioning.ProviderType;

import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.Supplier;

/**
 * The state of one client's attempt to join a realm. Confined to the client's event loop; no method
 * blocks.
 */
@ProviderType
public interface LoginAttempt {
    /**
     * Runs a step of the selected method under login throttling. The step counts as a failure while
     * it runs, so it may have to wait for concurrent ones. It remains one if it yields {@link
     * io.patchbay.api.auth.AuthOutcome.Rejected} or {@link LoginRejectedException}, even if the
     * client has left.
     *
     * @param loop the client's event loop, on which the step starts
     * @return the result of the step, on any thread; fails with {@link LoginRejectedException},
     *     without running the step, if the client is throttled
     */
    <T> CompletionStage<T> throttle(
            String method, Executor loop, Supplier<CompletionStage<T>> step);

    /** Cancels a step that waits in {@link #throttle}, because the handshake has ended. */
    default void cancel() {}

    /**
     * Returns whether any client may use the method on this connection. The result does not depend
     * on the claimed user, whose sources are checked with its credentials.
     */
    boolean allowsMethod(String method);

    /**
     * Selects a method, independently of the claimed user. The stage may complete on any thread.
     *
     * @param methods at least one allowed method, in the client's order of preference
     * @param details {@code HELLO.Details}
     */
    default CompletionStage<String> selectMethod(List<String> methods, Dict details) {
        return CompletableFuture.completedStage(methods.getFirst());
    }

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

    /**
     * Like {@link #principal}, for the renewal of an open session. The principal verifies tokens on
     * a bounded pool, and {@link #confirmJoin} announces no login.
     */
    CompletionStage<Principal> renewalPrincipal(String method, long session, Dict details);

    /**
     * Decides whether a session may continue with a new credential. The caller applies an admitted
     * identity, which never has more rights than the current one, and then calls {@link
     * #confirmJoin}.
     *
     * @param authenticated the identity that the method established from the new credential
     * @param now the current time, in seconds since the epoch
     * @return never a redirection. The message of a rejection is only for the log
     */
    JoinDecision authorizeRenewal(Session session, Identity authenticated, long now);

    /**
     * Returns the most likely reason why authentication with the method failed. It reveals whether
     * the user exists, so it is only for the log and must not be sent to the client.
     */
    default String failureReason(String method) {
        return "invalid credentials";
    }
}
