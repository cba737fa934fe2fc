package io.patchbay.cluster.link;

import io.patchbay.spi.cluster.Node;

import java.util.Set;

/** Tracks which nodes are reachable. Called with the lock of {@link ClusterLinkManager} held. */
public interface ReachabilityTracker {
    /** Returns whether this node is still searching for other nodes. */
    boolean isDiscovering();

    /**
     * Called when the reachable or known nodes may have changed.
     *
     * @param reachable the reachable nodes, including this one
     * @param totalCount the number of known nodes
     * @param isJoining whether this node is still contacting the members that it first learned of
     */
    void onMembershipChanged(Set<Node> reachable, int totalCount, boolean isJoining);

    /** Called when this node closes all its links. */
    void stop(Node self);
}
