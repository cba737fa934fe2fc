package io.patchbay.store.replication.replica;

import static org.assertj.core.api.Assertions.assertThat;

import io.patchbay.spi.store.Change;
import io.patchbay.spi.store.WriteOrigin;
import io.patchbay.support.concurrent.HybridLogicalClock;

import net.jqwik.api.Arbitraries;
import net.jqwik.api.Arbitrary;
import net.jqwik.api.Combinators;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.Provide;

import java.util.List;
import java.util.Objects;
import java.util.Random;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** Tests that merging is commutative, associative and idempotent. */
class MergeLawsTest {
    private static final RecordKey KEY = new RecordKey("notes", "key");

    /** A local write if both nodes are the same, otherwise a merge from the other node. */
    record Operation(int node, int other, boolean isRemoval) {}

    /** A replica that holds one record. */
    private static final class SingleRecordReplica {
        private final SimulatedStorage storage;
        private final VersionedRecordStore store;
        private final ActorId actor;

        SingleRecordReplica(ActorId actor, SimulatedStorage storage) {
            this.actor = actor;
            this.storage = storage;
            this.store =
                    new VersionedRecordStore(
                            new WriteBatch(storage),
                            HybridLogicalClock.ofMillis(() -> 1),
                            new DotAllocator(() -> 1, new Random(1)),
                            ruleMap -> (map, key, value) -> value == null ? 1 : 0,
                            new ReplicaCounters());
            store.load(storage);
        }

        void write(boolean isRemoval) {
            Change change = KEY.toChange(isRemoval ? null : actor.node().getBytes());
            store.write(actor, List.of(change), WriteOrigin.USER);
            storage.commit(store.drainChanges());
        }

        SingleRecordReplica mergeFrom(SingleRecordReplica other) {
            store.merge(
                    Objects.requireNonNull(other.store.exportRecord(KEY)), other.store.context());
            storage.commit(store.drainChanges());
            return this;
        }

        SingleRecordReplica copy() {
            return new SingleRecordReplica(actor, storage.copy());
        }

        Set<VersionDot> dots() {
            return storage.entry(KEY).versions().stream()
                    .map(RecordVersion::dot)
                    .collect(Collectors.toSet());
        }
    }

    @Provide
    Arbitrary<List<Operation>> operations() {
        var node = Arbitraries.integers().between(0, 2);
        return Combinators.combine(node, node, Arbitraries.of(true, false))
                .as(Operation::new)
                .list()
                .ofMaxSize(14);
    }

    private static List<SingleRecordReplica> replay(List<Operation> operations) {
        List<SingleRecordReplica> replicas =
                IntStream.range(0, 3)
                        .mapToObj(
                                i ->
                                        new SingleRecordReplica(
                                                new ActorId("n" + i, i), new SimulatedStorage()))
                        .toList();
        for (Operation operation : operations) {
            if (operation.node() == operation.other()) {
                replicas.get(operation.node()).write(operation.isRemoval());
            } else {
                replicas.get(operation.node()).mergeFrom(replicas.get(operation.other()));
            }
        }
        return replicas;
    }

    @Property(tries = 500, seed = "1")
    void mergeIsCommutative(@ForAll("operations") List<Operation> operations) {
        List<SingleRecordReplica> replicas = replay(operations);

        assertThat(replicas.get(0).copy().mergeFrom(replicas.get(1)).dots())
                .isEqualTo(replicas.get(1).copy().mergeFrom(replicas.get(0)).dots());
    }

    @Property(tries = 500, seed = "1")
    void mergeIsAssociative(@ForAll("operations") List<Operation> operations) {
        List<SingleRecordReplica> replicas = replay(operations);
        SingleRecordReplica left =
                replicas.get(0).copy().mergeFrom(replicas.get(1)).mergeFrom(replicas.get(2));
        SingleRecordReplica right =
                replicas.get(0).copy().mergeFrom(replicas.get(1).copy().mergeFrom(replicas.get(2)));

        assertThat(left.dots()).isEqualTo(right.dots());
    }

    @Property(tries = 500, seed = "1")
    void mergeIsIdempotent(@ForAll("operations") List<Operation> operations) {
        List<SingleRecordReplica> replicas = replay(operations);
        SingleRecordReplica once = replicas.get(0).copy().mergeFrom(replicas.get(1));
        Set<VersionDot> dots = once.dots();

        assertThat(once.mergeFrom(replicas.get(1)).dots()).isEqualTo(dots);
        assertThat(once.mergeFrom(replicas.get(0)).dots()).isEqualTo(dots);
        assertThat(replicas.get(0).copy().mergeFrom(replicas.get(0)).dots())
                .isEqualTo(replicas.get(0).dots());
    }
}
