package io.patchbay.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.patchbay.api.cluster.Node;
import io.patchbay.cluster.RecordingUser.Line;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;

@Timeout(300)
class ClusterTest {
    @TempDir Path folder;
    private final List<StartedNode> nodes = new ArrayList<>();

    @AfterEach
    void close() {
        nodes.forEach(StartedNode::close);
    }

    private StartedNode start(String name, String... settings) {
        var node = new StartedNode(folder, name, settings);
        nodes.add(node);
        return node;
    }

    private void stop(StartedNode node) {
        nodes.remove(node);
        node.close();
    }

    @Test
    void aNodeWithoutSeedsIsAloneAndDoesNotSearch() {
        StartedNode alone = start("n1");

        assertThat(alone.present()).containsExactly("n1");
        assertThat(alone.cluster().isSearching()).isFalse();
        assertThat(alone.cluster().waitingFor()).isEmpty();
    }

    @Test
    void nodesThatKnowOneSeedAllFindEachOther() {
        StartedNode b = start("b");
        StartedNode c = start("c", "seeds", b.address());
        StartedNode a = start("a", "seeds", b.address());

        a.awaitPresent(b, c);
        b.awaitPresent(a, c);
        c.awaitPresent(a, b);
        assertThat(a.cluster().isSearching()).isFalse();
    }

    @Test
    void manyNodesThatStartAtOnceAreAllLinkedAndStaySo() {
        StartedNode seed = start("n0");
        for (int i = 1; i < 8; i++) {
            start("n" + i, "seeds", seed.address());
        }
        var user = new RecordingUser("x", 1);
        StartedNode[] all = nodes.toArray(StartedNode[]::new);
        for (StartedNode node : all) {
            node.awaitPresent(all);
        }

        seed.with(user);
        for (int i = 1; i < all.length; i++) {
            var peer = new RecordingUser("x", 1);
            all[i].with(peer);
            Line toSeed = peer.nextLine();
            while (!toSeed.node().equals(seed.self())) {
                toSeed = peer.nextLine();
            }
            toSeed.send(new byte[] {(byte) i});
        }

        var senders = new ArrayList<>(List.of(seed.self()));
        for (int i = 1; i < all.length; i++) {
            Line line = user.nextLine();
            assertThat(all[line.next()[0]].self()).isEqualTo(line.node());
            senders.add(line.node());
        }
        for (StartedNode node : all) {
            assertThat(node.cluster().present()).containsExactlyInAnyOrderElementsOf(senders);
        }
    }

    @Test
    void aNodeThatIsStartedBeforeItsSeedFindsIt() {
        StartedNode first = start("first");
        String address = first.address();
        stop(first);
        StartedNode early = start("early", "seeds", address);
        assertThat(early.cluster().isSearching()).isTrue();
        assertThat(early.cluster().waitingFor()).isPresent();

        StartedNode late = start("late", "port", address.replaceFirst(".*:", ""));

        early.awaitPresent(late);
        late.awaitPresent(early);
    }

    @Test
    void usersOfOneNameHaveTheirChannelsAndTheirMessagesInOrder() {
        var here = new RecordingUser("routes", 3);
        var there = new RecordingUser("routes", 3);
        StartedNode a = start("a").with(here).with(new RecordingUser("alone", 1));
        StartedNode b = start("b", "seeds", a.address()).with(there);
        for (int i = 0; i < 3; i++) {
            Line line = here.nextLine();
            assertThat(line.node()).isEqualTo(b.self());
            line.send(new byte[] {(byte) line.index()});
        }

        for (int i = 0; i < 3; i++) {
            Line line = there.nextLine();
            assertThat(line.node()).isEqualTo(a.self());
            assertThat(line.next()).containsExactly(line.index());
            for (int n = 0; n < 1_000; n++) {
                line.send(new byte[] {(byte) n, (byte) (n >> 8)});
            }
        }
        assertThat(here.hasLines()).isFalse();
    }

    @Test
    void messagesOfAllLengthsArriveWhole() {
        var here = new RecordingUser("bulk", 1);
        var there = new RecordingUser("bulk", 1);
        StartedNode a = start("a").with(here);
        start("b", "seeds", a.address()).with(there);
        Line from = here.nextLine();
        Line to = there.nextLine();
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
    void aUserThatComesLaterGetsItsChannelsAndOneThatGoesLosesThem() {
        StartedNode a = start("a");
        StartedNode b = start("b", "seeds", a.address());
        a.awaitPresent(b);
        var here = new RecordingUser("late", 1);
        var there = new RecordingUser("late", 1);
        a.with(here);
        b.with(there);
        Line line = here.nextLine();
        there.nextLine();

        b.cluster().removeUser(there);

        line.awaitClosed();
        assertThat(a.present()).contains("b");
        b.with(there);
        here.nextLine().send(new byte[1]);
        assertThat(there.nextLine().next()).hasSize(1);
    }

    @Test
    void aNodeThatEndsIsGoneAndItsNextRunIsAnother() {
        var user = new RecordingUser("x", 1);
        StartedNode a = start("a").with(user);
        StartedNode b = start("b", "seeds", a.address()).with(new RecordingUser("x", 1));
        Node former = b.self();
        Line line = user.nextLine();

        stop(b);

        line.awaitClosed();
        a.awaitPresent();
        StartedNode again = start("b", "seeds", a.address()).with(new RecordingUser("x", 1));
        a.awaitPresent(again);
        assertThat(a.cluster().present()).contains(again.self()).doesNotContain(former);
        assertThat(user.nextLine().node()).isEqualTo(again.self());
    }

    @Test
    void aNodeWhoseSeedsAreGoneFindsTheOthersWhereTheyWere() {
        StartedNode a = start("a");
        StartedNode b = start("b", "seeds", a.address());
        StartedNode c = start("c", "seeds", a.address());
        b.awaitPresent(a, c);
        stop(a);
        stop(c);

        StartedNode again = start("c", "seeds", a.address());

        again.awaitPresent(b);
    }

    @Test
    void theSecondNodeOfANameGivesUpAndSaysWhereTheFirstIs() {
        StartedNode first = start("twin");
        StartedNode second =
                new StartedNode(folder.resolve("second"), "twin", "seeds", first.address());
        nodes.add(second);

        await().atMost(StartedNode.PATIENCE).until(second::gaveUp);

        assertThat(second.cluster().waitingFor().orElseThrow()).contains(first.address());
        assertThat(first.gaveUp()).isFalse();
    }

    @Test
    void aNodeThatNeedsOthersServesNobodyWithoutThem() {
        StartedNode a = start("a", "nodes.min", "2", "nodes.min.timeout.ms", "10");
        await().atMost(StartedNode.PATIENCE).until(a.cluster()::isIsolated);
        assertThat(a.cluster().waitingFor().orElseThrow()).contains("too few nodes");

        StartedNode b = start("b", "seeds", a.address());
        a.awaitPresent(b);
        assertThat(a.cluster().isIsolated()).isFalse();

        stop(b);
        await().atMost(StartedNode.PATIENCE).until(a.cluster()::isIsolated);
    }

    @Test
    void aNodeThatIsAwayForTooLongIsForgotten() {
        StartedNode a = start("a", "absence.limit.s", "1");
        var expelled = new CopyOnWriteArrayList<String>();
        a.cluster().addExpulsion(expelled::add);
        StartedNode b = start("b", "seeds", a.address());
        StartedNode c = start("c", "seeds", a.address());
        a.awaitPresent(b, c);
        b.awaitPresent(a, c);

        nodes.remove(c);
        c.crash();

        await().atMost(StartedNode.PATIENCE).until(() -> expelled.contains("c"));
        assertThat(a.cluster().links()).extracting(Link::name).containsExactly("b");
    }

    @Test
    void aNodeThatHadOthersIsNotReadyBeforeItHasLookedForThem() {
        StartedNode a = start("a");
        StartedNode b = start("b", "seeds", a.address());
        a.awaitPresent(b);
        stop(a);

        StartedNode again = start("a");

        assertThat(again.cluster().waitingFor().orElse("it was quick")).isNotEmpty();
        again.awaitPresent(b);
        assertThat(again.cluster().waitingFor()).isEmpty();
    }

    @Test
    void aNodeJoinsAndLeavesWhenItIsTold() {
        StartedNode a = start("a");
        StartedNode b = start("b");

        b.cluster().join(a.address());
        a.awaitPresent(b);
        b.cluster().leave();

        a.awaitPresent();
        b.awaitPresent();
        assertThat(a.cluster().links()).isEmpty();
    }

    @Test
    void listenersAreToldAtOnceAndOfEachChange() {
        StartedNode a = start("a");
        var told = new CopyOnWriteArrayList<Set<Node>>();
        var watch = a.cluster().watch(told::add);
        assertThat(told).containsExactly(Set.of(a.self()));

        StartedNode b = start("b", "seeds", a.address());

        await().atMost(StartedNode.PATIENCE).until(() -> told.contains(Set.of(a.self(), b.self())));
        watch.close();
    }
}
