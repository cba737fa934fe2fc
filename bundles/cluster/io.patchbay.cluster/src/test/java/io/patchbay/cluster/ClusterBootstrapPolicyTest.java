package io.patchbay.cluster;

import static io.patchbay.testsupport.Timeouts.await;

import static org.assertj.core.api.Assertions.assertThat;

import io.patchbay.cluster.config.SeedList;
import io.patchbay.cluster.handshake.HandshakeRejectedException.Reason;
import io.patchbay.cluster.link.SeedTracker;
import io.patchbay.spi.cluster.ClusterIdentity.Claim;
import io.patchbay.spi.cluster.ClusterIdentity.State;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;

class ClusterBootstrapPolicyTest {
    private static final String DEAD_SEED = "127.0.0.1:1";

    @TempDir Path folder;
    private final List<ClusterNodeFixture> nodes = new ArrayList<>();

    @AfterEach
    void close() {
        nodes.forEach(ClusterNodeFixture::close);
    }

    private ClusterNodeFixture start(String name, String... settings) {
        var node = new ClusterNodeFixture(folder, name, settings);
        nodes.add(node);
        return node;
    }

    private static String blocker(ClusterNodeFixture node) {
        return node.cluster().bootstrapBlocker(node.reachableNames()).orElse("");
    }

    private static void awaitUnblocked(ClusterNodeFixture node) {
        await().untilAsserted(() -> assertThat(blocker(node)).isEmpty());
    }

    @Test
    void nodeWithoutSeedsMayBootstrapImmediately() {
        assertThat(blocker(start("a"))).isEmpty();
    }

    @Test
    void discoveryTimeoutDoesNotPermitBootstrap() {
        ClusterNodeFixture a = start("a", "seeds", DEAD_SEED, "discovery.timeout", "0");
        await().until(() -> !a.cluster().isDiscovering());

        assertThat(blocker(a)).contains(DEAD_SEED, "bootstrap.force");
    }

    @Test
    void unreachableSeedBlocksAllPeersUntilOneIsForced() {
        ClusterNodeFixture a = start("a", "seeds", DEAD_SEED);
        ClusterNodeFixture b = start("b", "seeds", a.address());
        b.awaitReachable(a);
        assertThat(blocker(a)).contains(DEAD_SEED);
        assertThat(blocker(b)).endsWith("waiting for other nodes: a");

        start("c", "seeds", a.address() + "," + b.address(), "bootstrap.force", "true");

        nodes.forEach(ClusterBootstrapPolicyTest::awaitUnblocked);
        assertThat(a.cluster().bootstrapBlocker(Set.of("c")).orElseThrow()).endsWith("status of b");
    }

    @Test
    void emptyNodeLearnsItsClusterOnlyFromSeed() {
        ClusterNodeFixture empty = start("a", "seeds", DEAD_SEED);
        ClusterNodeFixture stranger = start("b");
        stranger.claim(new Claim(State.ESTABLISHED, "000000000000-0000000000000000"));
        stranger.cluster().join(empty.address());
        // An empty node that dials later is accepted.
        ClusterNodeFixture witness = start("c", "seeds", empty.address());
        empty.awaitReachable(witness);

        assertThat(empty.reachableNames()).doesNotContain("b");
    }

    @Test
    @Tag("slow")
    void seedsAreRecognisedUnderAddressesThatNodesDoNotAdvertise() throws Exception {
        Path seeds = folder.resolve("seeds");
        for (String name : List.of("a", "b", "c")) {
            assertThat(
                            blocker(
                                    start(
                                            name,
                                            "seeds",
                                            "file:" + seeds,
                                            "advertised.address",
                                            "localhost")))
                    .contains("unresolved");
        }

        Files.write(
                seeds,
                nodes.stream()
                        .map(node -> node.address().replace("localhost", "127.0.0.1"))
                        .toList());

        nodes.forEach(ClusterBootstrapPolicyTest::awaitUnblocked);
    }

    @Test
    void hostNeedsAnswersFromAllAddressesOfOneFamily() {
        var tracker = new SeedTracker(new SeedList(List.of(), 1, folder));
        tracker.resolved(
                Map.of(
                        "all:1",
                        List.of("10.0.0.1:1", "10.0.0.2:1", "[::1]:1"),
                        "down:1",
                        List.of()));
        Map<String, String> linked = Map.of("a", "a:1", "b", "b:1");

        tracker.answered("10.0.0.1:1", "a");
        assertThat(tracker.unreached(linked)).containsExactly("all:1", "down:1 (unresolved)");
        tracker.answered("10.0.0.2:1", "b");
        assertThat(tracker.unreached(linked)).containsExactly("down:1 (unresolved)");
        assertThat(tracker.unreached(Map.of("a", "a:1"))).contains("all:1");
    }

    @Test
    void nodesThatJoinDifferentClustersDisconnectAndAreRefused() {
        ClusterNodeFixture a = start("a");
        ClusterNodeFixture b = start("b", "seeds", a.address());
        a.awaitReachable(b);

        a.claim(new Claim(State.ESTABLISHED, "000000000000-0000000000000000"));
        b.claim(new Claim(State.ESTABLISHED, "000000000001-0000000000000001"));

        await().until(() -> b.rejectedCount(Reason.CLUSTER) > 0);
        // A node stays reachable for a moment after its last path is lost.
        a.awaitReachable();
    }
}
