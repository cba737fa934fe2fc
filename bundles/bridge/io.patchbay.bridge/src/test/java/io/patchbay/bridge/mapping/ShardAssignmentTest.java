package io.patchbay.bridge.mapping;

import static org.assertj.core.api.Assertions.assertThat;

import io.patchbay.spi.cluster.Node;
import io.patchbay.spi.cluster.RendezvousHash;

import org.junit.jupiter.api.Test;

import java.util.HashMap;
import java.util.List;
import java.util.Set;
import java.util.stream.IntStream;

class ShardAssignmentTest {
    private static final List<Node> NODES =
            List.of(new Node("one", 1), new Node("two", 2), new Node("three", 3));

    private static List<Node> owners(List<Node> nodes) {
        return IntStream.range(0, 3000)
                .mapToObj(i -> RendezvousHash.of(nodes, "mapping" + i + "#0").orElseThrow())
                .toList();
    }

    @Test
    void distributesShardsEvenly() {
        var counts = new HashMap<Node, Integer>();
        owners(NODES).forEach(node -> counts.merge(node, 1, Integer::sum));

        assertThat(counts.values()).hasSize(3).allMatch(count -> count > 800 && count < 1200);
    }

    @Test
    void reassignsOnlyShardsOfRemovedNode() {
        List<Node> before = owners(NODES);
        List<Node> after = owners(NODES.subList(0, 2));

        for (int i = 0; i < before.size(); i++) {
            if (!before.get(i).equals(NODES.get(2))) {
                assertThat(after.get(i)).isEqualTo(before.get(i));
            }
        }
    }

    @Test
    void standaloneRouterOwnsAllShards() {
        assertThat(new ShardAssignment().isLocalOwner("mapping", 0)).isTrue();
    }

    @Test
    void memberThatStartsWithoutClusterOwnsNoShards() {
        var assignment = new ShardAssignment();

        assignment.checkMembership(Set.of());
        assertThat(assignment.isLocalOwner("mapping", 0)).isTrue();

        assignment.checkMembership(Set.of("two"));
        assertThat(assignment.isLocalOwner("mapping", 0)).isFalse();
    }
}
