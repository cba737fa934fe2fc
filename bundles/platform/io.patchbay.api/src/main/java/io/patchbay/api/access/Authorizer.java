package io.patchbay.api.access;

import io.patchbay.api.permission.Action;
import io.patchbay.api.session.Session;
import io.patchbay.wamp.MatchPolicy;
import io.patchbay.wamp.Uri;

import org.osgi.annotation.versioning.ConsumerType;

/**
 * An authorization check in addition to the grants of a realm, registered as an OSGi service. An
 * action is allowed only if the grants and all authorizers allow it.
 *
 * <p>While a deployed bundle that imports this package provides no authorizer, the node refuses
 * requests.
 */
@ConsumerType
public interface Authorizer {
    /**
     * Decides whether a session may perform an action. Called for every message on the session's
     * event loop, and on any thread for an operator's permission check, whose session has the ID 0;
     * must not block.
     *
     * @param uri the procedure, topic or pattern
     * @param match the match policy; unless it is exact, the action applies to every URI that the
     *     pattern matches
     */
    Decision authorize(Session session, Action action, Uri uri, MatchPolicy match);

    /**
     * Returns why {@link #authorize} has just refused an action, or an empty string. The text is
     * shown to operators and to the administrators of the session's realm, but not to the client.
     * Must not block.
     */
    default String explain(Session session, Action action, Uri uri, MatchPolicy match) {
        return "";
    }
}
