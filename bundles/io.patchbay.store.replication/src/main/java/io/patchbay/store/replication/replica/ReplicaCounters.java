package io.patchbay.store.replication.replica;

import java.util.concurrent.atomic.LongAdder;

/** The counters of a replica. Updated by the replica and readable from any thread. */
public final class ReplicaCounters {
    /** Local changes. */
    public final LongAdder written = new LongAdder();

    /** Remote changes that were merged. */
    public final LongAdder merged = new LongAdder();

    /** Resolutions of concurrent versions. */
    public final LongAdder conflicts = new LongAdder();

    /** Records pushed to peers; {@link #served} counts those sent in response to a pull. */
    public final LongAdder pushed = new LongAdder();

    public final LongAdder served = new LongAdder();

    /** Pulls started to fetch missing changes. */
    public final LongAdder pulls = new LongAdder();

    /** Pulls aborted after a timeout or disconnect. */
    public final LongAdder pullsAborted = new LongAdder();

    /** Tombstones purged. */
    public final LongAdder purged = new LongAdder();

    /** Changes whose timestamp was too far in the future. */
    public final LongAdder skewed = new LongAdder();

    /** Digest mismatches between replicas with equal causal contexts. */
    public final LongAdder mismatches = new LongAdder();

    /** Records repaired after a mismatch. */
    public final LongAdder repaired = new LongAdder();

    /** Rollbacks detected: a peer had changes from this node that the local store lacked. */
    public final LongAdder rollbacks = new LongAdder();

    /** Messages rejected because the sender was expelled. */
    public final LongAdder rejected = new LongAdder();

    /** Records skipped because they are too large for the channel. */
    public final LongAdder oversized = new LongAdder();

    /** Values that could not be read for sending or merging. */
    public final LongAdder unreadable = new LongAdder();
}
