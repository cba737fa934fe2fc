package io.patchbay.bridge.failover;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.patchbay.bridge.failover.SimulatedCluster.Member;
import io.patchbay.bridge.mapping.MappingData;
import io.patchbay.bridge.queue.DeadLetter;
import io.patchbay.bridge.queue.DeadLetterQueue;
import io.patchbay.journal.Journal;
import io.patchbay.support.concurrent.DedicatedEventLoop;
import io.patchbay.support.disk.DamageReports;
import io.patchbay.support.disk.DataOwner;
import io.patchbay.support.disk.Disk;
import io.patchbay.testsupport.MemoryStore;

import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

@Tag("slow")
class QueueDurabilityTest {
    private static final List<Long> EVENTS = List.of(1L, 2L, 3L, 4L, 5L);
    private static final String SEGMENT = "/0000000000000000.log";
    private static final String REPLICA = "n2/replicas/orders/[0-9a-f]+-n1.replica";

    @TempDir Path directory;
    private SimulatedCluster cluster;

    enum Fault {
        DELETE,
        TRUNCATE,
        CORRUPT
    }

    static long incidents() {
        return Stream.of(DataOwner.Kind.values())
                .mapToLong(kind -> DamageReports.totals(kind).incidents())
                .sum();
    }

    @BeforeEach
    void queueBacklog() throws IOException {
        cluster = new SimulatedCluster(directory);
        Member first = cluster.start("n1");
        cluster.start("n2");
        first.publish(1, 2, 3, 4, 5);
        first.deadLetters.add(
                Stream.of("a", "removed", "b")
                        .map(cause -> DeadLetter.of(cause, new byte[10]))
                        .toList(),
                false);
        first.deadLetters.remove(List.of(first.deadLetters.ids().get(1)));
        awaitReady("n1");
        awaitReady("n2");
        cluster.advanceSeconds(1);
    }

    private Member node(String name) {
        return cluster.running(name).orElseThrow();
    }

    private void awaitReady(String name) {
        for (int i = 0; node(name).replicator().unmetCondition().isPresent(); i++) {
            assertThat(i).as("%s", node(name).replicator().unmetCondition()).isLessThan(20);
            cluster.advanceSeconds(1);
        }
    }

    private void damage(String pattern, Fault fault) throws IOException {
        Path file;
        try (Stream<Path> files = Files.walk(directory)) {
            file =
                    files.filter(path -> directory.relativize(path).toString().matches(pattern))
                            .findAny()
                            .orElseThrow();
        }
        if (fault == Fault.DELETE) {
            Files.move(file, directory.resolve("deleted"));
            return;
        }
        byte[] bytes = Files.readAllBytes(file);
        bytes[bytes.length / 2] ^= 1;
        Files.write(file, fault == Fault.CORRUPT ? bytes : Arrays.copyOf(bytes, bytes.length / 2));
    }

    /** Sends the queued events of nodes, and returns the causes of their dead letters. */
    private List<String> drain(String... names) throws IOException {
        var causes = new ArrayList<String>();
        for (String name : names) {
            node(name).send(100);
            node(name).deadLetters.list(-1, 100).forEach(entry -> causes.add(entry.cause()));
        }
        return causes;
    }

    static List<Arguments> faults() {
        var faults = new ArrayList<Arguments>();
        for (String journal : List.of("n1/queue", "n1/dead-letters", REPLICA)) {
            for (String file : List.of("", SEGMENT, "/committed", ".state")) {
                for (Fault fault :
                        file.isEmpty() ? List.of(Fault.DELETE) : List.of(Fault.values())) {
                    faults.add(Arguments.of(journal + file, fault, true));
                    faults.add(Arguments.of(journal + file, fault, false));
                }
            }
        }
        return faults;
    }

    @ParameterizedTest
    @MethodSource("faults")
    void reportsAndRepairsEveryKindOfFile(String file, Fault fault, boolean isStopped)
            throws IOException {
        long before = incidents();
        String damaged = file.substring(0, 2);
        String other = damaged.equals("n1") ? "n2" : "n1";
        damage(file, fault);
        if (isStopped) {
            cluster.kill(damaged);
            cluster.start(damaged);
        }
        cluster.advanceSeconds(8);
        assertThat(incidents()).isGreaterThan(before);

        cluster.kill(other);
        cluster.removed.add(other);
        cluster.advanceSeconds(1);

        assertThat(drain(damaged)).containsOnly("a", "b");
        assertThat(cluster.received).containsAll(EVENTS);
    }

    @Test
    void leaderFetchesHoleBeforeSendingLaterEvents() throws IOException {
        damage("n1/queue" + SEGMENT, Fault.CORRUPT);
        drain("n1");
        assertThat(cluster.received).containsExactly(1L, 2L);

        cluster.advanceSeconds(1);
        drain("n1", "n2");

        assertThat(cluster.received).isEqualTo(EVENTS);
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void absentFollowerDeliversWhatLeaderSkipped(boolean isSuperseded) throws IOException {
        cluster.kill("n2");
        damage("n1/queue" + SEGMENT, Fault.CORRUPT);
        if (isSuperseded) {
            cluster.start("n3");
        }
        cluster.advanceSeconds(20);
        drain("n1");
        assertThat(cluster.received).containsExactly(1L, 2L, 4L, 5L);
        cluster.kill("n1");
        cluster.start("n1");

        cluster.start("n2");
        cluster.advanceSeconds(8);
        drain("n1", "n2");

        assertThat(cluster.received).containsExactly(1L, 2L, 4L, 5L, 3L);
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void countsDamageAsRepairedOnlyIfFollowerHasDeliveredIt(boolean isReplicaIntact)
            throws IOException {
        cluster.kill("n1");
        damage("n1/queue" + SEGMENT, Fault.CORRUPT);
        if (!isReplicaIntact) {
            damage(REPLICA + SEGMENT, Fault.CORRUPT);
        }
        cluster.advanceSeconds(8);
        long before = DamageReports.totals(DataOwner.Kind.QUEUE).repairedBytes();

        cluster.start("n1");
        cluster.advanceSeconds(2);

        assertThat(DamageReports.totals(DataOwner.Kind.QUEUE).repairedBytes() > before)
                .isEqualTo(isReplicaIntact);
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void deletedSegmentStaysDamagedOnlyAsFarAsItWasNotCopied(boolean isAllCopied)
            throws IOException {
        Journal journal = node("n1").outbox.files().journal();
        long copiedEnd = journal.end();
        if (!isAllCopied) {
            journal.append(new byte[10], 10);
            journal.commit();
        }
        long uncopiedBytes = journal.end() - copiedEnd;
        cluster.kill("n1");
        damage("n1/queue" + SEGMENT, Fault.DELETE);
        cluster.advanceSeconds(8);
        DamageReports.Totals before = DamageReports.totals(DataOwner.Kind.QUEUE);

        cluster.start("n1");
        cluster.advanceSeconds(2);

        DamageReports.Totals after = DamageReports.totals(DataOwner.Kind.QUEUE);
        assertThat(after.damagedBytes() - before.damagedBytes())
                .isEqualTo(copiedEnd + uncopiedBytes);
        assertThat(after.repairedBytes() - before.repairedBytes()).isEqualTo(copiedEnd);
    }

    @Test
    void returningLeaderDeliversWhatFollowerSkipped() throws IOException {
        cluster.kill("n1");
        damage(REPLICA + SEGMENT, Fault.CORRUPT);
        cluster.advanceSeconds(8);
        assertThat(drain("n2")).isEmpty();

        cluster.start("n1");
        cluster.advanceSeconds(2);

        assertThat(drain("n1")).containsExactly("a", "b");
        assertThat(cluster.received).containsExactly(1L, 2L, 4L, 5L, 3L);
    }

    @ParameterizedTest
    @CsvSource({"n,2", "n,3", "m,2", "m,3"})
    void losesNothingWhenNodesAreReplacedInTurn(String prefix, int size) throws IOException {
        long before = incidents();
        if (size == 3) {
            cluster.start("n3");
            awaitReady("n3");
        }
        var names = new String[size];
        for (int i = 1; i <= size; i++) {
            cluster.kill("n" + i);
            cluster.wipeDisk("n" + i);
            names[i - 1] = prefix + i;
            cluster.start(prefix + i);
            awaitReady(prefix + i);
        }

        assertThat(drain(names)).containsExactly("a", "b");
        assertThat(cluster.received).isEqualTo(EVENTS);
        assertThat(incidents()).isEqualTo(before);
    }

    @Test
    void onlyNewNodeStaysUnreadyWhileEventsHaveOneCopy() throws IOException {
        cluster.kill("n1");
        cluster.kill("n2");
        cluster.start("n2").setFull(true);
        QueueReplicator added = cluster.start("n3").replicator();
        for (int i = 0; i < 80; i++) {
            assertThat(added.unmetCondition().orElseThrow()).contains("from n2, 1 MiB remain");
            node("n2").replicator().unmetCondition();
            cluster.advanceSeconds(1);
        }
        assertThat(node("n2").replicator().unmetCondition()).isEmpty();

        node("n2").setFull(false);
        awaitReady("n3");
    }

    @Test
    void replacementStaysUnreadyAfterRestartWithoutItsSource() throws IOException {
        cluster.kill("n2");
        cluster.wipeDisk("n2");
        cluster.kill("n1");
        cluster.start("n2");
        cluster.kill("n2");
        QueueReplicator replacement = cluster.start("n2").replicator();
        for (int i = 0; i < 80; i++) {
            assertThat(replacement.unmetCondition().orElseThrow()).contains("cluster forget n1");
            cluster.advanceSeconds(1);
        }

        cluster.start("n1");
        awaitReady("n2");
        cluster.kill("n1");
        cluster.kill("n2");

        assertThat(cluster.start("n2").replicator().unmetCondition()).isEmpty();
    }

    /** Returns a replacement of n2 that has long waited for n1, which has the only copy. */
    private QueueReplicator replaceWhileSourceIsDown() throws IOException {
        cluster.kill("n2");
        cluster.wipeDisk("n2");
        cluster.kill("n1");
        QueueReplicator replacement = cluster.start("n2").replicator();
        assertStaysUnready(replacement, 30);
        return replacement;
    }

    private void assertStaysUnready(QueueReplicator replicator, int seconds) {
        for (int i = 0; i < seconds; i++) {
            assertThat(replicator.unmetCondition()).isPresent();
            cluster.advanceSeconds(1);
        }
    }

    @Test
    void replacementWaitsForChannelOfSourceThatReturnsLate() throws IOException {
        QueueReplicator replacement = replaceWhileSourceIsDown();

        cluster.withoutBridge.add("n1");
        assertStaysUnready(replacement, 5);

        cluster.advanceSeconds(10);
        assertThat(replacement.unmetCondition().orElseThrow()).contains("n1 to serve its copy");
    }

    @Test
    void replacementWaitsForSourceThatHasNotOpenedItsQueues() throws IOException {
        QueueReplicator replacement = replaceWhileSourceIsDown();

        Member source = cluster.startWithoutMappings("n1");
        assertStaysUnready(replacement, 5);
        source.loadMappings();
        awaitReady("n2");

        assertThat(node("n2").replicationStatus().replicaBytes().get("n1")).isPositive();
    }

    /** Node n1 has the queue, and n2 its copy. */
    @ParameterizedTest
    @CsvSource({"n1,n2", "n2,n1"})
    void replacementWaitsForMappingThatFailsToStartOnOtherNode(String failing, String replaced)
            throws IOException {
        cluster.kill(replaced);
        cluster.wipeDisk(replaced);
        cluster.kill(failing);
        cluster.startWithFailingMapping(failing);
        QueueReplicator replacement = cluster.start(replaced).replicator();

        assertStaysUnready(replacement, 80);
        assertThat(replacement.unmetCondition().orElseThrow())
                .contains("not being copied from " + failing, "patchbay cluster problems");

        node(failing).loadMappings();
        awaitReady(replaced);
        cluster.kill(failing);
        cluster.removed.add(failing);
        cluster.advanceSeconds(2);

        assertThat(drain(replaced)).containsExactly("a", "b");
        assertThat(cluster.received).isEqualTo(EVENTS);
    }

    @Test
    void adviceToForgetMemberStatesWhatItLastReported() throws IOException {
        cluster.start("n3");
        awaitReady("n3");
        List.of("n2", "n3").forEach(cluster::kill);
        cluster.wipeDisk("n2");
        byte[] record = new byte[3 << 20];
        node("n1").outbox.files().journal().append(record, record.length);
        node("n1").outbox.files().journal().commit();
        QueueReplicator replacement = cluster.startWithFailingMapping("n2").replicator();
        assertStaysUnready(replacement, 2);

        cluster.kill("n1");
        assertStaysUnready(replacement, 2);

        assertThat(replacement.unmetCondition().orElseThrow())
                .contains("cluster forget n1", "n1 had 4 MiB left to copy", "unknown for n3");
    }

    @Test
    void restartDoesNotWaitForMappingThatFailsToStart() throws IOException {
        cluster.kill("n1");
        cluster.kill("n2");

        cluster.startWithFailingMapping("n1");
        cluster.startWithFailingMapping("n2");

        awaitReady("n1");
        awaitReady("n2");
    }

    @Test
    void replacementWaitsWhileItsClusterBundleIsReplaced() throws IOException {
        QueueReplicator replacement = replaceWhileSourceIsDown();

        replacement.disconnect(node("n2"));

        assertStaysUnready(replacement, 5);
    }

    @Test
    void takeoverOfDeadLettersEvictsNoneAndLeavesRoomForOwnOnes() throws IOException {
        List<DeadLetter> tenth = List.of(DeadLetter.of("large", new byte[100_000]));
        for (int i = 0; i < 7; i++) {
            node("n1").deadLetters.add(tenth, false);
            node("n2").deadLetters.add(tenth, false);
        }
        cluster.advanceSeconds(2);
        cluster.kill("n2");
        cluster.wipeDisk("n2");
        cluster.start("n2");
        awaitReady("n2");
        cluster.kill("n1");
        DeadLetterQueue merged = cluster.start("n1").deadLetters;
        cluster.advanceSeconds(2);
        merged.add(tenth, false);

        assertThat(merged.size()).isEqualTo(2 + 7 + 7 + 1);
        assertThat(merged.hasRoomAfter(0)).isTrue();

        merged.remove(merged.ids());
        cluster.advanceSeconds(2);
        for (int i = 0; i < 11; i++) {
            merged.add(tenth, false);
        }
        assertThat(merged.hasRoomAfter(0)).as("the limit applies again").isFalse();
    }

    @Test
    void takeoverRaisesSizeAtWhichQueueDropsOldestEvents() throws IOException {
        long bytes = node("n1").outbox.bytes();
        cluster.kill("n1");
        cluster.advanceSeconds(10);

        assertThat(node("n2").outbox.capacityWhenDropping(1 << 20)).isEqualTo((1 << 20) + bytes);
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void hungFollowerDoesNotHoldUpPublishers(boolean hasOtherNode) throws IOException {
        if (hasOtherNode) {
            cluster.start("n3");
        }
        cluster.freeze("n1", "n2");
        node("n1").publish(6);
        var replicated = node("n1").replication().whenReplicated();

        cluster.advanceSeconds(hasOtherNode ? 2 : 6);

        assertThat(replicated).isCompleted();
        assertThat(node("n1").replicationStatus().unreplicatedBytes() == 0).isEqualTo(hasOtherNode);
    }

    @Test
    void drainedQueueLeavesNoCopyOnNodeThatRemovedTheMappingFirst() throws IOException {
        drain("n1");
        cluster.advanceSeconds(1);

        for (String name : List.of("n2", "n1")) {
            node(name).replication().close();
            cluster.advanceSeconds(1);
        }

        try (Stream<Path> files = Files.walk(directory)) {
            assertThat(
                            files.filter(file -> file.toFile().length() > 0)
                                    .map(file -> directory.relativize(file).toString()))
                    .noneMatch(file -> file.matches(REPLICA + "/.*log"));
        }
    }

    @Test
    void purgeDeletesCopiesOfQueueAndDeadLetters() throws IOException {
        cluster.kill("n2");
        cluster.advanceSeconds(1);
        String id = "orders@2~1";
        Path root = directory.resolve("restarted");
        Path replicas = Files.createDirectories(root.resolve("_replicas"));
        Files.move(directory.resolve("n2/replicas/orders"), replicas.resolve(id));
        long before = incidents();
        var loop = new DedicatedEventLoop("replicas");
        try (var replicator =
                        new QueueReplicator(
                                replicas,
                                mapping -> "shop",
                                name -> Optional.empty(),
                                SimulatedCluster.FAILOVER_TIMEOUT,
                                loop);
                var catalog =
                        new MappingData(root, root.resolve("_catalog"), null, replicator)
                                .catalog()) {
            var store = new MemoryStore();
            catalog.sync(store);
            catalog.sweep(Set.of(), 0);
            assertThat(replicator.status(id + QueueId.DEAD_LETTERS).replicaBytes())
                    .containsKey("n1");

            var purged = catalog.purge(id);
            catalog.sync(store);
            catalog.sweep(Set.of(), 0);
            replicator.tick();

            assertThat(purged).isCompleted();
            assertThat(replicator.status(id + QueueId.DEAD_LETTERS).replicaBytes()).isEmpty();
        } finally {
            loop.stopAndAwait();
        }
        assertThat(replicas).isEmptyDirectory();
        assertThat(incidents()).isEqualTo(before);
    }

    @Test
    void detachedCopyDoesNotKeepNewNodeUnready() throws IOException {
        cluster.kill("n1");
        node("n2").detach();

        cluster.start("n3");

        awaitReady("n3");
        assertThat(node("n2").replicationStatus().replicaBytes().get("n1")).isPositive();
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void repairsUnreadableSegmentButNeverSkipsIt(boolean hasFollower) throws IOException {
        damage("n1/queue" + SEGMENT, Fault.DELETE);
        Files.createSymbolicLink(directory.resolve("n1/queue" + SEGMENT), directory);
        if (!hasFollower) {
            cluster.kill("n2");
        }
        cluster.advanceSeconds(20);

        if (hasFollower) {
            node("n1").publish(6);
            drain("n1");
            assertThat(cluster.received).containsExactly(1L, 2L, 3L, 4L, 5L, 6L);
        } else {
            assertThatThrownBy(() -> drain("n1")).hasMessageContaining("cannot read");
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"n1", "n3"})
    void halfFullQueueTakesOverOnlyFromReplacedNode(String replacement) throws IOException {
        node("n2").isHalfFull = true;
        cluster.kill("n1");
        cluster.advanceSeconds(10);
        assertThat(node("n2").replicationStatus().replicaBytes().get("n1")).isPositive();

        cluster.wipeDisk("n1");
        cluster.start(replacement);
        awaitReady(replacement);
        drain("n2");

        assertThat(cluster.received).isEqualTo(EVENTS);
    }

    @Test
    void copiesEventsAfterOneThatExceedsMessageLimit() throws IOException {
        byte[] record = new byte[32 << 20];
        node("n1").outbox.files().journal().append(record, record.length - 4096);
        node("n1").outbox.files().journal().commit();
        var oversized = node("n1").replication().whenReplicated();
        node("n1").publish(6);
        var later = node("n1").replication().whenReplicated();
        cluster.advanceSeconds(1);
        assertThat(later).isCompleted();
        assertThat(oversized).isNotDone();

        cluster.kill("n1");
        cluster.advanceSeconds(8);
        drain("n2");

        assertThat(cluster.received).containsExactly(1L, 2L, 3L, 4L, 5L, 6L);
    }

    @Test
    void refusesCopiesAndDeadLettersUntilDiskHasRoom() throws Exception {
        var other = new DataOwner(DataOwner.Kind.QUEUE, "other", "filler");
        try (Disk disk = Disk.open(directory)) {
            // The credit allows a reservation beyond the size of any disk.
            Disk.Lease credit = disk.tryReserve(other, -(1L << 56), Disk.Purpose.DRAIN);
            Disk.Lease full = disk.tryReserve(other, 1L << 55, Disk.Purpose.DRAIN);
            credit.close();
            try (full) {
                List<DeadLetter> batch = List.of(DeadLetter.of("refused", new byte[1]));
                assertThatThrownBy(() -> node("n1").deadLetters.add(batch, false))
                        .hasMessageContaining("disk limit");
                assertThatThrownBy(() -> node("n1").deadLetters.add(batch, true))
                        .hasMessageContaining("disk limit");
                node("n1").publish(6);
                cluster.advanceSeconds(1);
                assertThat(node("n1").replicationStatus().follower()).isEmpty();
            }
            node("n1").deadLetters.add(List.of(DeadLetter.of("c", new byte[1])), false);
            cluster.advanceSeconds(35);
            assertThat(node("n1").replicationStatus().unreplicatedBytes()).isZero();
            assertThat(drain("n1")).containsExactly("a", "b", "c");
        }
    }
}
