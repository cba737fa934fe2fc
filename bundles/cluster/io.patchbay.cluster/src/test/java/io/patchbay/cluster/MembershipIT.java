package io.patchbay.cluster;

import static io.patchbay.testsupport.Timeouts.await;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.patchbay.api.session.WampException;
import io.patchbay.cluster.RecordingProtocol.RecordedChannel;
import io.patchbay.cluster.link.NodeLink;
import io.patchbay.spi.cluster.Node;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;

class MembershipIT {
    @TempDir Path directory;
    private final List<ClusterNodeFixture> nodes = new ArrayList<>();

    @AfterEach
    void close() {
        nodes.forEach(ClusterNodeFixture::close);
    }

    private ClusterNodeFixture start(String name, String... settings) {
        var node = new ClusterNodeFixture(directory, name, settings);
        nodes.add(node);
        return node;
    }

    private void stop(ClusterNodeFixture node) {
        nodes.remove(node);
        node.close();
    }

    @Test
    void runsStandaloneWithoutSeeds() {
        ClusterNodeFixture standalone = start("n1");

        assertThat(standalone.reachableNames()).containsExactly("n1");
        assertThat(standalone.cluster().isDiscovering()).isFalse();
        assertThat(standalone.cluster().unmetCondition()).isEmpty();
    }

    @Test
    void staysReadyWhenReloadIsInvalid() {
        ClusterNodeFixture node = start("n1");

        node.modify("nodes.min", "many");
        assertThat(node.cluster().unmetCondition()).isEmpty();
        node.modify("nodes.min", "0");
        assertThat(node.cluster().unmetCondition()).isEmpty();
    }

    @Test
    void restoresListenerWhenNewPortIsInUse() {
        ClusterNodeFixture a = start("a");
        ClusterNodeFixture b = start("b");

        b.modify("port", a.address().substring(a.address().lastIndexOf(':') + 1));

        assertThat(b.cluster().unmetCondition()).isEmpty();
        start("c", "seeds", b.address()).awaitReachable(b);
    }

    @Test
    void keepsLinksWhileTheAddressIsUnchanged() {
        ClusterNodeFixture a = start("a");
        ClusterNodeFixture b = start("b", "seeds", a.address());
        b.awaitReachable(a);
        var links = b.cluster().links();

        b.modify("connections.max", "50", "backlog", "7", "heartbeat.timeout", "9s");
        b.modify("nodes.min", "3", "nodes.min.timeout", "1ms");

        await().until(b.cluster()::isIsolated);
        b.modify("nodes.min", "2");
        await().until(() -> !b.cluster().isIsolated());
        assertThat(b.cluster().links()).isEqualTo(links);
    }

    @Test
    void discoversAllNodesThroughOneSeed() {
        ClusterNodeFixture b = start("b");
        ClusterNodeFixture c = start("c", "seeds", b.address());
        ClusterNodeFixture a = start("a", "seeds", b.address(), "discovery.timeout", "1h");

        a.awaitReachable(b, c);
        b.awaitReachable(a, c);
        c.awaitReachable(a, b);
        a.awaitReady();
    }

    @Test
    void connectsAllNodesStartedConcurrently() {
        ClusterNodeFixture seed = start("n0");
        for (int i = 1; i < 8; i++) {
            start("n" + i, "seeds", seed.address());
        }
        var protocol = new RecordingProtocol("x", 1);
        ClusterNodeFixture[] all = nodes.toArray(ClusterNodeFixture[]::new);
        for (ClusterNodeFixture node : all) {
            node.awaitReachable(all);
        }

        seed.withProtocol(protocol);
        for (int i = 1; i < all.length; i++) {
            var peer = new RecordingProtocol("x", 1);
            all[i].withProtocol(peer);
            RecordedChannel toSeed = peer.nextChannel();
            while (!toSeed.node().equals(seed.self())) {
                toSeed = peer.nextChannel();
            }
            toSeed.send(new byte[] {(byte) i});
        }

        var senders = new ArrayList<>(List.of(seed.self()));
        for (int i = 1; i < all.length; i++) {
            RecordedChannel channel = protocol.nextChannel();
            assertThat(all[channel.next()[0]].self()).isEqualTo(channel.node());
            senders.add(channel.node());
        }
        for (ClusterNodeFixture node : all) {
            assertThat(node.cluster().reachableNodes())
                    .containsExactlyInAnyOrderElementsOf(senders);
        }
    }

    @Test
    void discoversSeedThatStartsLater() {
        ClusterNodeFixture first = start("first");
        String address = first.address();
        stop(first);
        ClusterNodeFixture early = start("early", "seeds", address);
        assertThat(early.cluster().isDiscovering()).isTrue();
        assertThat(early.cluster().unmetCondition()).isPresent();

        ClusterNodeFixture late = start("late", "port", address.replaceFirst(".*:", ""));

        early.awaitReachable(late);
        late.awaitReachable(early);
    }

    @Test
    void opensChannelsForSharedProtocolsOnly() {
        var local = new RecordingProtocol("routes", 3);
        var remote = new RecordingProtocol("routes", 3);
        ClusterNodeFixture a =
                start("a").withProtocol(local).withProtocol(new RecordingProtocol("alone", 1));
        ClusterNodeFixture b = start("b", "seeds", a.address()).withProtocol(remote);
        for (int i = 0; i < 3; i++) {
            RecordedChannel channel = local.nextChannel();
            assertThat(channel.node()).isEqualTo(b.self());
            channel.send(new byte[] {(byte) channel.index()});
        }

        for (int i = 0; i < 3; i++) {
            RecordedChannel channel = remote.nextChannel();
            assertThat(channel.node()).isEqualTo(a.self());
            assertThat(channel.next()).containsExactly(channel.index());
            for (int n = 0; n < 1_000; n++) {
                channel.send(new byte[] {(byte) n, (byte) (n >> 8)});
            }
        }
        assertThat(local.hasPendingChannels()).isFalse();
    }

    @Test
    void deliversMessagesOfAnySizeIntact() {
        var local = new RecordingProtocol("bulk", 1);
        var remote = new RecordingProtocol("bulk", 1);
        ClusterNodeFixture a = start("a").withProtocol(local);
        start("b", "seeds", a.address()).withProtocol(remote);
        RecordedChannel from = local.nextChannel();
        RecordedChannel to = remote.nextChannel();
        var random = new Random(42);
        var sent = new ArrayList<byte[]>();
        for (int i = 0; i < 200; i++) {
            byte[] message = new byte[random.nextInt(i % 50 == 0 ? 3_000_000 : 3_000)];
            random.nextBytes(message);
            sent.add(message);
            from.send(message);
        }

        for (byte[] message : sent) {
            assertThat(to.next()).isEqualTo(message);
        }
    }

    @Test
    void opensAndClosesChannelsWithProtocolRegistration() {
        ClusterNodeFixture a = start("a");
        ClusterNodeFixture b = start("b", "seeds", a.address());
        a.awaitReachable(b);
        var local = new RecordingProtocol("late", 1);
        var remote = new RecordingProtocol("late", 1);
        a.withProtocol(local);
        b.withProtocol(remote);
        RecordedChannel channel = local.nextChannel();
        remote.nextChannel();

        b.cluster().removeProtocol(remote);

        channel.awaitClosed();
        assertThat(a.reachableNames()).contains("b");
        b.withProtocol(remote);
        local.nextChannel().send(new byte[1]);
        assertThat(remote.nextChannel().next()).hasSize(1);
    }

    @Test
    void treatsRestartedNodeAsNewInstance() {
        var protocol = new RecordingProtocol("x", 1);
        ClusterNodeFixture a = start("a").withProtocol(protocol);
        ClusterNodeFixture b =
                start("b", "seeds", a.address()).withProtocol(new RecordingProtocol("x", 1));
        Node previous = b.self();
        RecordedChannel channel = protocol.nextChannel();

        stop(b);

        channel.awaitClosed();
        a.awaitReachable();
        ClusterNodeFixture restarted =
                start("b", "seeds", a.address()).withProtocol(new RecordingProtocol("x", 1));
        a.awaitReachable(restarted);
        assertThat(a.cluster().reachableNodes())
                .contains(restarted.self())
                .doesNotContain(previous);
        assertThat(protocol.nextChannel().node()).isEqualTo(restarted.self());
    }

    @Test
    void usesKnownAddressesWhenSeedsAreDown() {
        ClusterNodeFixture a = start("a");
        ClusterNodeFixture b = start("b", "seeds", a.address());
        ClusterNodeFixture c = start("c", "seeds", a.address());
        b.awaitReachable(a, c);
        stop(a);
        stop(c);

        ClusterNodeFixture restarted = start("c", "seeds", a.address());

        restarted.awaitReachable(b);
    }

    @Test
    void shutsDownSecondNodeWithSameName() {
        ClusterNodeFixture first = start("twin");
        ClusterNodeFixture second =
                new ClusterNodeFixture(
                        directory.resolve("second"), "twin", "seeds", first.address());
        nodes.add(second);

        await().until(second::isShutdownRequested);

        assertThat(second.cluster().unmetCondition().orElseThrow()).contains(first.address());
        assertThat(first.isShutdownRequested()).isFalse();
    }

    @Test
    void isolatesNodeBelowMinimumCount() {
        ClusterNodeFixture a = start("a", "nodes.min", "2", "nodes.min.timeout", "10ms");
        await().until(a.cluster()::isIsolated);
        assertThat(a.cluster().unmetCondition().orElseThrow()).contains("too few nodes");

        ClusterNodeFixture b = start("b", "seeds", a.address());
        a.awaitReachable(b);
        assertThat(a.cluster().isIsolated()).isFalse();

        stop(b);
        await().until(a.cluster()::isIsolated);
    }

    @Test
    void evictsNodeAfterEvictionTimeout() {
        ClusterNodeFixture a = start("a", "node.eviction.timeout", "1s", "resume.timeout", "0");

        ClusterNodeFixture b = start("b", "seeds", a.address());
        ClusterNodeFixture c = start("c", "seeds", a.address());
        a.awaitReachable(b, c);
        b.awaitReachable(a, c);

        nodes.remove(c);
        c.crash();

        await().until(() -> a.cluster().removedNodeNames().contains("c"));
        assertThat(a.cluster().links()).extracting(NodeLink::name).containsExactly("b");
    }

    @Test
    void listsMembersOfStoreAndForgetsThemOnAllNodes() {
        ClusterNodeFixture a = start("a");
        ClusterNodeFixture b = start("b", "seeds", a.address()).sharingMembersWith(a);

        a.members().active().addAll(List.of("a", "b", "gone"));
        await().until(() -> a.cluster().links().size() == 2 && b.cluster().links().size() == 2);
        a.awaitReachable(b);
        assertThat(a.cluster().hasMajority()).isTrue();

        a.cluster().forget("gone").toCompletableFuture().join();

        assertThat(a.cluster().links()).extracting(NodeLink::name).containsExactly("b");
        await().until(() -> b.cluster().removedNodeNames().contains("gone"));
        assertThat(b.cluster().links()).extracting(NodeLink::name).containsExactly("a");
    }

    @Test
    void evictsHalfOfTheNodesOnlyOnceTheyAreNoLongerSeeds() {
        ClusterNodeFixture b = start("b");
        ClusterNodeFixture a = start("a", "seeds", b.address(), "node.eviction.timeout", "1ms");
        a.awaitReachable(b);
        b.awaitReachable(a);

        stop(b);
        await().until(() -> a.cluster().links().stream().anyMatch(NodeLink::hasLeft));
        assertThat(a.cluster().hasMajority()).isFalse();
        a.modify("seeds", "");

        await().until(() -> a.cluster().links().isEmpty());
        assertThat(a.members().removed()).containsExactly("b");
    }

    @Test
    void remembersDepartureAndItsDurationAcrossRestart() throws IOException {
        Path file = directory.resolve("a/data/cluster/nodes");
        ClusterNodeFixture a = start("a");
        ClusterNodeFixture b = start("b", "seeds", a.address());
        a.awaitReachable(b);
        b.awaitReachable(a);
        stop(b);
        await().until(() -> Files.exists(file) && Files.readString(file).contains(" left "));
        stop(a);
        Files.writeString(file, Files.readString(file).replaceAll("left \\d+", "left 90"));

        ClusterNodeFixture restarted = start("a");
        restarted.awaitReachable(start("c", "seeds", restarted.address()));

        await().until(() -> Files.readString(file).contains("\nc "));
        assertThat(Files.readString(file)).containsPattern("left 9\\d");
    }

    @Test
    void keepsTheNameUnderWhichTheStoreReplicates() {
        ClusterNodeFixture a = start("a");

        var updated =
                new ClusterNodeFixture(directory, "new", Optional.of("old"), "seeds", a.address());
        nodes.add(updated);

        a.awaitReachable(updated);
        assertThat(a.reachableNames()).containsExactly("a", "old");
    }

    @Test
    void delaysReadinessUntilKnownNodesAreDiscovered() {
        ClusterNodeFixture a = start("a");
        ClusterNodeFixture b = start("b", "seeds", a.address());
        a.awaitReachable(b);
        stop(a);
        stop(b);

        ClusterNodeFixture restarted = start("a", "discovery.timeout", "1h");
        assertThat(restarted.cluster().unmetCondition().orElseThrow()).contains("discovered");

        start("b", "seeds", restarted.address());
        restarted.awaitReady();
        assertThat(restarted.reachableNames()).containsExactly("a", "b");
    }

    @Test
    void joinsAndLeavesOnRequest() {
        ClusterNodeFixture a = start("a");
        ClusterNodeFixture b = start("b");

        b.cluster().join(a.address());
        a.awaitReachable(b);
        b.cluster().leave();

        a.awaitReachable();
        b.awaitReachable();
        await().until(() -> a.cluster().links().getFirst().hasLeft());
    }

    @Test
    void failsToJoinWithoutListener() {
        ClusterNodeFixture a = start("a");
        String busyPort = a.address().substring(a.address().lastIndexOf(':') + 1);
        for (String port : List.of("-1", busyPort)) {
            ClusterNodeFixture node = start("n" + port, "port", port);

            assertThatThrownBy(() -> node.cluster().join(a.address()))
                    .isInstanceOfSatisfying(
                            WampException.class,
                            e ->
                                    assertThat(e.payload().toString())
                                            .contains("cannot join", "port"));

            assertThat(node.cluster().unmetCondition()).isEmpty();
            node.modify("port", "0");
            node.cluster().join(a.address());
            node.awaitReachable(a);
            node.cluster().leave();
        }
    }

    @Test
    void notifiesListenersInitiallyAndOnChange() {
        ClusterNodeFixture a = start("a");
        var views = new CopyOnWriteArrayList<Set<Node>>();
        var registration = a.cluster().watch(views::add);
        assertThat(views).containsExactly(Set.of(a.self()));

        ClusterNodeFixture b = start("b", "seeds", a.address());

        await().until(() -> views.contains(Set.of(a.self(), b.self())));
        registration.close();
    }
}
