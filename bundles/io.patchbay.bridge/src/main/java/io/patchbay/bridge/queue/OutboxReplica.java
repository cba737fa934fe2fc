package io.patchbay.bridge.queue;

import io.patchbay.support.journal.DataOwner;
import io.patchbay.support.journal.Disk;
import io.patchbay.support.journal.Journal;
import io.patchbay.support.journal.JournalReader;
import io.patchbay.support.journal.JournalRecord;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/**
 * A copy of another node's outbox, with the same records at the same positions, starting at the
 * first unacknowledged record. Not thread-safe.
 */
public final class OutboxReplica implements AutoCloseable {
    private static final long SEGMENT_BYTES = 8L << 20;

    private final Journal journal;
    private final JournalCheckpoint checkpoint;

    /** The position after the last record, including uncommitted records. */
    private long nextPosition;

    /**
     * A batch of events.
     *
     * @param end the position at which the next batch starts
     * @param corruptBytes the number of damaged bytes that were skipped
     */
    public record EventBatch(List<QueuedEvent> events, long end, long corruptBytes) {}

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
        this.journal = Journal.open(directory, segmentBytes, owner);
        this.checkpoint = JournalCheckpoint.open(directory.resolve("settled"), journal, journalId);
        journal.deleteBefore(checkpoint.position());
        nextPosition = journal.end();
    }

    private void skipTo(long position) throws IOException {
        journal.skipTo(position);
        nextPosition = journal.end();
    }

    /** Reserves disk space for records until they are committed, or throws if there is none. */
    public Disk.Lease reserve(List<JournalRecord> records) throws IOException {
        if (journal.isReclaimable() && !journal.hasRoom()) {
            journal.clear();
        }
        long bytes = records.stream().mapToLong(record -> record.bytes().length).sum();
        return journal.reserve(records.size(), bytes, acknowledgedPosition() >= end());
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

    /** Acknowledges all events before the position. */
    public void acknowledge(long position) throws IOException {
        if (position > checkpoint.position()) {
            checkpoint.write(position);
            journal.deleteBefore(position);
            nextPosition = Math.max(nextPosition, position);
        }
    }

    /** Returns the oldest unacknowledged events, up to approximately the given size. */
    public EventBatch readOldest(QueuedEventCodec codec, int maxBytes) throws IOException {
        var events = new ArrayList<QueuedEvent>();
        try (var reader = new JournalReader(journal, acknowledgedPosition())) {
            long limit = acknowledgedPosition() + maxBytes;
            byte[] record = reader.next();
            while (record != null) {
                String id = checkpoint.eventId(reader.position());
                codec.read(record).ifPresent(event -> events.add(event.withIdIfAbsent(id)));
                record = reader.position() < limit ? reader.next() : null;
            }
            return new EventBatch(events, reader.position(), reader.corruptBytes());
        }
    }

    public long acknowledgedPosition() {
        return checkpoint.position();
    }

    /** Returns the position before which all records are replicated or acknowledged. */
    public long end() {
        return journal.end();
    }

    @Override
    public void close() throws IOException {
        try (journal) {
            checkpoint.close();
        }
    }
}
