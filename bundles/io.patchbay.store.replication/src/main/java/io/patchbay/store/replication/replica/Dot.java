package io.patchbay.store.replication.replica;

import java.util.Comparator;

/**
 * Uniquely identifies one change of one record.
 *
 * @param sequence the actor's sequence number, starting at 1
 */
record Dot(Actor actor, long sequence) implements Comparable<Dot> {
    private static final Comparator<Dot> ORDER =
            Comparator.comparing(Dot::actor).thenComparingLong(Dot::sequence);

    @Override
    public int compareTo(Dot other) {
        return ORDER.compare(this, other);
    }

    @Override
    public String toString() {
        return actor + "." + sequence;
    }
}
