package io.patchbay.bridge.failover;

import io.patchbay.bridge.spec.SpecNames;

/**
 * Identifies a queue within the cluster.
 *
 * @param node the name of the node on which the events were published
 * @param name the ID of the mapping's data, such as {@code orders@7bf439fe}, with a suffix for its
 *     dead letters
 * @param journalId the journal ID, which changes when the node loses its data
 */
record QueueId(String node, String name, long journalId) {
    static final String DEAD_LETTERS = "/dead-letters";

    /** Precedes the node of a replica that holds the records that another copy lacked. */
    private static final String RESCUED = "#";

    boolean isDeadLetters() {
        return name.endsWith(DEAD_LETTERS);
    }

    String mapping() {
        return name.replace(DEAD_LETTERS, "");
    }

    /** Returns the ID of a replica for the rescued records that start at a position. */
    QueueId rescuedAt(long position) {
        return new QueueId(RESCUED + position + RESCUED + node, name, journalId);
    }

    boolean isRescued() {
        return node.startsWith(RESCUED);
    }

    @Override
    public String toString() {
        return (isDeadLetters() ? "the dead letters of " : "the queue of ")
                + node
                + " for mapping "
                + SpecNames.mappingOf(mapping());
    }
}
