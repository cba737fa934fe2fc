package io.patchbay.store.replication;

import static io.patchbay.testsupport.Timeouts.await;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;

import io.patchbay.api.transport.ConnectionHandler;
import io.patchbay.spi.cluster.ClusterIdentity.Claim;
import io.patchbay.spi.cluster.ClusterIdentity.Members;
import io.patchbay.spi.cluster.ClusterIdentity.Verdict;
import io.patchbay.spi.store.Change;
import io.patchbay.spi.store.LocalStore;
import io.patchbay.store.replication.InProcessCluster.Member;
import io.patchbay.store.replication.replica.ActorId;
import io.patchbay.store.replication.replica.DisseminationSettings;
import io.patchbay.store.replication.replica.Replica;
import io.patchbay.store.replication.replica.ReplicaCounters;
import io.patchbay.store.replication.replica.ReplicationAnomaly;
import io.patchbay.testsupport.MemoryStore;
import io.patchbay.testsupport.Timeouts;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.slf4j.LoggerFactory;

import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HexFormat;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;

class ReplicationLifecycleTest {
    private final InProcessCluster nodes = new InProcessCluster();
    private Member a;
    private Member b;

    @AfterEach
    void close() {
        nodes.close();
    }

    /** Starts two nodes, replicates the user alice, and partitions them. */
    private void startPartitionedPair() throws Exception {
        a = nodes.start("a");
        b = nodes.start("b");
        nodes.connectAll();
        a.put("users", "alice", "1");
        b.awaitValue("users", "alice", "1");
        nodes.partitionAll();
    }

    @Test
    void replicatesWritesAndNotifiesListeners() throws Exception {
        a = nodes.start("a");
        b = nodes.start("b");
        Member c = nodes.start("c");
        nodes.connectAll();
        var notifications = new CopyOnWriteArrayList<String>();
        c.store()
                .listen(
                        changes ->
                                changes.forEach(
                                        change ->
                                                notifications.add(
                                                        change.map() + " " + change.key())));

        b.put("users", "alice", "1");
        a.awaitValue("users", "alice", "1");
        c.awaitValue("users", "alice", "1");
        a.remove("users", "alice");
        b.awaitValue("users", "alice", null);
        c.awaitValue("users", "alice", null);

        await().untilAsserted(
                        () ->
                                assertThat(notifications)
                                        .containsExactly("users alice", "users alice"));
    }

    @Test
    void convergesWhenEmptyNodesStartTogether() throws Exception {
        List<Member> all = List.of(nodes.start("b"), nodes.start("a"), nodes.start("c"));
        assertThat(all).noneMatch(Member::hasStore);
        nodes.connectAll();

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
    void replicatesRecordsWrittenWhileStandalone() throws Exception {
        a = nodes.start("a");
        a.replication().updateMembership(Set.of(), false);
        for (int i = 0; i < 3000; i++) {
            a.put("users", "u" + i, "v" + i);
        }
        assertThat(a.replication().replicator()).isEmpty();
        assertThat(a.localStore().map("v.users").size()).isZero();

        b = nodes.start("b");
        nodes.connectAll();

        assertThat(b.store().map("users").size()).isEqualTo(3000);
        assertThat(b.get("users", "u2999")).isEqualTo("v2999");
        a.put("users", "u1", "new");
        b.awaitValue("users", "u1", "new");
    }

    @Test
    void doesNotReplicateLocalMaps() throws Exception {
        a = nodes.start("a");
        b = nodes.start("b");
        nodes.connectAll();

        a.put("local.queue", "next", "1");
        a.put("users", "alice", "1");
        b.awaitValue("users", "alice", "1");

        assertThat(a.get("local.queue", "next")).isEqualTo("1");
        assertThat(b.get("local.queue", "next")).isNull();
    }

    @Test
    void mergesChangesAfterPartitionHeals() throws Exception {
        startPartitionedPair();
        a.put("users", "a", "1");
        b.put("users", "b", "1");
        a.put("users", "alice", "a");
        b.put("users", "alice", "b");
        b.put("users", "alice", "b later");
        nodes.connectAll();

        a.awaitValue("users", "b", "1");
        b.awaitValue("users", "a", "1");
        await().until(() -> a.get("users", "alice").equals(b.get("users", "alice")));
    }

    @Test
    void resumesReplicationAfterRestart() throws Exception {
        startPartitionedPair();
        b.replication().close();
        a.put("users", "alice", "2");

        Member restarted = nodes.start("b", b.localStore());
        nodes.connectAll();

        restarted.awaitValue("users", "alice", "2");
        restarted.put("users", "bob", "1");
        a.awaitValue("users", "bob", "1");
    }

    @Test
    void repairsDamagedStoreFromPeerAndKeepsItsUnsentChanges() throws Exception {
        startPartitionedPair();
        a.put("users", "unsent", "1");
        a.replication().close();
        b.remove("users", "alice");

        Member damaged = startDamagedAndAlone(a.localStore());
        nodes.connectAll();

        assertThat(damaged.get("users", "alice")).isNull();
        assertThat(damaged.localStore().damage()).isEmpty();
        b.awaitValue("users", "unsent", "1");
    }

    @Test
    void doesNotInitializeClusterInPlaceOfLostStore() throws Exception {
        startPartitionedPair();
        a.replication().close();

        Member damaged = startDamagedAndAlone(new MemoryStore());
        nodes.connectAll();

        assertThat(damaged.get("users", "alice")).isEqualTo("1");
    }

    @Test
    void repairsFromSalvagedNodeIfAllStoresAreDamaged() throws Exception {
        startPartitionedPair();
        a.replication().close();
        b.replication().close();
        b.localStore().markDamaged("lost commits");
        b.localStore().completeRepair();

        Member damaged = startDamagedAndAlone(a.localStore());
        nodes.start("b", b.localStore());
        nodes.connectAll();

        assertThat(damaged.get("users", "alice")).isEqualTo("1");
    }

    @Test
    void emptyNodeDoesNotInitializeClusterBesideDamagedOne() {
        assertThat(bootstrapsBesidePeer(false)).isTrue();
        assertThat(bootstrapsBesidePeer(true)).isFalse();
    }

    private static boolean bootstrapsBesidePeer(boolean isDamaged) {
        Replica empty = newReplica("a");
        Replica peer = newReplica("b");
        if (isDamaged) {
            peer.protocol().requireCopy();
        }
        empty.protocol().updateMembership(Set.of("b"), false);
        empty.protocol().onChannelOpened("b", 1 << 20);
        peer.protocol().onChannelOpened("a", 1 << 20);
        peer.drainEffects()
                .messages()
                .forEach(sent -> empty.protocol().onMessage("b", sent.message()));
        return empty.isBootstrapped();
    }

    private static Replica newReplica(String node) {
        return new Replica(
                new Replica.Context(
                        node,
                        "",
                        new LocalReplicaStorage(new MemoryStore()),
                        () -> 1,
                        new Random(1),
                        new MergeRuleRegistry(),
                        1024,
                        new ReplicaCounters(),
                        DisseminationSettings.DEFAULT),
                false);
    }

    @Test
    void offlineRestoreChangesRestoreIdOfSingleNode() throws Exception {
        a = startRestored(new MemoryStore());
        a.replication().updateMembership(Set.of(), false);
        a.put("users", "bob", "1");

        assertThat(a.store().lastRestoreId()).contains(a.store().incarnation());
        assertThat(a.localStore().map(LocalStore.RESTORED_MAP).get(LocalStore.RESTORED_KEY))
                .isEmpty();
    }

    @Test
    void offlineRestoreChangesRestoreIdOfCluster() throws Exception {
        startPartitionedPair();
        a.replication().close();
        a = startRestored(a.localStore());
        nodes.connectAll();

        await().untilAsserted(
                        () ->
                                assertThat(b.store().lastRestoreId())
                                        .contains(a.store().incarnation()));
        assertThat(a.localStore().map(LocalStore.RESTORED_MAP).get(LocalStore.RESTORED_KEY))
                .isEmpty();
    }

    private Member startRestored(MemoryStore store) {
        store.commit(
                        List.of(
                                Change.put(
                                        LocalStore.RESTORED_MAP,
                                        LocalStore.RESTORED_KEY,
                                        new byte[0])))
                .toCompletableFuture()
                .join();
        return nodes.start("a", store);
    }

    private Member startDamagedAndAlone(MemoryStore store) {
        store.markDamaged("lost commits");
        Member damaged = nodes.start("a", store);
        damaged.replication().updateMembership(Set.of(), false);
        var isBootstrapped = new CompletableFuture<Boolean>();
        damaged.replication()
                .replicator()
                .orElseThrow()
                .submit(replica -> isBootstrapped.complete(replica.isBootstrapped()));
        assertThat(isBootstrapped.join()).isFalse();
        assertThat(damaged.hasStore()).isFalse();
        return damaged;
    }

    @Test
    void withholdsStoreUntilRestartedNodeCatchesUp() throws Exception {
        startPartitionedPair();
        b.replication().close();
        for (int i = 0; i < 3000; i++) {
            a.put("users", "u" + i, "v" + i);
        }

        Member restarted = nodes.start("b", b.localStore());
        assertThat(restarted.replication().unmetCondition().orElseThrow()).contains("catching up");
        assertThat(restarted.hasStore()).isFalse();
        nodes.connectAll();

        assertThat(restarted.store().map("users").size()).isEqualTo(3001);
        await().until(() -> restarted.replication().unmetCondition().isEmpty());
    }

    @Test
    void isSyncedAfterPartitionOnlyWithTheMissedChanges() throws Exception {
        startPartitionedPair();
        await().until(() -> !b.store().isSyncedWith("a"));
        for (int i = 0; i < 3000; i++) {
            a.put("users", "u" + i, "v".repeat(100));
        }
        a.remove("users", "alice");

        nodes.connectAll();

        await().pollInterval(Duration.ofMillis(1)).until(() -> b.store().isSyncedWith("a"));
        assertThat(b.get("users", "alice")).isNull();
    }

    @Test
    void replicatesRemovalOfMembersAndUnregisteredNodes() throws Exception {
        startPartitionedPair();
        Member c = nodes.start("c");
        nodes.connectAll();
        await().until(() -> a.replication().members().active().size() == 3);
        nodes.partitionAll();
        c.replication().close();
        nodes.remove("c");
        nodes.connectAll();

        a.replication().expel("c");
        a.replication().expel("stranger");

        var expected = new Members(Set.of("a", "b"), Set.of("c", "stranger"), Set.of());
        await().until(() -> b.replication().members().equals(expected));
    }

    @Test
    void usesLocalRecordsWhenNoPeerIsDiscovered() throws Exception {
        startPartitionedPair();
        b.replication().close();

        Member restarted = nodes.start("b", b.localStore());
        restarted.replication().updateMembership(Set.of(), true);
        assertThat(restarted.hasStore()).isFalse();
        restarted.replication().updateMembership(Set.of(), false);

        assertThat(restarted.get("users", "alice")).isEqualTo("1");
    }

    @Test
    void keepsRecordsUnderNewIdentityAfterRename() throws Exception {
        startPartitionedPair();
        b.replication().close();
        nodes.remove("b");
        Member renamed = nodes.start("c", b.localStore());
        nodes.connectAll();
        renamed.awaitValue("users", "alice", "1");

        a.replication().expel("b");
        a.put("users", "alice", "2");

        renamed.awaitValue("users", "alice", "2");
        assertThat(renamed.isShutdownRequested()).isFalse();
    }

    @Test
    void withholdsStoreFromExpelledNode() throws Exception {
        startPartitionedPair();
        a.replication().expel("b");

        nodes.connectAll();
        await().until(b::isShutdownRequested);
        nodes.partitionAll();
        b.replication().close();
        // It reaches no node that could tell it again.
        Member restarted = nodes.start("b", b.localStore());

        await().until(
                        () ->
                                restarted
                                        .replication()
                                        .unmetCondition()
                                        .orElse("")
                                        .contains("was expelled"));
        assertThat(restarted.replication().negotiate(Claim.EMPTY)).isEqualTo(Verdict.RETRY);
        assertThat(restarted.hasStore()).isFalse();
    }

    @Test
    void detectsAndRepairsDivergence() throws Exception {
        startPartitionedPair();
        b.replication().close();
        b.localStore()
                .commit(
                        List.of(
                                Change.remove("users", "alice"),
                                Change.remove("v.users", "alice")));

        Member restarted = nodes.start("b", b.localStore());
        nodes.connectAll();

        await().until(() -> mismatches(a) + mismatches(restarted) > 0);
        await().until(() -> "1".equals(restarted.get("users", "alice")));
        assertThat(a.get("users", "alice")).isEqualTo("1");
    }

    @Test
    void skipsOnlyOversizedRecords() throws Exception {
        a = nodes.start("a");
        a.replication().updateMembership(Set.of(), false);
        for (int i = 0; i < 1500; i++) {
            a.put("users", "\uc138".repeat(40) + i, "v".repeat(100));
        }
        a.put("users", "large", "v".repeat(60_000));
        b = nodes.start("b");
        nodes.limitMessages(1 << 16);

        nodes.connectAll();

        assertThat(b.store().map("users").size()).isEqualTo(1500);
        a.put("users", "alice", "v".repeat(30_000));
        b.awaitValue("users", "alice", "v".repeat(30_000));
        a.put("users", "bob", "v".repeat(50_000));
        a.put("users", "large", "small");
        b.awaitValue("users", "large", "small");
        assertThat(b.get("users", "bob")).isNull();
        assertThat(counters(a).dropped.sum()).isZero();
        assertThat(counters(a).count(ReplicationAnomaly.OVERSIZED)).isPositive();
        assertThat(counters(b).pulls.sum()).isLessThan(20);
    }

    @Test
    void doesNotWaitForOversizedRecordsAfterRestart() throws Exception {
        startPartitionedPair();
        b.replication().close();
        a.put("users", "large", "v".repeat(60_000));
        nodes.limitMessages(1 << 16);

        Member restarted = nodes.start("b", b.localStore());
        nodes.connectAll();

        await().until(restarted::hasStore);
    }

    private static ReplicaCounters counters(Member member) {
        return member.replication().replicator().orElseThrow().counters();
    }

    private static long mismatches(Member member) {
        return counters(member).count(ReplicationAnomaly.MISMATCH);
    }

    @Test
    void replicatesRestoredBackup() throws Exception {
        a = nodes.start("a");
        b = nodes.start("b");
        nodes.connectAll();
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
            Timeouts.await().until(() -> member.store().isSettled("users", "added"));
            assertThat(member.store().lastRestoreId()).contains(a.store().incarnation());
        }
        b.put("users", "later", "3");
        a.awaitValue("users", "later", "3");
    }

    @Test
    void restoreBringsNoMembers() throws Exception {
        a = nodes.start("a");
        b = nodes.start("b");
        nodes.connectAll();
        await().until(() -> a.replication().members().active().size() == 2);
        // The backup of another cluster differs by the records of its members.
        Change stranger =
                Change.put("replication.members", new ActorId("x", 1).toString(), new byte[] {1});
        a.localStore().commit(List.of(stranger, Change.put("users", "alice", new byte[] {'1'})));
        a.localStore().backup(Path.of("backup"));
        a.localStore()
                .commit(
                        List.of(
                                Change.remove(stranger.map(), stranger.key()),
                                Change.remove("users", "alice")));

        a.store().restore(Path.of("backup")).toCompletableFuture().join();

        b.awaitValue("users", "alice", "1");
        var expected = new Members(Set.of("a", "b"), Set.of(), Set.of());
        assertThat(a.replication().members()).isEqualTo(expected);
        await().until(() -> b.replication().members().equals(expected));
    }

    @Test
    void tellsResignationFromExpulsionOfLaterNamesake() throws Exception {
        a = nodes.start("a");
        b = nodes.start("b");
        nodes.connectAll();
        await().until(() -> b.replication().members().active().size() == 2);
        await().until(
                        () -> {
                            b.replication().resign(Set.of("a"));
                            return a.replication().members().resigned().contains("b");
                        });
        nodes.partitionAll();
        b.replication().close();
        nodes.remove("b");
        nodes.start("b");
        nodes.connectAll();
        await().until(() -> a.replication().members().active().contains("b"));
        nodes.partitionAll();

        a.replication().expel("b").toCompletableFuture().join();

        assertThat(a.replication().members())
                .isEqualTo(new Members(Set.of("a"), Set.of("b"), Set.of()));
    }

    @Test
    void completesConcurrentRestores() throws Exception {
        startPartitionedPair();
        a.store().backup(Path.of("backup")).toCompletableFuture().join();
        var submitted = new CountDownLatch(1);
        a.localStore().listen(changes -> block(submitted));
        a.store().commit(List.of(Change.remove("users", "alice")));

        var first = a.store().restore(Path.of("backup"));
        var second = a.store().restore(Path.of("backup"));
        submitted.countDown();

        assertThat(first).succeedsWithin(Timeouts.WAIT);
        assertThat(second).succeedsWithin(Timeouts.WAIT);
        assertThat(a.get("users", "alice")).isEqualTo("1");
    }

    @Test
    void preservesAcknowledgedRestoreAfterCrash() throws Exception {
        startPartitionedPair();
        a.store().backup(Path.of("backup")).toCompletableFuture().join();
        a.put("users", "alice", "2");
        nodes.connectAll();
        b.awaitValue("users", "alice", "2");
        nodes.partitionAll();

        restoreAndCrash(Path.of("backup"));
        Member restarted = nodes.start("a", a.localStore());
        nodes.connectAll();

        b.awaitValue("users", "alice", "1");
        assertThat(restarted.get("users", "alice")).isEqualTo("1");
    }

    /** Restores a backup and blocks the replicator thread permanently once it reports success. */
    private void restoreAndCrash(Path backup) throws Exception {
        var submitted = new CountDownLatch(1);
        var reported = new CountDownLatch(1);
        a.localStore().listen(changes -> block(submitted));
        a.store()
                .restore(backup)
                .thenRun(
                        () -> {
                            reported.countDown();
                            block(new CountDownLatch(1));
                        });
        submitted.countDown();
        assertThat(reported.await(Timeouts.WAIT.toSeconds(), TimeUnit.SECONDS)).isTrue();
    }

    private static void block(CountDownLatch latch) {
        try {
            latch.await();
        } catch (InterruptedException e) {
            throw new IllegalStateException(e);
        }
    }

    @Test
    void rejectsReservedMapNames() throws Exception {
        Member a = nodes.start("a", new MemoryStore());
        a.replication().updateMembership(Set.of(), false);
        var change = Change.put("v.users", "k", "1".getBytes(StandardCharsets.UTF_8));

        assertThatThrownBy(() -> a.store().commit(List.of(change)))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining("v.users");
    }

    @Test
    void rejectsMapNameTooLongForMetadataPrefix() throws Exception {
        a = nodes.start("a");
        a.replication().updateMembership(Set.of(), false);
        assertThatThrownBy(() -> a.put("m".repeat(63), "k", "1"))
                .isInstanceOf(IllegalArgumentException.class);
        b = nodes.start("b");
        nodes.connectAll();

        assertThatThrownBy(() -> a.put("m".repeat(63), "k", "1"))
                .isInstanceOf(IllegalArgumentException.class);

        a.put("m".repeat(62), "k", "1");
        b.awaitValue("m".repeat(62), "k", "1");
    }

    /** Covers a peer with a newer version that allows longer keys. */
    @Test
    void disconnectsPeerThatSendsInvalidKey() throws Exception {
        a = nodes.start("a");
        a.replication().updateMembership(Set.of(), false);
        b = nodes.start("b");
        var opened = new CompletableFuture<ConnectionHandler>();
        InMemoryConnection.connect(
                32 << 20,
                connection -> {
                    opened.complete(a.replication().openChannel(connection, "b"));
                    return opened.join();
                },
                connection -> b.replication().openChannel(connection, "a"));
        String key = "8108" + "6b".repeat(1025);
        byte[] page = HexFormat.of().parseHex("0500000001" + "016d" + key + "000000000001");

        opened.get().receive(page, 0, page.length);

        await().until(() -> counters(a).malformed.sum() == 1);
        await().until(() -> a.replication().channels().size() == 0);
        a.put("users", "alice", "1");
        assertThat(a.replication().unmetCondition()).isEmpty();
    }

    @Test
    void appliesRemoteChangesAndRejectsWritesWhileDiskIsFull() throws Exception {
        startPartitionedPair();
        nodes.connectAll();
        b.localStore().setDiskFull(true);

        for (int i = 0; i < 2; i++) {
            assertThatThrownBy(() -> b.put("users", "rejected", "1"))
                    .hasMessageContaining("the disk is full");
        }
        a.remove("users", "alice");
        b.awaitValue("users", "alice", null);

        b.localStore().setDiskFull(false);
        b.put("users", "bob", "1");
        a.awaitValue("users", "bob", "1");
        assertThat(a.get("users", "rejected")).isNull();
        assertThat(b.get("users", "rejected")).isNull();
        assertThat(b.isShutdownRequested()).isFalse();
    }

    @Test
    void confirmsRemoteChangesOnlyOnceTheDiskHasSpace() throws Exception {
        startPartitionedPair();
        nodes.connectAll();
        b.localStore().setDiskFull(true);
        a.put("users", "bob", "1");
        b.awaitValue("users", "bob", "1");
        var check = a.replication().checkCopies();

        // Each poll asks for a status, and each write waits until the peer has handled that.
        for (int i = 0; i < 10; i++) {
            assertThat(check.poll(Set.of("b")).toCompletableFuture().join()).isNotEmpty();
            a.put("users", "round", "r" + i);
            b.awaitValue("users", "round", "r" + i);
        }

        b.localStore().setDiskFull(false);
        await().until(() -> check.poll(Set.of("b")).toCompletableFuture().join().isEmpty());
    }

    @Test
    void logsAndListsConflictWithoutValues() throws Exception {
        var log = new ListAppender<ILoggingEvent>();
        log.list = new CopyOnWriteArrayList<>();
        log.start();
        var logger = (Logger) LoggerFactory.getLogger(Replicator.class);
        logger.addAppender(log);
        try {
            startPartitionedPair();
            a.put("users", "realm\0eve", "secret of a");
            b.put("users", "realm\0eve", "secret of b");
            nodes.connectAll();

            await().until(() -> log.list.toString().contains("conflict in users on key realm/eve"));
        } finally {
            logger.detachAppender(log);
        }
        assertThat(log.list.toString())
                .contains("update by a", "(winner)")
                .doesNotContain("secret");
        await().until(() -> a.replication().state().conflicts() > 0);
        assertThat(
                        ConflictProcedure.list(a.replication().replicator())
                                .toCompletableFuture()
                                .get()
                                .toString())
                .contains("eve", "node=a", "node=b", "winner=true", "winner=false")
                .doesNotContain("secret");
    }

    @Test
    void reportsReplicatorFailure() throws Exception {
        a = nodes.start("a");
        b = nodes.start("b");
        nodes.connectAll();
        a.store();
        assertThat(a.replication().unmetCondition()).isEmpty();
        a.localStore()
                .listen(
                        changes -> {
                            throw new IllegalStateException("the disk is gone");
                        });

        for (int i = 0; i < 2; i++) {
            assertThatThrownBy(() -> a.put("users", "alice", "1"))
                    .hasMessageContaining("the disk is gone");
        }

        assertThat(a.replication().unmetCondition().orElseThrow()).contains("the disk is gone");
        assertThat(a.isShutdownRequested()).isTrue();
        assertThat(a.store().restore(Path.of("backup")))
                .failsWithin(Timeouts.WAIT)
                .withThrowableThat()
                .withMessageContaining("the disk is gone");
    }
}
