package io.patchbay.spi.cluster;

import io.patchbay.api.listener.ListenerRegistration;

import org.osgi.annotation.versioning.ConsumerType;
import org.osgi.annotation.versioning.ProviderType;

import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * The local node's view of cluster membership. This OSGi service is always present if the router
 * supports clustering, and absent otherwise.
 *
 * <p>Thread-safe and non-blocking.
 */
@ProviderType
public interface Cluster {
    /** Returns the local node, which never changes. */
    Node self();

    /** Returns the local node and the members to which a direct or indirect path works. */
    Set<Node> reachableNodes();

    /** Returns the names of the members that are stopped or unreachable, and not yet forgotten. */
    default Set<String> unreachableNodeNames() {
        return Set.of();
    }

    /** Returns the names of the nodes that were removed from the cluster and have not rejoined. */
    default Set<String> removedNodeNames() {
        return Set.of();
    }

    /**
     * Returns whether a reachable node, or this one, is being decommissioned. It then admits no
     * clients and owns no tasks. The listeners are notified of a change.
     */
    default boolean isLeaving(String node) {
        return false;
    }

    /**
     * Returns whether this node has seeds but has not discovered another node since startup.
     * Discovery also ends on a timeout, which does not prove that no other node exists: see {@link
     * #bootstrapBlocker}.
     */
    boolean isDiscovering();

    /**
     * Returns why this node must not initialize a new cluster now, as text for an operator, or
     * empty if it may. The result can change without a call to the listeners.
     *
     * @param emptyNodes names of the nodes that have confirmed that they are not initialized
     */
    default Optional<String> bootstrapBlocker(Set<String> emptyNodes) {
        return isDiscovering() ? Optional.of("no other node has answered yet") : Optional.empty();
    }

    /** Sends the current {@link ClusterIdentity#claim} to all linked nodes if it has changed. */
    default void announceIdentity() {}

    /**
     * Returns the reachable node that owns a singleton task. Rendezvous hashing lets the nodes
     * agree without coordination and moves few tasks when membership changes.
     *
     * @param task the task name
     */
    default Node owner(String task) {
        List<Node> staying =
                reachableNodes().stream().filter(node -> !isLeaving(node.name())).toList();
        return RendezvousHash.of(staying, task).orElse(self());
    }

    /** Returns whether the local node owns the task. Always {@code false} during discovery. */
    default boolean isLocalOwner(String task) {
        return !isDiscovering() && !isLeaving(self().name()) && self().equals(owner(task));
    }

    /**
     * Returns whether this node has reached fewer nodes than the configured minimum for longer than
     * allowed. An isolated node may have missed access revocations, so it serves only operators.
     */
    boolean isIsolated();

    /** Returns the number of nodes, including this one, below which this node is isolated. */
    default int minimumNodes() {
        return 0;
    }

    /**
     * Logs the reason and shuts down the router gracefully, because this node must no longer take
     * part in the cluster.
     *
     * @param reason the cause and the remedy, for the operator
     */
    void shutdownNode(String reason);

    /**
     * Adds a listener, which is notified immediately of the reachable nodes and then of every
     * change.
     */
    ListenerRegistration watch(Listener listener);

    /**
     * Returns the highest of the {@link ProtocolVersions} that all known nodes support, which
     * governs gossip and replicated records. A node that has not been reached since startup counts
     * as having the oldest version. The result can change without a call to the listeners.
     */
    default int protocolVersion() {
        return ProtocolVersions.SUPPORTED.newest();
    }

    /** Returns the cluster-wide gossip facility. */
    default Gossip gossip() {
        return Gossip.STANDALONE;
    }

    /** A membership listener. Called by one thread at a time; must not block. */
    @ConsumerType
    @FunctionalInterface
    interface Listener {
        /**
         * Called when the set of reachable nodes, {@link #isDiscovering} or {@link #isIsolated}
         * changes.
         *
         * @param reachableNodes the reachable nodes, including the local node; must not be modified
         */
        void changed(Set<Node> reachableNodes);
    }
}
