package io.patchbay.store.replication.replica;

import java.util.Arrays;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import java.util.function.BinaryOperator;

/**
 * The set of changes that a replica has seen: a version vector that allows gaps. Immutable. Stored
 * as sorted arrays, because contexts are compared often and usually have the same actors.
 */
public final class CausalContext {
    public static final CausalContext EMPTY =
            new CausalContext(new ActorId[0], new LongRangeSet[0]);

    private final ActorId[] actors;

    /** The sequence numbers seen per actor, parallel to {@link #actors}. No element is empty. */
    private final LongRangeSet[] rangesByActor;

    private CausalContext(ActorId[] actors, LongRangeSet[] rangesByActor) {
        this.actors = actors;
        this.rangesByActor = rangesByActor;
    }

    static CausalContext of(SortedMap<ActorId, LongRangeSet> rangesByActor) {
        return rangesByActor.isEmpty()
                ? EMPTY
                : new CausalContext(
                        rangesByActor.keySet().toArray(ActorId[]::new),
                        rangesByActor.values().toArray(LongRangeSet[]::new));
    }

    boolean isEmpty() {
        return actors.length == 0;
    }

    int size() {
        return actors.length;
    }

    /** Returns the number of dots. */
    long count() {
        long count = 0;
        for (LongRangeSet ranges : rangesByActor) {
            for (int i = 0; i < ranges.size(); i++) {
                count += ranges.last(i) - ranges.first(i) + 1;
            }
        }
        return count;
    }

    List<ActorId> actors() {
        return List.of(actors);
    }

    LongRangeSet of(ActorId actor) {
        int index = Arrays.binarySearch(actors, actor);
        return index < 0 ? LongRangeSet.EMPTY : rangesByActor[index];
    }

    void forEach(BiConsumer<ActorId, LongRangeSet> visitor) {
        for (int i = 0; i < actors.length; i++) {
            visitor.accept(actors[i], rangesByActor[i]);
        }
    }

    boolean covers(VersionDot dot) {
        return of(dot.actor()).contains(dot.sequence());
    }

    boolean covers(CausalContext other) {
        int index = 0;
        for (int i = 0; i < other.actors.length && other != this; i++) {
            index = find(other.actors[i], index);
            if (!rangesAt(other.actors[i], index).containsAll(other.rangesByActor[i])) {
                return false;
            }
        }
        return true;
    }

    /** Returns the index or insertion point of the actor, scanning forward from {@code from}. */
    private int find(ActorId actor, int from) {
        int index = from;
        while (index < actors.length
                && actors[index] != actor
                && actors[index].compareTo(actor) < 0) {
            index++;
        }
        return index;
    }

    private LongRangeSet rangesAt(ActorId actor, int index) {
        return index < actors.length && actors[index].equals(actor)
                ? rangesByActor[index]
                : LongRangeSet.EMPTY;
    }

    CausalContext with(VersionDot dot) {
        return with(dot.actor(), LongRangeSet.of(dot.sequence(), dot.sequence()));
    }

    CausalContext with(ActorId actor, LongRangeSet ranges) {
        int index = Arrays.binarySearch(actors, actor);
        if (index < 0) {
            return with(new CausalContext(new ActorId[] {actor}, new LongRangeSet[] {ranges}));
        }
        LongRangeSet union = rangesByActor[index].with(ranges);
        if (union == rangesByActor[index]) {
            return this;
        }
        LongRangeSet[] changed = rangesByActor.clone();
        changed[index] = union;
        return new CausalContext(actors, changed);
    }

    CausalContext with(CausalContext other) {
        if (covers(other)) {
            return this;
        }
        if (other.covers(this)) {
            return other;
        }
        var union = new TreeMap<ActorId, LongRangeSet>();
        forEach(union::put);
        other.forEach((actor, ranges) -> union.merge(actor, ranges, LongRangeSet::with));
        return of(union);
    }

    /** Returns the dots that this context covers and the other does not. */
    CausalContext without(CausalContext other) {
        return combine(other, LongRangeSet::without);
    }

    /** Returns the dots that both contexts cover. */
    CausalContext intersect(CausalContext other) {
        return other.covers(this) ? this : without(without(other));
    }

    /** Returns a 64-bit hash that is the same on all nodes for equal contexts. */
    long fingerprint() {
        long hash = 0;
        for (int i = 0; i < actors.length; i++) {
            hash = ReplicaDigest.mix(hash + actors[i].node().hashCode());
            hash = rangesByActor[i].fingerprint(ReplicaDigest.mix(hash + actors[i].epoch()));
        }
        return hash;
    }

    /** Returns this context's ranges for the actors whose ranges differ in the other. */
    CausalContext changedSince(CausalContext other) {
        return combine(other, (own, previous) -> own.equals(previous) ? LongRangeSet.EMPTY : own);
    }

    private CausalContext combine(CausalContext other, BinaryOperator<LongRangeSet> operator) {
        if (this == other) {
            return EMPTY;
        }
        var resultActors = new ActorId[actors.length];
        var resultRanges = new LongRangeSet[actors.length];
        int size = 0;
        int index = 0;
        for (int i = 0; i < actors.length; i++) {
            index = other.find(actors[i], index);
            LongRangeSet ranges =
                    operator.apply(rangesByActor[i], other.rangesAt(actors[i], index));
            if (!ranges.isEmpty()) {
                resultActors[size] = actors[i];
                resultRanges[size++] = ranges;
            }
        }
        return size == 0
                ? EMPTY
                : new CausalContext(
                        Arrays.copyOf(resultActors, size), Arrays.copyOf(resultRanges, size));
    }

    @Override
    public boolean equals(Object other) {
        return other instanceof CausalContext context
                && Arrays.equals(actors, context.actors)
                && Arrays.equals(rangesByActor, context.rangesByActor);
    }

    @Override
    public int hashCode() {
        return 31 * Arrays.hashCode(actors) + Arrays.hashCode(rangesByActor);
    }

    @Override
    public String toString() {
        return Arrays.toString(actors) + Arrays.toString(rangesByActor);
    }
}
