package io.patchbay.spi.cluster;

import java.util.Collection;
import java.util.Comparator;
import java.util.Optional;

/** Assigns tasks to nodes by rendezvous (highest random weight) hashing. */
public final class RendezvousHash {
    private RendezvousHash() {}

    /** Returns the node that owns the task, or empty if there are no nodes. */
    public static Optional<Node> of(Collection<Node> nodes, String task) {
        return nodes.stream()
                .max(
                        Comparator.comparingLong((Node node) -> hash(node.name() + " " + task))
                                .thenComparing(Node::name)
                                .thenComparingLong(Node::bootId));
    }

    /** Computes FNV-1a with a final mixing step, so that similar names have unrelated hashes. */
    private static long hash(String text) {
        long hash = 0xcbf29ce484222325L;
        for (int i = 0; i < text.length(); i++) {
            hash = (hash ^ text.charAt(i)) * 0x100000001b3L;
        }
        hash = (hash ^ hash >>> 33) * 0xff51afd7ed558ccdL;
        return hash ^ hash >>> 33;
    }
}
