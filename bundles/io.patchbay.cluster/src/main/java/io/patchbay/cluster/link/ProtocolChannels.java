package io.patchbay.cluster.link;

import io.patchbay.api.cluster.ClusterProtocol;
import io.patchbay.api.transport.ConnectionHandler;
import io.patchbay.cluster.config.LinkSettings;
import io.patchbay.cluster.handshake.HandshakeRejectedException;
import io.patchbay.cluster.handshake.HandshakeRejectedException.Reason;
import io.patchbay.cluster.handshake.HandshakeRequest;
import io.patchbay.cluster.handshake.NodeDialer;
import io.patchbay.cluster.link.NodeLink.ChannelKey;
import io.patchbay.cluster.wire.LinkConnection;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.util.Map;
import java.util.TreeMap;
import java.util.function.Supplier;

/**
 * Opens and reopens the channels of each {@link ClusterProtocol} that both nodes of a link support.
 * The node whose name sorts first dials. Guarded by the {@link ClusterLinkManager} lock, which is
 * not held when a channel is passed to its protocol.
 */
final class ProtocolChannels {
    private static final Logger LOG = LoggerFactory.getLogger(ProtocolChannels.class);

    private final ClusterLinkManager links;
    private final NodeDialer dialer;
    private final Map<String, ClusterProtocol> protocols = new TreeMap<>();

    ProtocolChannels(ClusterLinkManager links, NodeDialer dialer) {
        this.links = links;
        this.dialer = dialer;
    }

    void add(ClusterProtocol protocol) {
        protocols.put(protocol.name(), protocol);
    }

    /** Removes a protocol and returns whether it was registered. */
    boolean remove(ClusterProtocol protocol) {
        return protocols.remove(protocol.name(), protocol);
    }

    /** Returns the comma-separated protocol names. */
    String names() {
        return String.join(",", protocols.keySet());
    }

    /** Accepts a channel opened by the remote node. */
    Supplier<ConnectionHandler> accept(
            @Nullable NodeLink link, HandshakeRequest request, LinkConnection connection)
            throws HandshakeRejectedException {
        ClusterProtocol protocol = protocols.get(request.protocol());
        var key = new ChannelKey(request.protocol(), request.index());
        if (link == null
                || !request.node().equals(link.node())
                || protocol == null
                || request.index() >= protocol.channels()
                || link.hasChannel(key)) {
            throw Reason.NOT_NOW.exception("the requested channel is not available");
        }
        register(link, key, connection);
        return () -> protocol.open(connection, request.node(), key.index());
    }

    /** Opens the missing channels of a link if this node is the dialing side. */
    void openMissing(NodeLink link) {
        if (link.node() == null || !links.isDialingSide(link)) {
            return;
        }
        for (ClusterProtocol protocol : protocols.values()) {
            for (int i = 0; link.offers(protocol) && i < protocol.channels(); i++) {
                var key = new ChannelKey(protocol.name(), i);
                if (link.reserve(key)) {
                    dial(link, protocol, key);
                }
            }
        }
    }

    private void dial(NodeLink link, ClusterProtocol protocol, ChannelKey key) {
        dialer.connect(
                link.address(),
                links.handshakeRequest(key.protocol(), key.index()),
                (remote, connection) -> {
                    synchronized (links) {
                        requireStillNeeded(link, protocol, remote);
                        links.checkIdentity(link.name(), remote.address(), remote.claim());
                        register(link, key, connection);
                    }
                    return protocol.open(connection, remote.node(), key.index());
                },
                rejection -> onDialFailed(link, key, rejection));
    }

    private void requireStillNeeded(NodeLink link, ClusterProtocol protocol, HandshakeRequest peer)
            throws HandshakeRejectedException {
        if (!peer.node().equals(link.node()) || protocols.get(protocol.name()) != protocol) {
            throw Reason.NOT_NOW.exception("the channel is no longer needed");
        }
    }

    private void onDialFailed(NodeLink link, ChannelKey key, HandshakeRejectedException rejection) {
        synchronized (links) {
            LOG.debug(
                    "Cluster: failed to open {} to node {}; retrying", key, link.name(), rejection);
            link.release(key);
            links.scheduleRetry(() -> openMissing(link), 2);
        }
    }

    private void register(NodeLink link, ChannelKey key, LinkConnection connection) {
        connection.establish(link.traffic(), LinkSettings.CHANNEL_HEARTBEAT_FACTOR);
        link.addChannel(key, connection);
        connection.channel().closeFuture().addListener(future -> onClosed(link, key, connection));
    }

    private void onClosed(NodeLink link, ChannelKey key, LinkConnection connection) {
        synchronized (links) {
            link.removeChannel(key, connection);
            links.scheduleRetry(() -> openMissing(link), 1);
        }
    }
}
