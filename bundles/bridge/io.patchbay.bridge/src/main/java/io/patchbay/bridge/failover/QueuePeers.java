package io.patchbay.bridge.failover;

import io.patchbay.spi.cluster.Cluster;

import org.jspecify.annotations.Nullable;

import java.util.Collection;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;

/** The peers available for queue replication. Thread-safe. */
final class QueuePeers {
    private final Map<String, QueuePeer> connected = new ConcurrentHashMap<>();
    private volatile @Nullable Cluster cluster;
    private volatile String localNodeName = "";

    void connect(Cluster newCluster) {
        localNodeName = newCluster.self().name();
        cluster = newCluster;
    }

    void disconnect(Cluster removed) {
        if (cluster == removed) {
            cluster = null;
        }
    }

    /** Returns whether the cluster has been unbound, so that its members are unknown. */
    boolean hasLostCluster() {
        return cluster == null && !localNodeName.isEmpty();
    }

    /**
     * Returns the name of this node. It remains set after the cluster is unbound, because channels
     * may still be open.
     */
    String localNodeName() {
        return localNodeName;
    }

    /** Returns whether the node has an open channel or is a reachable cluster member. */
    boolean isReachable(String node) {
        return reachableNames().contains(node);
    }

    /** Returns the names of the reachable nodes, including this one. */
    Set<String> reachableNames() {
        var names = new TreeSet<>(connected.keySet());
        Cluster current = cluster;
        if (current != null) {
            current.reachableNodes().forEach(node -> names.add(node.name()));
        }
        return names;
    }

    /** Returns the names of the members that are down or cut off. */
    Set<String> unreachableNames() {
        Cluster current = cluster;
        return current == null ? Set.of() : current.unreachableNodeNames();
    }

    /**
     * Returns whether an unreachable node can be presumed failed, which requires that this node is
     * neither discovering nor isolated.
     */
    boolean canDetectFailures() {
        Cluster current = cluster;
        return current != null && !current.isDiscovering() && !current.isIsolated();
    }

    /** Returns whether a node is being decommissioned. */
    boolean isLeaving(String node) {
        Cluster current = cluster;
        return current != null && current.isLeaving(node);
    }

    /** Returns whether this node is being decommissioned. */
    boolean isLeaving() {
        return isLeaving(localNodeName);
    }

    /** Returns the names of the nodes that will not return with their queues. */
    Set<String> removedNames() {
        Cluster current = cluster;
        return current == null ? Set.of() : current.removedNodeNames();
    }

    void add(QueuePeer peer) {
        connected.put(peer.node().name(), peer);
    }

    void remove(QueuePeer peer) {
        connected.remove(peer.node().name(), peer);
    }

    /** Returns the peers with an open channel. */
    Collection<QueuePeer> all() {
        return connected.values();
    }

    Optional<QueuePeer> find(String name) {
        return Optional.ofNullable(connected.get(name));
    }

    boolean isEmpty() {
        return connected.isEmpty();
    }

    void broadcast(QueueReplicationMessage message) {
        connected.values().forEach(peer -> peer.send(message));
    }
}
