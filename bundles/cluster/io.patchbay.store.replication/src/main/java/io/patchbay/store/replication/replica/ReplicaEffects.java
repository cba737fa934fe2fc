package io.patchbay.store.replication.replica;

import io.patchbay.spi.store.Change;
import io.patchbay.store.replication.replica.ReplicationMessage.Announcement;

import java.util.List;
import java.util.Optional;

/**
 * The output of a replica step. The changes must be durable before the messages are sent.
 *
 * @param changes the changes to apply in one commit; may be empty
 * @param announcement a message to spread by gossip
 */
public record ReplicaEffects(
        List<Change> changes, List<OutboundMessage> messages, Optional<Announcement> announcement) {
    /** A message for a node, dropped if there is no channel to it. */
    public record OutboundMessage(String node, ReplicationMessage message) {}
}
