package io.patchbay.api.permission;

import io.patchbay.wamp.MatchPolicy;
import io.patchbay.wamp.Uri;

import org.jspecify.annotations.Nullable;
import org.osgi.annotation.versioning.ProviderType;

import java.util.concurrent.CompletionStage;

/**
 * The effective permissions of a session. They are checked for every message, from any thread, so
 * implementations are lock-free.
 */
@ProviderType
public interface SessionPermissions {
    /** The result of {@link #trustLevel} if the realm assigns no trust level. */
    int NO_TRUST_LEVEL = -1;

    /** Returns whether the action is allowed on every URI that the given URI or pattern matches. */
    boolean isAllowed(Action action, Uri uri, MatchPolicy match);

    /**
     * Returns the trust level of the session's calls or publications to a URI, where 0 is the
     * lowest, or {@link #NO_TRUST_LEVEL}. Specification: Advanced Profile, "Call Trust Levels" and
     * "Publication Trust Levels".
     */
    default int trustLevel(Uri uri) {
        return NO_TRUST_LEVEL;
    }

    /**
     * Returns whether authorization may require an asynchronous call to an external authorizer. The
     * result does not change for this instance.
     */
    default boolean requiresAsyncCheck() {
        return false;
    }

    /**
     * Fetches the decision that {@link #isAllowed} needs. Once the stage completes, normally or
     * exceptionally, the decision is available for a limited time. Called before each call,
     * publication, subscription and registration, but only if {@link #requiresAsyncCheck} is {@code
     * true}.
     *
     * @return the pending check, or {@code null} if none is needed
     */
    default @Nullable CompletionStage<?> prepare(Action action, Uri uri, MatchPolicy match) {
        return null;
    }

    /**
     * Returns {@code false} once the data from which these permissions were derived has changed.
     * The caller must then obtain a new instance.
     */
    boolean isCurrent();

    /**
     * Returns whether the session's authid now names a different account than the one that
     * authenticated. The router closes such a session.
     */
    default boolean isAccountReplaced() {
        return false;
    }
}
