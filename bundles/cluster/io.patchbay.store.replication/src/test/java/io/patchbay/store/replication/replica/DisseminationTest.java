package io.patchbay.store.replication.replica;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;

import io.patchbay.store.replication.replica.RecordConflict.Version;
import io.patchbay.store.replication.replica.ReplicaNetwork.Node;

import org.junit.jupiter.api.Test;

import java.util.List;
import java.util.stream.IntStream;

/** Tests which messages carry a change, and how many of them are sent. */
class DisseminationTest {
    private static ReplicaNetwork start(DisseminationSettings settings, int size) {
        return new ReplicaNetwork(
                settings, IntStream.range(0, size).mapToObj(i -> "n" + i).toList());
    }

    private static long pulls(ReplicaNetwork network) {
        return network.nodes().stream().mapToLong(node -> node.counters.pulls.sum()).sum();
    }

    @Test
    void coalescesSmallChangesAndAppliesThemWithoutPull() {
        ReplicaNetwork network = start(DisseminationSettings.GOSSIP_ONLY, 4);
        Node writer = network.node("n1");
        long pulls = pulls(network);

        IntStream.range(0, 20).forEach(i -> writer.put("u" + i % 10, "v" + i));

        assertThat(network.node("n2").users())
                .as("only the first change is sent at once")
                .hasSize(1);
        network.run(1);
        assertThat(network.nodes()).allMatch(node -> node.users().equals(writer.users()));
        assertThat(pulls(network)).isEqualTo(pulls);
    }

    @Test
    void pullsLargeChangeFromOtherPeerIfWriterIsUnreachable() {
        ReplicaNetwork network = start(DisseminationSettings.GOSSIP_ONLY, 4);
        network.node("n1").disconnect(network.node("n2"));

        network.node("n1").put("large", "v".repeat(10_000));
        network.run(2);

        assertThat(network.nodes()).allMatch(node -> node.users().containsKey("large"));
    }

    @Test
    void limitsDirectPushesAndIdleTrafficInLargeCluster() {
        ReplicaNetwork network = start(DisseminationSettings.DEFAULT, 20);
        network.nodes().forEach(node -> node.put(node.name, "v"));
        network.run(10);
        Node writer = network.node("n7");
        long pushed = writer.counters.pushed.sum();

        writer.put("alice", "v");
        assertThat(writer.counters.pushed.sum() - pushed).isEqualTo(4);

        network.run(10);
        network.nodes().forEach(node -> node.sentBytes = 0);
        network.run(100);
        long idleBytes = network.nodes().stream().mapToLong(node -> node.sentBytes).sum();
        assertThat(idleBytes / 20 / 100).as("bytes per node and second").isBetween(1L, 12L);
    }

    @Test
    void reportsConcurrentVersionsUnlessTheyAreEqual() {
        ReplicaNetwork network = start(DisseminationSettings.DEFAULT, 2);
        Node first = network.node("n0");
        Node second = network.node("n1");
        first.put("alice", "v");
        first.disconnect();
        first.remove("alice");
        second.put("alice", "v2");
        List.of(first, second).forEach(node -> node.put("bob", "same"));

        first.connect();
        network.run(1);

        for (Node node : network.nodes()) {
            List<RecordConflict> conflicts = node.replica.conflicts(10);
            assertThat(conflicts).extracting(RecordConflict::key).containsExactly("alice");
            assertThat(conflicts.getFirst().versions())
                    .extracting(Version::node, Version::isDeletion, Version::isWinner)
                    .containsExactlyInAnyOrder(tuple("n0", true, true), tuple("n1", false, false));
            assertThat(node.replica.drainNewConflicts()).isEqualTo(conflicts);
        }
        second.put("alice", "v3");
        assertThat(first.replica.conflicts(10)).isEmpty();
    }
}
