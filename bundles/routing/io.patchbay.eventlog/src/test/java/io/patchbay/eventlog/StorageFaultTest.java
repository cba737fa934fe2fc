package io.patchbay.eventlog;

import static org.assertj.core.api.Assertions.assertThat;

import io.patchbay.api.session.WampException;
import io.patchbay.eventlog.SimulatedCluster.SimulatedNode;
import io.patchbay.eventlog.SimulatedCluster.TopicReader;
import io.patchbay.spi.history.LogId;
import io.patchbay.spi.realm.HistoryRule;
import io.patchbay.support.disk.DamageReports;
import io.patchbay.support.disk.DataOwner;
import io.patchbay.support.disk.Disk;
import io.patchbay.support.health.NodeHealth;
import io.patchbay.support.health.ProblemKind;
import io.patchbay.wamp.MatchPolicy;
import io.patchbay.wamp.Uri;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;

/** Damaged, replaced and slow disks, and what readers of one topic among many notice of them. */
@Tag("slow")
class StorageFaultTest {
    @TempDir Path root;
    private SimulatedCluster cluster;
    private SimulatedNode a;
    private SimulatedNode b;
    private String start;

    @AfterEach
    void close() {
        cluster.close();
    }

    private void startCluster(int size, int maxEvents, long maxBytes) {
        cluster =
                new SimulatedCluster(root, size, SimulatedCluster.prefixRule(maxEvents, maxBytes));
        a = cluster.nodes.getFirst();
        b = cluster.nodes.getLast();
        start = await(a.read(ReadRequest.LATEST, 1, null)).position();
        cluster.advance(Duration.ofSeconds(6));
    }

    private <T> T await(CompletableFuture<T> result) {
        cluster.settle();
        assertThat(result).isDone();
        return result.join();
    }

    private void publish(SimulatedNode node, int count, int bytes) {
        for (int i = 0; i < count; i++) {
            await(node.publish(i, new byte[bytes]));
        }
    }

    private void publishToOthers(int count) {
        for (int i = 0; i < count; i++) {
            a.publish(Uri.of("com.example.user" + i), i, new byte[1000]);
            if (i % 10 == 0) {
                cluster.settle();
            }
        }
        cluster.settle();
    }

    private record Drained(int events, int gaps) {}

    private Drained drain(SimulatedNode node) {
        return drain(node, new TopicReader(MatchPolicy.EXACT, SimulatedCluster.TOPIC));
    }

    private Drained drain(SimulatedNode node, TopicReader reader) {
        int events = 0;
        int gaps = 0;
        String position = start;
        while (true) {
            try {
                EventPage page = await(node.read(position, reader, Duration.ZERO));
                events += page.events().size();
                position = page.position();
                if (!page.hasMore()) {
                    return new Drained(events, gaps);
                }
            } catch (CompletionException e) {
                var error = (WampException) WampException.unwrap(e);
                assertThat(error.error()).isEqualTo(Errors.GAP);
                assertThat(++gaps).isLessThan(10);
                position = (String) error.payload().kwargs().get("oldest");
            }
        }
    }

    private static long incidents() {
        return DamageReports.totals(DataOwner.Kind.HISTORY).incidents();
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void refusesEventsWhileLibraryIsIncompatible(boolean isOpening) {
        startCluster(1, 1000, 1 << 20);
        if (isOpening) {
            a.kill();
            a.startWithoutLogs();
            a.loadLogs();
        }
        a.onClockRead =
                () -> {
                    throw new NoSuchMethodError("simulated");
                };

        CompletableFuture<Void> stored = a.publish(1, new byte[1]);
        cluster.settle();

        assertThat(stored).isCompletedExceptionally();

        a.onClockRead = () -> {};
        cluster.advance(Duration.ofSeconds(7));
        publish(a, 1, 1);

        assertThat(drain(a)).isEqualTo(new Drained(1, 1));
    }

    @ParameterizedTest
    @EnumSource
    void reportsDamageToEachFileOfSingleNode(FileFault fault) throws IOException {
        startCluster(1, 1000, 1 << 20);
        publish(a, 20, 10_000);
        a.kill();
        Path intact = a.directory;
        var files = new ArrayList<>(a.segments());
        files.add(Path.of(a.streams().getFirst() + LogStream.MARK_SUFFIX));

        for (Path file : files) {
            a.directory = intact;
            a.directory = a.copyOfDisk();
            fault.apply(a.directory.resolve(intact.relativize(file)));
            long before = incidents();
            cluster.heal();

            assertThat(incidents()).as("reported without a read: %s", file).isGreaterThan(before);
            assertThat(drain(a).gaps).isEqualTo(1);
            assertThat(drain(a).events)
                    .isGreaterThanOrEqualTo(fault == FileFault.FLIP_BIT ? 19 : 13);
            a.kill();
        }
    }

    @Test
    void reportsMissingDirectoryOfLatestStream() throws IOException {
        startCluster(1, 1000, 1 << 20);
        publish(a, 1, 1);
        a.stop();
        cluster.heal();
        publish(a, 1, 1);
        a.stop();
        LogDirectory.delete(a.streams().getLast());
        cluster.heal();

        assertThat(drain(a)).isEqualTo(new Drained(1, 1));
    }

    @ParameterizedTest
    @EnumSource
    void fillsLaggingCopyFromThirdNodeIfOriginIsDamaged(FileFault fault) throws IOException {
        startCluster(3, 1000, 1 << 20);
        publish(a, 10, 10_000);
        cluster.nodes.forEach(b::unlink);
        publish(a, 10, 10_000);
        fault.apply(a.segments().getLast());
        cluster.heal();

        cluster.nodes.forEach(node -> assertThat(drain(node)).isEqualTo(new Drained(20, 0)));
    }

    @Test
    void repairsDifferentDamageOnAllNodesWithoutAnyRead() throws IOException {
        startCluster(2, 1000, 1 << 20);
        publish(a, 20, 10_000);
        FileFault.DELETE.apply(a.segments().getFirst());
        FileFault.FLIP_BIT.apply(b.segments().getLast());
        cluster.advance(Duration.ofSeconds(15));
        a.unlink(b);

        cluster.nodes.forEach(node -> assertThat(drain(node)).isEqualTo(new Drained(20, 0)));
    }

    @Test
    void waitsAtHoleForAbsentNodeOnlyForSomeTime() throws IOException {
        startCluster(2, 1000, 1 << 20);
        publish(a, 1, 1);
        b.kill();
        FileFault.FLIP_BIT.apply(a.segments().getFirst());

        CompletableFuture<EventPage> early = a.read(start, 1, null);
        cluster.advance(Duration.ofSeconds(31));
        assertThat(await(early).position()).isEqualTo(start);
        assertThat(drain(a)).isEqualTo(new Drained(0, 1));

        cluster.heal();
        assertThat(drain(a)).isEqualTo(new Drained(1, 0));
    }

    @Test
    void reportsHoleThatNoNodeCanFillOnEveryCopy() throws IOException {
        startCluster(2, 1000, 1 << 20);
        a.unlink(b);
        publish(a, 3, 100);
        FileFault.FLIP_BIT.apply(a.segments().getFirst());
        long before = incidents();
        cluster.heal();
        cluster.advance(Duration.ofSeconds(15));

        assertThat(incidents()).isEqualTo(before + 2);
        assertThat(drain(b)).isEqualTo(new Drained(2, 1));
    }

    @Test
    void reportsNoDamageForEventsEvictedDuringOutage() {
        startCluster(2, 10, 1 << 20);
        publish(a, 5, 10_000);
        long before = incidents();
        b.stop();
        publish(a, 40, 10_000);
        cluster.heal();
        cluster.advance(Duration.ofSeconds(15));
        b.kill();
        cluster.heal();
        start = ReadRequest.EARLIEST;

        assertThat(drain(b)).isEqualTo(new Drained(10, 0));
        assertThat(incidents()).isEqualTo(before);
    }

    @Test
    void staysUnreadyUntilCopyIsComplete() {
        startCluster(2, 1000, 64 << 20);
        publish(a, 50, 100_000);
        b.stop();
        b.directory = b.newDirectory();
        b.start();
        b.linkAll();
        while (!b.service.unmetCondition().orElseThrow().contains("MiB remain")) {
            assertThat(b.loop.step() || a.loop.step()).isTrue();
        }
        assertThat(a.isReady()).isTrue();
        a.kill();
        cluster.advance(Duration.ofMinutes(2));
        assertThat(b.service.unmetCondition().orElseThrow()).contains("cluster forget n0", "MiB");
        b.stop();
        b.start();
        cluster.advance(Duration.ofMinutes(2));
        assertThat(b.isReady()).isFalse();

        cluster.heal();
        a.kill();
        assertThat(drain(b)).isEqualTo(new Drained(50, 0));
        assertThat(b.isReady()).isTrue();
    }

    @Test
    void acknowledgesWithMajorityAndFetchesAroundStalledNode() {
        startCluster(3, 1000, 1 << 20);
        a.stall(b);
        publish(a, 3, 1);
        cluster.advance(Duration.ofSeconds(10));

        assertThat(drain(b)).isEqualTo(new Drained(3, 0));
        assertThat(await(b.read(start, 1, null)).unreachableNodes()).containsExactly(a.name);
    }

    @Test
    void reportsNoGapAfterOrderlyStopAndRemoval() {
        startCluster(2, 1000, 1 << 20);
        publish(a, 3, 1);
        a.stop();
        cluster.removedNodes.add(a.name);
        cluster.advance(Duration.ofSeconds(2));

        assertThat(drain(b)).isEqualTo(new Drained(3, 0));
    }

    @Test
    void acknowledgesNothingWhileOthersBelieveThatItHasStopped() {
        startCluster(2, 1000, 1 << 20);
        a.stop();
        a.start();
        CompletableFuture<Void> isolated = a.publish(1, new byte[1]);
        cluster.advance(Duration.ofSeconds(6));
        assertThat(isolated).isCompletedExceptionally();

        cluster.heal();
        a.unlink(b);
        publish(a, 1, 1);
    }

    @Test
    void reportsGapForStreamThatArrivesAfterReplacementOfItsOrigin() {
        startCluster(3, 1000, 1 << 20);
        SimulatedNode witness = cluster.nodes.get(1);
        a.stop();
        b.stop();
        a.start();
        a.linkAll();
        publish(a, 1, 1);
        witness.stop();
        a.loseDisk();
        cluster.advance(Duration.ofSeconds(1));
        a.start();
        b.start();
        a.linkAll();
        start = await(b.read(start, 1, null)).position();
        cluster.heal();

        assertThat(drain(b).gaps).isPositive();
    }

    @Test
    void reportsEvictionOnlyToReadersOfEvictedTopics() {
        startCluster(2, 50, 1 << 20);
        publishToOthers(200);
        cluster.advance(Duration.ofSeconds(2));
        a.stop();
        cluster.heal();
        publishToOthers(200);
        cluster.advance(Duration.ofSeconds(2));
        a.kill();
        cluster.heal();
        b.stop();
        b.directory = b.newDirectory();
        cluster.heal();
        publish(a, 1, 1);

        for (SimulatedNode node : cluster.nodes) {
            assertThat(drain(node)).isEqualTo(new Drained(1, 0));
            assertThat(drain(node, new TopicReader(MatchPolicy.EXACT, Uri.of("com.example.user7"))))
                    .isEqualTo(new Drained(0, 1));
        }
    }

    @ParameterizedTest
    @CsvSource({
        "EXACT, com.example.ann.inbox.new",
        "PREFIX, com.example.ann.",
        "PREFIX, com.example.ann.in",
        "WILDCARD, com.example.ann..new"
    })
    void offersReadersOnlyTheirOwnEvents(MatchPolicy match, String pattern) {
        startCluster(2, 1000, 1 << 20);
        var reader = new TopicReader(match, Uri.of(pattern));
        CompletableFuture<EventPage> waiting = b.read(start, reader, Duration.ofSeconds(30));
        publishToOthers(100);
        a.publish(Uri.of("com.example.ann.inbox.new"), 1, new byte[1]);
        assertThat(await(waiting).events()).hasSize(1);

        publishToOthers(100);
        b.kill();
        cluster.heal();
        assertThat(drain(b, reader)).isEqualTo(new Drained(1, 0));
        assertThat(reader.examined).isEqualTo(2);
    }

    @Test
    void copiesManyLogsThroughOneWindow() {
        startCluster(2, 1000, 64 << 20);
        a.unlink(b);
        for (int generation = 1; generation <= 10; generation++) {
            var log =
                    new LogId(Uri.of("other"), generation, cluster.log.match(), cluster.log.uri());
            cluster.nodes.forEach(node -> node.service.open(log, cluster.rule));
            a.service.append(List.of(log), 1, SimulatedCluster.TOPIC, new byte[1 << 20]);
        }
        cluster.heal();

        assertThat(await(b.service.statusOf(Uri.of("other"))))
                .hasSize(10)
                .allMatch(log -> log.events() == 1);
    }

    /** Deletes the active segment, the directory of its stream, or that of its log. */
    @ParameterizedTest
    @ValueSource(ints = {0, 1, 2})
    void losesNothingIfFilesAreDeletedWhileRunning(int levels) throws IOException {
        startCluster(2, 1000, 1 << 20);
        publish(a, 3, 1);
        LogDirectory.delete(a.segments().getLast().resolve("../".repeat(levels)).normalize());
        for (int second = 0; second < 15; second++) {
            publish(a, 1, 1);
            publish(b, 1, 1);
            cluster.advance(Duration.ofSeconds(1));
        }
        a.stop();
        cluster.heal();
        a.unlink(b);

        cluster.nodes.forEach(node -> assertThat(drain(node)).isEqualTo(new Drained(33, 0)));
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void reportsDamagedMarkUntilOtherNodesConfirmCopy(boolean restarts) throws IOException {
        // The reports of other tests remain, so this one needs a subject of its own.
        var rule =
                new HistoryRule(
                        MatchPolicy.PREFIX,
                        Uri.of("com.example.o"),
                        10,
                        1 << 20,
                        Duration.ZERO,
                        false);
        cluster = new SimulatedCluster(root, 2, rule);
        a = cluster.nodes.getFirst();
        publish(a, 1, 1);
        cluster.nodes.getLast().stop();
        FileFault.FLIP_BIT.apply(
                Path.of(a.segments().getFirst().getParent() + LogStream.MARK_SUFFIX));
        if (restarts) {
            a.kill();
            a.start();
        }
        cluster.advance(Duration.ofSeconds(15));
        assertThat(isDamageReported()).isTrue();

        cluster.heal();
        cluster.advance(Duration.ofSeconds(2));
        assertThat(isDamageReported()).isFalse();
    }

    private boolean isDamageReported() {
        String subject = EventLog.ownerOf(cluster.log).subject();
        return NodeHealth.problems().stream()
                .filter(problem -> problem.kind() == ProblemKind.DATA_DAMAGED)
                .anyMatch(problem -> problem.subject().equals(subject));
    }

    @Test
    void reportsGapIfOneNodeLackedRuleOfEmptyLog() {
        startCluster(2, 1000, 1 << 20);
        a.service.detach(cluster.log);
        cluster.advance(Duration.ofSeconds(2));
        publish(a, 1, 1);
        a.loadLogs();
        cluster.advance(Duration.ofSeconds(2));

        cluster.nodes.forEach(node -> assertThat(drain(node)).isEqualTo(new Drained(0, 1)));
    }

    /** All nodes share one budget, so only events that have reserved their space are written. */
    private void advanceWithFullShare(Duration time) {
        advanceWithDiskFilledTo(90, time);
    }

    private void advanceWithDiskFilledTo(int percent, Duration time) {
        Disk disk = Disk.open(root);
        long mostOfDisk = (root.toFile().getUsableSpace() - (1L << 30)) / 100 * percent;
        Disk.Lease full =
                disk.tryReserve(EventLog.ownerOf(cluster.log), mostOfDisk, Disk.Purpose.DRAIN);
        try (disk;
                full) {
            cluster.settle();
            cluster.advance(time);
        }
    }

    @Test
    void waitsOnlyOnceForNodeWithFullShare() {
        startCluster(2, 1000, 1 << 20);
        a.publish(1, new byte[1]);
        advanceWithFullShare(Duration.ofSeconds(12));
        CompletableFuture<Void> second = a.publish(2, new byte[1]);
        advanceWithFullShare(Duration.ZERO);
        assertThat(second).isCompleted();
        assertThat(drain(b)).isEqualTo(new Drained(0, 0));

        cluster.advance(Duration.ofSeconds(6));
        assertThat(drain(b)).isEqualTo(new Drained(2, 0));
        a.stall(b);
        CompletableFuture<Void> third = a.publish(3, new byte[1]);
        cluster.settle();
        assertThat(third).isNotDone();
    }

    @Test
    void staysReadyIfRealmWithFullShareAddsRule() {
        startCluster(2, 1000, 1 << 20);
        var added = new LogId(cluster.log.realm(), 0, cluster.log.match(), Uri.of("com."));
        a.service.open(added, cluster.rule);
        a.service.append(List.of(added), 1, SimulatedCluster.TOPIC, new byte[1]);
        cluster.settle();
        b.service.open(added, cluster.rule);
        advanceWithFullShare(Duration.ofSeconds(12));

        assertThat(b.isReady()).isTrue();
    }

    @Test
    void firstCopyMayExceedShare() {
        startCluster(2, 1000, 1 << 20);
        publish(a, 3, 1);
        b.loseDisk();
        b.start();
        b.linkAll();
        advanceWithFullShare(Duration.ofSeconds(1));

        assertThat(b.heldEvents()).isEqualTo(3);
    }

    @Test
    void servesOtherRealmsWhileFirstCopyDoesNotFit() {
        startCluster(2, 1000, 1 << 20);
        publish(a, 3, 1);
        b.loseDisk();
        for (int start = 0; start < 2; start++) {
            b.start();
            b.linkAll();
            advanceWithDiskFilledTo(98, Duration.ofSeconds(12));
            assertThat(b.isReady()).isTrue();
            assertThat(b.heldEvents()).isZero();
            assertThat(a.uncopied(a.service.checkCopies()))
                    .singleElement()
                    .asString()
                    .endsWith(" bytes");
            b.kill();
        }
    }

    @Test
    void remembersLostDirectoryAfterCrashWhileLoading() throws IOException {
        startCluster(2, 1000, 1 << 20);
        publish(a, 3, 1);
        b.stop();
        a.kill();
        LogDirectory.delete(b.logDirectory());
        b.startWithoutLogs();
        b.service.open(cluster.log, cluster.rule);
        cluster.settle();
        b.kill();
        b.start();
        cluster.advance(Duration.ofSeconds(10));

        assertThat(b.isReady()).isFalse();
    }

    @Test
    void becomesReadyWithNewRuleWhileMemberIsDead() {
        startCluster(3, 1000, 1 << 20);
        cluster.nodes.forEach(SimulatedNode::stop);
        var added = new LogId(cluster.log.realm(), 0, cluster.log.match(), Uri.of("com."));
        for (SimulatedNode node : List.of(a, b)) {
            node.startWithoutLogs();
            node.service.open(added, cluster.rule);
            node.service.open(cluster.log, cluster.rule);
            node.service.retainOnly(Set.of(added, cluster.log));
            node.linkAll();
            cluster.advance(Duration.ofSeconds(2));
            assertThat(node.isReady()).isTrue();
        }
    }

    @Test
    void repairsUnreadableSegment() throws IOException {
        startCluster(2, 1000, 1 << 20);
        publish(a, 20, 10_000);
        Path segment = a.segments().getFirst();
        Files.delete(segment);
        Files.createSymbolicLink(segment, root); // can be opened, but not read
        long before = incidents();
        cluster.advance(Duration.ofSeconds(30));
        a.unlink(b);

        assertThat(incidents()).isGreaterThan(before);
        assertThat(drain(a)).isEqualTo(new Drained(20, 0));
    }

    @Test
    void doesNotCountNodeThatHasSkippedEvent() throws IOException {
        startCluster(2, 1000, 1 << 20);
        a.stall(b);
        CompletableFuture<Void> sent = a.publish(1, new byte[1]);
        cluster.settle();
        CompletableFuture<Void> skipped = a.publish(2, new byte[10_000]);
        cluster.settle();
        FileFault.FLIP_BIT.apply(a.segments().getLast());

        cluster.heal();
        assertThat(sent).isCompleted();
        assertThat(skipped).isNotDone();

        cluster.advance(Duration.ofSeconds(6));
        assertThat(skipped).isCompletedExceptionally();
        publish(a, 1, 1);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void replacedNodesWaitForRemainingMember(boolean isRemoved) {
        startCluster(3, 1000, 1 << 20);
        publish(a, 3, 1);
        List<SimulatedNode> replaced = cluster.nodes.subList(1, 3);
        replaced.forEach(SimulatedNode::loseDisk);
        replaced.forEach(SimulatedNode::start);
        b.link(replaced.getFirst());
        cluster.advance(Duration.ofMinutes(2));
        assertThat(replaced).noneMatch(SimulatedNode::isReady);

        if (isRemoved) {
            cluster.removedNodes.add(a.name);
        } else {
            cluster.heal();
        }
        cluster.advance(Duration.ofSeconds(2));

        assertThat(replaced).allMatch(SimulatedNode::isReady);
        assertThat(drain(b).events).isEqualTo(isRemoved ? 0 : 3);
    }
}
