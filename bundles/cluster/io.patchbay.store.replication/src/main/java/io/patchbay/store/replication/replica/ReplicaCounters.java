package io.patchbay.store.replication.replica;

import java.util.concurrent.atomic.AtomicLongArray;
import java.util.concurrent.atomic.LongAdder;

/** The counters of a replica. Updated by the replica and readable from any thread. */
public final class ReplicaCounters {
    /** Local changes. */
    public final LongAdder written = new LongAdder();

    /** Remote changes that were merged. */
    public final LongAdder merged = new LongAdder();

    /** Records pushed to peers; {@link #served} counts those sent in response to a pull. */
    public final LongAdder pushed = new LongAdder();

    public final LongAdder served = new LongAdder();

    /** Pulls started to fetch missing changes. */
    public final LongAdder pulls = new LongAdder();

    /** Pulls aborted after a timeout or disconnect. */
    public final LongAdder pullsAborted = new LongAdder();

    /** Announcements passed to gossip. */
    public final LongAdder announced = new LongAdder();

    /** Merges that left a record with concurrent versions that differ. */
    public final LongAdder conflicts = new LongAdder();

    /** Records repaired after a mismatch. */
    public final LongAdder repaired = new LongAdder();

    /**
     * Messages dropped because of back-pressure or their size. Updated by the channels and gossip.
     */
    public final LongAdder dropped = new LongAdder();

    /** Received messages that were invalid. Updated by the channels and gossip. */
    public final LongAdder malformed = new LongAdder();

    private final AtomicLongArray anomalies =
            new AtomicLongArray(ReplicationAnomaly.values().length);

    void increment(ReplicationAnomaly anomaly) {
        anomalies.incrementAndGet(anomaly.ordinal());
    }

    public long count(ReplicationAnomaly anomaly) {
        return anomalies.get(anomaly.ordinal());
    }
}
