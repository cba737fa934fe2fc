package io.patchbay.store.replication;

/**
 * The limits of the replication buffers, in bytes. Together they use at most a tenth of the heap.
 */
final class ReplicationLimits {
    private static final long HEAP_SHARE = Runtime.getRuntime().maxMemory() / 32;

    /** Local commits that wait for the replicator. */
    static final long WRITE_QUEUE_BYTES = Math.min(64 << 20, HEAP_SHARE);

    /** Received messages of all channels that wait for the replicator. */
    static final long INBOUND_BYTES = Math.min(16 << 20, HEAP_SHARE);

    /** Messages of all channels that wait for the network. */
    static final long OUTBOUND_BYTES = Math.min(64 << 20, HEAP_SHARE);

    /** Received gossip that waits for the replicator. */
    static final long GOSSIP_BYTES = Math.min(1 << 20, HEAP_SHARE / 8);

    private ReplicationLimits() {}
}
