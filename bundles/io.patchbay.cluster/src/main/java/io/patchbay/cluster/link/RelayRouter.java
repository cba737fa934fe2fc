package io.patchbay.cluster.link;

import io.patchbay.api.metrics.MetricSource.Sink;
import io.patchbay.cluster.config.LinkSettings;
import io.patchbay.cluster.handshake.HandshakeRejectedException;
import io.patchbay.cluster.handshake.HandshakeRequest;
import io.patchbay.cluster.link.LinkPaths.Relay;
import io.patchbay.cluster.wire.ControlMessage;
import io.patchbay.cluster.wire.FrameType;
import io.patchbay.cluster.wire.LinkConnection;
import io.patchbay.cluster.wire.NetworkPath;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.atomic.LongAdder;

/**
 * Connects two nodes through a third while they have no direct connection. A node sends probes
 * through its neighbors and uses the first one that delivers a reply. Frames are forwarded over one
 * hop only. Guarded by the {@link ClusterLinkManager} lock unless noted otherwise.
 */
final class RelayRouter {
    /** The entry that marks a control message as a relay probe. */
    static final String PROBE = "probe";

    private static final Logger LOG = LoggerFactory.getLogger(RelayRouter.class);
    private static final String REQUEST = "request";
    private static final Duration SEARCH_INTERVAL = Duration.ofMillis(200);
    private static final int SEARCH_FANOUT = 3;

    /** Frames for a connection with more pending bytes are dropped; channels retransmit them. */
    private static final int MAX_PENDING_BYTES = 4 << 20;

    private final ClusterLinkManager links;
    private final LinkSettings settings;
    private final Duration timeout;
    private final LongAdder forwarded = new LongAdder();
    private final LongAdder dropped = new LongAdder();

    RelayRouter(ClusterLinkManager links, LinkSettings settings) {
        this.links = links;
        this.settings = settings;
        this.timeout = settings.heartbeatInterval().plus(settings.heartbeatTimeout());
    }

    /** Checks the relay of a link without a direct connection, or searches for one. */
    void maintain(NodeLink link, boolean needsPath) {
        LinkPaths paths = link.paths;
        Relay relay = paths.relay();
        if (relay != null && paths.relayTimeout.hasPassed()) {
            drop(link, relay.path().connection());
            relay = null;
        }
        if (relay != null) {
            if (paths.nextRelayProbe.renewIfPassed(settings.heartbeatInterval())) {
                relay.path().send(probe(REQUEST));
            }
        } else if (needsPath && paths.nextRelayProbe.renewIfPassed(SEARCH_INTERVAL)) {
            List<NetworkPath> neighbors = new ArrayList<>(links.directPaths());
            Collections.shuffle(neighbors);
            for (NetworkPath via :
                    neighbors.subList(0, Math.min(SEARCH_FANOUT, neighbors.size()))) {
                NetworkPath.relayed(via.connection(), link.name()).send(probe(REQUEST));
            }
        }
    }

    /** Stops relaying the link's traffic over the connection, and returns whether it did. */
    boolean drop(NodeLink link, LinkConnection connection) {
        Relay relay = link.paths.relay();
        if (relay == null || relay.path().connection() != connection) {
            return false;
        }
        LOG.info("Cluster: node {} no longer relays to node {}", relay.node(), link.name());
        link.paths.setRelay(null);
        link.paths.nextRelayProbe.set(Duration.ZERO);
        return true;
    }

    private ControlMessage probe(String kind) {
        return links.self().describeNode().withAll(links.status()).with(PROBE, kind);
    }

    /** Handles a probe or its reply, which the node {@code via} has forwarded. Thread-safe. */
    void onProbe(NodeLink via, LinkConnection connection, String source, ControlMessage message) {
        synchronized (links) {
            try {
                HandshakeRequest remote = HandshakeRequest.parse(message);
                if (!remote.node().name().equals(source)) {
                    return;
                }
                NodeLink previous = links.find(source);
                if (previous != null && !remote.node().equals(previous.peer)) {
                    drop(previous, connection); // the relay is connected to a new process
                }
                NodeLink link = links.admit(remote);
                NetworkPath path = NetworkPath.relayed(connection, source);
                if (message.get(PROBE).equals(REQUEST)) {
                    path.send(probe("reply"));
                }
                use(link, new Relay(via.name(), path));
                links.onStatus(link, message);
                links.reconcile(link);
            } catch (HandshakeRejectedException e) {
                LOG.debug("Cluster: ignoring a relay probe of node {}: {}", source, e.getMessage());
            }
        }
    }

    private void use(NodeLink link, Relay candidate) {
        NetworkPath direct = link.paths.direct();
        if (direct != null) {
            direct.connection().ping(); // the remote node may have lost this connection
        } else if (link.paths.relay() == null) {
            LOG.info(
                    "Cluster: no direct connection to node {}; relaying through node {}",
                    link.name(),
                    candidate.node());
            link.paths.setRelay(candidate);
        }
        onRelayedFrame(link, candidate.path().connection());
    }

    /** Records that the link's relay works if the frame came through it. Thread-safe. */
    void onRelayedFrame(NodeLink link, LinkConnection connection) {
        Relay relay = link.paths.relay();
        if (relay != null && relay.path().connection() == connection) {
            link.paths.relayTimeout.set(timeout);
        }
    }

    /** Forwards a frame from one neighbor to another. Thread-safe. */
    void forward(NodeLink source, LinkConnection from, String target, ByteBuffer frame) {
        NodeLink link = links.find(target);
        NetworkPath path = link == null ? null : link.paths.direct();
        if (path == null) {
            byte[] failure = NetworkPath.envelope(FrameType.RELAY_FAILED, target);
            from.send(failure, failure.length, failure, 0, 0);
            return;
        }
        byte[] header = NetworkPath.envelope(FrameType.RELAYED, source.name());
        var body = new byte[frame.remaining()];
        frame.get(body);
        LinkConnection to = path.connection();
        to.loop()
                .execute(
                        () -> {
                            if (to.pendingBytes() > MAX_PENDING_BYTES) {
                                dropped.increment();
                            } else {
                                forwarded.increment();
                                to.send(header, header.length, body, 0, body.length);
                                to.expectReply();
                            }
                        });
    }

    /** Thread-safe. */
    void collect(Sink sink) {
        String name = "patchbay_cluster_relay_frames_total";
        String help =
                "Frames that other nodes sent to each other through this node:"
                        + " `forwarded`, or `dropped` because of congestion and then retransmitted";
        sink.counter(name, help, forwarded.doubleValue(), "result", "forwarded");
        sink.counter(name, help, dropped.doubleValue(), "result", "dropped");
    }
}
