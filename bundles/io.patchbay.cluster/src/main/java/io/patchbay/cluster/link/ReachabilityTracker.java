package io.patchbay.cluster.link;

import io.patchbay.api.cluster.Node;

import java.util.Set;

/** Tracks which nodes are reachable. Called with the lock of {@link ClusterLinkManager} held. */
public interface ReachabilityTracker {
    /** Returns whether this node is still searching for other nodes. */
    boolean isDiscovering();

    /**
     * Called when a link goes up or down.
     *
     * @param reachable the reachable nodes, including this one
     * @param totalCount the number of known nodes
     */
    void onMembershipChanged(Set<Node> reachable, int totalCount);

    /** Called when this node closes all its links. */
    void stop(Node self);
}
