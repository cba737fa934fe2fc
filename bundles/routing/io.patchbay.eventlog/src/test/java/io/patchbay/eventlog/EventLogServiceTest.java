package io.patchbay.eventlog;

import static io.patchbay.eventlog.SimulatedCluster.LOG;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.patchbay.api.session.WampException;
import io.patchbay.eventlog.ReplicationMessage.Copy;
import io.patchbay.eventlog.ReplicationMessage.Fetch;
import io.patchbay.eventlog.SimulatedCluster.SimulatedNode;
import io.patchbay.spi.history.EventReader;
import io.patchbay.spi.history.LogId;
import io.patchbay.spi.history.LoggedEvent;
import io.patchbay.spi.realm.HistoryRule;
import io.patchbay.spi.realm.RealmQuotas;
import io.patchbay.spi.store.Change;
import io.patchbay.spi.store.RecordMap;
import io.patchbay.support.disk.Disk;
import io.patchbay.testsupport.FrozenSamples;
import io.patchbay.wamp.Uri;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import java.util.stream.Stream;

/** Pins down single faults, for which {@link SimulationTest} accepts more than one outcome. */
class EventLogServiceTest {
    @TempDir Path root;
    private SimulatedCluster cluster;
    private SimulatedNode a;
    private SimulatedNode b;
    private String start;

    private void startCluster(int size, int maxEvents, boolean isDurable) {
        cluster = new SimulatedCluster(root, size, maxEvents, isDurable);
        a = cluster.nodes.getFirst();
        b = cluster.nodes.getLast();
        start = read(a, ReadRequest.LATEST).position();
        cluster.advance(Duration.ofSeconds(1));
    }

    @AfterEach
    void close() {
        cluster.close();
    }

    private <T> T await(CompletableFuture<T> result) {
        cluster.settle();
        assertThat(result).isDone();
        return result.join();
    }

    private void publish(SimulatedNode node, long... ids) {
        LongStream.of(ids).forEach(id -> await(node.publish(id, new byte[100])));
    }

    private EventPage read(SimulatedNode node, String position) {
        return await(node.read(position, 1000, null));
    }

    private static SubscriptionName subscription(String name) {
        return new SubscriptionName(LOG.realm(), 0, "test", "alice", "", name);
    }

    private int storedSubscriptions() {
        return cluster.store.map(DurableSubscriptions.MAP).size();
    }

    private static List<Long> ids(EventPage page) {
        return page.events().stream().map(LoggedEvent::publication).toList();
    }

    /** Reads up to a gap, and returns the events before it. */
    private List<Long> readUntilGap(SimulatedNode node, String position) {
        CompletableFuture<EventPage> result = node.read(position, 1000, null);
        cluster.settle();
        if (result.isCompletedExceptionally()) {
            assertThat(((WampException) WampException.unwrap(result.exceptionNow())).error())
                    .isEqualTo(Errors.GAP);
            return List.of();
        }
        EventPage page = await(result);
        assertThat(page.hasMore()).as("a gap follows %s", ids(page)).isTrue();
        return Stream.concat(ids(page).stream(), readUntilGap(node, page.position()).stream())
                .toList();
    }

    @Test
    void servesAcknowledgedEventsWhilePublishersNodeIsDown() {
        startCluster(2, 100, true);
        publish(a, 1, 2);
        a.kill();

        EventPage page = read(b, start);

        assertThat(ids(page)).containsExactly(1L, 2L);
        assertThat(page.unreachableNodes()).containsExactly(a.name);
    }

    @Test
    void deliversUnreplicatedTailWhenItsNodeReturns() throws IOException {
        startCluster(2, 100, true);
        a.stall(b);
        CompletableFuture<Void> acknowledged = a.publish(1, new byte[1]);
        cluster.settle();
        assertThat(acknowledged).isNotDone();
        String ahead = read(a, start).position();
        a.losePower();
        EventPage page = read(b, start);
        assertThat(ids(page)).isEmpty();
        assertThat(ids(read(b, ahead))).isEmpty();

        cluster.heal();

        assertThat(ids(read(b, page.position()))).containsExactly(1L);
        assertThat(ids(read(b, ahead))).isEmpty();
    }

    @Test
    void waitsForStalledNodeOnlyOnce() {
        startCluster(2, 100, false);
        a.stall(b);
        CompletableFuture<Void> first = a.publish(1, new byte[1]);
        cluster.advance(Duration.ofSeconds(6));
        assertThat(first).isCompleted();
        publish(a, 2);

        cluster.heal();
        a.stall(b);
        CompletableFuture<Void> third = a.publish(3, new byte[1]);
        cluster.settle();

        assertThat(third).isNotDone();
        assertThat(await(a.service.statusOf(LOG.realm())).getFirst().unreplicated()).isEqualTo(2);
    }

    @Test
    void givesReturningNodeTheEventsOfNodeThatIsDown() {
        startCluster(3, 10_000, false);
        b.stop();
        for (long id = 0; id < 200; id++) {
            a.publish(id, new byte[1000]);
        }
        a.stop();
        b.start();
        b.linkAll();

        assertThat(ids(read(b, start))).hasSize(200);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void reportsOneGapForRemovedNodeThatAcknowledgedInIsolation(boolean missesRemoval) {
        startCluster(2, 100, true);
        publish(a, 1);
        a.kill();
        a.start();
        publish(a, 2);
        a.stop();
        assertThat(read(b, start).unreachableNodes()).containsExactly(a.name);

        if (missesRemoval) {
            b.stop();
        }
        cluster.removedNodes.add(a.name);
        if (missesRemoval) {
            b.start();
        }
        cluster.advance(Duration.ofSeconds(1));

        assertThat(readUntilGap(b, start)).containsExactly(1L);
        String position = read(b, ReadRequest.LATEST).position();
        cluster.advance(Duration.ofSeconds(1));
        assertThat(read(b, position).hasMore()).isFalse();
    }

    @Test
    void keepsPositionValidAndShortAcrossRestarts() throws IOException {
        startCluster(1, 1, false);
        publish(a, 1);
        String position = read(a, start).position();
        for (int i = 0; i < 5; i++) {
            a.kill();
            cluster.heal();
        }
        publish(a, 2);

        EventPage page = read(a, position);

        assertThat(ids(page)).containsExactly(2L);
        assertThat(page.position()).hasSizeLessThan(40);
        assertThat(a.streams()).hasSize(1);
    }

    @Test
    void reportsOneGapForMachineCrashOfNodeThatReturnsUnderAnotherName() throws IOException {
        startCluster(1, 100, false);
        publish(a, 1);
        a.kill();
        a.name = "second";
        cluster.heal();
        publish(a, 2);
        EventPage page = read(a, start);
        assertThat(ids(page)).containsExactly(1L, 2L);
        publish(a, 3);

        a.losePower();
        cluster.advance(Duration.ofSeconds(1));
        a.name = "third";
        cluster.heal();

        assertThat(readUntilGap(a, page.position())).isEmpty();
        String position = read(a, ReadRequest.LATEST).position();
        a.stop();
        cluster.heal();
        publish(a, 4);
        assertThat(ids(read(a, position))).containsExactly(4L);
    }

    @Test
    void deletesSegmentsOfEvictedEvents() throws IOException {
        startCluster(1, 10_000, false);
        for (long id = 0; id < 100; id++) {
            await(a.publish(id, new byte[50_000]));
        }

        assertThat(a.segments().stream().mapToLong(file -> file.toFile().length()).sum())
                .isBetween(900_000L, 1_200_000L);
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 3})
    void reportsCorruptRecordAsGap(int corrupted) throws IOException {
        startCluster(1, 100, true);
        publish(a, 0, 1, 2, 3);
        a.kill();
        Path segment = a.segments().getFirst();
        byte[] bytes = Files.readAllBytes(segment);
        bytes[bytes.length / 4 * corrupted + 100]++;
        Files.write(segment, bytes);
        cluster.heal();

        assertThat(readUntilGap(a, start)).hasSize(corrupted);
    }

    @Test
    void reportsNoGapForInterruptedWrite() throws IOException {
        startCluster(1, 100, true);
        publish(a, 1);
        a.kill();
        Files.write(a.segments().getFirst(), new byte[5], StandardOpenOption.APPEND);
        cluster.heal();
        publish(a, 3);

        assertThat(ids(read(a, start))).containsExactly(1L, 3L);
    }

    @Test
    void reportsGapAfterDiskIsRestoredFromSnapshot() {
        startCluster(2, 100, true);
        publish(a, 1);
        Path snapshot = a.copyOfDisk();
        a.stop();
        cluster.advance(Duration.ofSeconds(1));
        cluster.heal();
        publish(a, 2);
        a.stop();
        a.directory = snapshot;
        cluster.advance(Duration.ofSeconds(1));
        cluster.heal();

        assertThat(readUntilGap(a, start)).containsExactly(1L, 2L);
        assertThat(readUntilGap(b, start)).containsExactly(1L, 2L);
    }

    @Test
    void reportsGapAfterDiskIsReplacedAndClockSetBack() {
        startCluster(2, 100, true);
        a.loseDisk();
        a.clockOffset = Duration.ofHours(-1);
        cluster.heal();
        publish(a, 1);

        assertThat(readUntilGap(b, start)).isEmpty();
    }

    @Test
    void reportsGapForEventsThatCouldNotBeWritten() throws IOException {
        startCluster(1, 100, true);
        a.stop();
        Path blocked = a.copyOfDisk();
        Path intact = a.directory;
        LogDirectory.delete(blocked);
        a.directory = Files.createFile(blocked);
        cluster.heal();
        assertThatThrownBy(() -> publish(a, 1)).hasCauseInstanceOf(WampException.class);

        Files.delete(blocked);
        Files.move(intact, blocked);
        cluster.advance(Duration.ofSeconds(6));
        publish(a, 2);

        assertThat(readUntilGap(a, start)).isEmpty();
        assertThat(ids(read(a, ReadRequest.EARLIEST))).containsExactly(2L);
    }

    @Test
    void reportsGapToReaderThatHasPassedEventsWhichSnapshotLacks() {
        startCluster(2, 100, true);
        publish(a, 1);
        Path liveSnapshot = a.copyOfDisk();
        publish(a, 2);
        a.kill();
        a.directory = liveSnapshot;
        a.start();
        publish(a, 3);
        EventPage page = read(a, start);
        assertThat(ids(page)).containsExactly(1L, 3L);

        cluster.heal();

        assertThat(readUntilGap(a, page.position())).isEmpty();
        assertThat(readUntilGap(b, page.position())).isEmpty();
    }

    @Test
    void reportsGapAfterProcessIsResumedFromSnapshot() throws IOException {
        startCluster(2, 100, true);
        a.unlink(b);
        publish(a, 1, 2);
        StreamId stream =
                a.streams().stream()
                        .flatMap(path -> StreamId.parse(path.getFileName().toString()).stream())
                        .filter(id -> id.origin() == Keys.of(a.name))
                        .findFirst()
                        .orElseThrow();

        var neverSent = new Copy(stream, 50, false);
        a.receive(
                new Fetch(
                        Keys.ofLog(LOG),
                        1,
                        true,
                        List.of(),
                        List.of(neverSent),
                        List.of(),
                        List.of(),
                        Long.MIN_VALUE),
                b);
        cluster.heal();

        assertThat(readUntilGap(a, start)).containsExactly(1L, 2L);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void returnsDetachedEventsFollowedByGap(boolean restarts) {
        startCluster(1, 100, false);
        publish(a, 1, 2);
        await(a.read(start, 1, subscription("billing")));
        a.service.detach(LOG);
        a.clockOffset = Duration.ofDays(30);
        cluster.advance(Duration.ofSeconds(20));

        if (restarts) {
            a.kill();
            a.startWithoutLogs();
        }
        a.loadLogs();
        cluster.advance(Duration.ofSeconds(20));

        assertThat(readUntilGap(a, start)).containsExactly(1L, 2L);
        assertThat(storedSubscriptions()).isOne();
    }

    @Test
    void purgeHoldsForStoppedNode() {
        startCluster(2, 100, false);
        publish(a, 1, 2);
        b.stop();

        assertThat(await(a.service.purge(LOG.realm(), "exact", LOG.uri()))).isTrue();
        publish(a, 3);
        cluster.heal();

        for (SimulatedNode node : cluster.nodes) {
            assertThat(ids(read(node, ReadRequest.EARLIEST))).containsExactly(3L);
            assertThat(readUntilGap(node, start)).isEmpty();
        }
    }

    /** Removes the rule from all nodes, and adds it on the first. */
    private void addRuleOnFirstNodeOnly() {
        cluster.nodes.forEach(node -> node.service.detach(LOG));
        cluster.advance(Duration.ofSeconds(1));
        a.service.open(LOG, cluster.rule);
    }

    @ParameterizedTest
    @ValueSource(strings = {ReadRequest.LATEST, ReadRequest.EARLIEST})
    void issuesPositionOnlyWhenReachableNodesHaveRule(String from) {
        startCluster(2, 100, false);
        addRuleOnFirstNodeOnly();
        CompletableFuture<EventPage> first = a.read(from, 1, null);
        cluster.advance(Duration.ofSeconds(1));
        assertThat(first).isNotDone();

        b.service.open(LOG, cluster.rule);
        String position = await(first).position();
        publish(b, 1);

        assertThat(ids(read(a, position))).containsExactly(1L);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void reportsGapWhenNodeGetsRuleAfterPositionWasIssued(boolean isPartitioned) {
        startCluster(2, 100, false);
        if (isPartitioned) {
            a.unlink(b);
        }
        addRuleOnFirstNodeOnly();
        CompletableFuture<EventPage> first = a.read(ReadRequest.LATEST, 1, null);
        cluster.advance(Duration.ofSeconds(6));
        a.publish(1, new byte[1]);
        EventPage page = read(a, await(first).position());
        assertThat(ids(page)).containsExactly(1L);

        b.service.open(LOG, cluster.rule);
        cluster.heal();

        assertThat(readUntilGap(a, page.position())).isEmpty();
        assertThat(readUntilGap(b, page.position())).isEmpty();
    }

    @Test
    void ignoresStrayFiles() throws IOException {
        startCluster(1, 100, true);
        publish(a, 1);
        a.stop();
        Path stream = a.streams().getFirst();
        Files.createFile(stream.resolve("notes.log"));
        Files.createFile(stream.resolveSibling("notes.log"));
        cluster.heal();
        publish(a, 2);

        assertThat(ids(read(a, start))).containsExactly(1L, 2L);
    }

    @Test
    void refusesEventsAfterUnexpectedFailureToOpenAndReportsGapAfterRestart() {
        startCluster(1, 100, true);
        a.stop();
        a.start();
        a.isMembershipBroken = true;
        assertThatThrownBy(() -> publish(a, 1)).hasCauseInstanceOf(WampException.class);

        a.isMembershipBroken = false;
        a.stop();
        cluster.heal();

        assertThat(readUntilGap(a, start)).isEmpty();
    }

    @Test
    void evictsWithoutAddingStreamsWhileDiskIsFull() throws IOException {
        startCluster(1, 100, false);
        for (long id = 0; id < 10; id++) {
            await(a.publish(id, new byte[70_000]));
        }
        a.stop();
        a.isDiskFull = true;
        a.start();

        a.service.open(
                LOG, new HistoryRule(LOG.match(), LOG.uri(), 1, 1 << 20, Duration.ZERO, false));
        cluster.advance(Duration.ofMinutes(1));

        assertThat(a.segments()).hasSize(1);
        assertThat(a.streams()).hasSizeLessThanOrEqualTo(3);
    }

    @Test
    void reportsEveryLossWithBoundedNumberOfStreams() throws IOException {
        startCluster(2, 100, false);
        a.service.reportLoss(LOG, 1);
        publish(a, 1);
        assertThat(readUntilGap(b, start)).isEmpty();

        String position = read(b, ReadRequest.LATEST).position();
        for (int id = 2; id < 20; id++) {
            a.service.reportLoss(LOG, 1);
            publish(a, id);
        }
        assertThat(a.streams()).hasSize(2);
        a.stop();

        assertThat(readUntilGap(b, position)).hasSize(18);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void interleavesWritesWithManyLargeReads(boolean sharesPosition) {
        startCluster(1, 100, false);
        await(a.publish(1, new byte[400_000]));
        List<CompletableFuture<EventPage>> reads =
                IntStream.range(0, 8)
                        .mapToObj(i -> a.read(start, sharesPosition ? 1 : 100 + i, null))
                        .toList();

        a.loop.step();
        CompletableFuture<Void> write = a.publish(2, new byte[1]);
        a.loop.step();

        assertThat(write).isCompleted();
        assertThat(reads.getLast()).isNotDone();
        assertThat(ids(await(reads.getLast()))).startsWith(1L);
    }

    @Test
    void storesOnlyValidatedPositions() {
        startCluster(1, 100, false);
        publish(a, 1);
        Position valid = Position.parse(start);
        Map.Entry<Long, Position.Mark> own = valid.marks().firstEntry();
        var midRecord = new Position.Mark(own.getValue().epoch(), 7);
        List<Position> forged =
                List.of(
                        Position.startOf(valid.log() + 1),
                        valid.including(Set.of(42L)),
                        new Position(valid.log(), new TreeMap<>(Map.of(own.getKey(), midRecord))));
        await(a.read(start, 1, subscription("existing")));

        for (Position position : forged) {
            for (String name : List.of("new", "existing")) {
                assertThatThrownBy(() -> await(a.read(position.format(), 1, subscription(name))))
                        .hasCauseInstanceOf(WampException.class);
            }
        }

        assertThat(storedSubscriptions()).isEqualTo(1);
        assertThat(ids(await(a.read(null, 1, subscription("existing"))))).containsExactly(1L);
    }

    @Test
    void groupsWritesOfDurableSubscriptions() {
        startCluster(1, 100, false);
        long commits = cluster.store.commits();
        List<CompletableFuture<EventPage>> reads =
                IntStream.range(0, 50)
                        .mapToObj(i -> a.read(start, 1, subscription("s" + i)))
                        .toList();

        reads.forEach(this::await);

        assertThat(storedSubscriptions()).isEqualTo(50);
        assertThat(cluster.store.commits()).isEqualTo(commits + 2);
    }

    @Test
    void freesQuotaOfSubscriptionThatIsBeingDeleted() {
        startCluster(1, 100, false);
        IntStream.range(0, 100).forEach(i -> await(a.read(start, 1, subscription("s" + i))));

        a.service.unsubscribe(subscription("s0"));
        a.service.unsubscribe(subscription("s1"));
        await(a.read(start, 1, subscription("s1")));

        assertThat(storedSubscriptions()).isEqualTo(99);
    }

    @Test
    void appliesPipelinedReadsAndDeletionsInOrder() {
        startCluster(1, 100, false);
        SubscriptionName name = subscription("billing");

        CompletableFuture<EventPage> overtaken = a.read(start, 1, name);
        assertThat(await(a.service.unsubscribe(name))).isTrue();
        assertThat(overtaken).isCompleted();
        assertThat(storedSubscriptions()).isZero();

        a.read(start, 1, name);
        a.service.unsubscribe(name);
        await(a.read(start, 1, name));
        assertThat(storedSubscriptions()).isEqualTo(1);
    }

    @Test
    void expiresNoSubscriptionWhileMemberIsUnreachable() {
        startCluster(1, 100, false);
        await(a.read(start, 1, subscription("billing")));
        cluster.store.setUnreachablePeers(Set.of("other"));
        a.clockOffset = Duration.ofDays(8);
        cluster.advance(Duration.ofSeconds(10));
        assertThat(storedSubscriptions()).isEqualTo(1);

        cluster.store.setUnreachablePeers(Set.of());
        cluster.advance(Duration.ofSeconds(10));

        assertThat(storedSubscriptions()).isZero();
    }

    @Test
    void treatsEveryOffsetWithinRecordAsGap() {
        startCluster(1, 100, false);
        publish(a, 1);
        Position end = Position.parse(read(a, start).position());
        Map.Entry<Long, Position.Mark> mark = end.marks().firstEntry();

        for (long offset = 1; offset < mark.getValue().offset() + 3; offset += 7) {
            var marks =
                    new TreeMap<>(
                            Map.of(
                                    mark.getKey(),
                                    new Position.Mark(mark.getValue().epoch(), offset)));
            if (offset != mark.getValue().offset()) {
                assertThat(readUntilGap(a, new Position(end.log(), marks).format())).isEmpty();
            }
        }
        assertThat(ids(read(a, start))).containsExactly(1L);
    }

    @Test
    void opensNoChannelBeforeLogsAreLoaded() {
        startCluster(2, 100, false);
        b.stop();
        b.startWithoutLogs();
        cluster.advance(Duration.ofSeconds(10));
        assertThat(b.service.whenLoaded()).isNotDone();

        b.loadLogs();

        await(b.service.whenLoaded());
    }

    @Test
    void readsFrozenDurableSubscription() throws Exception {
        startCluster(1, 100, false);
        SubscriptionName name = subscription("billing");
        publish(a, 1);
        await(a.read(read(a, start).position(), 1, name));
        var frozen = new FrozenSamples("history-subscriptions");
        frozen.updateOnRequest(() -> FrozenSamples.samplesOf(cluster.store));

        for (Map<String, byte[]> samples : frozen.ofSupportedVersions()) {
            RecordMap records = FrozenSamples.storeOf(samples).map(DurableSubscriptions.MAP);
            assertThat(
                            records.get(DurableSubscriptions.keyOf(name))
                                    .flatMap(DurableSubscription::decode)
                                    .map(DurableSubscription::name))
                    .contains("billing");
        }
    }

    @Test
    void preservesUnknownFieldsOfDurableSubscription() {
        startCluster(1, 100, false);
        SubscriptionName name = subscription("billing");
        String key = DurableSubscriptions.keyOf(name);
        Supplier<String> stored =
                () -> new String(cluster.store.map(DurableSubscriptions.MAP).get(key).get(), UTF_8);
        await(a.read(start, 1, name));
        String newer = stored.get().replace("{", "{\"newer\":1,");
        cluster.store.commit(
                List.of(Change.put(DurableSubscriptions.MAP, key, newer.getBytes(UTF_8))));
        publish(a, 1);

        await(a.read(read(a, start).position(), 1, name));

        assertThat(stored.get()).isNotEqualTo(newer).contains("\"newer\":1");
    }

    @Test
    void reportsLagAndDeletesSubscriptionForOperators() {
        startCluster(2, 100, false);
        Uri realm = LOG.realm();
        await(a.read(start, 1, subscription("billing")));
        publish(a, 1, 2);
        publish(b, 3);
        cluster.advance(Duration.ofSeconds(10));

        SubscriptionListing.SubscriptionStatus status =
                await(b.service.subscriptionsOf(realm, "", any -> true, 10)).getFirst();

        assertThat(status.lag().events()).isEqualTo(3);
        assertThat(status.lag().millis()).isBetween(10_000L, 10_100L);
        assertThat(await(b.service.subscriptionsOf(realm, status.id(), any -> true, 10))).isEmpty();
        assertThat(await(b.service.subscriptionsOf(Uri.of("other"), "", any -> true, 10)))
                .isEmpty();
        assertThat(await(b.service.deleteSubscription(realm, status.id()))).isTrue();
        assertThat(await(a.service.subscriptionsOf(realm, "", any -> true, 10))).isEmpty();
    }

    @Test
    void withdrawsCanceledRequestsFromALongQueue() {
        startCluster(1, 100, false);

        for (int i = 0; i < 200; i++) {
            var request =
                    new ReadRequest(
                            List.of(LOG),
                            LOG.match(),
                            LOG.uri(),
                            start,
                            null,
                            1,
                            Duration.ZERO,
                            subscription("s" + i),
                            RealmQuotas.NONE);
            a.service.read(request, new CountingReader()).cancel(false);
        }
        cluster.settle();

        assertThat(storedSubscriptions()).isBetween(1, 64);
    }

    @Test
    void chargesTheMatchesOfASearchBetweenItsSteps() {
        startCluster(1, 100, false);
        await(a.publish(1, new byte[100_000]));
        var reader = new CountingReader();

        CompletableFuture<EventPage> result =
                a.service.query(
                        new EventQuery(LOG, null, false, 10, 0, Long.MAX_VALUE, Map.of()), reader);
        while (a.loop.step()) {
            assertThat(reader.reservedBytes).isGreaterThanOrEqualTo(reader.acceptedBytes);
        }

        assertThat(ids(await(result))).containsExactly(1L);
        assertThat(reader.reservedBytes).isBetween(100_000L, 101_000L);
    }

    @Test
    void runsLogOfQuietRealmBeforeAllLogsOfBusyOne() {
        startCluster(1, 100, false);
        var logs = new ArrayList<LogId>();
        for (int i = 0; i < 10; i++) {
            logs.add(new LogId(Uri.of("busy"), 0, LOG.match(), Uri.of("log" + i)));
        }
        logs.add(LOG);
        logs.forEach(log -> a.service.open(log, cluster.rule));
        cluster.advance(Duration.ofSeconds(1));

        var stored = new ArrayList<LogId>();
        for (LogId log : logs) {
            a.service
                    .append(List.of(log), 1, log.uri(), new byte[1])
                    .thenRun(() -> stored.add(log));
        }
        cluster.advance(Duration.ofMillis(1));

        assertThat(stored).hasSameSizeAs(logs);
        assertThat(stored.subList(0, 2)).contains(LOG);
    }

    @Test
    void failsSearchWhileFirstCopyWaitsForDeadMember() {
        startCluster(2, 100, true);
        cluster.advance(Duration.ofSeconds(2));
        a.kill();
        b.stop();
        b.directory = b.newDirectory();
        b.start();

        CompletableFuture<EventPage> result =
                b.service.query(EventQuery.newest(LOG, 10), new CountingReader());
        cluster.advance(Duration.ofSeconds(10));

        assertThat(result).isCompletedExceptionally();
        assertThat(((WampException) result.exceptionNow()).text()).contains("catching up");
    }

    private static final class CountingReader implements EventReader {
        long acceptedBytes;
        long reservedBytes;

        @Override
        public boolean accepts(LoggedEvent event) {
            acceptedBytes += event.body().length;
            return true;
        }

        @Override
        public boolean tryReserve(long bytes) {
            reservedBytes += bytes;
            return true;
        }
    }

    @Test
    void refusesEventsWithoutGapWhileShareIsFull() {
        startCluster(1, 100, true);
        publish(a, 1);
        Disk disk = Disk.open(root);
        long mostOfDisk = (root.toFile().getUsableSpace() - (1L << 30)) / 10 * 9;
        Disk.Lease full = disk.tryReserve(EventLog.ownerOf(LOG), mostOfDisk, Disk.Purpose.DRAIN);
        try (disk;
                full) {
            assertThatThrownBy(() -> publish(a, 2))
                    .isInstanceOfSatisfying(
                            WampException.class, e -> assertThat(e.text()).contains("disk limit"));
            assertThat(ids(read(a, start))).containsExactly(1L);
        }
        publish(a, 3);
        assertThat(ids(read(a, start))).containsExactly(1L, 3L);
    }
}
