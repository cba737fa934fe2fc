package io.patchbay.store.replication.replica;

import static org.assertj.core.api.Assertions.assertThat;

import io.patchbay.spi.cluster.ClusterIdentity.Resignation;

import org.junit.jupiter.api.Test;

import java.util.List;
import java.util.Set;
import java.util.function.BooleanSupplier;

/** Checks every decision that relies on a peer's copy, while that copy is only in memory. */
class FullDiskTest {
    private static final Set<String> PEER = Set.of("b");

    private final ReplicaNetwork network =
            new ReplicaNetwork(DisseminationSettings.DEFAULT, List.of("a", "b"));
    private final ReplicaNetwork.Node a = network.node("a");
    private final ReplicaNetwork.Node b = network.node("b");
    private final AntiEntropyProtocol protocol = a.replica.protocol();

    @Test
    void changesAreUnconfirmed() {
        deleteUserWhilePeerIsFull();

        assertHoldsOnlyAfterRecovery(
                () -> protocol.countUnconfirmed(protocol.seenChanges(), PEER) == 0);
    }

    @Test
    void handoverWaits() {
        deleteUserWhilePeerIsFull();

        assertHoldsOnlyAfterRecovery(() -> protocol.handOver(PEER));
    }

    @Test
    void tombstoneIsKept() {
        deleteUserWhilePeerIsFull();

        assertHoldsOnlyAfterRecovery(() -> a.replica.store.tombstoneCount() == 0);
    }

    @Test
    void resignationIsPending() {
        b.isDiskFull = true;
        a.replica.resign(PEER);

        assertHoldsOnlyAfterRecovery(() -> a.replica.pollResignation() == Resignation.CONFIRMED);
    }

    private void deleteUserWhilePeerIsFull() {
        a.put("alice", "1");
        b.isDiskFull = true;
        a.remove("alice");
        assertThat(b.users()).as("a revocation takes effect in memory").isEmpty();
    }

    private void assertHoldsOnlyAfterRecovery(BooleanSupplier condition) {
        for (int second = 0; second < 60; second++) {
            network.run(1);
            assertThat(condition.getAsBoolean()).isFalse();
        }
        b.isDiskFull = false;
        network.run(60);
        assertThat(condition.getAsBoolean()).isTrue();
    }
}
