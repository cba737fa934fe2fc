package io.patchbay.cluster.link;

import io.patchbay.api.transport.ConnectionHandler;
import io.patchbay.cluster.wire.LinkConnection;
import io.patchbay.wamp.Uri;

/** The behavior that the handlers of shared and dedicated connections have in common. */
interface EstablishedConnectionHandler extends ConnectionHandler {
    LinkConnection connection();

    @Override
    default void onProtocolViolation(String message) {
        connection().abort();
    }

    @Override
    default void drained() {}

    @Override
    default void shutDown(Uri reason) {
        connection().abort();
    }
}
