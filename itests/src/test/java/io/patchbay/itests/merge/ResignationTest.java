package io.patchbay.itests.merge;

import static org.assertj.core.api.Assertions.assertThat;

import io.patchbay.spi.cluster.ClusterIdentity.Resignation;
import io.patchbay.spi.store.Change;

import org.junit.jupiter.api.Test;

import java.util.List;
import java.util.Set;
import java.util.concurrent.atomic.AtomicReference;

class ResignationTest {
    private static Resignation resign(SimulatedNode node) {
        var state = new AtomicReference<Resignation>();
        node.apply(
                replica -> {
                    replica.resign(Set.of("n0"));
                    state.set(replica.pollResignation());
                });
        return state.get();
    }

    @Test
    void resignsOnlyWithoutUniqueRecordsAndContinuesAfterRestart() {
        try (var cluster = new SimulatedCluster(1, 2, SimulatedCluster.SECURITY_RULES, 4096)) {
            SimulatedNode leaving = cluster.nodes().getLast();
            leaving.apply(
                    replica -> replica.write(List.of(Change.put("things", "a", new byte[1]))));
            cluster.dropMessages();
            assertThat(resign(leaving)).isEqualTo(Resignation.NONE);

            cluster.settle();
            assertThat(resign(leaving)).isEqualTo(Resignation.PENDING);
            leaving = cluster.restart(leaving, leaving.disk);
            assertThat(resign(leaving)).isEqualTo(Resignation.PENDING);

            cluster.heal();
            assertThat(resign(leaving)).isEqualTo(Resignation.CONFIRMED);
        }
    }
}
