package io.patchbay.cluster.link;

import io.patchbay.api.metrics.MetricSource.Sink;
import io.patchbay.cluster.config.LinkSettings;
import io.patchbay.cluster.handshake.HandshakeRejectedException;
import io.patchbay.cluster.handshake.HandshakeRequest;
import io.patchbay.cluster.link.LinkPaths.Indirect;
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
final class IndirectPaths {
    /** The entry that marks a control message as a path probe. */
    static final String PROBE = "probe";

    private static final Logger LOG = LoggerFactory.getLogger(IndirectPaths.class);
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

    IndirectPaths(ClusterLinkManager links, LinkSettings settings) {
        this.links = links;
        this.settings = settings;
        this.timeout = settings.heartbeatInterval().plus(settings.heartbeatTimeout());
    }

    /** Checks the indirect path of a link without a direct connection, or searches for one. */
    void maintain(NodeLink link, boolean needsPath) {
        LinkPaths paths = link.paths;
        Indirect indirect = paths.indirect();
        if (indirect != null && paths.indirectTimeout.hasPassed()) {
            drop(link, indirect.path().connection());
            indirect = null;
        }
        if (indirect != null) {
            if (paths.nextProbe.renewIfPassed(settings.heartbeatInterval())) {
                indirect.path().send(probe(REQUEST));
            }
        } else if (needsPath && paths.nextProbe.renewIfPassed(SEARCH_INTERVAL)) {
            List<NetworkPath> neighbors = new ArrayList<>(links.directPaths());
            Collections.shuffle(neighbors);
            for (NetworkPath via :
                    neighbors.subList(0, Math.min(SEARCH_FANOUT, neighbors.size()))) {
                NetworkPath.indirect(via.connection(), link.name()).send(probe(REQUEST));
            }
        }
    }

    /** Drops the link's indirect path if it uses the connection, and returns whether it did. */
    boolean drop(NodeLink link, LinkConnection connection) {
        Indirect indirect = link.paths.indirect();
        if (indirect == null || indirect.path().connection() != connection) {
            return false;
        }
        LOG.info("Cluster: node {} no longer forwards to node {}", indirect.node(), link.name());
        link.paths.setIndirect(null);
        link.paths.nextProbe.set(Duration.ZERO);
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
                if (previous != null && !remote.node().equals(previous.peer())) {
                    drop(previous, connection); // the third node is connected to a new process
                }
                NodeLink link = links.admit(remote);
                NetworkPath path = NetworkPath.indirect(connection, source);
                if (message.get(PROBE).equals(REQUEST)) {
                    path.send(probe("reply"));
                }
                use(link, new Indirect(via.name(), path));
                links.onStatus(link, message);
                links.reconcile(link);
            } catch (HandshakeRejectedException e) {
                LOG.debug("Cluster: ignoring a path probe of node {}: {}", source, e.getMessage());
            }
        }
    }

    private void use(NodeLink link, Indirect candidate) {
        NetworkPath direct = link.paths.direct();
        if (direct != null) {
            direct.connection().ping(); // the remote node may have lost this connection
        } else if (link.paths.indirect() == null) {
            LOG.info(
                    "Cluster: no direct connection to node {}; using an indirect path through node {}",
                    link.name(),
                    candidate.node());
            link.paths.setIndirect(candidate);
        }
        onForwardedFrame(link, candidate.path().connection());
    }

    /** Records that the link's indirect path works if the frame came through it. Thread-safe. */
    void onForwardedFrame(NodeLink link, LinkConnection connection) {
        Indirect indirect = link.paths.indirect();
        if (indirect != null && indirect.path().connection() == connection) {
            link.paths.indirectTimeout.set(timeout);
        }
    }

    /** Forwards a frame from one neighbor to another. Thread-safe. */
    void forward(NodeLink source, LinkConnection from, String target, ByteBuffer frame) {
        NodeLink link = links.find(target);
        NetworkPath path = link == null ? null : link.paths.direct();
        if (path == null) {
            byte[] failure = NetworkPath.envelope(FrameType.FORWARD_FAILED, target);
            from.send(failure, failure.length, failure, 0, 0);
            return;
        }
        byte[] header = NetworkPath.envelope(FrameType.FORWARDED, source.name());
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
        String name = "patchbay_cluster_indirect_frames_total";
        String help =
                "Frames that other nodes sent to each other through this node:"
                        + " `forwarded`, or `dropped` because of congestion and then retransmitted";
        sink.counter(name, help, forwarded.doubleValue(), "result", "forwarded");
        sink.counter(name, help, dropped.doubleValue(), "result", "dropped");
    }
}
