package io.patchbay.bridge.queue;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.patchbay.journal.Journal;
import io.patchbay.journal.JournalReader;
import io.patchbay.journal.JournalRecord;
import io.patchbay.support.disk.DataOwner;
import io.patchbay.support.disk.Disk;
import io.patchbay.support.disk.Disk.Purpose;
import io.patchbay.support.disk.Range;
import io.patchbay.support.log.RateLimitedLog;
import io.patchbay.support.memory.MemoryPolicy;

import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongPredicate;
import java.util.function.Predicate;

/**
 * The persistent dead-letter queue of a mapping. It never evicts an entry: the mapping stops
 * sending at the size limit. Thread-safe.
 */
public final class DeadLetterQueue implements ReplicatedQueue, AutoCloseable {
    private static final byte TYPE_DEAD_LETTER = 1;
    private static final byte TYPE_REMOVAL = 2;
    private static final int HEADER_BYTES = 1 + Long.BYTES + Integer.BYTES;

    /** Leaves room in the journal's write buffer, which holds at least 32 MiB. */
    private static final int MAX_ENTRY_BYTES = 24 << 20;

    private static final int MAX_UNCOMMITTED_BYTES = 4 << 20;
    private static final int MAX_CAUSE_LENGTH = 4096;
    private static final int READ_BUFFER_BYTES = 8 << 10;

    /** The size at which {@link #list} ends a page early. */
    private static final long MAX_PAGE_BYTES = MemoryPolicy.DEAD_LETTER_PAGE.bytes();

    private static final RateLimitedLog LOG =
            new RateLimitedLog(LoggerFactory.getLogger(DeadLetterQueue.class), 3, 100);

    private final Path directory;
    private final QueueJournal files;
    private final long limitBytes;
    private final List<Runnable> listeners = new CopyOnWriteArrayList<>();
    private Journal journal;
    private boolean hasFailed;
    private boolean isClosed;

    /** The ID of an entry is its start position in the journal. */
    private final DeadLetterIndex index = new DeadLetterIndex();

    // The statistics are read without the lock, which is held during I/O.
    private volatile long dropped;

    /** The value of {@link Journal#holesFound} that the index reflects, or -1 after a repair. */
    private long indexedHoles = -1;

    /**
     * Opens the queue and rebuilds its index from the journal.
     *
     * @param limitBytes the total size of the entries at which the queue is full
     */
    public DeadLetterQueue(Path directory, DataOwner owner, long limitBytes) throws IOException {
        this.directory = directory;

        this.limitBytes = limitBytes;
        this.files = new QueueJournal(directory, owner, Math.max(1, limitBytes / 8));
        this.journal = files.journal();
        journal.setLimit(limitBytes);
        refreshIndex();
    }

    /** Rebuilds the index if records were damaged or repaired. */
    public synchronized void refreshIndex() throws IOException {
        if (isClosed || indexedHoles == journal.holesFound()) {
            return;
        }
        index.clear();

        try (var reader = new JournalReader(journal, journal.start())) {
            for (byte[] record = reader.next(); record != null; record = reader.next()) {
                if (isDeadLetter(record)) {
                    index.add(
                            JournalRecord.endingAt(reader.position(), record).position(),
                            reader.position());
                }
                find(removedIds(record)).forEach(this::removeFromIndex);
            }
        }
        indexedHoles = journal.holesFound();
        listeners.forEach(Runnable::run);
    }

    /** Adds a listener for new entries. It must not block. */
    public void addListener(Runnable listener) {
        listeners.add(listener);
    }

    public void removeListener(Runnable listener) {
        listeners.remove(listener);
    }

    /** Returns whether there is a dead letter with a greater ID. */
    public synchronized boolean hasEntryAfter(long id) throws IOException {
        return positionAfter(id) < journal.end();
    }

    static boolean isDeadLetter(byte[] record) {
        return record[0] == TYPE_DEAD_LETTER;
    }

    static List<Long> removedIds(byte[] record) {
        var ids = new ArrayList<Long>();
        var buffer = ByteBuffer.wrap(record);
        if (buffer.get() == TYPE_REMOVAL) {
            while (buffer.hasRemaining()) {
                ids.add(buffer.getLong());
            }
        }
        return ids;
    }

    @Override
    public QueueJournal files() {
        return files;
    }

    @Override
    public synchronized void acknowledge(long position) throws IOException {
        if (!isClosed && position > journal.start()) {
            scan(
                    -1,
                    bytes -> true,
                    record -> {
                        boolean isMoved = record.position() < position;
                        if (isMoved) {
                            index.remove(record.position(), record.end());
                        }
                        return isMoved;
                    });
            journal.deleteBefore(Math.min(position, journal.end()));
        }
    }

    @Override
    public synchronized boolean repair(List<JournalRecord> records) throws IOException {
        if (isClosed || journal.repair(records).isEmpty()) {
            return false;
        }
        indexedHoles = -1;
        return true;
    }

    private void removeFromIndex(Range entry) {
        index.remove(entry.start(), entry.end());
    }

    /** Returns the entries that have one of the IDs, in ascending order. */
    private List<Range> find(Collection<Long> ids) throws IOException {
        if (ids.isEmpty()) {
            return List.of();
        }
        var found = new ArrayList<Range>();
        try (var reader = new JournalReader(journal, 0, READ_BUFFER_BYTES)) {
            for (long id : ids.stream().filter(index::covers).sorted().toList()) {
                reader.seek(id);
                if (reader.position() == id && reader.nextIfValid() != null) {
                    found.add(new Range(id, reader.position()));
                }
            }
        }
        return found;
    }

    /** Returns the start of a record from which all entries after an ID can be read. */
    private long positionAfter(long id) throws IOException {
        List<Range> found = find(List.of(id));
        if (found.isEmpty()) {
            return index.runStart(id);
        }
        long end = found.getFirst().end();
        return Math.max(end, index.runStart(end));
    }

    /**
     * Passes the entries after an ID to a visitor, until it or the admission of a size returns
     * false.
     */
    private void scan(long after, LongPredicate admission, Predicate<JournalRecord> visitor)
            throws IOException {
        try (var reader = new JournalReader(journal, positionAfter(after), READ_BUFFER_BYTES)) {
            while (reader.position() < journal.end() && admission.test(reader.peekLength())) {
                byte[] content = reader.next();
                if (content == null) {
                    return;
                }
                var record = JournalRecord.endingAt(reader.position(), content);
                if (record.position() > after
                        && index.covers(record.position())
                        && !visitor.test(record)) {
                    return;
                }
                reader.seek(index.runStart(reader.position()));
            }
        }
    }

    /**
     * Appends dead letters, even to a full queue. They are durable when this method returns. Of an
     * entry that is too large for a journal, only the cause is kept, and it counts as {@linkplain
     * #dropped dropped}.
     *
     * @param isDraining whether they may exceed the realm's share of the disk, because they leave
     *     another queue
     */
    public synchronized void add(Collection<DeadLetter> batch, boolean isDraining)
            throws IOException {
        reopenIfFailed();
        long batchBytes = batch.stream().mapToLong(DeadLetterQueue::maxBytesOf).sum();
        Disk.Lease space =
                journal.reserve(batch.size(), batchBytes, isDraining ? Purpose.DRAIN : Purpose.ADD);
        try (space) {
            write(batch);
        }
        files.onChange();
    }

    /** Returns those records of this queue that are dead letters and have not been removed. */
    public synchronized List<JournalRecord> retainExisting(List<JournalRecord> records)
            throws IOException {
        refreshIndex();
        return records.stream().filter(record -> index.covers(record.position())).toList();
    }

    /** Appends the dead letters of another node durably. They do not count toward the limit. */
    public synchronized void takeOver(Collection<DeadLetter> batch) throws IOException {
        long bytes = index.bytes();
        add(batch, true);
        files.onTakenOver(Math.max(0, index.bytes() - bytes));
    }

    /** Like {@link #takeOver}, for records that {@link #retainExisting} has returned. */
    public void takeOverRecords(List<JournalRecord> records) throws IOException {
        takeOver(
                records.stream()
                        .map(record -> decode(record.position(), ByteBuffer.wrap(record.bytes())))
                        .toList());
    }

    private static long maxBytesOf(DeadLetter entry) {
        return HEADER_BYTES
                + 3L * Math.min(entry.cause().length(), MAX_CAUSE_LENGTH)
                + entry.content().length;
    }

    private synchronized void write(Collection<DeadLetter> batch) throws IOException {
        var added = new TreeMap<Long, Long>();
        for (DeadLetter deadLetter : batch) {
            String text = deadLetter.cause();
            byte[] cause =
                    text.substring(0, Math.min(text.length(), MAX_CAUSE_LENGTH)).getBytes(UTF_8);
            byte[] content = deadLetter.content();
            long size = (long) Journal.HEADER_BYTES + HEADER_BYTES + cause.length + content.length;
            if (size > MAX_ENTRY_BYTES) {
                LOG.atError(directory)
                        .log(
                                "Dropping the content of a dead letter of {} bytes, which is too large for {}",
                                size,
                                directory);
                content = new byte[0];
                dropped++;
            }
            var record = ByteBuffer.allocate(HEADER_BYTES + cause.length + content.length);
            record.put(TYPE_DEAD_LETTER).putLong(deadLetter.time()).putInt(cause.length).put(cause);
            record.put(content);
            long start = journal.append(record.array(), record.capacity());
            added.put(start, start + Journal.HEADER_BYTES + record.capacity());
            if (journal.uncommittedBytes() >= MAX_UNCOMMITTED_BYTES) {
                commit();
            }
        }
        commit();
        added.forEach(index::add);
        listeners.forEach(Runnable::run);
    }

    /** Reopens the journal after a failed write, because disk errors may be transient. */
    private void reopenIfFailed() throws IOException {
        if (hasFailed && !isClosed) {
            files.reopen();
            journal = files.journal();
            indexedHoles = -1;
            journal.setLimit(limitBytes);
            hasFailed = false;
        }
        refreshIndex();
    }

    private void commit() throws IOException {
        hasFailed = true; // stays set if the commit throws
        journal.commit();
        hasFailed = false;
    }

    /**
     * Returns the dead letters after the given ID, oldest first. A page of large entries may have
     * fewer than the limit; only an empty page marks the end.
     */
    public List<DeadLetter> list(long after, int limit) throws IOException {
        return list(after, limit, bytes -> true);
    }

    /**
     * Like {@link #list(long, int)}, but ends before the first entry whose size is not admitted.
     */
    public synchronized List<DeadLetter> list(long after, int limit, LongPredicate admission)
            throws IOException {
        refreshIndex();
        var list = new ArrayList<DeadLetter>();
        var pageBytes = new AtomicLong();
        scan(
                after,
                bytes -> list.size() < limit && admission.test(bytes),
                record -> {
                    list.add(decode(record.position(), ByteBuffer.wrap(record.bytes())));
                    return pageBytes.addAndGet(record.bytes().length) < MAX_PAGE_BYTES;
                });
        refreshIndex();
        return list;
    }

    static DeadLetter decode(long id, ByteBuffer record) {
        long time = record.position(1).getLong();
        byte[] cause = new byte[Objects.checkIndex(record.getInt(), record.remaining() + 1)];
        record.get(cause);
        byte[] content = new byte[record.remaining()];
        record.get(content);
        return new DeadLetter(id, time, new String(cause, UTF_8), content);
    }

    /** Returns the IDs of all dead letters. Reads them from disk. */
    public synchronized List<Long> ids() {
        var ids = new ArrayList<Long>();
        try {
            scan(-1, bytes -> true, record -> ids.add(record.position()));
            refreshIndex();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return ids;
    }

    /**
     * Removes dead letters.
     *
     * @return the number of entries removed
     */
    public synchronized int remove(Collection<Long> ids) throws IOException {
        if (ids.isEmpty()) {
            return 0;
        }
        reopenIfFailed();
        List<Range> existing = find(ids);
        if (existing.isEmpty()) {
            return 0;
        }
        if (index.size() == existing.size() && journal.holes().isEmpty()) {
            journal.clear(); // frees the space without needing any for a removal record
        } else {
            var record = ByteBuffer.allocate(1 + existing.size() * Long.BYTES).put(TYPE_REMOVAL);
            existing.forEach(entry -> record.putLong(entry.start()));
            journal.append(record.array(), record.capacity());
            commit();
        }
        existing.forEach(this::removeFromIndex);
        deleteUnusedSegments();
        return existing.size();
    }

    private void deleteUnusedSegments() throws IOException {
        long position = Math.min(journal.end(), index.runStart(0));
        Range hole = journal.holeAfter(0);
        if (hole != null && files.isAwaitingRepair()) {
            position = Math.min(position, hole.start());
        }
        files.markSkipped(journal.holes(), position);
        journal.deleteBefore(position);
        files.onChange();
    }

    /** Returns whether the queue is below its limit, also with entries of that total size. */
    public boolean hasRoomAfter(long bytes) {
        return index.bytes() + bytes < limitBytes + files.takenOverBytes();
    }

    /** Returns whether half of the size limit or more is in use. */
    public boolean isHalfFull() {
        return index.bytes() >= limitBytes / 2;
    }

    public int size() {
        return index.size();
    }

    /** Returns the number of entries whose content was too large to keep. */
    public long dropped() {
        return dropped;
    }

    @Override
    public synchronized void close() throws IOException {
        isClosed = true;
        files.close();
    }
}
