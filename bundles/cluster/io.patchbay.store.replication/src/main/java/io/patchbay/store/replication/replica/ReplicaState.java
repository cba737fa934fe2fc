package io.patchbay.store.replication.replica;

/**
 * A snapshot of the replica after its latest step.
 *
 * @param records the number of replicated records
 * @param tombstones the number of tombstones not yet purged
 * @param conflicts the number of records with concurrent versions
 * @param peersAhead the number of peers with changes that are missing locally
 */
public record ReplicaState(
        boolean isBootstrapped,
        boolean isExpelled,
        long records,
        int tombstones,
        int conflicts,
        int peersAhead) {
    public static final ReplicaState STANDALONE = new ReplicaState(false, false, 0, 0, 0, 0);
}
