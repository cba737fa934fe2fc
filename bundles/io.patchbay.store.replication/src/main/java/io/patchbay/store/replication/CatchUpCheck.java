package io.patchbay.store.replication;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.time.Duration;
import java.util.Optional;
import java.util.Set;

/**
 * Delays the readiness of a restarted node until it has received the changes it missed, or until a
 * timeout expires. Confined to the replicator thread unless noted otherwise.
 */
final class CatchUpCheck {
    private static final Logger LOG = LoggerFactory.getLogger(CatchUpCheck.class);
    private static final Duration TIMEOUT = Duration.ofSeconds(60);

    private final long startNanos = System.nanoTime();
    private boolean isDiscovering = true;
    private volatile String pendingNodes;

    /**
     * @param wasReplicated whether the store was replicated before this start
     */
    CatchUpCheck(boolean wasReplicated) {
        pendingNodes = wasReplicated ? "other nodes" : "";
    }

    /** Sets whether node discovery is still in progress. */
    void setDiscovering(boolean discovering) {
        isDiscovering = discovering;
    }

    boolean isDone() {
        return pendingNodes.isEmpty();
    }

    /** Updates the reachable nodes whose changes have not been received yet. */
    void check(Set<String> unsyncedNodes) {
        if (isDiscovering) {
            return;
        }
        String missing = String.join(", ", unsyncedNodes);
        if (!missing.isEmpty() && System.nanoTime() - startNanos > TIMEOUT.toNanos()) {
            LOG.warn(
                    "Store replication timed out catching up with {}; records may be stale",
                    missing);
            missing = "";
        }
        pendingNodes = missing;
    }

    /** Returns why the node is not ready, or empty if it has caught up. Thread-safe. */
    Optional<String> unmetCondition() {
        String missing = pendingNodes;
        return missing.isEmpty()
                ? Optional.empty()
                : Optional.of("the store is catching up with " + missing);
    }
}
