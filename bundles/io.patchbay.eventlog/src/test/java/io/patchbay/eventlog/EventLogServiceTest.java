package io.patchbay.eventlog;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.patchbay.api.session.WampException;
import io.patchbay.eventlog.SimulatedCluster.SimulatedNode;
import io.patchbay.spi.history.EventLogs;
import io.patchbay.spi.history.EventPage;
import io.patchbay.spi.history.LoggedEvent;
import io.patchbay.spi.history.ReadRequest;
import io.patchbay.spi.history.SubscriptionName;
import io.patchbay.wamp.Uri;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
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

    private static List<Long> ids(EventPage page) {
        return page.events().stream().map(LoggedEvent::publication).toList();
    }

    /** Reads up to a gap, and returns the events before it. */
    private List<Long> readUntilGap(SimulatedNode node, String position) {
        CompletableFuture<EventPage> result = node.read(position, 1000, null);
        cluster.settle();
        if (result.isCompletedExceptionally()) {
            assertThat(((WampException) WampException.unwrap(result.exceptionNow())).error())
                    .isEqualTo(EventLogs.GAP);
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
        assertThat(
                        await(a.service.statusOf(SimulatedCluster.LOG.realm()))
                                .getFirst()
                                .unreplicated())
                .isEqualTo(2);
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

    @Test
    void reportsGapOnlyForRemovedNodeThatHadCrashed() {
        startCluster(3, 100, true);
        SimulatedNode stopped = cluster.nodes.get(1);
        publish(stopped, 1);
        stopped.stop();
        b.service.onNodeRemoved(stopped.name);
        EventPage page = read(b, start);
        assertThat(page.hasMore()).isFalse();

        publish(a, 2);
        a.kill();
        b.service.onNodeRemoved(a.name);

        assertThat(readUntilGap(b, page.position())).containsExactly(2L);
        assertThat(read(b, read(b, ReadRequest.LATEST).position()).hasMore()).isFalse();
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
        assertThat(LogDirectory.list(LogDirectory.list(a.directory).getFirst())).hasSize(1);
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
        publish(a, 1, 2);
        a.kill();
        try (var file = FileChannel.open(a.segments().getFirst(), StandardOpenOption.WRITE)) {
            file.truncate(file.size() - 10);
        }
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
    void reportsLagAndDeletesSubscriptionForOperators() {
        startCluster(2, 100, false);
        Uri realm = SimulatedCluster.LOG.realm();
        await(a.read(start, 1, new SubscriptionName(realm, 0, "test", "alice", "billing")));
        publish(a, 1, 2);
        publish(b, 3);
        cluster.advance(Duration.ofSeconds(10));

        EventLogService.SubscriptionStatus status =
                await(b.service.subscriptionsOf(realm, "", any -> true, 10)).getFirst();

        assertThat(status.lag().events()).isEqualTo(3);
        assertThat(status.lag().millis()).isBetween(10_000L, 10_100L);
        assertThat(await(b.service.subscriptionsOf(realm, status.id(), any -> true, 10))).isEmpty();
        assertThat(await(b.service.subscriptionsOf(Uri.of("other"), "", any -> true, 10)))
                .isEmpty();
        assertThat(await(b.service.deleteSubscription(realm, status.id()))).isTrue();
        assertThat(await(a.service.subscriptionsOf(realm, "", any -> true, 10))).isEmpty();
    }
}
