package io.patchbay.bridge.queue;

import static org.assertj.core.api.Assertions.assertThat;

import io.patchbay.bridge.BridgeInvariant;
import io.patchbay.bridge.support.MappingStats;
import io.patchbay.support.disk.DataOwner;
import io.patchbay.wamp.Dict;
import io.patchbay.wamp.Payload;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.LongPredicate;
import java.util.stream.IntStream;
import java.util.stream.LongStream;

class DurableOutboxTest {
    private static final DataOwner OWNER = new DataOwner(DataOwner.Kind.QUEUE, "shop", "orders");
    @TempDir Path directory;
    private final MappingStats stats = new MappingStats();

    private DurableOutbox open() throws IOException {
        return new DurableOutbox(
                directory.resolve("queue"), OWNER, name -> Optional.empty(), stats, 4096);
    }

    private static List<QueuedEvent> events(int first, int count) {
        return IntStream.range(first, first + count)
                .mapToObj(
                        i ->
                                new QueuedEvent(
                                        "com.example.topic",
                                        i,
                                        1000L + i,
                                        Dict.EMPTY,
                                        Payload.of("event")))
                .toList();
    }

    private static List<Outbox.Entry> take(Outbox outbox, int count) throws IOException {
        var taken = new ArrayList<Outbox.Entry>();
        for (int i = 0; i < count; i++) {
            taken.add(outbox.next());
        }
        return taken;
    }

    private static List<Long> readRemaining(Outbox outbox) throws IOException {
        var remaining = new ArrayList<Long>();
        for (Outbox.Entry next = outbox.next(); next != null; next = outbox.next()) {
            remaining.add(next.event().publication());
        }
        return remaining;
    }

    @Test
    void roundTripsEvent() throws IOException {
        var event =
                new QueuedEvent(
                        "com.example.topic",
                        7,
                        1000,
                        Dict.of(Map.of("publisher", 1L, "x_more", List.of(1L, true))),
                        Payload.of(List.of(1L, "two", new byte[] {3}), Map.of("four", 4.5)));
        try (Outbox outbox = open()) {
            outbox.add(List.of(event));

            QueuedEvent taken = outbox.next().event();

            assertThat(taken)
                    .usingRecursiveComparison()
                    .ignoringFields("payload", "details")
                    .isEqualTo(event);
            assertThat(taken.details()).isEqualTo(event.details());
            assertThat(taken.payload().args())
                    .usingRecursiveComparison()
                    .isEqualTo(event.payload().args());
            assertThat(taken.payload().kwargs()).isEqualTo(event.payload().kwargs());
        }
    }

    @Test
    void redeliversUnacknowledgedEventsWithSameIdAfterRestart() throws IOException {
        String id;
        try (Outbox outbox = open()) {
            outbox.add(events(0, 10));
            List<Outbox.Entry> taken = take(outbox, 5);
            outbox.acknowledge(taken.get(0));
            outbox.acknowledge(taken.get(1));
            outbox.acknowledge(taken.get(3)); // out of order: the third entry blocks the checkpoint
            outbox.checkpoint();
            id = taken.get(2).id();
        }

        try (Outbox outbox = open()) {
            assertThat(outbox.size()).isEqualTo(7);
            Outbox.Entry next = outbox.next();
            assertThat(next.id()).isEqualTo(id);
            assertThat(next.event().publication()).isEqualTo(2);
            assertThat(readRemaining(outbox)).containsExactly(4L, 5L, 6L, 7L, 8L, 9L);
        }
    }

    @Test
    void redeliversInFlightEntriesAfterRewind() throws IOException {
        try (Outbox outbox = open()) {
            outbox.add(events(0, 3));
            outbox.acknowledge(take(outbox, 2).getFirst());

            outbox.rewind();

            assertThat(readRemaining(outbox)).containsExactly(1L, 2L);
        }
    }

    @Test
    void reportsOldestTimestampBeforeFirstRead() throws IOException {
        try (Outbox outbox = open()) {
            assertThat(outbox.oldestTimestamp()).isZero();
            outbox.add(events(0, 3));

            assertThat(outbox.oldestTimestamp()).isEqualTo(1000);
            outbox.acknowledge(take(outbox, 1).getFirst());
            assertThat(outbox.oldestTimestamp()).isEqualTo(1001);
            assertThat(readRemaining(outbox)).containsExactly(1L, 2L);
        }
    }

    @Test
    void dropsOldestEventsFirst() throws IOException {
        try (Outbox outbox = open()) {
            outbox.add(events(0, 1000));
            List<Outbox.Entry> inFlight = take(outbox, 2);
            long before = outbox.bytes();

            int dropped = outbox.dropOldest(before / 2);

            assertThat(outbox.bytes()).isLessThanOrEqualTo(before / 2 + 1);
            assertThat(outbox.size()).isEqualTo(1000 - dropped);
            inFlight.forEach(outbox::acknowledge);
            assertThat(readRemaining(outbox)).hasSize(1000 - dropped).endsWith(999L);
        }
    }

    @Test
    void dropsOnlyAsManyInFlightEntriesAsNeeded() throws IOException {
        try (Outbox outbox = open()) {
            outbox.add(events(0, 10));
            take(outbox, 10);

            int dropped = outbox.dropOldest(outbox.bytes() / 2);

            assertThat(dropped).isEqualTo(5);
            assertThat(outbox.size()).isEqualTo(5);
        }
        try (Outbox outbox = open()) {
            assertThat(readRemaining(outbox)).containsExactly(5L, 6L, 7L, 8L, 9L);
        }
    }

    @Test
    void deletesAcknowledgedSegments() throws IOException {
        try (Outbox outbox = open()) {
            for (int i = 0; i < 100; i++) {
                outbox.add(events(i * 10, 10));
                take(outbox, 10).forEach(outbox::acknowledge);
                outbox.checkpoint();
            }

            assertThat(outbox.bytes()).isZero();
            assertThat(outbox.size()).isZero();
            assertThat(directory.resolve("queue").toFile().listFiles()).hasSizeLessThanOrEqualTo(3);
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void countsEventsLostToDamage(boolean isDamagedWhileOpen) throws IOException {
        Outbox outbox = open();
        outbox.add(events(0, 100));
        stats.received.add(100);
        if (!isDamagedWhileOpen) {
            outbox.close();
        }
        try (var file =
                new RandomAccessFile(
                        directory.resolve("queue/" + "0".repeat(16) + ".log").toFile(), "rw")) {
            file.seek(1000);
            file.write(new byte[1000]);
        }

        try (Outbox damaged = isDamagedWhileOpen ? outbox : open()) {
            for (Outbox.Entry next = damaged.next(); next != null; next = damaged.next()) {
                damaged.acknowledge(next);
                stats.delivered.increment();
            }

            assertThat(damaged.size()).isZero();
            assertThat(damaged.bytes()).isZero();
        }
        assertThat(stats.delivered.sum()).isBetween(80L, 95L);
        assertThat(stats.droppedCorrupt.sum())
                .isEqualTo(isDamagedWhileOpen ? 100 - stats.delivered.sum() : 1);

        assertThat(BridgeInvariant.unresolved(stats)).isZero();
    }

    @Test
    void releasesAcknowledgedEntriesBehindStalledEntry() throws IOException {
        try (Outbox outbox = open()) {
            outbox.add(events(0, 3));
            Outbox.Entry stalled = outbox.next();
            take(outbox, 2).forEach(outbox::acknowledge);

            assertThat(stalled.next).isNull();
            assertThat(outbox.bytes()).isPositive();
            outbox.acknowledge(stalled);
            assertThat(outbox.bytes()).isZero();
        }
    }

    /** Opens the outbox, adds events, acknowledges those that match, and closes it. */
    private void finish(List<QueuedEvent> added, LongPredicate isFinished) throws IOException {
        try (Outbox outbox = open()) {
            outbox.add(added);
            stats.received.add(added.size());
            for (Outbox.Entry entry : take(outbox, (int) outbox.size())) {
                if (isFinished.test(entry.event().publication()) && outbox.acknowledge(entry)) {
                    stats.delivered.increment();
                }
            }
        }
    }

    private void assertUnfinished(Long... publications) throws IOException {
        try (Outbox outbox = open()) {
            assertThat(outbox.size()).isEqualTo(publications.length);

            assertThat(readRemaining(outbox)).isEqualTo(List.of(publications));
            assertThat(outbox.size()).isEqualTo(publications.length);
        }
    }

    private Path firstSegment() {
        return directory.resolve("queue/" + "0".repeat(16) + ".log");
    }

    @Test
    void keepsScatteredEventsFinishedAcrossRestarts() throws IOException {
        finish(events(0, 110_000), i -> i % 11 != 0);
        open().close();
        assertUnfinished(LongStream.range(0, 10_000).mapToObj(i -> i * 11).toArray(Long[]::new));
        finish(List.of(), i -> i != 11 && i != 99_000);

        try (Outbox outbox = open()) {
            List<Outbox.Entry> rest = take(outbox, 2);
            assertThat(rest.get(1).sequence() - rest.get(0).sequence()).isEqualTo(99_000 - 11);
            rest.forEach(outbox::acknowledge);
            stats.delivered.add(2);
            assertThat(outbox.size()).isZero();
            assertThat(outbox.bytes()).isZero();
        }
        assertThat(stats.delivered.sum()).isEqualTo(110_000);
        assertThat(BridgeInvariant.unresolved(stats)).isZero();
        assertThat(directory.resolve("queue.finished")).doesNotExist();
    }

    @Test
    void doesNotCountFinishedEventsAsDropped() throws IOException {
        finish(events(0, 12), i -> i % 3 != 0);
        try (Outbox outbox = open()) {
            assertThat(outbox.dropOldest(1)).isEqualTo(1);
            assertThat(outbox.dropOldest(outbox.bytes() / 2)).isEqualTo(2);
        }
        assertUnfinished(9L);
    }

    @Test
    void repeatsFinishedEventsIfTheirFileIsDamaged() throws IOException {
        finish(events(0, 3), i -> i == 1);
        Path file = directory.resolve("queue.finished");
        byte[] intact = Files.readAllBytes(file);
        for (int i = 0; i < intact.length; i++) {
            byte[] flipped = intact.clone();
            flipped[i] ^= 1;
            for (byte[] damaged : List.of(flipped, Arrays.copyOf(intact, i))) {
                Files.write(file, damaged);
                assertUnfinished(0L, 1L, 2L);
            }
        }
    }

    @Test
    void sendsNewEventsAtPositionsOfFinishedOnes() throws IOException {
        finish(events(0, 3), i -> i == 1);
        Path file = directory.resolve("queue.finished");
        byte[] stale = Files.readAllBytes(file);
        // The journal keeps its ID, but starts again.
        Files.write(firstSegment(), new byte[0]);
        Files.delete(directory.resolve("queue/committed"));
        finish(events(3, 3), i -> false);
        Files.write(file, stale);

        assertUnfinished(3L, 4L, 5L);
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void sendsUnfinishedEventsAroundDamagedFinishedOnes(boolean isDamagedWhileOpen)
            throws IOException {
        finish(events(0, 12), i -> i % 3 != 0);
        byte[] segment = Files.readAllBytes(firstSegment());
        Arrays.fill(segment, segment.length / 12 * 2, segment.length / 12 * 5, (byte) 0);
        if (!isDamagedWhileOpen) {
            Files.write(firstSegment(), segment);
        }
        try (Outbox outbox = open()) {
            Files.write(firstSegment(), segment);
            List<Long> remaining = readRemaining(outbox);
            assertThat(remaining)
                    .isEqualTo(
                            isDamagedWhileOpen ? List.of(0L, 6L, 9L) : List.of(0L, 1L, 5L, 6L, 9L));
            assertThat(outbox.size()).isEqualTo(remaining.size());
        }
        assertThat(stats.droppedCorrupt.sum()).isEqualTo(1);
        assertThat(BridgeInvariant.unresolved(stats)).isZero();
    }
}
