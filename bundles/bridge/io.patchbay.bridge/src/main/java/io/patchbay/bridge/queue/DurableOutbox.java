package io.patchbay.bridge.queue;

import io.patchbay.bridge.queue.FinishedRanges.EventRange;
import io.patchbay.bridge.support.MappingStats;
import io.patchbay.journal.Journal;
import io.patchbay.journal.JournalReader;
import io.patchbay.journal.JournalRecord;
import io.patchbay.support.disk.DamageReports;
import io.patchbay.support.disk.DataOwner;
import io.patchbay.support.disk.Disk;
import io.patchbay.support.disk.Disk.Purpose;
import io.patchbay.support.disk.Range;
import io.patchbay.support.log.RateLimitedLog;
import io.patchbay.wamp.format.ByteSink;
import io.patchbay.wamp.format.EncodeLimitException;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongPredicate;

/**
 * A journal-backed outbox that survives crashes. Events after the last checkpoint are sent again
 * after a crash, but only the unacknowledged ones after {@link #close}. Reading stops at a hole
 * while another node may fill it.
 */
public final class DurableOutbox implements Outbox, ReplicatedQueue {
    private static final Logger LOG = LoggerFactory.getLogger(DurableOutbox.class);
    private static final RateLimitedLog LIMITED_LOG = new RateLimitedLog(LOG, 3, 100);
    private static final long SEGMENT_BYTES = 32L << 20;

    private static final int MAX_UNCOMMITTED_BYTES = 8 << 20;

    /** The heap size of decoded values can be far above their stored size. */
    private static final int MAX_EXPECTED_BYTES = 256 << 10;

    private static final int READ_BUFFER_BYTES = 8 << 10;

    /** A shorter queue keeps up with its destination, and may exceed the share of its realm. */
    private static final int DRAINING_BYTES = 64 << 10;

    private final Path directory;
    private final MappingStats stats;
    private final Journal journal;
    private JournalReader reader;

    /** The damage that has been counted and is skipped after a rewind, from start to end. */
    private final NavigableMap<Long, Long> lost = new TreeMap<>();

    private final FinishedRanges finished;
    private final EventCount count;
    private final QueueJournal files;
    private final QueuedEventCodec encoder;
    private final QueuedEventCodec decoder;
    private final InFlightEntries inFlight;
    private byte @Nullable [] undecodedRecord;

    /** The sequence number of the last event that {@link #reader} has passed. */
    private long sequence;

    private Runnable capacityListener = () -> {};
    private boolean isClosed;

    /** The position for which {@link #headTimestamp} was read. */
    private long timestampPosition = -1;

    private long headTimestamp;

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
        this.files = new QueueJournal(directory, owner, segmentBytes);
        this.journal = files.journal();
        this.inFlight = new InFlightEntries(journal.start());
        this.encoder = new QueuedEventCodec(formats);
        this.decoder = new QueuedEventCodec(formats);
        this.finished = new FinishedRanges(directory);
        long unfinished = countRecords() - finished.restore(journal, files.id());
        this.count = new EventCount(journal, unfinished, stats);
        this.reader = new JournalReader(journal, journal.start(), READ_BUFFER_BYTES);
        advance();
    }

    private long countRecords() throws IOException {
        long records = 0;
        try (var scanner = new JournalReader(journal, journal.start())) {
            while (scanner.next() != null) {
                records++;
            }
        }
        return records;
    }

    @Override
    public void add(List<QueuedEvent> events) throws IOException {
        int appended = 0;
        long bytes = events.stream().mapToLong(QueuedEvent::memoryBytes).sum();
        journal.expect((int) Math.min(bytes, MAX_EXPECTED_BYTES));

        for (QueuedEvent event : events) {
            appended += append(event) ? 1 : 0;
            if (journal.uncommittedBytes() >= MAX_UNCOMMITTED_BYTES) {
                journal.commit();
            }
        }
        encoder.trim();
        journal.commit();
        synchronized (this) {
            count.onAdded(appended, journal.end());
            count.onReaderAt(reader.position()); // the reader may be ahead of the count
        }
        files.onChange();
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
            LIMITED_LOG
                    .atError(directory)
                    .log(
                            "Dropping an event on topic {} that is too large for queue {}",
                            event.topic(),
                            directory,
                            e);
            stats.droppedFull.increment();
            return false;
        }
    }

    /** Includes what takeovers have added, also one that is still in progress. */
    @Override
    public long capacityWhenDropping(long maxBytes) {
        return Math.max(maxBytes + files.takenOverBytes(), bytes());
    }

    @Override
    public synchronized void setCapacityListener(Runnable listener) {
        capacityListener = listener;
    }

    @Override
    public boolean isStalled() {
        return journal.disk().isStalled();
    }

    @Override
    public void failOnStall(CompletableFuture<?> result) {
        journal.disk().failOnStall(result, IOException::new);
    }

    @Override
    public void setLimit(long bytes) {
        journal.setLimit(bytes);
    }

    /**
     * Reserves disk space for events. A short queue gets it even if the realm's share is full,
     * because queue copies and dead letters drain through it. Does not block.
     */
    @Override
    public Disk.@Nullable Lease tryReserve(long bytes, Purpose purpose) {
        return journal.disk()
                .tryReserve(
                        journal.owner(), bytes, bytes() < DRAINING_BYTES ? Purpose.DRAIN : purpose);
    }

    @Override
    public String refuse(long events) {
        return journal.disk().refuse(journal.owner(), events);
    }

    /**
     * Deletes the active segment if all its events are acknowledged. Requires the adding thread.
     */
    @Override
    public synchronized void reclaimSpace() throws IOException {
        if (journal.isReclaimable()) {
            reader.close(); // an open file keeps its space
            journal.clear();
        }
    }

    /**
     * Reads the next record if it starts before a position. The caller must {@link #advance} once
     * it has dealt with the record.
     *
     * @param awaitsRepair whether to return {@code null} at a hole that may still be filled
     */
    private byte @Nullable [] readRecord(long before, boolean awaitsRepair) throws IOException {
        byte[] record = null;
        while (record == null && reader.position() < Math.min(before, journal.end())) {
            record = reader.nextIfValid();
            if (record == null && !skipHole(awaitsRepair)) {
                return null;
            }
        }
        if (record != null) {
            sequence++;
            count.onRead();
        }
        return record;
    }

    /**
     * Moves past what was read and the finished events that follow it. Skipping them now instead of
     * on the next read lets the checkpoint pass them, and keeps the head of the queue at an
     * unfinished event.
     */
    private void advance() {
        long from;
        do {
            from = reader.position();
            EventRange range = finished.containing(reader.position());
            if (range != null) {
                reader.seek(range.end());
                sequence += range.events();
            }
            if (!lost.isEmpty()) {
                reader.seek(lost.getOrDefault(reader.position(), 0L));
            }
        } while (reader.position() > from);
        inFlight.skipTo(reader.position());
        count.onReaderAt(reader.position());
    }

    /** Returns whether reading can continue. */
    private boolean skipHole(boolean awaitsRepair) throws IOException {
        long position = reader.position();
        journal.verify(position, position + 1);
        Range hole = journal.holeAfter(position);
        if (hole == null || hole.start() > position) {
            return true; // the read error was transient
        }
        if (awaitsRepair && files.isAwaitingRepair()) {
            files.onChange();
            return false;
        }
        if (awaitsRepair && journal.isUnreadable(position)) {
            // Skipping would delete events that the next attempt may be able to read.
            long segment =
                    journal.segmentStarts().stream()
                            .filter(it -> it <= position)
                            .reduce(0L, Math::max);
            throw new IOException("cannot read segment %016x in %s".formatted(segment, directory));
        }
        files.markSkipped(List.of(new Range(position, hole.end())), hole.end());
        reader.seek(hole.end());
        lost.put(position, hole.end());
        count.onHoleSkipped(position, hole.end());
        advance();
        return true;
    }

    @Override
    public synchronized boolean repair(List<JournalRecord> records) throws IOException {
        List<JournalRecord> repaired = isClosed ? List.of() : journal.repair(records);
        repaired.forEach(record -> count.onFoundInHole(record.position(), record.end()));
        count.onReaderAt(reader.position()); // the repair may come too late
        return !repaired.isEmpty();
    }

    @Override
    public synchronized @Nullable Entry next(LongPredicate admission) throws IOException {
        while (true) {
            if (undecodedRecord == null) {
                if (reader.position() >= journal.end() || !admission.test(reader.peekLength())) {
                    return null;
                }
                undecodedRecord = readRecord(Long.MAX_VALUE, true);
            }
            if (undecodedRecord == null) {
                return null;
            }
            Optional<QueuedEvent> event = decoder.read(undecodedRecord);
            EventRange range = EventRange.of(undecodedRecord, reader.position());
            undecodedRecord = null;
            if (event.isPresent()) {
                String id = event.get().id();
                id = id == null ? QueueJournal.eventId(files.id(), range.end()) : id;
                var entry = new Entry(id, range.end(), sequence, event.get());
                entry.checksum = range.checksum();
                inFlight.add(entry);
                advance();
                return entry;
            }
            lost.put(range.start(), range.end());
            advance();
            DamageReports.report(journal.owner(), directory, 0, "an event cannot be decoded");
            count.onLost(1);
        }
    }

    @Override
    public synchronized int rewind() throws IOException {
        int undecoded = undecodedRecord == null ? 0 : 1;
        Entry first = inFlight.first();
        sequence = first == null ? sequence - undecoded : first.sequence() - 1;
        undecodedRecord = null;
        count.onRewound((long) inFlight.rewind() + undecoded);
        JournalReader former = reader;
        reader = new JournalReader(journal, inFlight.tail(), READ_BUFFER_BYTES);
        former.close();

        return 0;
    }

    @Override
    public synchronized boolean acknowledge(Entry entry) {
        if (entry.isAcknowledged) {
            return false;
        }
        count.onFinished(1);
        inFlight.acknowledge(entry);
        if (entry.end > inFlight.head()) {
            finished.add(new EventRange(entry.start, entry.end, 1, entry.checksum));
        }
        return true;
    }

    @Override
    public synchronized void checkpoint() throws IOException {
        if (journal.start() != inFlight.head()) {
            finished.removeBefore(inFlight.head());
            lost.headMap(inFlight.head()).clear();

            journal.deleteBefore(inFlight.head());
            capacityListener.run();
            files.onChange();
        }
    }

    /** Drops the oldest events. Those already in flight may still be delivered. */
    @Override
    public synchronized int dropOldest(long bytes) throws IOException {
        return discardBefore(inFlight.head() + bytes);
    }

    private synchronized int discardBefore(long end) throws IOException {
        int dropped = inFlight.discardBefore(end);
        if (inFlight.isEmpty() && inFlight.head() < end) {
            dropped += undecodedRecord == null ? 0 : 1;
            undecodedRecord = null;
            advance();
            while (readRecord(end, false) != null) {
                dropped++;
                advance();
            }
        }
        count.onFinished(dropped);
        checkpoint();
        return dropped;
    }

    @Override
    public synchronized void acknowledge(long position) throws IOException {
        if (!isClosed && position > inFlight.head()) {
            stats.returned.add(discardBefore(Math.min(position, journal.end())));
        }
    }

    /** Returns those records of this queue that have not been acknowledged or dropped. */
    public synchronized List<JournalRecord> retainUnfinished(List<JournalRecord> records) {
        return records.stream()
                .filter(record -> record.end() > inFlight.head())
                .filter(record -> finished.containing(record.position()) == null)
                .toList();
    }

    @Override
    public QueueJournal files() {
        return files;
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
        if (!inFlight.isEmpty()) {
            return inFlight.oldestTimestamp();
        }
        if (timestampPosition != inFlight.head()) {
            try (var head = new JournalReader(journal, inFlight.head(), READ_BUFFER_BYTES)) {
                if (head.peekLength() > READ_BUFFER_BYTES) {
                    // Verifying the large events of all mappings would make a status request slow.
                    headTimestamp = head.peekLong();
                } else {
                    byte[] record = head.next();
                    if (record == null || record.length < Long.BYTES) {
                        return 0;
                    }
                    headTimestamp = QueuedEventCodec.timestampOf(record);
                }
                timestampPosition = inFlight.head();
            } catch (IOException e) {
                LOG.debug("Failed to read the timestamp of the oldest queued event", e);
                return 0;
            }
        }
        return headTimestamp;
    }

    @Override
    public long size() {
        return count.size();
    }

    @Override
    public synchronized void close() throws IOException {
        // A mapping that is slow to stop is interrupted, which would make the writes fail.
        boolean wasInterrupted = Thread.interrupted();
        JournalReader last = reader;
        try (files;
                last) {
            if (!isClosed) {
                isClosed = true;
                stats.returned.add(size());
                finished.removeBefore(inFlight.head());
                finished.save(files.id());
            }

            checkpoint();
        } finally {
            if (wasInterrupted) {
                Thread.currentThread().interrupt();
            }
        }
    }
}
