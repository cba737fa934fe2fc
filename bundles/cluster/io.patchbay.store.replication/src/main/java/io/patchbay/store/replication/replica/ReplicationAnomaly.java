package io.patchbay.store.replication.replica;

/** The anomalies that a replica counts. The lower-case names are metric labels. */
public enum ReplicationAnomaly {
    MISMATCH("digest mismatch between replicas that have seen the same changes; repairing"),
    ROLLBACK(
            "peers have changes from this node that its store lacks, possibly"
                    + " after a rollback; requesting them"),
    STALE("this node has missed deletions that its peers no longer record; requesting all records"),
    CLOCK_SKEW("received changes from a node whose clock is more than a minute ahead"),
    EXPELLED("rejected a node that was expelled from the cluster"),
    OVERSIZED("records larger than half of message.limit were not replicated"),
    UNREADABLE("values could not be read; requesting them from other nodes");

    /** The text that is logged. */
    public final String description;

    ReplicationAnomaly(String description) {
        this.description = description;
    }
}
