package io.patchbay.bridge.queue;

import io.patchbay.bridge.support.MappingStats;
import io.patchbay.support.journal.DataOwner;
import io.patchbay.support.journal.Disk;
import io.patchbay.support.journal.Journal;
import io.patchbay.support.journal.JournalReader;
import io.patchbay.support.log.LogThrottle;
import io.patchbay.wamp.format.ByteSink;
import io.patchbay.wamp.format.EncodeLimitException;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Optional;

/**
 * A journal-backed outbox that survives crashes. Events after the last checkpoint are sent again
 * after a restart. Damaged parts of the journal are skipped, logged and counted.
 */
public final class DurableOutbox implements Outbox {
    private static final Logger LOG = LoggerFactory.getLogger(DurableOutbox.class);
    private static final LogThrottle LOG_THROTTLE = new LogThrottle(3, 100);
    private static final long SEGMENT_BYTES = 32L << 20;

    private static final int MAX_UNCOMMITTED_BYTES = 8 << 20;

    /** A shorter queue keeps up with its destination, and may exceed the share of its realm. */
    private static final int DRAINING_BYTES = 64 << 10;

    private final Path directory;
    private final MappingStats stats;
    private final Journal journal;
    private final JournalReader reader;

    /** Entries that were already read and will be returned again. */
    private final Deque<Entry> redeliveries = new ArrayDeque<>();

    private final JournalCheckpoint checkpoint;
    private final QueuedEventCodec encoder;
    private final QueuedEventCodec decoder;
    private final InFlightEntries inFlight;
    private byte @Nullable [] undecodedRecord;

    /** Read without the lock, which is held during I/O. */
    private volatile long size;

    /** The events before {@link #countedEnd} that are part of the size and have not been read. */
    private long unread;

    private long countedEnd;
    private boolean isClosed;
    private volatile Runnable onChange = () -> {};

    public DurableOutbox(Path directory, DataOwner owner, FormatLookup formats) throws IOException {
        this(directory, owner, formats, new MappingStats());
    }

    /**
     * Opens or creates an outbox.
     *
     * @param stats counts the events that are recovered, returned or lost to damage
     */
    public DurableOutbox(Path directory, DataOwner owner, FormatLookup formats, MappingStats stats)
            throws IOException {
        this(directory, owner, formats, stats, SEGMENT_BYTES);
    }

    DurableOutbox(
            Path directory,
            DataOwner owner,
            FormatLookup formats,
            MappingStats stats,
            long segmentBytes)
            throws IOException {
        this.directory = directory;
        this.stats = stats;
        this.journal = Journal.open(directory, segmentBytes, owner);
        this.checkpoint = JournalCheckpoint.open(directory.resolve("settled"), journal);
        this.inFlight = new InFlightEntries(checkpoint.position());
        this.encoder = new QueuedEventCodec(formats);
        this.decoder = new QueuedEventCodec(formats);
        this.size = countRecords();
        this.unread = size;
        this.countedEnd = journal.end();
        this.reader = new JournalReader(journal, checkpoint.position());
        stats.recovered.add(size);
        long missingBytes = checkpoint.missingBytes();
        if (missingBytes > 0) {
            stats.corruptBytes.add(missingBytes);
            LOG.warn(
                    "Queue {} has {} corrupt or missing bytes at its start or end, which are skipped."
                            + " This is harmless after a crash or a failed write; otherwise events were lost",
                    directory,
                    missingBytes);
        }
    }

    /** Counts the stored events. Each damaged region counts as one, as in {@link #readRecord}. */
    private long countRecords() throws IOException {
        long count = 0;
        try (var scanner = new JournalReader(journal, checkpoint.position())) {
            boolean hasRecord = true;
            while (hasRecord) {
                long corruptBefore = scanner.corruptBytes();
                hasRecord = scanner.next() != null;
                count += (hasRecord ? 1 : 0) + (scanner.corruptBytes() > corruptBefore ? 1 : 0);
            }
        }
        return count;
    }

    @Override
    public void add(List<QueuedEvent> events) throws IOException {
        int appended = 0;
        for (QueuedEvent event : events) {
            appended += append(event) ? 1 : 0;
            if (journal.uncommittedBytes() >= MAX_UNCOMMITTED_BYTES) {
                journal.commit();
            }
        }
        journal.commit();
        synchronized (this) {
            size += appended;
            unread += appended;
            countedEnd = journal.end();
        }
        onChange.run();
    }

    private boolean append(QueuedEvent event) throws IOException {
        try {
            ByteSink bytes = encoder.write(event);
            if (bytes.length() >= MAX_UNCOMMITTED_BYTES) {
                journal.commit();
            }
            journal.append(bytes.array(), bytes.length());
            return true;
        } catch (EncodeLimitException | IllegalArgumentException e) {
            if (event.payload().format() != null) {
                throw e; // the publisher gets an error
            }
            // An inbound mapping would publish the record again forever.
            if (LOG_THROTTLE.tryAcquire(directory, System.nanoTime())) {
                LOG.error(
                        "Dropping an event on topic {} that is too large for queue {}",
                        event.topic(),
                        directory,
                        e);
            }
            stats.droppedFull.increment();
            return false;
        }
    }

    /** Returns the file system of the queue. */
    public Disk disk() {
        return journal.disk();
    }

    /** Declares the configured size limit to the disk budget. */
    public void setLimit(long bytes) {
        journal.setLimit(bytes);
    }

    /**
     * Reserves disk space for events. A short queue gets it even if the realm's share is full,
     * because queue copies and dead letters drain through it. Does not block.
     */
    public Disk.@Nullable Lease tryReserve(long bytes) {
        return disk().tryReserve(journal.owner(), bytes, bytes() < DRAINING_BYTES);
    }

    /** Counts events for which there was no space, and returns the reason. */
    public String refuse(long events) {
        return disk().refuse(journal.owner(), events);
    }

    /**
     * Deletes the active segment if all its events are acknowledged. Requires the adding thread.
     */
    public synchronized void reclaimSpace() throws IOException {
        if (journal.isReclaimable()) {
            reader.close(); // an open file keeps its space
            journal.clear();
        }
    }

    /** Reads the next record, and accounts for the events that damage has destroyed before it. */
    private byte @Nullable [] readRecord() throws IOException {
        long corruptBefore = reader.corruptBytes();
        byte[] record = reader.next();
        long skippedBytes = reader.corruptBytes() - corruptBefore;
        unread -= record == null ? 0 : 1;
        long lost =
                Math.max(skippedBytes > 0 ? 1 : 0, reader.position() >= countedEnd ? unread : 0);
        if (lost > 0) {
            unread -= lost;
            countLoss(lost, skippedBytes);
        }
        if (record == null) {
            inFlight.skipTo(reader.position());
        }
        return record;
    }

    private synchronized void countLoss(long events, long bytes) {
        size -= events;
        stats.droppedCorrupt.add(events);
        stats.corruptBytes.add(bytes);
        stats.recordError("skipped corrupt data in the queue");
        LOG.error(
                "Skipped {} corrupt bytes before position {} of queue {}; at least {} events are lost",
                bytes,
                reader.position(),
                directory,
                events);
    }

    @Override
    public synchronized @Nullable Entry next() throws IOException {
        while (!redeliveries.isEmpty()) {
            Entry redelivery = redeliveries.remove();
            if (!redelivery.isAcknowledged) {
                return redelivery;
            }
        }
        while (true) {
            if (undecodedRecord == null) {
                undecodedRecord = readRecord();
            }
            if (undecodedRecord == null) {
                return null;
            }
            Optional<QueuedEvent> event = decoder.read(undecodedRecord);
            int length = undecodedRecord.length;
            undecodedRecord = null;
            if (event.isPresent()) {
                String originalId = event.get().id();
                String id = originalId == null ? checkpoint.eventId(reader.position()) : originalId;
                var entry = new Entry(id, reader.position(), event.get());
                inFlight.add(entry);
                return entry;
            }
            inFlight.skipTo(reader.position());
            countLoss(1, length);
        }
    }

    @Override
    public synchronized int rewind() {
        redeliveries.clear();
        redeliveries.addAll(inFlight.unacknowledged());
        return 0;
    }

    @Override
    public synchronized boolean acknowledge(Entry entry) {
        if (entry.isAcknowledged) {
            return false;
        }
        size--;
        inFlight.acknowledge(entry);
        return true;
    }

    @Override
    public synchronized void checkpoint() throws IOException {
        if (checkpoint.position() != inFlight.head()) {
            checkpoint.write(inFlight.head());
            journal.deleteBefore(inFlight.head());
            onChange.run();
        }
    }

    /** Drops the oldest events. Those already in flight may still be delivered. */
    @Override
    public synchronized int dropOldest(long bytes) throws IOException {
        return discardBefore(inFlight.head() + bytes);
    }

    private int discardBefore(long end) throws IOException {
        int dropped = inFlight.discardBefore(end);
        if (inFlight.isEmpty() && inFlight.head() < end) {
            dropped += undecodedRecord == null ? 0 : 1;
            undecodedRecord = null;
            while (reader.position() < end && readRecord() != null) {
                dropped++;
            }
            inFlight.skipTo(reader.position());
        }
        size -= dropped;
        checkpoint();
        return dropped;
    }

    /** Acknowledges all events before the position, because another node has taken them over. */
    public synchronized void acknowledge(long position) throws IOException {
        if (position > inFlight.head()) {
            stats.returned.add(discardBefore(Math.min(position, journal.end())));
        }
    }

    /**
     * Sets the listener that runs when events are added or the checkpoint advances.
     *
     * @param listener replaces the previous listener; must not block
     */
    public void setListener(Runnable listener) {
        onChange = listener;
    }

    /** Returns the ID of the journal that positions refer to. */
    public synchronized long journalId() {
        return checkpoint.journalId();
    }

    /** Assigns a new journal ID, which invalidates the positions held by other nodes. */
    public synchronized void regenerateJournalId() throws IOException {
        checkpoint.regenerateJournalId();
    }

    /** Returns the checkpointed position before which all events are acknowledged. */
    public long acknowledgedPosition() {
        return checkpoint.position();
    }

    /** Returns the position of the next event to be added. */
    public long end() {
        return journal.end();
    }

    /** Returns a journal reader that starts at the given position. */
    public JournalReader reader(long position) {
        return new JournalReader(journal, position);
    }

    @Override
    public long bytes() {
        long head = inFlight.head();
        return journal.end() - head;
    }

    /**
     * Reads the oldest event from disk if none is in flight, for example while the mapping is
     * paused.
     */
    @Override
    public synchronized long oldestTimestamp() {
        try {
            Entry first = inFlight.oldestTimestamp() == 0 ? next() : null;
            if (first != null) {
                redeliveries.addFirst(first);
            }
        } catch (IOException e) {
            LOG.debug("Failed to read the timestamp of the oldest queued event", e);
        }
        return inFlight.oldestTimestamp();
    }

    @Override
    public long size() {
        return size;
    }

    @Override
    public synchronized void close() throws IOException {
        if (!isClosed) {
            isClosed = true;
            stats.returned.add(size);
        }
        try (journal;
                reader;
                checkpoint) {
            checkpoint();
        }
    }
}
