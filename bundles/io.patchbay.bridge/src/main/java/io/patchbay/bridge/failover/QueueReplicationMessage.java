package io.patchbay.bridge.failover;

import static io.patchbay.support.binary.LengthPrefixed.readBytes;
import static io.patchbay.support.binary.LengthPrefixed.readString;
import static io.patchbay.support.binary.LengthPrefixed.writeBytes;
import static io.patchbay.support.binary.LengthPrefixed.writeString;

import io.patchbay.spi.cluster.UnknownData;
import io.patchbay.support.journal.JournalRecord;
import io.patchbay.wamp.format.ByteSink;

import org.jspecify.annotations.Nullable;

import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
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
                sink.putInt(mappings.names.size());
                mappings.names.forEach(name -> writeString(sink, name));
            }
            case Records records -> {
                writeHeader(sink, 2, records.queue);
                sink.putLong(records.acknowledgedPosition);
                sink.putLong(records.startPosition);
                sink.putInt(records.records.size());
                for (JournalRecord record : records.records) {
                    sink.putLong(record.position());
                    writeBytes(sink, record.bytes());
                }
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
        var buffer = ByteBuffer.wrap(data, offset, length);
        try {
            QueueReplicationMessage message = read(buffer);
            if (message == null) {
                onSkipped.accept(UnknownData.MESSAGE);
            } else if (buffer.hasRemaining()) {
                onSkipped.accept(UnknownData.FIELD);
            }
            return Optional.ofNullable(message);
        } catch (BufferUnderflowException e) {
            throw new IllegalArgumentException("truncated message", e);
        }
    }

    private static @Nullable QueueReplicationMessage read(ByteBuffer buffer) {
        return switch (buffer.get()) {
            case 1 -> readMappings(buffer);
            case 2 -> readRecords(buffer);
            case 3 -> new Progress(readQueueId(buffer), buffer.getLong(), buffer.getLong());
            case 4 -> new Release(readQueueId(buffer), buffer.get() != 0);
            default -> null;
        };
    }

    private static Mappings readMappings(ByteBuffer buffer) {
        var names = new TreeSet<String>();
        for (int remaining = buffer.getInt(); remaining > 0; remaining--) {
            names.add(readString(buffer));
        }
        return new Mappings(names);
    }

    private static Records readRecords(ByteBuffer buffer) {
        QueueId queue = readQueueId(buffer);
        long acknowledgedPosition = buffer.getLong();
        long startPosition = buffer.getLong();
        var records = new ArrayList<JournalRecord>();
        for (int remaining = buffer.getInt(); remaining > 0; remaining--) {
            records.add(new JournalRecord(buffer.getLong(), readBytes(buffer)));
        }
        return new Records(queue, acknowledgedPosition, startPosition, records);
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
