package io.patchbay.store.replication.replica;

import static org.assertj.core.api.Assertions.assertThat;

import io.patchbay.spi.store.Change;
import io.patchbay.store.replication.replica.ReplicaNetwork.MemorySnapshot;
import io.patchbay.store.replication.replica.ReplicaNetwork.Node;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** Tests a node that is restored from a snapshot of its volume or of its running process. */
class RollbackTest {
    private final ReplicaNetwork network =
            new ReplicaNetwork(DisseminationSettings.DEFAULT, List.of("a", "b", "c"));
    private final Node a = network.node("a");
    private final Node restored = network.node("b");

    enum Snapshot {
        VOLUME,
        MEMORY,
        MEMORY_WITH_OLD_CLOCK
    }

    static List<Arguments> rollbacks() {
        var cases = new ArrayList<Arguments>();
        for (Snapshot snapshot : Snapshot.values()) {
            for (int laterWrites : List.of(0, 2, 7, 12)) {
                cases.add(Arguments.of(snapshot, laterWrites, false));
                cases.add(Arguments.of(snapshot, laterWrites, true));
            }
        }
        return cases;
    }

    @ParameterizedTest
    @MethodSource("rollbacks")
    void keepsChangesFromBeforeAndAfterRollback(
            Snapshot snapshot, int laterWrites, boolean isPurged) {
        var expected = new TreeMap<>(Map.of("changed", "new"));
        restored.put("deleted", "v");
        restored.put("changed", "old");
        network.run(2);
        SimulatedStorage volume = restored.storage.copy();
        MemorySnapshot memory = restored.snapshotMemory();
        network.run(1);
        restored.remove("deleted");
        restored.put("changed", "new");
        write("before", 5, expected);
        if (!isPurged) {
            network.node("c").disconnect();
        }
        network.run(60);
        assertThat(a.replica.state().tombstones()).isEqualTo(isPurged ? 0 : 1);

        if (snapshot == Snapshot.VOLUME) {
            restored.restartFrom(volume);
        } else {
            restored.resume(memory, snapshot == Snapshot.MEMORY_WITH_OLD_CLOCK);
        }
        write("after", laterWrites, expected);
        network.nodes().forEach(Node::connect);

        network.deliverAll();
        assertThat(restored.users()).as("before any periodic repair").isEqualTo(expected);
        network.run(60);
        assertThat(network.nodes())
                .allSatisfy(node -> assertThat(node.users()).isEqualTo(expected));
        if (snapshot != Snapshot.MEMORY_WITH_OLD_CLOCK) {
            assertThat(network.nodes())
                    .allMatch(node -> node.counters.count(ReplicationAnomaly.MISMATCH) == 0);
        }
    }

    private void write(String prefix, int count, Map<String, String> expected) {
        for (int i = 0; i < count; i++) {
            restored.put(prefix + i, "v");
            expected.put(prefix + i, "v");
        }
    }

    @Test
    void restoresRecordThatOneNodeLostSilently() {
        a.put("alice", "v");
        SimulatedStorage damaged = restored.storage.copy();
        damaged.commit(List.of(Change.remove("users", "alice"), Change.remove("v.users", "alice")));

        restored.restartFrom(damaged);
        restored.connect();
        network.run(30);

        assertThat(network.nodes()).allMatch(node -> node.users().containsKey("alice"));
    }

    @Test
    void boundsMetadataAcrossRestarts() {
        assertThat(rangesAfterRestarts(100)).isLessThan(20);
        assertThat(a.storage.context().size()).isLessThanOrEqualTo(3);
        assertThat(a.users()).hasSize(100);
    }

    @Test
    void boundsMetadataWhileMemberIsAbsent() {
        network.node("c").disconnect();

        assertThat(rangesAfterRestarts(100)).isLessThan(75);

        network.node("c").connect();
        network.run(1);
        assertThat(network.node("c").users()).hasSize(100);
    }

    private int rangesAfterRestarts(int restarts) {
        boolean isThirdNodeConnected = network.node("c").isConnected();
        for (int i = 0; i < restarts; i++) {
            restored.restartFrom(restored.storage);
            restored.connect(a);
            if (isThirdNodeConnected) {
                restored.connect();
            }
            restored.put("u" + i, "v");
            network.run(2);
        }
        return a.storage.context().of(restored.replica.actor()).size();
    }
}
