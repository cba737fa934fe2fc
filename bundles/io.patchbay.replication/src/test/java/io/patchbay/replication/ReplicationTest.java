package io.patchbay.replication;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.patchbay.api.store.Change;
import io.patchbay.api.transport.Peer;
import io.patchbay.replication.Together.Member;
import io.patchbay.replication.replica.Figures;
import io.patchbay.testkit.MemoryStore;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.HexFormat;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;

class ReplicationTest {
    private final Together nodes = new Together();
    private Member a;
    private Member b;

    @AfterEach
    void close() {
        nodes.close();
    }

    /** Both know of alice before they lose sight of each other. */
    private void startTwoThatPart() throws Exception {
        a = nodes.start("a");
        b = nodes.start("b");
        nodes.join();
        a.put("users", "alice", "1");
        b.awaitValue("users", "alice", "1");
        nodes.part();
    }

    @Test
    void whatOneNodeStoresAllHaveAndAreTold() throws Exception {
        a = nodes.start("a");
        b = nodes.start("b");
        Member c = nodes.start("c");
        nodes.join();
        var told = new CopyOnWriteArrayList<String>();
        c.store()
                .listen(
                        changes ->
                                changes.forEach(
                                        change -> told.add(change.map() + " " + change.key())));

        b.put("users", "alice", "1");
        a.awaitValue("users", "alice", "1");
        c.awaitValue("users", "alice", "1");
        a.remove("users", "alice");
        b.awaitValue("users", "alice", null);
        c.awaitValue("users", "alice", null);

        await().untilAsserted(() -> assertThat(told).containsExactly("users alice", "users alice"));
    }

    @Test
    void ofSeveralEmptyNodesOneBeginsAndTheOthersHaveWhatItMakes() throws Exception {
        List<Member> all = List.of(nodes.start("b"), nodes.start("a"), nodes.start("c"));
        assertThat(all).noneMatch(Member::hasStore);
        nodes.join();

        for (Member member : all) {
            if (member.get("own", "secret") == null) {
                member.put("own", "secret", member.toString());
            }
        }

        await().untilAsserted(
                        () ->
                                assertThat(all.get(0).get("own", "secret"))
                                        .isEqualTo(all.get(1).get("own", "secret"))
                                        .isEqualTo(all.get(2).get("own", "secret")));
    }

    @Test
    void aNodeThatWasAloneSharesWhatItHad() throws Exception {
        a = nodes.start("a");
        a.replication().present(Set.of(), false);
        for (int i = 0; i < 3000; i++) {
            a.put("users", "u" + i, "v" + i);
        }
        assertThat(a.replication().replicator()).isEmpty();
        assertThat(a.disk().maps()).doesNotContain("v.users");

        b = nodes.start("b");
        nodes.join();

        assertThat(b.store().map("users").size()).isEqualTo(3000);
        assertThat(b.get("users", "u2999")).isEqualTo("v2999");
        a.put("users", "u1", "new");
        b.awaitValue("users", "u1", "new");
    }

    @Test
    void mapsThatAreLocalStayOnTheNode() throws Exception {
        a = nodes.start("a");
        b = nodes.start("b");
        nodes.join();

        a.put("local.queue", "next", "1");
        a.put("users", "alice", "1");
        b.awaitValue("users", "alice", "1");

        assertThat(a.get("local.queue", "next")).isEqualTo("1");
        assertThat(b.get("local.queue", "next")).isNull();
    }

    @Test
    void whatIsChangedWhileNodesAreApartIsMergedWhenTheyMeet() throws Exception {
        startTwoThatPart();
        a.put("users", "a", "1");
        b.put("users", "b", "1");
        a.put("users", "alice", "a");
        b.put("users", "alice", "b");
        b.put("users", "alice", "b later");
        nodes.join();

        a.awaitValue("users", "b", "1");
        b.awaitValue("users", "a", "1");
        await().until(() -> a.get("users", "alice").equals(b.get("users", "alice")));
    }

    @Test
    void aNodeGoesOnAfterARestartWhereItWas() throws Exception {
        startTwoThatPart();
        b.replication().close();
        a.put("users", "alice", "2");

        Member again = nodes.start("b", b.disk());
        nodes.join();

        again.awaitValue("users", "alice", "2");
        again.put("users", "bob", "1");
        a.awaitValue("users", "bob", "1");
    }

    @Test
    void aNodeThatWasAwayHasNoRecordsToGoByBeforeItHasWhatItMissed() throws Exception {
        startTwoThatPart();
        b.replication().close();
        for (int i = 0; i < 3000; i++) {
            a.put("users", "u" + i, "v" + i);
        }

        Member again = nodes.start("b", b.disk());
        assertThat(again.replication().waitingFor().orElseThrow()).contains("changed meanwhile");
        assertThat(again.hasStore()).isFalse();
        nodes.join();

        assertThat(again.store().map("users").size()).isEqualTo(3001);
        await().atMost(Together.PATIENCE).until(() -> again.replication().waitingFor().isEmpty());
    }

    @Test
    void aNodeThatWasAwayGoesByWhatItHasIfNobodyIsThere() throws Exception {
        startTwoThatPart();
        b.replication().close();

        Member again = nodes.start("b", b.disk());
        again.replication().present(Set.of(), true);
        assertThat(again.hasStore()).isFalse();
        again.replication().present(Set.of(), false);

        assertThat(again.get("users", "alice")).isEqualTo("1");
    }

    @Test
    void aNodeThatGotAnotherNameIsAnotherOneAndKeepsItsRecords() throws Exception {
        startTwoThatPart();
        b.replication().close();
        nodes.remove("b");
        Member renamed = nodes.start("c", b.disk());
        nodes.join();
        renamed.awaitValue("users", "alice", "1");

        a.replication().expel("b");
        a.put("users", "alice", "2");

        renamed.awaitValue("users", "alice", "2");
        assertThat(renamed.hasGivenUp()).isFalse();
    }

    @Test
    void whoComesBackAfterItWasForgottenGetsNothingToGoBy() throws Exception {
        startTwoThatPart();
        a.replication().expel("b");

        nodes.join();
        await().atMost(Together.PATIENCE).until(b::hasGivenUp);
        nodes.part();
        b.replication().close();
        Member again = nodes.start("b", b.disk());
        nodes.join();

        await().atMost(Together.PATIENCE)
                .until(() -> again.replication().waitingFor().orElse("").contains("was expelled"));
        assertThat(again.hasStore()).isFalse();
    }

    @Test
    void thatNodesHaveOtherRecordsIsNoticedAndEnds() throws Exception {
        startTwoThatPart();
        b.replication().close();
        b.disk()
                .commit(
                        List.of(
                                Change.remove("users", "alice"),
                                Change.remove("v.users", "alice")));

        Member again = nodes.start("b", b.disk());
        nodes.join();

        await().atMost(Together.PATIENCE).until(() -> mismatches(a) + mismatches(again) > 0);
        await().atMost(Together.PATIENCE)
                .until(() -> Objects.equals(a.get("users", "alice"), again.get("users", "alice")));
    }

    @Test
    void aNodeGetsAllRecordsThatFitThroughTheChannel() throws Exception {
        a = nodes.start("a");
        a.replication().present(Set.of(), false);
        for (int i = 0; i < 1500; i++) {
            a.put("users", "\uc138".repeat(40) + i, "v".repeat(100));
        }
        a.put("users", "large", "v".repeat(60_000));
        b = nodes.start("b");
        nodes.limitMessages(1 << 16);

        nodes.join();

        assertThat(b.store().map("users").size()).isEqualTo(1500);
        a.put("users", "alice", "v".repeat(30_000));
        b.awaitValue("users", "alice", "v".repeat(30_000));
        a.put("users", "bob", "v".repeat(50_000));
        a.put("users", "large", "small");
        b.awaitValue("users", "large", "small");
        assertThat(b.get("users", "bob")).isNull();
        assertThat(a.replication().channels().dropped()).isZero();
        assertThat(figures(a).oversized.sum()).isPositive();
        assertThat(figures(b).pulls.sum()).isLessThan(20);
    }

    @Test
    void aNodeThatWasAwayDoesNotWaitForWhatDoesNotFitThroughTheChannel() throws Exception {
        startTwoThatPart();
        b.replication().close();
        a.put("users", "large", "v".repeat(60_000));
        nodes.limitMessages(1 << 16);

        Member again = nodes.start("b", b.disk());
        nodes.join();

        await().until(again::hasStore);
    }

    private static Figures figures(Member member) {
        return member.replication().replicator().orElseThrow().figures();
    }

    private static long mismatches(Member member) {
        return figures(member).mismatches.sum();
    }

    @Test
    void aBackupThatIsRestoredOnOneNodeIsRestoredOnAll() throws Exception {
        a = nodes.start("a");
        b = nodes.start("b");
        nodes.join();
        a.put("users", "kept", "1");
        a.put("users", "changed", "1");
        b.awaitValue("users", "changed", "1");
        a.store().backup(Path.of("backup")).toCompletableFuture().join();
        b.put("users", "changed", "2");
        b.remove("users", "kept");
        b.put("users", "added", "2");
        a.awaitValue("users", "added", "2");

        a.store().restore(Path.of("backup")).toCompletableFuture().join();

        for (Member member : List.of(a, b)) {
            member.awaitValue("users", "kept", "1");
            member.awaitValue("users", "changed", "1");
            member.awaitValue("users", "added", null);
        }
        b.put("users", "later", "3");
        a.awaitValue("users", "later", "3");
    }

    @Test
    void restoresThatAreAskedForTogetherAreAllAnswered() throws Exception {
        startTwoThatPart();
        a.store().backup(Path.of("backup")).toCompletableFuture().join();
        var asked = new CountDownLatch(1);
        a.disk().listen(changes -> hold(asked));
        a.store().commit(List.of(Change.remove("users", "alice")));

        var first = a.store().restore(Path.of("backup"));
        var second = a.store().restore(Path.of("backup"));
        asked.countDown();

        assertThat(first).succeedsWithin(Together.PATIENCE);
        assertThat(second).succeedsWithin(Together.PATIENCE);
        assertThat(a.get("users", "alice")).isEqualTo("1");
    }

    @Test
    void aRestoreThatWasReportedOutlivesACrash() throws Exception {
        startTwoThatPart();
        a.store().backup(Path.of("backup")).toCompletableFuture().join();
        a.put("users", "alice", "2");
        nodes.join();
        b.awaitValue("users", "alice", "2");
        nodes.part();

        restoreAndCrash(Path.of("backup"));
        Member again = nodes.start("a", a.disk());
        nodes.join();

        b.awaitValue("users", "alice", "1");
        assertThat(again.get("users", "alice")).isEqualTo("1");
    }

    /** The thread that changes records does nothing any more once it has reported. */
    private void restoreAndCrash(Path backup) throws Exception {
        var asked = new CountDownLatch(1);
        var reported = new CountDownLatch(1);
        a.disk().listen(changes -> hold(asked));
        a.store()
                .restore(backup)
                .thenRun(
                        () -> {
                            reported.countDown();
                            hold(new CountDownLatch(1));
                        });
        asked.countDown();
        assertThat(reported.await(Together.PATIENCE.toSeconds(), TimeUnit.SECONDS)).isTrue();
    }

    private static void hold(CountDownLatch latch) {
        try {
            latch.await();
        } catch (InterruptedException e) {
            throw new IllegalStateException(e);
        }
    }

    @Test
    void namesThatTheReplicationNeedsAreRefused() throws Exception {
        Member a = nodes.start("a", new MemoryStore());
        a.replication().present(Set.of(), false);
        var change = Change.put("v.users", "k", "1".getBytes(StandardCharsets.UTF_8));

        assertThatThrownBy(() -> a.store().commit(List.of(change)))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining("v.users");
    }

    @Test
    void aMapWhoseNameLeavesNoRoomForWhatTheReplicationKeepsIsRefused() throws Exception {
        a = nodes.start("a");
        a.replication().present(Set.of(), false);
        assertThatThrownBy(() -> a.put("m".repeat(63), "k", "1"))
                .isInstanceOf(IllegalArgumentException.class);
        b = nodes.start("b");
        nodes.join();

        assertThatThrownBy(() -> a.put("m".repeat(63), "k", "1"))
                .isInstanceOf(IllegalArgumentException.class);

        a.put("m".repeat(62), "k", "1");
        b.awaitValue("m".repeat(62), "k", "1");
    }

    /** Say one of a later build, which allows longer keys. */
    @Test
    void aNodeThatSendsWhatCannotBeKeptIsNotHeard() throws Exception {
        a = nodes.start("a");
        a.replication().present(Set.of(), false);
        b = nodes.start("b");
        var opened = new CompletableFuture<Peer>();
        Wire.between(
                32 << 20,
                wire -> {
                    opened.complete(a.replication().open(wire, "b"));
                    return opened.join();
                },
                wire -> b.replication().open(wire, "a"));
        String key = "8108" + "6b".repeat(1025);
        byte[] page = HexFormat.of().parseHex("0500000001" + "016d" + key + "00000001");

        opened.get().receive(page, 0, page.length);

        await().until(() -> a.replication().channels().malformed() == 1);
        await().until(() -> a.replication().channels().size() == 0);
        a.put("users", "alice", "1");
        assertThat(a.replication().waitingFor()).isEmpty();
    }

    @Test
    void thatRecordsCannotBeChangedAnyMoreIsTold() throws Exception {
        a = nodes.start("a");
        b = nodes.start("b");
        nodes.join();
        a.store();
        assertThat(a.replication().waitingFor()).isEmpty();
        a.disk()
                .listen(
                        changes -> {
                            throw new IllegalStateException("the disk is gone");
                        });

        for (int i = 0; i < 2; i++) {
            assertThatThrownBy(() -> a.put("users", "alice", "1"))
                    .hasMessageContaining("the disk is gone");
        }

        assertThat(a.replication().waitingFor().orElseThrow()).contains("the disk is gone");
        assertThat(a.store().restore(Path.of("backup")))
                .failsWithin(Together.PATIENCE)
                .withThrowableThat()
                .withMessageContaining("the disk is gone");
    }
}
