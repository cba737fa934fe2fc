package io.patchbay.bridge.queue;

import io.patchbay.journal.Journal;
import io.patchbay.journal.JournalReader;
import io.patchbay.journal.JournalRecord;
import io.patchbay.support.disk.DataOwner;
import io.patchbay.support.disk.Disk;
import io.patchbay.support.disk.Disk.Purpose;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/**
 * A copy of another node's queue or dead letters, with the same records at the same positions,
 * starting at the first unacknowledged record. Not thread-safe.
 */
public final class OutboxReplica implements ReplicatedQueue, AutoCloseable {
    private static final long SEGMENT_BYTES = 8L << 20;

    private final Journal journal;
    private final QueueJournal files;
    private final long journalId;

    /** The position after the last record, including uncommitted records. */
    private long nextPosition;

    /** The removed dead letters, according to the records before {@link #scannedEnd}. */
    private final Set<Long> removedIds = new HashSet<>();

    private long scannedEnd;

    /**
     * Opens or creates a replica.
     *
     * @param journalId the ID of the leader's journal
     */
    public OutboxReplica(Path directory, DataOwner owner, long journalId) throws IOException {
        this(directory, owner, journalId, SEGMENT_BYTES);
    }

    OutboxReplica(Path directory, DataOwner owner, long journalId, long segmentBytes)
            throws IOException {
        this.files = new QueueJournal(directory, owner, segmentBytes);
        this.journal = files.journal();
        this.journalId = journalId;
        nextPosition = journal.end();
    }

    private void skipTo(long position) throws IOException {
        journal.skipTo(position);
        nextPosition = journal.end();
    }

    /** Reserves disk space for records until they are committed, or throws if there is none. */
    public Disk.Lease reserve(List<JournalRecord> records, Purpose purpose) throws IOException {
        if (journal.isReclaimable() && !journal.hasRoom(purpose)) {
            journal.clear();
        }
        long bytes = records.stream().mapToLong(record -> record.bytes().length).sum();
        return journal.reserve(
                records.size(), bytes, acknowledgedPosition() >= end() ? Purpose.DRAIN : purpose);
    }

    /** Buffers a record for the next {@link #commit}. Ignores duplicates. */
    public void add(JournalRecord record) throws IOException {
        if (record.position() > nextPosition) {
            skipTo(record.position());
        }
        if (record.position() == nextPosition) {
            journal.append(record.bytes(), record.bytes().length);
            nextPosition = record.end();
        }
    }

    /** Makes the buffered records durable. */
    public void commit() throws IOException {
        journal.commit();
    }

    @Override
    public QueueJournal files() {
        return files;
    }

    @Override
    public boolean repair(List<JournalRecord> records) throws IOException {
        scannedEnd = 0;
        return !journal.repair(records).isEmpty();
    }

    @Override
    public void acknowledge(long position) throws IOException {
        if (position > journal.start()) {

            journal.deleteBefore(position);
            nextPosition = Math.max(nextPosition, position);
        }
    }

    /** Decodes records of a queue. The events keep the IDs that they have on the leader. */
    public List<QueuedEvent> toEvents(List<JournalRecord> records, QueuedEventCodec codec)
            throws IOException {
        return toEvents(journalId, records, codec);
    }

    /** Decodes records of the queue with the given journal ID. */
    public static List<QueuedEvent> toEvents(
            long journalId, List<JournalRecord> records, QueuedEventCodec codec)
            throws IOException {
        var events = new ArrayList<QueuedEvent>();
        for (JournalRecord record : records) {
            String id = QueueJournal.eventId(journalId, record.end());
            codec.read(record.bytes()).ifPresent(event -> events.add(event.withIdIfAbsent(id)));
        }
        return events;
    }

    /** Decodes records of a dead-letter queue, except the dead letters that were removed later. */
    public List<DeadLetter> toDeadLetters(List<JournalRecord> records) throws IOException {
        try (var reader = new JournalReader(journal, scannedEnd)) {
            for (byte[] record = reader.next(); record != null; record = reader.next()) {
                removedIds.addAll(DeadLetterQueue.removedIds(record));
            }
            scannedEnd = reader.position();
        }
        removedIds.removeIf(id -> id < journal.start());
        return records.stream()
                .filter(
                        record ->
                                DeadLetterQueue.isDeadLetter(record.bytes())
                                        && !removedIds.contains(record.position()))
                .map(
                        record ->
                                DeadLetterQueue.decode(
                                        record.position(), ByteBuffer.wrap(record.bytes())))
                .toList();
    }

    public long acknowledgedPosition() {
        return journal.start();
    }

    /** Returns the position before which all records are replicated or acknowledged. */
    public long end() {
        return journal.end();
    }

    @Override
    public void close() throws IOException {
        files.close();
    }
}
