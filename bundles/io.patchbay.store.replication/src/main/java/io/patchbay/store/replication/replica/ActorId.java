package io.patchbay.store.replication.replica;

/**
 * The writer identity under which a node numbers its changes.
 *
 * @param epoch a random value, replaced whenever the store may have lost changes, so that sequence
 *     numbers are never reused
 */
public record ActorId(String node, long epoch) implements Comparable<ActorId> {
    @Override
    public int compareTo(ActorId other) {
        int order = node.compareTo(other.node);
        return order != 0 ? order : Long.compare(epoch, other.epoch);
    }

    @Override
    public String toString() {
        return node + "#" + Long.toHexString(epoch);
    }
}
