package io.patchbay.bridge.queue;

import static org.assertj.core.api.Assertions.assertThat;

import io.patchbay.bridge.support.MappingStats;
import io.patchbay.journal.JournalReader;
import io.patchbay.journal.JournalRecord;
import io.patchbay.support.disk.DataOwner;
import io.patchbay.wamp.Dict;
import io.patchbay.wamp.Payload;

import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

class OutboxReplicaTest {
    private static final DataOwner OWNER = new DataOwner(DataOwner.Kind.QUEUE, "shop", "orders");
    private static final FormatLookup NO_FORMATS = name -> Optional.empty();
    private static final int SEGMENT_BYTES = 1000;

    @TempDir Path directory;

    private DurableOutbox original;

    @BeforeEach
    void publish() throws IOException {
        original =
                new DurableOutbox(
                        directory.resolve("original"),
                        OWNER,
                        NO_FORMATS,
                        new MappingStats(),
                        SEGMENT_BYTES);
        for (int i = 0; i < 100; i++) {
            var event = new QueuedEvent("topic", i, 1000, Dict.EMPTY, Payload.of("event"));
            original.add(List.of(event));
        }
    }

    private OutboxReplica open() throws IOException {
        return new OutboxReplica(
                directory.resolve("replica"), OWNER, original.files().id(), SEGMENT_BYTES);
    }

    /** Copies records starting at a position and returns the position after the last one. */
    private long copy(OutboxReplica replica, long from, int count) throws IOException {
        try (JournalReader reader = new JournalReader(original.files().journal(), from)) {
            for (int i = 0; i < count; i++) {
                byte[] record = reader.next();
                replica.add(JournalRecord.endingAt(reader.position(), record));
            }
            replica.commit();
            return reader.position();
        }
    }

    private static List<Long> publicationIds(OutboxReplica replica) throws IOException {
        return events(replica).stream().map(QueuedEvent::publication).toList();
    }

    @Test
    void preservesOriginalEventIds() throws IOException {
        try (OutboxReplica replica = open()) {
            copy(replica, 0, 1);

            QueuedEvent copied = events(replica).getFirst();

            assertThat(copied.id()).isEqualTo(original.next().id());
        }
    }

    @Test
    void ignoresDuplicatesAndSkipsAcknowledgedRecords() throws IOException {
        try (OutboxReplica replica = open()) {
            long third = copy(replica, 0, 3);
            copy(replica, 0, 5);
            assertThat(publicationIds(replica)).containsExactly(0L, 1L, 2L, 3L, 4L);

            replica.acknowledge(third);
            assertThat(publicationIds(replica)).containsExactly(3L, 4L);
            long later = positionAfter(90);
            replica.acknowledge(later);
            assertThat(replica.end()).isEqualTo(later);
            copy(replica, later, 2);

            assertThat(publicationIds(replica)).containsExactly(90L, 91L);
        }
    }

    private long positionAfter(int count) throws IOException {
        try (JournalReader reader = new JournalReader(original.files().journal(), 0)) {
            for (int i = 0; i < count; i++) {
                reader.next();
            }
            return reader.position();
        }
    }

    @Test
    void restoresStateAfterRestart() throws IOException {
        long later = positionAfter(50);
        long end;
        try (OutboxReplica replica = open()) {
            replica.acknowledge(later);
            end = copy(replica, later, 40);
        }

        try (OutboxReplica replica = open()) {
            assertThat(replica.acknowledgedPosition()).isEqualTo(later);
            assertThat(replica.end()).isEqualTo(end);
            assertThat(publicationIds(replica)).hasSize(40).startsWith(50L);
            replica.acknowledge(original.files().journal().end());
        }

        try (OutboxReplica replica = open()) {
            assertThat(replica.end()).isEqualTo(original.files().journal().end());
            assertThat(publicationIds(replica)).isEmpty();
        }
    }

    private static List<QueuedEvent> events(OutboxReplica replica) throws IOException {
        return replica.toEvents(
                replica.files().read(0, replica.end(), 1 << 20).records(),
                new QueuedEventCodec(NO_FORMATS));
    }
}
