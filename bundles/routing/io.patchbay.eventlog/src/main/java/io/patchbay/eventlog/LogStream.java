package io.patchbay.eventlog;

import io.patchbay.journal.Journal;
import io.patchbay.journal.JournalReader;
import io.patchbay.journal.JournalRecord;
import io.patchbay.spi.realm.HistoryRule;
import io.patchbay.support.disk.DataOwner;
import io.patchbay.support.disk.Disk.Purpose;
import io.patchbay.support.disk.PrivateFiles;
import io.patchbay.support.disk.Range;
import io.patchbay.wamp.Uri;
import io.patchbay.wamp.internal.InternTable;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;

/**
 * The events that one node has appended to one log in one epoch, or a copy of them. Offsets are the
 * same on all nodes. No offset is ever written twice, because a restarted node begins a new epoch.
 * Confined to the thread of the logs.
 *
 * <p>The directory holds a {@link Journal}, whose commit mark is beside it, a {@link TopicIndex}
 * and at most one empty marker file. {@code sealed-<end>} states that the origin has written
 * nothing after that offset. {@code writing-<scope>} exists on the origin, and tells after a crash
 * whether the journal is complete: always if it was synced, and otherwise unless the operating
 * system has restarted.
 */
final class LogStream implements AutoCloseable {
    static final String MARK_SUFFIX = ".committed";
    static final int MAX_SEGMENT_BYTES = 8 << 20;

    private static final String SEALED = "sealed-";
    private static final String WRITING = "writing-";
    private static final String SYNCED = "synced";

    /** Bounds the write buffer when many events arrive at once. */
    private static final int MAX_BATCH_BYTES = 4 << 20;

    /** The read buffer for the few records that retention or a lookup usually needs. */
    static final int PEEK_BYTES = 8 << 10;

    /** The largest read buffer. It is a fraction of a page, so that little is read in vain. */
    static final int READ_BYTES = 64 << 10;

    private final StreamId id;
    private final Path directory;
    private final Journal journal;
    private final TopicKeys keys;
    private final TopicIndex topicIndex;
    private final InternTable<Uri> topics = new InternTable<>(16, Uri::of);
    private boolean isSynced;
    private boolean isSealed;

    /** The offset before which events are evicted. Their segments are deleted later. */
    private long start;

    /** The highest offset that other nodes have been sent since the stream was opened. */
    private long sentEnd;

    /** The highest offset before which another node has evicted the stream. */
    private long evictedElsewhere;

    /** The offset at which the periodic verification continues. */
    private long scrubbedEnd = Long.MAX_VALUE;

    private long holesFound;
    private long nextIndex;
    private long lastOrder;

    /** The oldest event, or {@code null} if it has yet to be read. */
    private @Nullable Head head;

    /** Reads the events after the head. It stays open while every round evicts. */
    private @Nullable Reader evictionReader;

    private boolean hasEvictedInRound;

    /** What retention needs to know of the oldest event. */
    record Head(long offset, long end, long order, long index, long timeMillis, Uri topic) {}

    /** Opens the stream in the directory of its log, or creates it. */
    LogStream(
            Path log,
            StreamId id,
            HistoryRule rule,
            DataOwner owner,
            TopicKeys keys,
            IndexMemory memory)
            throws IOException {
        this.keys = keys;
        this.id = id;
        this.directory = log.resolve(id.directoryName());
        if (!Files.isDirectory(directory)) {
            PrivateFiles.createDirectories(directory);
            PrivateFiles.syncDirectory(log);
        }
        this.topicIndex = new TopicIndex(directory, memory);
        this.journal = Journal.open(directory, markFile(), segmentBytes(rule), owner);
        journal.setLimit(rule.bytes());
        this.isSynced = rule.isDurable();
        try {
            recover();
        } catch (IOException | RuntimeException | LinkageError e) {
            journal.close();
            throw e;
        }
    }

    private Path markFile() {
        return directory.resolveSibling(id.directoryName() + MARK_SUFFIX);
    }

    /** Keeps the evicted part of a segment small in relation to the log. */
    private static long segmentBytes(HistoryRule rule) {
        return Math.clamp(rule.bytes() / 16, 64 << 10, MAX_SEGMENT_BYTES);
    }

    private void recover() throws IOException {
        if (end() < id.base()) {
            restartAt(id.base());
        }
        start = Math.max(id.base(), journal.start());
        topicIndex.skipTo(start);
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
        journal.setLimit(rule.bytes());
    }

    /** Buffers an encoded {@link LogEntry} for the next {@link #commit}. */
    void append(byte[] record, int length, long order, long index, int[] topicKeys)
            throws IOException {
        if (journal.uncommittedBytes() >= MAX_BATCH_BYTES) {
            commit();
        }
        long offset = journal.append(record, length);
        if (topicIndex.end() == offset) {
            topicIndex.add(topicKeys, offset, appendOffset());
        }
        isSealed = false;
        onAppended(order, index);
    }

    private void onAppended(long order, long index) {
        lastOrder = Math.max(lastOrder, order);
        nextIndex = Math.max(nextIndex, index + 1);
    }

    void commit() throws IOException {
        journal.commit(isSynced);
    }

    /** Moves an empty copy to a later offset. */
    private void restartAt(long offset) throws IOException {
        journal.deleteBefore(offset);
        evictBefore(offset);
        endEviction();
    }

    /** Continues at a later offset. Another node may still supply the events between. */
    void skipTo(long offset) throws IOException {
        commit();
        if (isEmpty() && evictedElsewhere > start) {
            restartAt(Math.min(offset, evictedElsewhere));
        }
        journal.skipTo(offset);
        isSealed = false;
    }

    void onEvictedElsewhere(long offset) {
        evictedElsewhere = Math.max(evictedElsewhere, offset);
    }

    /** Gives up a hole at the start as far as its events have reached a limit on another node. */
    void evictExpiredHole() throws IOException {
        Range hole = holeAt(start);
        if (hole != null && evictedElsewhere > start) {
            evictBefore(Math.min(hole.end(), evictedElsewhere));
        }
    }

    boolean hasRoom(Purpose purpose) {
        return journal.hasRoom(purpose);
    }

    /**
     * Reports the holes that other nodes have left, so that a loss outlasts the disk that caused
     * it.
     */
    void reportHoles() {
        for (Range hole : holes()) {
            journal.markDamaged(
                    Math.max(hole.start(), Math.max(start, evictedElsewhere)), hole.end());
        }
    }

    /** Returns a range that covers all holes that no eviction explains, or {@code null}. */
    @Nullable Range spanOfHoles() {
        Range first = holeAfter(evictedElsewhere);
        return first == null ? null : new Range(first.start(), holes().getLast().end());
    }

    List<Range> holes() {
        return journal.holes();
    }

    /** Returns the first known hole that ends after an offset, or {@code null}. */
    @Nullable Range holeAfter(long offset) {
        return journal.holeAfter(offset);
    }

    @Nullable Range holeAt(long offset) {
        Range hole = holeAfter(offset);
        return hole != null && hole.start() <= offset ? hole : null;
    }

    /** Returns the number of holes that were found since the last call. */
    long takeNewHoles() {
        long known = holesFound;
        holesFound = journal.holesFound();
        return holesFound - known;
    }

    /** Fills holes with another node's records, and returns whether any was missing. */
    boolean repair(List<JournalRecord> records) throws IOException {
        if (holeAfter(start) == null) {
            return false;
        }
        List<JournalRecord> written =
                journal.repair(records.stream().filter(record -> decode(record) != null).toList());
        if (written.isEmpty()) {
            return false;
        }
        LogEntry last = Objects.requireNonNull(decode(written.getLast()));
        onAppended(last.order(), last.index());
        topicIndex.truncate(written.getFirst().position());
        evictBefore(start); // the oldest event may be among them
        return true;
    }

    /**
     * Returns the offset of the next event after an untrusted offset at which there is none. Only a
     * scan from a known boundary can tell damage, which becomes a hole, from a wrong offset.
     */
    long resumeAfter(long offset) throws IOException {
        Range hole = holeAt(offset);
        if (hole != null) {
            return hole.end();
        }
        try (Reader reader = new Reader(boundaryBefore(offset), READ_BYTES)) {
            LogEntry entry = reader.next();
            while (entry != null && entry.offset() <= offset) {
                entry = reader.next();
            }
            return entry == null ? end() : entry.offset();
        }
    }

    private long boundaryBefore(long offset) {
        return segmentStarts().stream()
                .filter(segment -> segment <= offset)
                .reduce(start, Math::max);
    }

    /** Returns the size of the events that have yet to be verified and indexed. */
    long unindexedBytes() {
        return Math.max(0, end() - Math.max(start, topicIndex.end()));
    }

    /** Verifies and indexes about that many bytes. Requires a commit. */
    void index(int bytes) throws IOException {
        topicIndex.skipTo(
                verify(
                        Math.max(start, topicIndex.end()),
                        bytes,
                        entry ->
                                topicIndex.add(
                                        keys.ofTopic(entry.event().topic()),
                                        entry.offset(),
                                        entry.end())));
    }

    TopicIndex.Lookup lookUp(int key) {
        return topicIndex.lookUp(key);
    }

    void confirmEnd() {
        journal.confirmEnd();
    }

    void restartScrub() {
        scrubbedEnd = 0;
    }

    /** Verifies about that many bytes again, and returns how many; 0 at the end of a pass. */
    long scrub(long bytes) throws IOException {
        if (scrubbedEnd == 0 && !isEmpty()) {
            journal.verifyMark();
        }
        long from = Math.max(start, scrubbedEnd);
        long reached = from < end() ? verify(from, bytes, entry -> {}) : from;
        scrubbedEnd = reached < end() ? reached : Long.MAX_VALUE;
        return reached - from;
    }

    private long verify(long from, long bytes, Consumer<LogEntry> action) throws IOException {
        try (Reader reader = read(from, bytes)) {
            for (LogEntry entry = reader.next(); entry != null; entry = reader.next()) {
                action.accept(entry);
                if (entry.end() - from >= bytes) {
                    return entry.end();
                }
            }
            return end();
        }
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
        journal.restoreDirectory();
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

            if (entry != null) {
                head =
                        new Head(
                                entry.offset(),
                                entry.end(),
                                entry.order(),
                                entry.index(),
                                entry.event().timeMillis(),
                                entry.event().topic());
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

    /** Evicts whatever is before a record boundary. */
    void evictBefore(long offset) throws IOException {
        closeEvictionReader();
        start = offset;
        head = null;
    }

    /** Deletes the segments and holes that are evicted, and returns whether there were any. */
    boolean endEviction() throws IOException {
        // The buffer of the reader has grown to the size of the head.
        boolean keepsReader = hasEvictedInRound && head != null && head.end - start <= PEEK_BYTES;
        hasEvictedInRound = false;
        if (!keepsReader) {
            closeEvictionReader();
        }
        topicIndex.deleteBefore(start);
        if (isEmpty() && segmentStarts().getLast() < start) {
            journal.startSegment();
        }
        Range hole = holeAfter(0);
        boolean deletes = journal.hasSegmentBefore(start) || (hole != null && hole.start() < start);
        if (deletes) {
            journal.deleteBefore(start);
        }
        return deletes;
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
        try (journal;
                topicIndex) {
            closeEvictionReader();
        }
    }

    void delete() throws IOException {
        close();
        LogDirectory.delete(directory);
        Files.deleteIfExists(markFile());
    }

    /** Reads records at ascending offsets. */
    final class Reader implements AutoCloseable {
        private final JournalReader records;

        private Reader(long offset, int bufferBytes) {
            records = new JournalReader(journal, offset, bufferBytes);
        }

        /** Returns the next event, or {@code null} at the end. Marks and skips holes. */
        @Nullable LogEntry next() throws IOException {
            for (byte[] bytes = records.next(); bytes != null; bytes = records.next()) {
                JournalRecord record = JournalRecord.endingAt(records.position(), bytes);
                LogEntry entry = decode(record);
                if (entry != null) {
                    return entry;
                }
                journal.markDamaged(record.position(), record.end()); // of another stream
            }
            return null;
        }

        /** Like {@link #next}, but first skips forward to the offset of a record. */
        @Nullable LogEntry nextFrom(long offset) throws IOException {
            records.seek(offset);
            return next();
        }

        /** Returns the record at an untrusted offset, or {@code null} if none begins there. */
        @Nullable JournalRecord recordAt(long offset) throws IOException {
            records.seek(offset);
            byte[] bytes = records.position() == offset ? records.nextIfValid() : null;
            return bytes != null && LogEntry.belongsTo(id, bytes)
                    ? new JournalRecord(offset, bytes)
                    : null;
        }

        @Override
        public void close() throws IOException {
            records.close();
        }
    }
}
