package io.patchbay.store.replication.replica;

import io.patchbay.store.replication.replica.ReplicationMessage.Status;

import java.util.List;

/**
 * Protects local changes if this node was restored from a snapshot, and keeps the cost of that
 * protection, the ranges of the {@link DotAllocator}, bounded.
 */
final class RollbackGuard {
    /** The newest ranges stay apart, in case a restored node also has a wrong clock. */
    private static final int RETAINED_RANGES = 4;

    private static final int MAX_RANGES = 8;
    private static final int MAX_RANGES_WITH_ABSENT_MEMBERS = 64;

    private final Replica replica;
    private final VersionedRecordStore store;
    private final DotAllocator allocator;

    /** Whether this process has been up to date with some peer. */
    private boolean wasSynced;

    RollbackGuard(Replica replica) {
        this.replica = replica;
        this.store = replica.store;
        this.allocator = replica.allocator;
    }

    /** Checks the status of a peer for signs of a rollback, before any records are exchanged. */
    void check(Status status) {
        CausalContext remote = status.context();
        CausalContext remotePurgeHorizon = status.purgeHorizon();
        ActorId self = replica.actor();
        LongRangeSet unknown = remote.of(self).without(store.context().of(self));
        boolean hasReusedNumber =
                status.receiverVersions().stream()
                        .anyMatch(
                                version ->
                                        version.dot().actor().equals(self)
                                                && allocator.isReused(version));
        LongRangeSet unconfirmed = allocator.unconfirmed();
        // Peers purge only what this process has reported as seen and, if it wrote it, confirmed.
        boolean hasPurgedUnnoticed =
                !unconfirmed.intersect(remotePurgeHorizon.of(self)).isEmpty()
                        || (wasSynced && !store.context().covers(remotePurgeHorizon));
        if (!unknown.isEmpty() || hasReusedNumber || hasPurgedUnnoticed) {
            replica.context.counters().increment(ReplicationAnomaly.ROLLBACK);
        }
        if (unconfirmed.isEmpty()) {
            return;
        }
        // Lower numbers were issued before this process started, so they cannot collide.
        boolean knowsLaterNumbers = unknown.last() > unconfirmed.first(0);
        if (hasReusedNumber || knowsLaterNumbers || hasPurgedUnnoticed) {
            renumberUnconfirmed(remote);
        }
    }

    /** Records the context of a peer with which this replica has caught up. */
    void confirm(CausalContext remote) {
        wasSynced = true;
        allocator.confirm(remote.of(replica.actor()));
    }

    /**
     * Renumbers the changes whose numbers a peer may know from before the rollback. This happens if
     * a virtual machine is resumed with its old clock and writes before it notices lost channels.
     */
    private void renumberUnconfirmed(CausalContext remote) {
        ActorId self = replica.actor();
        LongRangeSet ambiguous = allocator.unconfirmed().intersect(remote.of(self));
        allocator.skipPast(remote.of(self).last());
        if (!ambiguous.isEmpty()) {
            allocator.confirm(ambiguous);
            store.renumber(self, ambiguous);
        }
    }

    /**
     * Joins old ranges by declaring the numbers between them as seen. Peers learn of that like of
     * any other change.
     *
     * @param peerContexts the contexts that the connected members have reported
     * @param isComplete whether all members are connected
     */
    void compactRanges(List<CausalContext> peerContexts, boolean isComplete) {
        ActorId self = replica.actor();
        LongRangeSet own = store.context().of(self);
        boolean isDue =
                isComplete
                        ? own.size() > MAX_RANGES
                        : own.size() > MAX_RANGES_WITH_ABSENT_MEMBERS && !peerContexts.isEmpty();
        if (isDue && peerContexts.stream().allMatch(peer -> own.containsAll(peer.of(self)))) {
            var joined = LongRangeSet.of(own.first(0), own.last(own.size() - RETAINED_RANGES));
            store.mergeContext(CausalContext.EMPTY.with(self, joined));
        }
    }
}
