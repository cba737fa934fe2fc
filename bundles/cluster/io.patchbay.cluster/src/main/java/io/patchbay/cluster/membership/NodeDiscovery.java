package io.patchbay.cluster.membership;

import io.patchbay.api.transport.EventLoopExecutor;
import io.patchbay.cluster.config.SeedList;
import io.patchbay.cluster.handshake.HandshakeRejectedException;
import io.patchbay.cluster.handshake.HandshakeRejectedException.Reason;
import io.patchbay.cluster.link.ClusterLinkManager;
import io.patchbay.cluster.link.NodeLink;
import io.patchbay.support.concurrent.Threads;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.time.Duration;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;

/**
 * Periodically dials the seeds and the last known addresses of unconnected nodes. Retries
 * indefinitely, so that any network partition heals. Thread-safe.
 */
final class NodeDiscovery {
    private static final Logger LOG = LoggerFactory.getLogger(NodeDiscovery.class);
    private static final Duration DISCOVERY_INTERVAL = Duration.ofSeconds(1);
    private static final Duration CONNECTED_INTERVAL = Duration.ofSeconds(5);

    private static final int STATUS_ROUNDS = 12;

    private final ClusterLinkManager links;
    private volatile SeedList seeds;
    private final EventLoopExecutor loop;
    private final Consumer<String> onNameConflict;
    private final Set<String> selfAddresses = ConcurrentHashMap.newKeySet();
    private final Set<String> loggedWarnings = ConcurrentHashMap.newKeySet();
    private int rounds;
    private volatile boolean closed;

    /**
     * @param onNameConflict called with the rejection message whenever a peer reports another node
     *     with this node's name
     */
    NodeDiscovery(
            ClusterLinkManager links,
            SeedList seeds,
            EventLoopExecutor loop,
            Consumer<String> onNameConflict) {
        this.links = links;
        this.seeds = seeds;
        this.loop = loop;
        this.onNameConflict = onNameConflict;
    }

    void start() {
        loop.execute(this::poll);
    }

    /** Replaces the seeds and dials them immediately. */
    void updateSeeds(SeedList newSeeds) {
        seeds = newSeeds;
        loop.execute(this::startProbe);
    }

    void close() {
        closed = true;
    }

    private void poll() {
        if (closed) {
            return;
        }
        boolean linked = links.all().stream().anyMatch(NodeLink::isConnected);
        loop.schedule(this::poll, linked ? CONNECTED_INTERVAL : DISCOVERY_INTERVAL);
        // A forwarded status can arrive after a newer one, and a stale vote blocks bootstrap.
        if (++rounds % STATUS_ROUNDS == 0 || links.isBootstrapping()) {
            links.broadcastStatus();
        }
        startProbe();
    }

    private void startProbe() {
        if (seeds.entries().isEmpty() && links.expected().isEmpty()) {
            links.seedsResolved(Map.of());
        } else if (!closed) {
            // A DNS lookup would block the carrier of a virtual thread.
            Threads.start("patchbay-cluster-find", this::probeAll);
        }
    }

    private void probeAll() {
        Map<String, List<String>> hosts = seeds.addresses(this::logSeedError);
        links.seedsResolved(hosts);
        var seedAddresses = new LinkedHashSet<String>();
        hosts.values().forEach(seedAddresses::addAll);
        selfAddresses.retainAll(seedAddresses);
        for (NodeLink link : links.expected()) {
            if (link.isConnected()) {
                seedAddresses.remove(link.address());
            } else if (!seedAddresses.contains(link.address())) {
                probe(link.address(), link.name());
            }
        }
        seedAddresses.removeAll(selfAddresses);
        seedAddresses.removeIf(links::isSeedConnected);
        seedAddresses.forEach(address -> probe(address, ""));
    }

    private void probe(String address, String node) {
        links.probe(address, node, rejection -> onRejected(address, rejection));
    }

    private void logSeedError(String error) {
        if (loggedWarnings.add(error)) {
            LOG.warn("Cluster: seed lookup failed: {}; will retry", error);
        }
    }

    private void onRejected(String address, HandshakeRejectedException rejection) {
        if (rejection.reason() == Reason.SELF) {
            selfAddresses.add(address);
        } else if (rejection.reason() == Reason.NAME_TAKEN) {
            onNameConflict.accept(String.valueOf(rejection.getMessage()));
        } else if (rejection.reason() != Reason.NOT_NOW
                && loggedWarnings.add(address + rejection.getMessage())) {
            LOG.warn(
                    "Cluster: failed to connect to {}: {}; will retry",
                    address,
                    rejection.getMessage());
        }
    }
}
