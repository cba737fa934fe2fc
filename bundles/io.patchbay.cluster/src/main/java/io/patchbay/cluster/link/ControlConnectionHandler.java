package io.patchbay.cluster.link;

import io.patchbay.api.transport.ConnectionHandler;
import io.patchbay.cluster.handshake.HandshakeRejectedException;
import io.patchbay.cluster.wire.ControlMessage;
import io.patchbay.cluster.wire.LinkConnection;
import io.patchbay.wamp.Uri;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;

/**
 * Handles status and SWIM messages on the control connection of a link. Confined to the
 * connection's event loop.
 */
record ControlConnectionHandler(ClusterLinkManager links, NodeLink link, LinkConnection connection)
        implements ConnectionHandler {
    private static final Logger LOG = LoggerFactory.getLogger(ControlConnectionHandler.class);

    @Override
    public void receive(byte[] data, int offset, int length) {
        try {
            if (length > 0 && data[offset] == ControlMessage.SWIM_MARKER) {
                links.swim().receive(data, offset + 1, length - 1);
            } else {
                links.onControlMessage(link, ControlMessage.decode(data, offset, length));
            }
        } catch (IOException | HandshakeRejectedException e) {
            LOG.warn(
                    "Cluster: invalid control message from node {}: {}; closing the connection",
                    link.name(),
                    e.toString());
            connection.abort();
        }
    }

    @Override
    public void onProtocolViolation(String message) {
        connection.abort();
    }

    @Override
    public void drained() {}

    @Override
    public void shutDown(Uri reason) {
        connection.abort();
    }

    @Override
    public void closed() {
        links.onLinkDown(link, connection);
    }
}
