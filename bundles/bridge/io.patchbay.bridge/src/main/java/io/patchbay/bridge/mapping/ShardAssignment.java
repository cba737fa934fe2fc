package io.patchbay.bridge.mapping;

import io.patchbay.api.listener.ListenerRegistration;
import io.patchbay.spi.cluster.Cluster;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.util.Collection;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;

/** Assigns the shards of inbound mappings to cluster nodes. Thread-safe. */
public final class ShardAssignment {
    private static final Logger LOG = LoggerFactory.getLogger(ShardAssignment.class);

    private final Collection<Runnable> listeners = new CopyOnWriteArrayList<>();
    private volatile @Nullable Cluster cluster;
    private @Nullable ListenerRegistration registration;

    /** Whether this node left a cluster with other members, which now own its shards. */
    private volatile boolean hasLeftCluster;

    private volatile String localNodeName = "";

    /**
     * Sets the cluster.
     *
     * @param newCluster the cluster, or {@code null} if this router is not in one
     */
    public synchronized void connect(@Nullable Cluster newCluster) {
        if (registration != null) {
            registration.close();
            registration = null;
        }
        hasLeftCluster =
                newCluster == null && cluster != null && cluster.reachableNodes().size() > 1;
        cluster = newCluster;
        if (newCluster == null) {
            notifyListeners();
        } else {
            localNodeName = newCluster.self().name();
            registration = newCluster.watch(reachableNodes -> notifyListeners());
        }
    }

    /**
     * Gives up all shards if this node runs without the cluster bundle although its store has
     * peers. They own the shards, and cannot coordinate with this node.
     *
     * @param peers the other members according to the store
     */
    public synchronized void checkMembership(Set<String> peers) {
        if (cluster == null && !hasLeftCluster && !peers.isEmpty()) {
            LOG.warn(
                    "Inbound mappings are left to the cluster members {}, because this node runs without the feature 'cluster'; install it, and forget them if they are gone",
                    peers);
            hasLeftCluster = true;
            notifyListeners();
        }
    }

    public synchronized void disconnect(Cluster removed) {
        if (cluster == removed) {
            connect(null);
        }
    }

    private void notifyListeners() {
        listeners.forEach(Runnable::run);
    }

    /** Adds a listener that runs whenever the assignment may have changed. */
    public void addListener(Runnable listener) {
        listeners.add(listener);
    }

    public void removeListener(Runnable listener) {
        listeners.remove(listener);
    }

    /** Returns whether this node owns the shard. A node owns no shards during cluster discovery. */
    public boolean isLocalOwner(String mapping, int shard) {
        Cluster current = cluster;
        return current == null ? !hasLeftCluster : current.isLocalOwner(mapping + "#" + shard);
    }

    /** Returns whether another node is known to own the shard. */
    public boolean isOwnedElsewhere(String mapping, int shard) {
        Cluster current = cluster;
        return current != null
                && !current.isDiscovering()
                && !current.isLocalOwner(mapping + "#" + shard);
    }

    /** Returns whether this node reaches other nodes. */
    public boolean hasPeers() {
        Cluster current = cluster;
        return current != null && current.reachableNodes().size() > 1;
    }

    /** Returns whether this node is still discovering the other nodes. */
    public boolean isSearching() {
        Cluster current = cluster;
        return current != null && current.isDiscovering();
    }

    /** Returns the name of this node, or an empty string if it has never been in a cluster. */
    public String localNodeName() {
        return localNodeName;
    }
}
