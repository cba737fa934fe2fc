package io.patchbay.core.session;

import io.patchbay.api.session.Identity;
import io.patchbay.api.transport.ConnectionInfo;
import io.patchbay.wamp.Dict;
import io.patchbay.wamp.Ids;

/**
 * The client of a new session.
 *
 * @param id the session ID
 * @param attributes session details in addition to the identity and connection
 */
public record ClientInfo(
        long id,
        Identity identity,
        ConnectionInfo connection,
        ClientFeatures features,
        Dict attributes) {

    /** Describes a client with a random session ID and no attributes. */
    public static ClientInfo of(
            Identity identity, ConnectionInfo connection, ClientFeatures features) {
        return new ClientInfo(Ids.random(), identity, connection, features, Dict.EMPTY);
    }

    /** Describes a router component that acts under the given session ID. */
    public static ClientInfo inProcess(long id, Identity identity, ConnectionInfo connection) {
        return new ClientInfo(id, identity, connection, ClientFeatures.LOCAL, Dict.EMPTY);
    }
}
