package io.patchbay.store.replication.replica;

import org.jspecify.annotations.Nullable;

import java.util.BitSet;
import java.util.List;

/** A message of the anti-entropy protocol. */
public sealed interface ReplicationMessage {
    /**
     * The state of a replica.
     *
     * @param isBootstrapped whether it has copied the replicated records or started as the first
     *     node
     * @param records the number of live records, or {@link #LOST_RECORDS}
     * @param purgeHorizon the changes whose tombstones it may have purged
     * @param receiverVersions the latest versions that it holds from the receiver, without values;
     *     they reveal numbers that the receiver has reused after a rollback
     * @param digest the digest of those records
     * @param replyRequested whether the receiver should reply with its own status
     * @param unconfirmed the numbers of its own changes that it does not know to have reached a
     *     peer; it takes their purge for a sign of a rollback
     * @param isStored whether all changes in the context are on its disk, and not only in memory
     */
    record Status(
            ActorId actor,
            boolean isBootstrapped,
            long records,
            CausalContext context,
            CausalContext purgeHorizon,
            List<RecordVersion> receiverVersions,
            long digest,
            boolean replyRequested,
            LongRangeSet unconfirmed,
            boolean isStored)
            implements ReplicationMessage {
        /** The store is damaged, and must copy the records of another node. */
        public static final long LOST_RECORDS = -1;

        /** Returns a copy that confirms none of the changes in its context. */
        Status unstored() {
            return new Status(
                    actor,
                    isBootstrapped,
                    records,
                    context,
                    purgeHorizon,
                    receiverVersions,
                    digest,
                    replyRequested,
                    unconfirmed,
                    false);
        }

        /** Returns a copy whose context excludes the given dots. */
        Status without(CausalContext other) {
            return new Status(
                    actor,
                    isBootstrapped,
                    records,
                    context.without(other),
                    purgeHorizon,
                    receiverVersions,
                    digest,
                    replyRequested,
                    unconfirmed,
                    isStored);
        }

        /**
         * Returns the form in which a status is kept for each peer: without the parts that are
         * checked on arrival, and sharing the given context instance if it is equal, which is the
         * common case.
         */
        Status compact(CausalContext other) {
            CausalContext shared = context.equals(other) ? other : context;
            return new Status(
                    actor,
                    isBootstrapped,
                    records,
                    shared,
                    CausalContext.EMPTY,
                    List.of(),
                    digest,
                    replyRequested,
                    unconfirmed,
                    isStored);
        }
    }

    /**
     * A status of constant size for idle polling, from a replica without unconfirmed or unstored
     * changes. The receiver answers with a full {@link Status} if its own fingerprint or digest
     * differs.
     */
    record Probe(ActorId actor, long contextFingerprint, long digest, boolean replyRequested)
            implements ReplicationMessage {}

    /**
     * New changes of one writer, spread by gossip.
     *
     * @param dots the changes since the writer's previous announcement
     * @param baseFingerprint the fingerprint of the writer's context without those dots
     * @param items the changed records, or {@code null} if receivers have to pull them
     */
    record Announcement(
            ActorId actor,
            CausalContext dots,
            long baseFingerprint,
            @Nullable List<RecordTransfer> items)
            implements ReplicationMessage {}

    /** Records that were just changed on the sender. */
    record Push(CausalContext context, List<RecordTransfer> items) implements ReplicationMessage {}

    /**
     * Requests the records with versions that the context does not cover, or, to repair a digest
     * mismatch, all records in the given buckets.
     *
     * @param id distinguishes this pull from earlier ones
     * @param isInitial whether the sender is not bootstrapped and needs all records
     */
    record Pull(long id, CausalContext context, boolean isInitial, @Nullable BitSet buckets)
            implements ReplicationMessage {}

    /** Requests the next page once the previous one is durable. */
    record NextPage(long id, int page) implements ReplicationMessage {}

    /**
     * One page of the response to a pull.
     *
     * @param context the sender's current context
     * @param coveredContext the context that the receiver covers after applying all pages
     * @param purgeHorizon on the first and last page, the changes whose tombstones the sender may
     *     have purged
     * @param isFull whether the pages contain all records, because the receiver is not bootstrapped
     *     or has missed purged tombstones
     */
    record Page(
            long id,
            int number,
            CausalContext context,
            List<RecordTransfer> items,
            CausalContext coveredContext,
            CausalContext purgeHorizon,
            boolean isFull,
            boolean isLast)
            implements ReplicationMessage {}

    /** The hashes of all buckets, sent to a peer with an equal context but a different digest. */
    record BucketDigests(CausalContext context, long[] hashes) implements ReplicationMessage {}

    /** Notifies a node that it was expelled and must discard its data before it rejoins. */
    record Expelled(ActorId actor) implements ReplicationMessage {}
}
