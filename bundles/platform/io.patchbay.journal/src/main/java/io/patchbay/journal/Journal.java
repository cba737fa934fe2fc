package io.patchbay.journal;

import static java.nio.file.StandardOpenOption.CREATE;
import static java.nio.file.StandardOpenOption.READ;
import static java.nio.file.StandardOpenOption.TRUNCATE_EXISTING;
import static java.nio.file.StandardOpenOption.WRITE;

import io.patchbay.support.crypto.Hashes;
import io.patchbay.support.disk.CommitMark;
import io.patchbay.support.disk.DamageReports;
import io.patchbay.support.disk.DataOwner;
import io.patchbay.support.disk.Disk;
import io.patchbay.support.disk.Disk.Purpose;
import io.patchbay.support.disk.PrivateFiles;
import io.patchbay.support.disk.Range;
import io.patchbay.wamp.format.ByteArrayAccess;
import io.patchbay.wamp.format.ByteSink;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.ClosedChannelException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * An append-only log stored in segment files. Records are addressed by a monotonically increasing
 * byte position. One thread writes; each reading thread uses its own {@link JournalReader}.
 *
 * <p>A record consists of a CRC32C checksum, its length, the low 32 bits of its position, and its
 * content. A mark in a separate file records which positions are committed. Invalid bytes after it
 * are an interrupted write, and are truncated on open. Those before it are a <em>hole</em>, which
 * goes to {@link DamageReports} and which readers skip until it is {@linkplain #repair repaired}.
 * Holes are found on open, by readers and by {@link #verify}.
 *
 * <p>The files of an open journal are charged to its realm. A commit is never refused, so writers
 * first call {@link Disk#tryReserve}, while they can still refuse a record without losing it.
 */
public final class Journal implements AutoCloseable {
    public static final int HEADER_BYTES = 12;

    public static final int MAX_RECORD_BYTES = 64 << 20;

    private static final int MIN_RECLAIM_BYTES = 64 << 10;
    private static final int MAX_IDLE_BUFFER_BYTES = 2 << 10;

    /** Each thread keeps a direct buffer as large as its largest read or write. */
    private static final int MAX_TRANSFER_BYTES = 64 << 10;

    private static final int VERIFY_BYTES = 64 << 10;
    private static final int PAGE_BYTES = 4096;
    private static final String SUFFIX = ".log";
    private static final Pattern SEGMENT_NAME = Pattern.compile("[0-7][0-9a-f]{15}\\.log");

    private final Path folder;
    private final DataOwner owner;
    private final CommitMark mark;
    private final Disk disk;

    /** The charged size of each segment by start position. Guards itself and {@link #isCharged}. */
    private final Map<Long, Long> segmentSizes = new HashMap<>();

    private boolean isCharged = true;
    private final RangeSet holes = new RangeSet();

    /** The reported holes that were not repaired, including those that have been deleted since. */
    private final RangeSet damage = new RangeSet();

    /** The start positions of the segments in which a read has failed. */
    private final Set<Long> unreadableSegments = ConcurrentHashMap.newKeySet();

    /** Keeps a commit from writing to a file that a repair is replacing. */
    private final Object replacementLock = new Object();

    private final AtomicLong holesFound = new AtomicLong();

    private long segmentBytes;

    /** The segment files by start position. */
    private final ConcurrentSkipListMap<Long, Path> segments = new ConcurrentSkipListMap<>();

    private ByteSink batch = new ByteSink();
    private FileChannel activeSegment;
    private long activeSegmentStart;
    private volatile long start;
    private volatile long end;
    private volatile boolean isUnwritable;
    private volatile boolean isActiveSegmentDamaged;
    private boolean isEndUncertain;

    /**
     * Whether the start has moved past positions that were never written, since the last commit.
     */
    private boolean hasSkippedAhead;

    /**
     * Opens or creates a journal. Files that are not named like segments are ignored.
     *
     * @param segmentBytes the size at which a new segment is started
     */
    public static Journal open(Path directory, long segmentBytes, DataOwner owner)
            throws IOException {
        return open(directory, directory.resolve("committed"), segmentBytes, owner);
    }

    /** Opens a journal whose mark is elsewhere, so that it survives the loss of the directory. */
    public static Journal open(Path directory, Path markFile, long segmentBytes, DataOwner owner)
            throws IOException {
        Files.createDirectories(directory);
        var mark = new CommitMark(markFile);
        Disk disk = Disk.open(directory);
        try {
            return new Journal(directory, mark, disk, segmentBytes, owner);
        } catch (IOException | RuntimeException e) {
            disk.close();
            mark.close();
            throw e;
        }
    }

    private Journal(Path directory, CommitMark mark, Disk disk, long segmentBytes, DataOwner owner)
            throws IOException {
        this.folder = directory;
        this.mark = mark;
        this.disk = disk;
        this.segmentBytes = segmentBytes;
        this.owner = owner;
        try (Stream<Path> paths = Files.list(directory)) {
            paths.filter(file -> SEGMENT_NAME.matcher(file.getFileName().toString()).matches())
                    .forEach(file -> segments.put(parseStartPosition(file), file));
        }
        Range committed = readMark();
        start = committed.start();
        if (segments.floorKey(start) == null) {
            createSegment(start).close();
        }
        activeSegmentStart = segments.lastKey();
        activeSegment = FileChannel.open(segments.lastEntry().getValue(), READ, WRITE);
        try {
            recoverEnd(committed.end());
            findShortSegments();
            if (end > committed.end()) {
                activeSegment.force(false); // the crash may have preceded the sync
                writeMark(false);
            }
        } catch (IOException | RuntimeException e) {
            activeSegment.close();
            throw e;
        }
        segments.forEach((position, file) -> segmentSizes.put(position, file.toFile().length()));
        disk.budget().charge(owner, 1, chargedBytes());
    }

    private long chargedBytes() {
        return segmentSizes.values().stream().mapToLong(Long::longValue).sum();
    }

    /** Charges the new size of a segment, which is 0 if it was deleted. */
    private void setSegmentSize(long segment, long bytes) {
        synchronized (segmentSizes) {
            Long previous =
                    bytes == 0 ? segmentSizes.remove(segment) : segmentSizes.put(segment, bytes);
            long growth = bytes - (previous == null ? 0 : previous);
            if (isCharged) {
                disk.budget().charge(owner, 0, growth);
                disk.budget().onWritten(Math.max(0, growth));
            }
        }
    }

    /**
     * Returns the committed positions. The mark precedes the first segment, so its absence is
     * damage.
     */
    private Range readMark() throws IOException {
        Range committed = mark.read();
        if (committed != null) {
            return committed;
        }
        if (segments.isEmpty()) {
            committed = new Range(0, 0);
        } else {
            committed = new Range(segments.firstKey(), segments.lastKey());
            isEndUncertain = true;
            DamageReports.report(
                    owner,
                    folder.resolve("committed"),
                    0,
                    "the commit mark is corrupt or missing, so the newest records may be lost");
        }
        mark.create(committed);
        return committed;
    }

    private static long parseStartPosition(Path file) {
        String name = file.getFileName().toString();
        return Long.parseLong(name.substring(0, name.length() - SUFFIX.length()), 16);
    }

    /** Keeps the valid records after the mark, which can be out of date, and truncates the rest. */
    private void recoverEnd(long committedEnd) throws IOException {
        long validEnd = Math.max(committedEnd, activeSegmentStart);
        end = Math.max(validEnd, activeSegmentStart + activeSegment.size());
        try (var reader = JournalReader.forRecovery(this, validEnd)) {
            while (reader.next() != null) {
                validEnd = reader.position();
            }
        }
        if (isUnreadable(validEnd)) {
            isEndUncertain = true;
            markDamaged(validEnd, end); // not truncated, because the error may pass
            return;
        }
        isEndUncertain |= !isPartialRecord(validEnd);
        activeSegment.truncate(validEnd - activeSegmentStart);
        end = validEnd;
    }

    /** Finds the holes of truncated and missing files. */
    private void findShortSegments() throws IOException {
        for (Map.Entry<Long, Path> segment : segments.entrySet()) {
            long segmentEnd = segmentEnd(segment.getKey());
            if (segment.getKey() + Files.size(segment.getValue()) < segmentEnd) {
                verify(segment.getKey(), segmentEnd);
            }
        }
    }

    /**
     * Reads records to find holes. Any thread may call it.
     *
     * @param from the start of a record or segment, or a position before {@link #start}
     * @return the position at which to continue, which is {@code to} or later unless the journal
     *     ends
     */
    public long verify(long from, long to) throws IOException {
        try (var reader =
                new JournalReader(
                        this,
                        from,
                        Math.clamp(Math.min(to, end) - from, HEADER_BYTES, VERIFY_BYTES))) {
            boolean hasNext = true;
            while (hasNext && reader.position() < to) {
                hasNext = reader.next() != null;
            }
            return reader.position();
        }
    }

    /**
     * Reports and replaces a mark that was damaged or deleted while open. Any thread may call it.
     */
    public synchronized void verifyMark() throws IOException {
        if (!isUnwritable && mark.read() == null) {
            DamageReports.report(
                    owner, folder.resolve("committed"), 0, "the commit mark is corrupt or missing");
            restoreDirectory();
            mark.create(new Range(start, end));
        }
    }

    /** Ends the report of a damaged mark, because no other copy has later records. */
    public void confirmEnd() {
        DamageReports.resolve(folder.resolve("committed"));
    }

    /** Creates the directory again if it was deleted while the journal is open. Blocks. */
    public void restoreDirectory() throws IOException {
        if (!isUnwritable && Files.notExists(folder)) {
            PrivateFiles.createDirectories(folder);
            PrivateFiles.syncDirectory(folder.toAbsolutePath().resolveSibling(""));
        }
    }

    /** Turns whole records into a hole, and reports it. Any thread may call it. */
    public void markDamaged(long from, long to) {
        long first = Math.max(from, start);
        if (holes.add(first, to) > 0) {
            holesFound.incrementAndGet();
            if (to > segments.lastKey()) {
                isActiveSegmentDamaged = true;
            }
        }
        long bytes = damage.add(first, to);
        if (bytes == 0) {
            return;
        }
        DamageReports.report(
                owner,
                folder,
                bytes,
                damage.bytes() + " bytes of committed records are corrupt or missing");
    }

    /** Returns the known holes in ascending order. Each begins and ends at a record boundary. */
    public List<Range> holes() {
        return holes.toList();
    }

    /** Returns the first known hole that ends after a position, or {@code null}. */
    public @Nullable Range holeAfter(long position) {
        return holes.firstAfter(position);
    }

    /** Returns a number that increases whenever a hole is found or left. */
    public long holesFound() {
        return holesFound.get();
    }

    /**
     * Fills holes durably with the records of another copy, and ignores the records that are not
     * missing. May run concurrently with writes, but not with {@link #deleteBefore}.
     *
     * @return the records that were written
     */
    public List<JournalRecord> repair(List<JournalRecord> records) throws IOException {
        List<JournalRecord> missing = records.stream().filter(this::isMissing).toList();
        var bySegment =
                missing.stream()
                        .collect(Collectors.groupingBy(record -> segmentAt(record.position())));
        for (var segment : bySegment.entrySet()) {
            overwrite(segment.getKey(), segment.getValue());
        }
        long repairedBytes = 0;
        for (JournalRecord record : missing) {
            holes.remove(record.position(), record.end());
            repairedBytes += damage.remove(record.position(), record.end());
        }
        onRepaired(repairedBytes);
        return missing;
    }

    /** Withdraws the report of damage in a range that is given up in favor of an intact copy. */
    public void onSuperseded(Range range) {
        onRepaired(damage.remove(range.start(), range.end()));
    }

    private void onRepaired(long bytes) {
        if (bytes > 0) {
            DamageReports.countRepair(owner, bytes);
            if (damage.bytes() == 0) {
                DamageReports.resolve(folder);
            }
        }
    }

    private boolean isMissing(JournalRecord record) {
        Range hole = holeAfter(record.position());
        return hole != null
                && hole.start() < record.end()
                && record.position() >= start
                && record.end() <= segmentEnd(segmentAt(record.position()).getKey());
    }

    private void overwrite(Map.Entry<Long, Path> segment, List<JournalRecord> records)
            throws IOException {
        restoreDirectory();
        if (isUnreadable(segment.getKey()) && Files.exists(segment.getValue())) {
            replaceFile(segment.getKey(), segment.getValue());
        }
        var encoded = new ByteSink();
        Disk.Lease operation = disk.beginOperation();
        try (operation;
                var file = FileChannel.open(segment.getValue(), CREATE, WRITE)) {
            for (JournalRecord record : records) {
                encoded.reset();
                encode(encoded, record.position(), record.bytes(), record.bytes().length);
                write(file, encoded, record.position() - segment.getKey());
            }
            file.force(false);
            setSegmentSize(segment.getKey(), file.size());
        }
        PrivateFiles.syncDirectory(folder);
    }

    /** Moves a segment to a new file, because writing a part of an unreadable page fails too. */
    private void replaceFile(long segment, Path path) throws IOException {
        synchronized (replacementLock) {
            if (segment == segments.lastKey()) {
                isActiveSegmentDamaged = true;
            }
            try (var source = FileChannel.open(path, READ)) {
                PrivateFiles.writeAtomically(path, target -> copy(segment, source, target));
            }
            unreadableSegments.remove(segment);
        }
    }

    private void copy(long segment, FileChannel source, FileChannel target) throws IOException {
        var bytes = ByteBuffer.allocate(VERIFY_BYTES);
        while (target.position() < source.size()
                && read(segment, source, bytes.clear(), target.position()) > 0) {
            target.write(bytes.flip());
        }
    }

    /** Reads from a segment. An unreadable page yields zeros, so only its records become a hole. */
    int read(long segment, FileChannel file, ByteBuffer target, long offset) throws IOException {
        target.limit(Math.min(target.limit(), target.position() + MAX_TRANSFER_BYTES));
        int pageBytes = (int) Math.min(target.remaining(), PAGE_BYTES - offset % PAGE_BYTES);
        for (int attempt = 0; attempt < 2; attempt++) {
            Disk.Lease operation = disk.beginOperation();
            try (operation) {
                return file.read(target, offset);
            } catch (ClosedChannelException e) {
                throw e; // an interrupt says nothing about the disk
            } catch (IOException e) {
                target.limit(target.position() + pageBytes); // a later page may be the cause
            }
        }
        unreadableSegments.add(segment);
        target.put(new byte[pageBytes]);
        return pageBytes;
    }

    /**
     * Returns whether a read has failed in the segment of a position. Its holes may then be gone
     * when the journal is opened again. Any thread may call it.
     */
    public boolean isUnreadable(long position) {
        return unreadableSegments.contains(segmentAt(position).getKey());
    }

    private static void write(FileChannel file, ByteSink source, long offset) throws IOException {
        var bytes = ByteBuffer.wrap(source.array(), 0, source.length());
        while (bytes.position() < source.length()) {
            bytes.limit(Math.min(source.length(), bytes.position() + MAX_TRANSFER_BYTES));
            file.write(bytes, offset + bytes.position());
        }
    }

    /** Synchronized, because the thread that deletes need not be the one that appends. */
    private synchronized void writeMark(boolean isSynced) throws IOException {
        Disk.Lease operation = disk.beginOperation();
        try (operation) {
            mark.write(new Range(start, end), isSynced);
        }
    }

    /** Returns whether the bytes from the position on are what an interrupted write leaves. */
    private boolean isPartialRecord(long position) throws IOException {
        if (end - position < HEADER_BYTES) {
            return true;
        }
        var header = ByteBuffer.allocate(HEADER_BYTES);
        activeSegment.read(header, position - activeSegmentStart);
        return header.getInt(8) == (int) position
                && position + HEADER_BYTES + header.getInt(4) > end;
    }

    private FileChannel createSegment(long position) throws IOException {
        Path file = folder.resolve(String.format("%016x", position) + SUFFIX);
        restoreDirectory();
        FileChannel created = FileChannel.open(file, CREATE, TRUNCATE_EXISTING, WRITE);
        PrivateFiles.syncDirectory(folder);
        segments.put(position, file);
        activeSegmentStart = position;
        return created;
    }

    /** Sizes the buffer for the records of the next commit, so that it does not grow in steps. */
    public void expect(int bytes) {
        batch.ensureWritable(bytes);
    }

    /**
     * Buffers a record for the next {@link #commit}.
     *
     * @return the position of the record
     */
    public long append(byte[] record, int length) {
        if (length > MAX_RECORD_BYTES) {
            throw new IllegalArgumentException("the record exceeds " + MAX_RECORD_BYTES + " bytes");
        }
        long position = end + batch.length();
        encode(batch, position, record, length);
        return position;
    }

    private static void encode(ByteSink sink, long position, byte[] record, int length) {
        int offset = sink.length();
        sink.putInt(0);
        sink.putInt(length);
        sink.putInt((int) position);
        sink.put(record, 0, length);
        int checksum = Hashes.crc32c(sink.array(), offset + 4, HEADER_BYTES - 4 + length);
        ByteArrayAccess.putInt(sink.array(), offset, checksum);
    }

    /**
     * Writes and fsyncs the buffered records and makes them visible to readers. After a failure,
     * the journal must be reopened before further writes.
     */
    public void commit() throws IOException {
        commit(true);
    }

    /** Like {@link #commit()}. Without the fsync, the records survive only a process crash. */
    @SuppressWarnings("NonAtomicVolatileUpdate") // single writer
    public void commit(boolean isSynced) throws IOException {
        if (isUnwritable) {
            throw new IOException(
                    "the journal in " + folder + " is closed or an earlier write failed");
        }
        if (batch.length() == 0) {

            return;
        }
        Disk.Lease operation = disk.beginOperation();
        try (operation) {
            if (hasSkippedAhead) {
                // Otherwise the skipped positions would count as lost after a machine crash.
                writeMark(true);
                hasSkippedAhead = false;
            }
            synchronized (replacementLock) {
                if (needsNewSegment()) {
                    startSegment();
                }
                write(activeSegment, batch, end - activeSegmentStart);
            }
            setSegmentSize(activeSegmentStart, end - activeSegmentStart + batch.length());
            if (isSynced) {
                activeSegment.force(false);
            }
            end = end + batch.length();
            batch.reset();
            if (batch.array().length > MAX_IDLE_BUFFER_BYTES) {
                batch = new ByteSink();
            }
            writeMark(false);
        } catch (IOException | RuntimeException e) {
            isUnwritable = true;
            throw e;
        }
    }

    /** A deleted file still accepts writes, which nobody could read or copy. */
    private boolean needsNewSegment() {
        return end - activeSegmentStart >= Math.min(segmentBytes, disk.budget().maxSegmentBytes())
                || isActiveSegmentDamaged
                || !Files.exists(segments.lastEntry().getValue());
    }

    /** Starts a new segment, so that the active one can be deleted. Requires the writing thread. */
    public void startSegment() throws IOException {
        isActiveSegmentDamaged = false;
        FileChannel full = activeSegment;
        activeSegment = createSegment(end);
        full.close();
    }

    /**
     * Returns whether the realm may grow on this file system, for writers that cannot reserve space
     * because they do not know the size in advance. Any thread may call it, and it does not block.
     */
    public boolean hasRoom(Purpose purpose) {
        return disk.budget().hasRoom(owner, 1, purpose);
    }

    /**
     * Reserves space as {@link Disk#tryReserve} does.
     *
     * @throws IOException if the records are refused, which is counted and leaves the journal
     *     usable
     */
    public Disk.Lease reserve(int records, long contentBytes, Purpose purpose) throws IOException {
        long bytes = (long) records * HEADER_BYTES + contentBytes;
        Disk.Lease space = records == 0 ? () -> {} : disk.tryReserve(owner, bytes, purpose);
        if (space == null) {
            throw new IOException(disk.refuse(owner, records));
        }
        return space;
    }

    /** Returns the file system, which stays open as long as the journal. */
    public Disk disk() {
        return disk;
    }

    public DataOwner owner() {
        return owner;
    }

    /**
     * Declares the size to which the owner limits the sum of its journals. A problem is raised if
     * the limits do not fit. An owner that has reached its limit keeps its space when other realms
     * grow.
     */
    public void setLimit(long bytes) {
        disk.budget().setLimit(owner, bytes);
    }

    /** Returns whether all records are deleted, but the active segment still takes much space. */
    public boolean isReclaimable() {
        return start == end && end - segments.lastKey() >= MIN_RECLAIM_BYTES;
    }

    /** Deletes all records and frees their space. Requires the writing thread. */
    public void clear() throws IOException {
        startSegment();
        deleteBefore(end);
    }

    /** Returns the number of bytes that are appended and not yet committed. */
    public int uncommittedBytes() {
        return batch.length();
    }

    /**
     * Commits, and continues at a later position. This leaves a hole, which is not reported because
     * this disk has not caused it. Never moves backwards.
     */
    public void skipTo(long position) throws IOException {
        commit();
        if (position > end) {
            holes.add(end, position);
            holesFound.incrementAndGet();
            end = position;
        }
    }

    /** Returns whether, on open, committed records may have followed the end. */
    public boolean isEndUncertain() {
        return isEndUncertain;
    }

    /** Sets the size at which a new segment is started. Requires the writing thread. */
    public void setSegmentBytes(long bytes) {
        segmentBytes = bytes;
    }

    /** Returns the start positions of the segments in ascending order. */
    public List<Long> segmentStarts() {
        return List.copyOf(segments.keySet());
    }

    /** Returns the position of the oldest record that is not deleted. */
    public long start() {
        return start;
    }

    /** Returns the position after the last committed record. */
    public long end() {
        return end;
    }

    /**
     * Deletes the records before a record boundary, and frees the inactive segments that hold no
     * others. The records of a remaining segment can return after a machine crash. A position after
     * the end becomes the new end, and requires the writing thread.
     */
    public void deleteBefore(long position) throws IOException {
        if (position > end) {
            commit();
            hasSkippedAhead = true;
        }
        if (position > start) {
            start = position;
            if (position > end) {
                end = position;
            }
            holes.remove(0, position);
            writeMark(false);
        }
        if (hasSegmentBefore(start)) {
            writeMark(true); // or the files would count as lost after a machine crash
            while (hasSegmentBefore(start)) {
                Map.Entry<Long, Path> oldest = segments.pollFirstEntry();
                setSegmentSize(oldest.getKey(), 0);
                unreadableSegments.remove(oldest.getKey());
                Files.deleteIfExists(oldest.getValue());
            }
        }
    }

    /** Returns whether {@link #deleteBefore} would free a segment. */
    public boolean hasSegmentBefore(long position) {
        Long second = segments.higherKey(segments.firstKey());
        return second != null && second <= position;
    }

    /** Returns the start position and path of the segment that contains the position. */
    Map.Entry<Long, Path> segmentAt(long position) {
        Map.Entry<Long, Path> file = segments.floorEntry(position);
        return file == null ? segments.firstEntry() : file;
    }

    /** Returns the end position of the segment with the given start position. */
    long segmentEnd(long segmentStart) {
        long committed = end; // first, because a later end may belong to a new segment
        Long next = segments.higherKey(segmentStart);
        return next == null ? committed : next;
    }

    @Override
    public void close() throws IOException {
        isUnwritable = true;
        synchronized (segmentSizes) {
            if (isCharged) {
                isCharged = false;
                disk.budget().charge(owner, -1, -chargedBytes());
            }
        }
        try (disk;
                mark) {
            activeSegment.close();
        }
    }
}
