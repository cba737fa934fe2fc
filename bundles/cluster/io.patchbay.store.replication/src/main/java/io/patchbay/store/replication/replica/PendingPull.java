package io.patchbay.store.replication.replica;

import java.util.Set;

/**
 * The state of a pull in progress on the requesting node.
 *
 * @param targetContext the peer's context when the pull started
 * @param isRepair whether the pull repairs a digest mismatch
 * @param unconfirmed in a full resync, the local records that are obsolete unless the peer sends
 *     them; shrinks as pages arrive
 * @param lastProgressMillis when the pull started or the last page arrived
 */
record PendingPull(
        String node,
        long id,
        CausalContext targetContext,
        boolean isRepair,
        Set<RecordKey> unconfirmed,
        long lastProgressMillis,
        int page) {

    boolean isNext(String sender, ReplicationMessage.Page received) {
        return sender.equals(node) && received.id() == id && received.number() == page;
    }

    /** Marks a record as received and returns whether it was unconfirmed. */
    boolean confirm(RecordKey recordKey) {
        return !unconfirmed.isEmpty() && unconfirmed.remove(recordKey);
    }

    PendingPull next(long now) {
        return new PendingPull(node, id, targetContext, isRepair, unconfirmed, now, page + 1);
    }
}
