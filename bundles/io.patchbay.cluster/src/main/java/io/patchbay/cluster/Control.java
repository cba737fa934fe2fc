package io.patchbay.cluster;

import io.patchbay.api.transport.Peer;
import io.patchbay.wamp.Uri;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;

/** Takes what the other node says on the control connection of a link. On its loop. */
final class Control implements Peer {
    private static final Logger LOG = LoggerFactory.getLogger(Control.class);

    private final Links links;
    private final Link link;
    private final LinkConnection connection;

    Control(Links links, Link link, LinkConnection connection) {
        this.links = links;
        this.link = link;
        this.connection = connection;
    }

    @Override
    public void receive(byte[] data, int offset, int length) {
        try {
            if (length > 0 && data[offset] == Words.NONE) {
                links.swim().receive(data, offset + 1, length - 1);
            } else {
                links.heard(link, Words.decode(data, offset, length));
            }
        } catch (IOException | Refused e) {
            LOG.warn("Cluster: {} is cut off: {}", link.name(), e.toString());
            connection.abort();
        }
    }

    @Override
    public void violated(String what) {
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
        links.down(link, connection);
    }
}
