package io.patchbay.store.replication.replica;

/**
 * The writer identity under which a node numbers its changes.
 *
 * @param epoch a random value, replaced when the store is known to have lost changes; see {@link
 *     DotAllocator} for losses that the node cannot detect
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
