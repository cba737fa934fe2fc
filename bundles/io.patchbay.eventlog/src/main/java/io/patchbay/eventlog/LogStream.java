package io.patchbay.eventlog;

import io.patchbay.spi.realm.HistoryRule;
import io.patchbay.support.io.PrivateFiles;
import io.patchbay.support.journal.DataOwner;
import io.patchbay.support.journal.Journal;
import io.patchbay.support.journal.JournalReader;
import io.patchbay.support.journal.JournalRecord;
import io.patchbay.wamp.Uri;
import io.patchbay.wamp.format.InternTable;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/**
 * The events that one node has appended to one log in one epoch, or a copy of them. Offsets are the
 * same on all nodes. No offset is ever written twice, because a restarted node begins a new epoch.
 * Confined to the thread of the logs.
 *
 * <p>The directory holds a {@link Journal} and at most one empty marker file. {@code sealed-<end>}
 * states that the origin has written nothing after that offset. {@code writing-<scope>} exists on
 * the origin, and tells after a crash whether the journal is complete: always if it was synced, and
 * otherwise unless the operating system has restarted.
 */
final class LogStream implements AutoCloseable {
    private static final String SEALED = "sealed-";
    private static final String WRITING = "writing-";
    private static final String SYNCED = "synced";

    /** Bounds the write buffer when many events arrive at once. */
    private static final int MAX_BATCH_BYTES = 4 << 20;

    /** The read buffer for the few records that retention or a lookup usually needs. */
    private static final int PEEK_BYTES = 8 << 10;

    /** The largest read buffer. It is a fraction of a page, so that little is read in vain. */
    static final int READ_BYTES = 64 << 10;

    private final StreamId id;
    private final Path directory;
    private final Journal journal;
    private final InternTable<Uri> topics = new InternTable<>(16, Uri::of);
    private boolean isSynced;
    private boolean isSealed;

    /** The offset before which events are evicted. Their segments are deleted later. */
    private long start;

    /** The highest offset that other nodes have been sent since the stream was opened. */
    private long sentEnd;

    private long nextIndex;
    private long lastOrder;

    /** The oldest event, or {@code null} if it has yet to be read. */
    private @Nullable Head head;

    /** Reads the events after the head. It stays open while every round evicts. */
    private @Nullable Reader evictionReader;

    private boolean hasEvictedInRound;

    /** What retention needs to know of the oldest event. */
    record Head(long end, long order, long index, long timeMillis) {}

    /** Opens the stream in the directory of its log, or creates it. */
    LogStream(Path log, StreamId id, HistoryRule rule) throws IOException {
        this.id = id;
        this.directory = log.resolve(id.directoryName());
        if (!Files.isDirectory(directory)) {
            PrivateFiles.createDirectories(directory);
            PrivateFiles.syncDirectory(log);
        }
        this.journal =
                Journal.open(
                        directory,
                        segmentBytes(rule),
                        new DataOwner(
                                DataOwner.Kind.HISTORY,
                                "",
                                String.valueOf(directory.getFileName())));
        this.isSynced = rule.isDurable();
        try {
            recover();
        } catch (IOException | RuntimeException e) {
            journal.close();
            throw e;
        }
    }

    /** Keeps the evicted part of a segment small in relation to the log. */
    private static long segmentBytes(HistoryRule rule) {
        return Math.clamp(rule.bytes() / 16, 64 << 10, 8 << 20);
    }

    private void recover() throws IOException {
        if (end() < id.base()) {
            restartAt(id.base());
        }
        start = Math.max(id.base(), journal.start());
        isSealed = Files.exists(directory.resolve(SEALED + Keys.hex(end())));
        if (!isSealed && journal.isEndUncertain()) {
            markIncomplete(directory);
        }
        for (long segment : journal.segmentStarts().reversed()) {
            try (Reader reader = new Reader(segment, JournalReader.BUFFER_BYTES)) {
                for (LogEntry entry = reader.next(); entry != null; entry = reader.next()) {
                    onAppended(entry.order(), entry.index());
                }
            }
            if (nextIndex > 0) {
                return;
            }
        }
    }

    StreamId id() {
        return id;
    }

    /** Returns the offset of the oldest retained event. */
    long start() {
        return start;
    }

    /** Returns the offset after the last committed event. */
    long end() {
        return journal.end();
    }

    /** Returns the offset after the last event, committed or not. */
    long appendOffset() {
        return end() + journal.uncommittedBytes();
    }

    long nextIndex() {
        return nextIndex;
    }

    long lastOrder() {
        return lastOrder;
    }

    boolean isEmpty() {
        return start == end();
    }

    /** Returns whether this copy is known to reach the end of the stream. */
    boolean isSealed() {
        return isSealed;
    }

    /**
     * Returns whether a node that has the next stream needs no record of this one once it is empty:
     * the base of the next tells where this one ended, or that every earlier position is a gap.
     */
    boolean isSupersededBy(StreamId next) {
        return next.continues(id, end()) || (isEmpty() && next.base() == StreamId.BASE_AFTER_LOSS);
    }

    void onSent(long offset) {
        sentEnd = Math.max(sentEnd, offset);
    }

    /** Returns whether this process has sent the stream up to the offset to any node. */
    boolean hasSent(long offset) {
        return offset <= sentEnd;
    }

    /** Decodes a record, or returns {@code null} if it is not one of this stream. */
    @Nullable LogEntry decode(JournalRecord record) {
        return LogEntry.decode(id, record, topics);
    }

    /** Returns the offsets at which segments begin, in ascending order. */
    List<Long> segmentStarts() {
        return journal.segmentStarts();
    }

    void setRule(HistoryRule rule) {
        isSynced = rule.isDurable();
        journal.setSegmentBytes(segmentBytes(rule));
    }

    /** Buffers an encoded {@link LogEntry} for the next {@link #commit}. */
    void append(byte[] record, int length, long order, long index) throws IOException {
        if (journal.uncommittedBytes() >= MAX_BATCH_BYTES) {
            commit();
        }
        journal.append(record, length);
        isSealed = false;
        onAppended(order, index);
    }

    private void onAppended(long order, long index) {
        lastOrder = order;
        nextIndex = index + 1;
    }

    void commit() throws IOException {
        journal.commit(isSynced);
    }

    /** Evicts all events and continues at a later offset, because those between are gone. */
    void restartAt(long offset) throws IOException {
        closeEvictionReader();
        journal.skipTo(offset);
        journal.startSegment();
        journal.deleteBefore(offset);
        start = offset;
        head = null;
        isSealed = false;
    }

    /** Marks the stream as the one that this node writes. */
    void beginWriting(String systemBootId) throws IOException {
        setMarker(WRITING + (isSynced ? SYNCED : systemBootId));
    }

    /** Seals a stream whose writer has crashed, if all that it had committed is still there. */
    void sealIfIntact(String systemBootId) throws IOException {
        boolean hasSurvived =
                Files.exists(directory.resolve(WRITING + SYNCED))
                        || Files.exists(directory.resolve(WRITING + systemBootId));
        if (hasSurvived) {
            seal();
        }
    }

    void seal() throws IOException {
        commit();
        setMarker(SEALED + Keys.hex(end()));
        isSealed = true;
    }

    private void setMarker(String name) throws IOException {
        Files.write(directory.resolve(name), new byte[0]);
        deleteMarkersExcept(directory, name);
    }

    /** Makes the epoch after the stream in a directory report a loss. Needs no disk space. */
    static void markIncomplete(Path directory) throws IOException {
        deleteMarkersExcept(directory, "");
    }

    private static void deleteMarkersExcept(Path directory, String name) throws IOException {
        String markers = "{" + SEALED + "," + WRITING + "}*";
        try (DirectoryStream<Path> files = Files.newDirectoryStream(directory, markers)) {
            for (Path file : files) {
                if (!file.endsWith(name)) {
                    Files.delete(file);
                }
            }
        }
        PrivateFiles.syncDirectory(directory);
    }

    /** Returns the oldest event, or {@code null} if there is none. Call {@link #endEviction}. */
    @Nullable Head head() throws IOException {
        if (head == null && !isEmpty()) {
            if (evictionReader == null) {
                evictionReader = new Reader(start, PEEK_BYTES);
            }
            LogEntry entry = evictionReader.next();
            start = entry == null ? end() : entry.offset();
            if (entry != null) {
                head =
                        new Head(
                                entry.end(),
                                entry.order(),
                                entry.index(),
                                entry.event().timeMillis());
            }
        }
        return head;
    }

    /** Returns the number of retained events, as of the last call of {@link #head}. */
    long count() {
        return head == null ? 0 : nextIndex - head.index;
    }

    void evict(Head oldest) {
        start = oldest.end;
        hasEvictedInRound = true;
        head = null;
    }

    /** Deletes the segments that hold only evicted events. */
    void endEviction() throws IOException {
        if (evictionReader == null && !isEmpty()) {
            return;
        }
        // The buffer of the reader has grown to the size of the head.
        boolean keepsReader = hasEvictedInRound && head != null && head.end - start <= PEEK_BYTES;
        hasEvictedInRound = false;
        if (!keepsReader) {
            closeEvictionReader();
        }
        if (isEmpty() && journal.start() < start) {
            journal.startSegment();
        }
        journal.deleteBefore(start);
    }

    private void closeEvictionReader() throws IOException {
        Reader reader = evictionReader;
        evictionReader = null;
        if (reader != null) {
            reader.close();
        }
    }

    /** Opens a reader whose buffer suits reading about that many bytes. */
    Reader read(long offset, long bytes) {
        long wanted = Math.min(bytes, end() - offset);
        return new Reader(offset, Math.clamp(wanted, 64, READ_BYTES));
    }

    @Override
    public void close() throws IOException {
        try (journal) {
            closeEvictionReader();
        }
    }

    void delete() throws IOException {
        close();
        LogDirectory.delete(directory);
    }

    /** Reads consecutive records. It skips corrupt ones, which shows in the offsets. */
    final class Reader implements AutoCloseable {
        private final JournalReader records;

        private Reader(long offset, int bufferBytes) {
            records = new JournalReader(journal, offset, bufferBytes);
        }

        /** Returns the next record, or {@code null} at the end. */
        @Nullable JournalRecord nextRecord() throws IOException {
            byte[] bytes = records.next();
            return bytes == null ? null : JournalRecord.endingAt(records.position(), bytes);
        }

        /** Returns the next event, or {@code null} at the end. */
        @Nullable LogEntry next() throws IOException {
            for (JournalRecord record = nextRecord(); record != null; record = nextRecord()) {
                LogEntry entry = decode(record);
                if (entry != null) {
                    return entry;
                }
            }
            return null;
        }

        /** Returns the event at the reader's untrusted offset, or {@code null} if there is none. */
        @Nullable LogEntry nextIfValid() throws IOException {
            byte[] bytes = records.nextIfValid();
            return bytes == null ? null : decode(JournalRecord.endingAt(records.position(), bytes));
        }

        @Override
        public void close() throws IOException {
            records.close();
        }
    }
}
