package io.patchbay.bridge.queue;

import io.patchbay.wamp.format.ByteSink;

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
 * after a restart.
 */
public final class DurableOutbox implements Outbox {
    private static final Logger LOG = LoggerFactory.getLogger(DurableOutbox.class);
    private static final long SEGMENT_BYTES = 32L << 20;

    private final Journal journal;
    private final JournalReader reader;

    /** Entries that were already read and will be returned again. */
    private final Deque<Entry> redeliveries = new ArrayDeque<>();

    private final JournalCheckpoint checkpoint;
    private final QueuedEventCodec encoder;
    private final QueuedEventCodec decoder;
    private final InFlightEntries inFlight;
    private byte @Nullable [] undecodedRecord;
    private long size;
    private volatile Runnable onChange = () -> {};

    public DurableOutbox(Path directory, FormatLookup formats) throws IOException {
        this(directory, formats, SEGMENT_BYTES);
    }

    DurableOutbox(Path directory, FormatLookup formats, long segmentBytes) throws IOException {
        this.journal = Journal.open(directory, segmentBytes);
        this.checkpoint = JournalCheckpoint.open(directory.resolve("settled"), journal);
        this.inFlight = new InFlightEntries(checkpoint.position());
        this.encoder = new QueuedEventCodec(formats);
        this.decoder = new QueuedEventCodec(formats);
        this.size = countRecords();
        this.reader = new JournalReader(journal, checkpoint.position());
    }

    private long countRecords() throws IOException {
        long count = 0;
        try (var scanner = new JournalReader(journal, checkpoint.position())) {
            while (scanner.next() != null) {
                count++;
            }
        }
        return count;
    }

    @Override
    public void add(List<QueuedEvent> events) throws IOException {
        for (QueuedEvent event : events) {
            ByteSink bytes = encoder.write(event);
            journal.append(bytes.array(), bytes.length());
        }
        journal.commit();
        synchronized (this) {
            size += events.size();
        }
        onChange.run();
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
                undecodedRecord = reader.next();
            }
            if (undecodedRecord == null) {
                return null;
            }
            Optional<QueuedEvent> event = decoder.read(undecodedRecord);
            undecodedRecord = null;
            if (event.isPresent()) {
                String originalId = event.get().id();
                String id = originalId == null ? checkpoint.eventId(reader.position()) : originalId;
                var entry = new Entry(id, reader.position(), event.get());
                inFlight.add(entry);
                return entry;
            }
            size--;
        }
    }

    @Override
    public synchronized int rewind() {
        redeliveries.clear();
        redeliveries.addAll(inFlight.unacknowledged());
        return 0;
    }

    @Override
    public synchronized void acknowledge(Entry entry) {
        if (!entry.isAcknowledged) {
            size--;
            inFlight.acknowledge(entry);
        }
    }

    @Override
    public synchronized void checkpoint() throws IOException {
        if (checkpoint.position() != inFlight.head()) {
            checkpoint.write(inFlight.head());
            journal.deleteSegmentsBefore(inFlight.head());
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
            while (reader.position() < end && reader.next() != null) {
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
            discardBefore(Math.min(position, journal.end()));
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
    public synchronized long acknowledgedPosition() {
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
    public synchronized long bytes() {
        return journal.end() - inFlight.head();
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
    public synchronized long size() {
        return size;
    }

    /** Returns the number of corrupt bytes skipped. */
    public synchronized long corruptBytes() {
        return reader.corruptBytes();
    }

    @Override
    public synchronized void close() throws IOException {
        try (journal;
                reader;
                checkpoint) {
            checkpoint();
        }
    }
}
