package io.patchbay.bridge.failover;

import io.patchbay.bridge.failover.QueueReplicationMessage.Backlog;
import io.patchbay.support.disk.MemberCopy;
import io.patchbay.support.disk.MemberCopy.Status;
import io.patchbay.support.health.CatchUpGate;

import org.jspecify.annotations.Nullable;

import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;

/**
 * Collects how much of each node's queues and dead letters lacks a second copy, while this node
 * waits to become ready. No node has all queues, so this node has "caught up" with another one when
 * nothing there lacks that copy. Peers answer whether or not they are ready, so nodes that start
 * together do not wait for each other. Thread-safe.
 */
final class Backlogs {
    /** A node whose bridge does not run opens no channel. Only a first copy waits for it longer. */
    private static final Duration CHANNEL_TIMEOUT = Duration.ofSeconds(10);

    private final QueuePeers peers;
    private final Map<String, Backlog> byNode = new HashMap<>();

    /** The size in each node's last answer, which is kept when the node becomes unreachable. */
    private final Map<String, Long> lastBytes = new HashMap<>();

    /** Since when each reachable node has had no channel. */
    private final Map<String, Long> withoutChannelNanos = new HashMap<>();

    private long leastBytes = Long.MAX_VALUE;
    private @Nullable Long progressNanos;

    Backlogs(QueuePeers peers) {
        this.peers = peers;
    }

    synchronized void put(String node, Backlog backlog) {
        byNode.put(node, backlog);
        lastBytes.put(node, backlog.bytes());
    }

    /** Forgets the answers, which say nothing about a later wait. */
    synchronized void clear() {
        byNode.clear();
        lastBytes.clear();
        withoutChannelNanos.clear();
        leastBytes = Long.MAX_VALUE;
        progressNanos = null;
    }

    /**
     * Returns the state of each member. This node is one, unless it reaches no other.
     *
     * @param canWrite whether this node's disk takes all replicas
     */
    synchronized List<MemberCopy> memberCopies(long now, boolean canWrite) {
        Set<String> alive = peers.reachableNames();
        byNode.keySet().retainAll(alive);
        if (alive.size() <= 1) {
            byNode.clear();
            alive.clear();
        }
        byNode.values().forEach(backlog -> alive.addAll(backlog.nodes()));
        withoutChannelNanos
                .keySet()
                .removeIf(node -> !alive.contains(node) || peers.find(node).isPresent());
        Duration idle = timeWithoutProgress(now);
        var members = new TreeSet<>(alive);
        members.addAll(peers.unreachableNames());
        return members.stream()
                .map(
                        node ->
                                alive.contains(node)
                                        ? copyOf(node, idle, now, canWrite)
                                        : new MemberCopy(
                                                node,
                                                Status.UNREACHABLE,
                                                lastBytes.getOrDefault(node, 0L)))
                .toList();
    }

    private Duration timeWithoutProgress(long now) {
        long bytes = byNode.values().stream().mapToLong(Backlog::bytes).sum();
        if (progressNanos == null || (bytes > 0 && bytes < leastBytes)) {
            progressNanos = now;
            leastBytes = bytes > 0 ? bytes : leastBytes;
        }
        return Duration.ofNanos(now - progressNanos);
    }

    private MemberCopy copyOf(String node, Duration idle, long now, boolean canWrite) {
        boolean isStalled = idle.compareTo(CatchUpGate.TIMEOUT) > 0;
        Backlog backlog = byNode.get(node);
        if (backlog != null && backlog.bytes() > 0) {
            Status stall = canWrite ? Status.STALLED : Status.NO_ROOM;
            return new MemberCopy(node, isStalled ? stall : Status.AHEAD, backlog.bytes());
        }
        if (backlog != null) {
            return new MemberCopy(node, backlog.isSource() ? Status.COMPLETE : Status.INCOMPLETE);
        }
        if (peers.find(node).isEmpty()) {
            // A member that returns after a long wait is reachable before its channel opens.
            long since = withoutChannelNanos.computeIfAbsent(node, absent -> now);
            if (now - since > CHANNEL_TIMEOUT.toNanos()) {
                return new MemberCopy(node, Status.UNAVAILABLE);
            }
        }
        return new MemberCopy(node, isStalled ? Status.UNAVAILABLE : Status.PENDING);
    }
}
