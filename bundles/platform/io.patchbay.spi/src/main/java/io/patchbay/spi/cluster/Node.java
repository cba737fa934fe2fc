package io.patchbay.spi.cluster;

/**
 * The identity of a running cluster node.
 *
 * @param name the node name, which is stable across restarts
 * @param bootId a random ID chosen at each start of the process; state associated with another boot
 *     ID of the same node is stale
 */
public record Node(String name, long bootId) {
    @Override
    public String toString() {
        return name;
    }
}
