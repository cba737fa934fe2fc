package io.patchbay.store.replication.replica;

import io.patchbay.api.store.Change;

import java.util.List;

/**
 * The output of a replica step. The changes must be durable before the messages are sent.
 *
 * @param changes the changes to apply in one commit; may be empty
 */
public record ReplicaEffects(List<Change> changes, List<OutboundMessage> messages) {
    /** A message for a node, dropped if there is no channel to it. */
    public record OutboundMessage(String node, ReplicationMessage message) {}
}
