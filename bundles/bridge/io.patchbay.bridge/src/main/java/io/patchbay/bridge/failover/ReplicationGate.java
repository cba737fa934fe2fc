package io.patchbay.bridge.failover;

import io.patchbay.bridge.failover.QueueReplicationMessage.Backlog;
import io.patchbay.bridge.failover.QueueReplicationMessage.BacklogQuery;
import io.patchbay.support.health.CatchUpGate;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * Keeps a starting node unready until the queues of all reachable nodes have two copies. Peers
 * answer whether or not they are ready, so nodes that start together do not wait for each other.
 * Once open, the gate stays open. Thread-safe.
 */
final class ReplicationGate {
    private static final Logger LOG = LoggerFactory.getLogger(ReplicationGate.class);

    /** A node without the bridge never opens a channel. */
    private static final Duration CHANNEL_TIMEOUT = Duration.ofSeconds(10);

    private final QueuePeers peers;
    private final boolean isNew;
    private final Map<String, Backlog> backlogs = new HashMap<>();
    private long leastBytes = Long.MAX_VALUE;
    private @Nullable Long progressNanos;
    private volatile boolean isOpen;

    ReplicationGate(QueuePeers peers, boolean isNew) {
        this.peers = peers;
        this.isNew = isNew;
    }

    boolean isOpen() {
        return isOpen;
    }

    BacklogQuery query() {
        return new BacklogQuery(isNew, peers.reachableNames());
    }

    synchronized void onBacklog(String node, Backlog backlog) {
        if (!isOpen) {
            backlogs.put(node, backlog);
        }
    }

    /** Opens the gate if possible, and otherwise returns the progress. */
    synchronized Optional<String> update(boolean hasQueues, long now) {
        Set<String> silent = peers.reachableNames();
        isOpen |= !hasQueues || silent.size() <= 1;
        if (isOpen) {
            return Optional.empty();
        }
        backlogs.keySet().retainAll(silent);
        backlogs.values().forEach(backlog -> silent.addAll(backlog.nodes()));
        silent.removeAll(backlogs.keySet());
        long bytes = backlogs.values().stream().mapToLong(Backlog::bytes).sum();
        if (progressNanos == null || (bytes > 0 && bytes < leastBytes)) {
            progressNanos = now;
            leastBytes = bytes > 0 ? bytes : leastBytes;
        }
        long idleNanos = now - progressNanos;
        if (idleNanos > CHANNEL_TIMEOUT.toNanos()) {
            silent.removeIf(node -> peers.find(node).isEmpty());
        }
        String condition =
                bytes > 0
                        ? "bridge queues are being copied; bytes left by node: " + bytesByNode()
                        : "bridge queues are being compared with " + String.join(", ", silent);
        isOpen = bytes == 0 && silent.isEmpty();
        // A restart has destroyed no copy, and must not keep a cluster down. A replacement has.
        if (!isOpen && idleNanos > CatchUpGate.TIMEOUT.toNanos() && (!isNew || bytes == 0)) {
            LOG.warn("Timed out while {}; some events may have only one copy", condition);
            isOpen = true;
        }
        return isOpen ? Optional.empty() : Optional.of(condition);
    }

    private String bytesByNode() {
        return String.join(
                ", ",
                backlogs.entrySet().stream()
                        .filter(entry -> entry.getValue().bytes() > 0)
                        .map(entry -> entry.getKey() + " " + entry.getValue().bytes())
                        .sorted()
                        .toList());
    }
}
