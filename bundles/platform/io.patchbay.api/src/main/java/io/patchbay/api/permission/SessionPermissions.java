package io.patchbay.api.permission;

import io.patchbay.wamp.MatchPolicy;
import io.patchbay.wamp.Uri;

import org.jspecify.annotations.Nullable;
import org.osgi.annotation.versioning.ProviderType;

import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/**
 * The effective permissions of a session. They are checked for every message, from any thread, so
 * implementations are lock-free.
 */
@ProviderType
public interface SessionPermissions {
    /**
     * Returns whether the action is allowed on every URI that the given URI or pattern matches.
     * Returns {@code false} if that depends on a dynamic authorizer; see {@link #askAuthorizer}.
     */
    boolean isAllowed(Action action, Uri uri, MatchPolicy match);

    /** Like {@link #isAllowed}, but considers only the grants and ignores dynamic authorizers. */
    default boolean isGranted(Action action, Uri uri, MatchPolicy match) {
        return isAllowed(action, uri, match);
    }

    /**
     * Returns a sentence for operators that names the grant which decides {@link #isGranted}, or
     * the nearest one that does not match, and any dynamic authorizers. It considers all grants of
     * the realm, so do not call it on an event loop or show it to the client.
     */
    default String explain(Action action, Uri uri, MatchPolicy match) {
        return isGranted(action, uri, match) ? "the grants allow it" : "no grant allows it";
    }

    /**
     * Returns the groups that the given roles name, ignoring case, and all groups that those belong
     * to. The names are in lower case. Roles that are not groups of the realm are omitted.
     */
    default Set<String> groupsOf(List<String> roles) {
        return Set.of();
    }

    /**
     * Returns whether authorization may require an asynchronous call to an external authorizer. The
     * result does not change for this instance.
     */
    default boolean requiresAsyncCheck() {
        return false;
    }

    /**
     * Asks the dynamic authorizers. Their decision applies to this request only. The future never
     * fails, and may complete on any thread.
     *
     * @return the decision, or {@code null} if {@link #isAllowed} is conclusive
     */
    default @Nullable CompletableFuture<AuthorizerDecision> askAuthorizer(
            AuthorizationRequest request) {
        return null;
    }

    /** Checks a request against the grants and any dynamic authorizers. The stage never fails. */
    default CompletionStage<Boolean> check(AuthorizationRequest request) {
        CompletableFuture<AuthorizerDecision> decision = askAuthorizer(request);
        return decision == null
                ? CompletableFuture.completedStage(
                        isAllowed(request.action(), request.uri(), request.match()))
                : decision.thenApply(AuthorizerDecision::isAllowed);
    }

    /**
     * Returns {@code false} once the data from which these permissions were derived has changed.
     * The caller must then obtain a new instance.
     */
    boolean isCurrent();
}
