package io.patchbay.bridge.failover;

import static io.patchbay.support.binary.LengthPrefixed.readBytes;
import static io.patchbay.support.binary.LengthPrefixed.readList;
import static io.patchbay.support.binary.LengthPrefixed.readString;
import static io.patchbay.support.binary.LengthPrefixed.writeBytes;
import static io.patchbay.support.binary.LengthPrefixed.writeList;
import static io.patchbay.support.binary.LengthPrefixed.writeString;

import io.patchbay.spi.cluster.UnknownData;
import io.patchbay.support.journal.JournalRecord;
import io.patchbay.wamp.format.ByteSink;

import org.jspecify.annotations.Nullable;

import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;

/** A message of the queue replication protocol. */
sealed interface QueueReplicationMessage {
    /** The space reserved for the fields of a message other than its records. */
    int MESSAGE_OVERHEAD_BYTES = 2048;

    int RECORD_OVERHEAD_BYTES = Long.BYTES + Integer.BYTES;

    /** Advertises the mappings for which the sender can act as a follower. */
    record Mappings(Set<String> names) implements QueueReplicationMessage {}

    /**
     * Records from a leader to its follower, which replies with {@link Progress}.
     *
     * @param acknowledgedPosition the position before which all events are acknowledged
     * @param startPosition the position that the replica must have reached to append these records
     */
    record Records(
            QueueId queue,
            long acknowledgedPosition,
            long startPosition,
            List<JournalRecord> records)
            implements QueueReplicationMessage {}

    /**
     * The state of the sender's replica of a queue.
     *
     * @param acknowledgedPosition the position before which all events are acknowledged or taken
     *     over
     * @param end the position of the next record
     */
    record Progress(QueueId queue, long acknowledgedPosition, long end)
            implements QueueReplicationMessage {}

    /**
     * Instructs a node to stop following a queue.
     *
     * @param canDiscard whether the replica can be deleted; otherwise its events must be taken over
     *     first
     */
    record Release(QueueId queue, boolean canDiscard) implements QueueReplicationMessage {}

    default byte[] encode() {
        var sink = new ByteSink();
        switch (this) {
            case Mappings mappings -> {
                sink.put(1);
                writeList(sink, mappings.names, name -> writeString(sink, name));
            }
            case Records records -> {
                writeHeader(sink, 2, records.queue);
                sink.putLong(records.acknowledgedPosition);
                sink.putLong(records.startPosition);
                writeList(sink, records.records, record -> writeRecord(sink, record));
            }
            case Progress progress -> {
                writeHeader(sink, 3, progress.queue);
                sink.putLong(progress.acknowledgedPosition);
                sink.putLong(progress.end);
            }
            case Release release -> {
                writeHeader(sink, 4, release.queue);
                sink.put(release.canDiscard ? 1 : 0);
            }
        }
        return Arrays.copyOf(sink.array(), sink.length());
    }

    /**
     * Decodes a message, or returns empty for an unknown type. A newer release may append fields.
     *
     * @throws IllegalArgumentException if the message is malformed
     */
    static Optional<QueueReplicationMessage> decode(
            byte[] data, int offset, int length, Consumer<UnknownData> onSkipped) {
        return UnknownData.decode(
                ByteBuffer.wrap(data, offset, length), QueueReplicationMessage::read, onSkipped);
    }

    private static @Nullable QueueReplicationMessage read(ByteBuffer buffer) {
        return switch (buffer.get()) {
            case 1 -> new Mappings(new TreeSet<>(readList(buffer, () -> readString(buffer))));
            case 2 ->
                    new Records(
                            readQueueId(buffer),
                            buffer.getLong(),
                            buffer.getLong(),
                            readList(buffer, () -> readRecord(buffer)));
            case 3 -> new Progress(readQueueId(buffer), buffer.getLong(), buffer.getLong());
            case 4 -> new Release(readQueueId(buffer), buffer.get() != 0);
            default -> null;
        };
    }

    private static void writeRecord(ByteSink sink, JournalRecord record) {
        sink.putLong(record.position());
        writeBytes(sink, record.bytes());
    }

    private static JournalRecord readRecord(ByteBuffer buffer) {
        return new JournalRecord(buffer.getLong(), readBytes(buffer));
    }

    private static void writeHeader(ByteSink sink, int type, QueueId queue) {
        sink.put(type);
        writeString(sink, queue.node());
        writeString(sink, queue.mapping());
        sink.putLong(queue.journalId());
    }

    private static QueueId readQueueId(ByteBuffer buffer) {
        return new QueueId(readString(buffer), readString(buffer), buffer.getLong());
    }
}
