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
     * @param records the number of live records
     * @param digest the digest of those records
     * @param replyRequested whether the receiver should reply with its own status
     */
    record Status(
            ActorId actor,
            boolean isBootstrapped,
            long records,
            CausalContext context,
            long digest,
            boolean replyRequested)
            implements ReplicationMessage {
        /** Returns a copy whose context excludes the given dots. */
        Status without(CausalContext other) {
            return new Status(
                    actor, isBootstrapped, records, context.without(other), digest, replyRequested);
        }

        /**
         * Returns a status that shares the given context instance if it is equal, which is the
         * common case.
         */
        Status internContext(CausalContext other) {
            return context.equals(other)
                    ? new Status(actor, isBootstrapped, records, other, digest, replyRequested)
                    : this;
        }
    }

    /** Records that were just changed on the sender. */
    record Push(CausalContext context, List<RecordTransfer> items) implements ReplicationMessage {}

    /**
     * Requests the records with versions that the context does not cover, or all records in the
     * given buckets.
     *
     * @param id distinguishes this pull from earlier ones
     */
    record Pull(long id, CausalContext context, @Nullable BitSet buckets)
            implements ReplicationMessage {}

    /** Requests the next page once the previous one is durable. */
    record NextPage(long id, int page) implements ReplicationMessage {}

    /**
     * One page of the response to a pull.
     *
     * @param context the sender's current context
     * @param coveredContext the context that the receiver covers after applying all pages
     */
    record Page(
            long id,
            int number,
            CausalContext context,
            List<RecordTransfer> items,
            CausalContext coveredContext,
            boolean isLast)
            implements ReplicationMessage {}

    /** The hashes of all buckets, sent to a peer with an equal context but a different digest. */
    record BucketDigests(CausalContext context, long[] hashes) implements ReplicationMessage {}

    /** Notifies a node that it was expelled and must discard its data before it rejoins. */
    record Expelled(ActorId actor) implements ReplicationMessage {}
}
