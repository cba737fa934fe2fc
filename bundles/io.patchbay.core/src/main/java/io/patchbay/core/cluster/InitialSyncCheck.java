package io.patchbay.core.cluster;

import io.patchbay.spi.cluster.Cluster;
import io.patchbay.spi.cluster.Node;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.time.Duration;
import java.util.Optional;
import java.util.stream.Collectors;

/**
 * A readiness check for the initial routing table sync. Until it completes, calls to procedures on
 * other nodes could fail. Thread-safe.
 */
public final class InitialSyncCheck {
    private static final Logger LOG = LoggerFactory.getLogger(InitialSyncCheck.class);
    private static final Duration TIMEOUT = Duration.ofSeconds(60);

    private final PeerNodes peerNodes;
    private final long startNanos = System.nanoTime();
    private volatile boolean complete;

    public InitialSyncCheck(PeerNodes peerNodes) {
        this.peerNodes = peerNodes;
    }

    /**
     * Returns why the node is not ready, or empty during discovery and once the sync has completed
     * or timed out.
     */
    public Optional<String> unmetCondition(Cluster cluster) {
        if (complete || cluster.isDiscovering()) {
            return Optional.empty();
        }
        String missing =
                cluster.reachableNodes().stream()
                        .filter(node -> !node.equals(cluster.self()) && !peerNodes.isSynced(node))
                        .map(Node::name)
                        .sorted()
                        .collect(Collectors.joining(", "));
        boolean timedOut = System.nanoTime() - startNanos > TIMEOUT.toNanos();
        if (timedOut && !missing.isEmpty()) {
            LOG.warn(
                    "Initial routing table sync with {} timed out; continuing with"
                            + " incomplete routes",
                    missing);
        }
        complete = timedOut || missing.isEmpty();
        return complete
                ? Optional.empty()
                : Optional.of("initial routing table sync is pending with " + missing);
    }
}
