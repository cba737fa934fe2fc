package io.patchbay.cluster.link;

/** A node's position on initializing a new cluster, sent to its peers in each status message. */
enum BootstrapVote {
    /** An unreachable node may hold the data of an existing cluster. */
    WAIT,
    /** The node is linked with all its seeds and all nodes it knows. */
    READY,
    /** The operator has declared that the unreachable nodes hold no data. */
    FORCE;

    /** Treats a missing or unknown value as {@link #WAIT}. */
    static BootstrapVote parse(String text) {
        for (BootstrapVote vote : values()) {
            if (vote.name().equals(text)) {
                return vote;
            }
        }
        return WAIT;
    }
}
