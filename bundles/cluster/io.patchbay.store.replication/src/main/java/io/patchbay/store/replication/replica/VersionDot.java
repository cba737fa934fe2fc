package io.patchbay.store.replication.replica;

import java.util.Comparator;

/**
 * Uniquely identifies one change of one record.
 *
 * @param sequence the actor's sequence number, which is positive
 */
record VersionDot(ActorId actor, long sequence) implements Comparable<VersionDot> {
    private static final Comparator<VersionDot> ORDER =
            Comparator.comparing(VersionDot::actor).thenComparingLong(VersionDot::sequence);

    @Override
    public int compareTo(VersionDot other) {
        return ORDER.compare(this, other);
    }

    @Override
    public String toString() {
        return actor + "." + sequence;
    }
}
