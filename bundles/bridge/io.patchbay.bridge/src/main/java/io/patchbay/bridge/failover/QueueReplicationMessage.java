package io.patchbay.bridge.failover;

import static io.patchbay.support.binary.LengthPrefixed.readBytes;
import static io.patchbay.support.binary.LengthPrefixed.readList;
import static io.patchbay.support.binary.LengthPrefixed.readString;
import static io.patchbay.support.binary.LengthPrefixed.writeBytes;
import static io.patchbay.support.binary.LengthPrefixed.writeList;
import static io.patchbay.support.binary.LengthPrefixed.writeString;

import io.patchbay.bridge.queue.QueueJournal;
import io.patchbay.journal.JournalRecord;
import io.patchbay.spi.cluster.UnknownData;
import io.patchbay.support.disk.Range;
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
    int MESSAGE_OVERHEAD_BYTES = 4096;

    /** Advertises the names of the queues for which the sender can act as a follower. */
    record Mappings(Set<String> names) implements QueueReplicationMessage {}

    /**
     * Records from a leader to its follower, which replies with {@link Progress}.
     *
     * @param acknowledgedPosition the position before which all events are acknowledged
     * @param startPosition the position that the replica must have reached to append these records
     * @param missing see {@link QueueJournal#missing}
     */
    record Records(
            QueueId queue,
            long acknowledgedPosition,
            long startPosition,
            List<JournalRecord> records,
            List<Range> missing,
            long sequence)
            implements QueueReplicationMessage {}

    /**
     * The state of the sender's replica of a queue.
     *
     * @param acknowledgedPosition the position before which all events are acknowledged or taken
     *     over
     * @param end the position of the next record
     * @param missing see {@link QueueJournal#missing}
     * @param sequence that of the last {@link Records} applied
     */
    record Progress(
            QueueId queue,
            long acknowledgedPosition,
            long end,
            List<Range> missing,
            long holeBytes,
            long sequence)
            implements QueueReplicationMessage {}

    /**
     * Instructs a node to stop following a queue.
     *
     * @param canDiscard whether the replica can be deleted; otherwise its events must be taken over
     *     first
     * @param missing the ranges that must be taken over in any case
     */
    record Release(QueueId queue, boolean canDiscard, List<Range> missing)
            implements QueueReplicationMessage {}

    /** Asks a leader or follower for the records of a hole. It replies with {@link Repair}. */
    record Fetch(QueueId queue, long from, long to) implements QueueReplicationMessage {}

    /** The requested records that the sender has before the position {@code end}. */
    record Repair(QueueId queue, long end, List<JournalRecord> records)
            implements QueueReplicationMessage {}

    /**
     * Sent by a node that is starting. The reply is a {@link Backlog}.
     *
     * @param isNew whether the sender is making its first copy, and may thus replace another node
     * @param nodes the nodes that the sender reaches; copies on others do not count
     */
    record BacklogQuery(boolean isNew, Set<String> nodes) implements QueueReplicationMessage {}

    /**
     * The reply to a {@link BacklogQuery}.
     *
     * @param bytes those on the sender that still need a second copy
     * @param nodes those that the sender reaches
     * @param isSource see {@link io.patchbay.support.disk.CopyLifecycle#isSource}
     */
    record Backlog(long bytes, Set<String> nodes, boolean isSource)
            implements QueueReplicationMessage {}

    /**
     * Asks a node to add records of a leaving node to its own queue. It replies with {@link Moved}.
     */
    record Move(QueueId queue, long end, List<JournalRecord> records)
            implements QueueReplicationMessage {}

    /** States that the records before {@code end} are durable, unless there is an error. */
    record Moved(QueueId queue, long end, String error) implements QueueReplicationMessage {}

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
                QueueJournal.writeRanges(sink, records.missing);
                sink.putLong(records.sequence);
            }
            case Progress progress -> {
                writeHeader(sink, 3, progress.queue);
                sink.putLong(progress.acknowledgedPosition);
                sink.putLong(progress.end);
                QueueJournal.writeRanges(sink, progress.missing);
                sink.putLong(progress.holeBytes);
                sink.putLong(progress.sequence);
            }
            case Release release -> {
                writeHeader(sink, 4, release.queue);
                sink.put(release.canDiscard ? 1 : 0);
                QueueJournal.writeRanges(sink, release.missing);
            }
            case Fetch fetch -> {
                writeHeader(sink, 5, fetch.queue);
                sink.putLong(fetch.from);
                sink.putLong(fetch.to);
            }
            case Repair repair -> {
                writeHeader(sink, 6, repair.queue);
                sink.putLong(repair.end);
                writeList(sink, repair.records, record -> writeRecord(sink, record));
            }
            case Move move -> {
                writeHeader(sink, 9, move.queue);
                sink.putLong(move.end);
                writeList(sink, move.records, record -> writeRecord(sink, record));
            }
            case Moved moved -> {
                writeHeader(sink, 10, moved.queue);
                sink.putLong(moved.end);
                writeString(sink, moved.error);
            }
            case BacklogQuery query -> {
                sink.put(7);
                sink.put(query.isNew ? 1 : 0);
                writeList(sink, query.nodes, name -> writeString(sink, name));
            }
            case Backlog backlog -> {
                sink.put(8);
                sink.putLong(backlog.bytes);
                writeList(sink, backlog.nodes, name -> writeString(sink, name));
                sink.put(backlog.isSource ? 1 : 0);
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
            case 1 -> new Mappings(readNames(buffer));
            case 2 ->
                    new Records(
                            readQueueId(buffer),
                            buffer.getLong(),
                            buffer.getLong(),
                            readList(buffer, () -> readRecord(buffer)),
                            QueueJournal.readRanges(buffer),
                            buffer.getLong());
            case 3 ->
                    new Progress(
                            readQueueId(buffer),
                            buffer.getLong(),
                            buffer.getLong(),
                            QueueJournal.readRanges(buffer),
                            buffer.getLong(),
                            buffer.getLong());
            case 4 ->
                    new Release(
                            readQueueId(buffer),
                            buffer.get() != 0,
                            QueueJournal.readRanges(buffer));
            case 5 -> new Fetch(readQueueId(buffer), buffer.getLong(), buffer.getLong());
            case 6 ->
                    new Repair(
                            readQueueId(buffer),
                            buffer.getLong(),
                            readList(buffer, () -> readRecord(buffer)));
            case 7 -> new BacklogQuery(buffer.get() != 0, readNames(buffer));
            case 8 -> new Backlog(buffer.getLong(), readNames(buffer), buffer.get() != 0);
            case 9 ->
                    new Move(
                            readQueueId(buffer),
                            buffer.getLong(),
                            readList(buffer, () -> readRecord(buffer)));
            case 10 -> new Moved(readQueueId(buffer), buffer.getLong(), readString(buffer));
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
        writeString(sink, queue.name());
        sink.putLong(queue.journalId());
    }

    private static QueueId readQueueId(ByteBuffer buffer) {
        return new QueueId(readString(buffer), readString(buffer), buffer.getLong());
    }

    private static Set<String> readNames(ByteBuffer buffer) {
        return new TreeSet<>(readList(buffer, () -> readString(buffer)));
    }
}
