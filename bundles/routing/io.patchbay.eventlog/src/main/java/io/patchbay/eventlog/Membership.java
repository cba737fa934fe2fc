package io.patchbay.eventlog;

import java.util.Set;

/** The node names of the cluster. Thread-safe. */
public interface Membership {
    /** Returns the name of this node, which changes if a cluster bundle is installed later. */
    String self();

    /** Returns the other members, including those that are down. */
    Set<String> members();

    /** Returns the nodes that were removed from the cluster and have not rejoined. */
    Set<String> removed();

    /** Returns the other nodes that the failure detector considers alive. */
    Set<String> reachable();
}
