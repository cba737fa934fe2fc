package io.patchbay.bridge.failover;

/**
 * Identifies a queue within the cluster.
 *
 * @param node the name of the node on which the events were published
 * @param journalId the journal ID, which changes when the node loses its data
 */
record QueueId(String node, String mapping, long journalId) {
    @Override
    public String toString() {
        return "the queue of " + node + " for mapping " + mapping;
    }
}
