package io.patchbay.api.permission;

import io.patchbay.api.transport.ConnectionInfo;
import io.patchbay.wamp.Dict;
import io.patchbay.wamp.MatchPolicy;
import io.patchbay.wamp.Uri;

import org.jspecify.annotations.Nullable;

/**
 * A request to be checked by a dynamic authorizer.
 *
 * @param uri the procedure, topic or pattern
 * @param options the options of the WAMP message
 * @param session the ID of the requesting session, or 0 if there is none
 * @param connection that session's connection, or {@code null} if there is none
 */
public record AuthorizationRequest(
        Action action,
        Uri uri,
        MatchPolicy match,
        Dict options,
        long session,
        @Nullable ConnectionInfo connection) {

    /** Returns whether this request is for the given action and URI or pattern. */
    public boolean isFor(Action otherAction, Uri otherUri, MatchPolicy otherMatch) {
        return action == otherAction && match == otherMatch && uri.equals(otherUri);
    }
}
