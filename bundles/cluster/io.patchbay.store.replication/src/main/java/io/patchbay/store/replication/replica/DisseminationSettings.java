package io.patchbay.store.replication.replica;

/**
 * The mechanisms that complement gossip. Only tests and benchmarks change them.
 *
 * @param directPeers the number of peers to which a writer also pushes its changes directly
 * @param isPeriodic whether peers are polled periodically for anti-entropy
 */
public record DisseminationSettings(int directPeers, boolean isPeriodic) {
    /** Direct pushes reach all peers in clusters of up to five nodes. */
    public static final DisseminationSettings DEFAULT = new DisseminationSettings(4, true);

    public static final DisseminationSettings GOSSIP_ONLY = new DisseminationSettings(0, false);
}
