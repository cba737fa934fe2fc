package io.patchbay.store.replication.replica;

import io.patchbay.spi.cluster.ClusterIdentity.Members;
import io.patchbay.spi.store.Change;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/**
 * The set of replicas, stored in a replicated map. A tombstone can be purged only after every
 * member has seen the deletion. An expelled node must discard its data before it rejoins.
 */
final class ReplicaMembership {
    static final String MAP = "replication.members";

    private static final byte[] MEMBER = {1};
    private static final byte[] EXPELLED = {0};

    private final ReplicaStorage storage;
    private final WriteBatch batch;
    private final Set<ActorId> active = new LinkedHashSet<>();
    private final Set<ActorId> expelled = new LinkedHashSet<>();

    /** Whether the cached sets match the storage. */
    private boolean isLoaded;

    ReplicaMembership(ReplicaStorage storage, WriteBatch batch) {
        this.storage = storage;
        this.batch = batch;
    }

    /**
     * Returns the conflict priority of a membership value. An expulsion wins over a concurrent
     * registration.
     */
    static int priority(byte @Nullable [] value) {
        return value == null || value.length == 0 ? 0 : 2 - value[0];
    }

    /** Reads the node names of the members, bypassing the cache. */
    static Members read(ReplicaStorage storage) {
        var active = new LinkedHashSet<String>();
        var removed = new LinkedHashSet<String>();
        storage.forEach(
                MAP,
                (key, value) ->
                        (priority(value) < 2 ? active : removed)
                                .add(VersionedRecordStore.parseActor(key).node()));
        removed.removeAll(active); // a node that has rejoined
        return new Members(active, removed);
    }

    /** Returns the change that tells the other nodes to drop a node that has never registered. */
    static List<Change> placeholderExpulsion(String node) {
        return List.of(keyOf(new ActorId(node, 0)).toChange(EXPELLED));
    }

    /** Returns the changes that rewrite all membership records. */
    List<Change> snapshot() {
        var copy = new ArrayList<Change>();
        storage.forEach(MAP, (key, value) -> copy.add(Change.put(MAP, key, value)));
        return copy;
    }

    Set<ActorId> active() {
        loadIfStale();
        return active;
    }

    /** Returns whether the actor is an active or expelled member. */
    boolean isKnown(ActorId actor) {
        return active().contains(actor) || expelled.contains(actor);
    }

    /** Returns the keys of the expelled members' records. */
    List<RecordKey> expulsionKeys() {
        loadIfStale();
        return expelled.stream().map(ReplicaMembership::keyOf).toList();
    }

    private void loadIfStale() {
        if (!isLoaded) {
            active.clear();
            expelled.clear();
            storage.forEach(MAP, this::load);
            isLoaded = true;
        }
    }

    private void load(String key, byte[] value) {
        (priority(value) < 2 ? active : expelled).add(VersionedRecordStore.parseActor(key));
    }

    /**
     * Invalidates the cache if the changes affect the membership. They must be durable before the
     * next query.
     */
    void invalidateIfChanged(List<Change> changes) {
        isLoaded &= changes.stream().noneMatch(change -> change.map().equals(MAP));
    }

    boolean isExpelled(ActorId actor) {
        return priority(batch.value(keyOf(actor))) == 2;
    }

    /** Returns the change that registers an actor, or an empty list if it was ever registered. */
    List<Change> registrationChanges(ActorId actor) {
        return batch.value(keyOf(actor)) == null
                ? List.of(keyOf(actor).toChange(MEMBER))
                : List.of();
    }

    /**
     * Returns the changes needed to register the local actor and expel this node's previous actors.
     */
    List<Change> joinChanges(ActorId self) {
        List<Change> changes =
                expulsionChanges(other -> other.node().equals(self.node()) && !other.equals(self));
        changes.addAll(registrationChanges(self));
        return changes;
    }

    List<Change> expulsionChanges(Predicate<ActorId> condition) {
        return active().stream()
                .filter(condition)
                .map(actor -> keyOf(actor).toChange(EXPELLED))
                .collect(Collectors.toCollection(ArrayList::new));
    }

    private static RecordKey keyOf(ActorId actor) {
        return new RecordKey(MAP, actor.toString());
    }
}
