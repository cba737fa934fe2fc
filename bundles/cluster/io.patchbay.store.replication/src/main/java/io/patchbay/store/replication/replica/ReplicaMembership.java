package io.patchbay.store.replication.replica;

import io.patchbay.spi.cluster.ClusterIdentity.Members;
import io.patchbay.spi.store.Change;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.Arrays;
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

    /** An expulsion that a node has written itself, after it had handed over its data. */
    private static final byte[] RESIGNED = {0, 1};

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
        var resigned = new LinkedHashSet<String>();
        storage.forEach(
                MAP,
                (key, value) -> {
                    String node = VersionedRecordStore.parseActor(key).node();
                    (priority(value) < 2 ? active : removed).add(node);
                    if (Arrays.equals(value, RESIGNED)) {
                        resigned.add(node);
                    }
                });
        removed.removeAll(active); // a node that has rejoined
        resigned.retainAll(removed);
        return new Members(active, removed, resigned);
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

    /** Returns the changes that replace the stored records with those of a {@link #snapshot}. */
    List<Change> changesToRestore(List<Change> snapshot) {
        Set<String> kept = snapshot.stream().map(Change::key).collect(Collectors.toSet());
        var changes = new ArrayList<>(snapshot);
        storage.forEach(
                MAP,
                (key, value) -> {
                    if (!kept.contains(key)) {
                        changes.add(Change.remove(MAP, key));
                    }
                });
        return changes;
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

    /** Returns the changes that expel a node, or none if it is no active member. */
    List<Change> expulsionChanges(String node) {
        List<Change> changes = expulsionChanges(actor -> actor.node().equals(node));
        if (!changes.isEmpty()) {
            // The resignation of an earlier namesake must not be taken for one of this node.
            expelled.stream()
                    .filter(actor -> actor.node().equals(node))
                    .filter(actor -> Arrays.equals(batch.value(keyOf(actor)), RESIGNED))
                    .forEach(actor -> changes.add(keyOf(actor).toChange(EXPELLED)));
        }
        return changes;
    }

    static Change resignation(ActorId self) {
        return keyOf(self).toChange(RESIGNED);
    }

    private List<Change> expulsionChanges(Predicate<ActorId> condition) {
        return active().stream()
                .filter(condition)
                .map(actor -> keyOf(actor).toChange(EXPELLED))
                .collect(Collectors.toCollection(ArrayList::new));
    }

    private static RecordKey keyOf(ActorId actor) {
        return new RecordKey(MAP, actor.toString());
    }
}
