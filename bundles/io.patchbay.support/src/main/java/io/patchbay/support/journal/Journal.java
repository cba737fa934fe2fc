package io.patchbay.support.journal;

import static java.nio.file.StandardOpenOption.CREATE;
import static java.nio.file.StandardOpenOption.READ;
import static java.nio.file.StandardOpenOption.TRUNCATE_EXISTING;
import static java.nio.file.StandardOpenOption.WRITE;

import io.patchbay.support.io.PrivateFiles;
import io.patchbay.wamp.format.ByteArrayAccess;
import io.patchbay.wamp.format.ByteSink;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import java.util.zip.CRC32C;

/**
 * An append-only log stored in segment files. Records are addressed by a monotonically increasing
 * byte position. One thread writes; each reading thread uses its own {@link JournalReader}.
 *
 * <p>A record consists of a CRC32C checksum, its length, the low 32 bits of its position, and its
 * content. A partial write at the end is truncated on open. Corrupt bytes elsewhere are skipped and
 * counted.
 */
public final class Journal implements AutoCloseable {
    public static final int HEADER_BYTES = 12;

    public static final int MAX_RECORD_BYTES = 64 << 20;

    private static final int MIN_RECLAIM_BYTES = 64 << 10;
    private static final int MAX_IDLE_BUFFER_BYTES = 16 << 10;
    private static final String SUFFIX = ".log";
    private static final Pattern SEGMENT_NAME = Pattern.compile("[0-7][0-9a-f]{15}\\.log");

    private final Path folder;
    private long segmentBytes;

    /** The segment files by start position. */
    private final ConcurrentSkipListMap<Long, Path> segments = new ConcurrentSkipListMap<>();

    private final CRC32C checksum = new CRC32C();
    private ByteSink batch = new ByteSink();
    private FileChannel activeSegment;
    private long activeSegmentStart;
    private volatile long end;
    private volatile boolean isUnwritable;
    private long truncatedBytes;
    private boolean hadCorruptTail;

    /**
     * Opens or creates a journal. Files that are not named like segments are ignored.
     *
     * @param segmentBytes the size at which a new segment is started
     */
    public static Journal open(Path directory, long segmentBytes) throws IOException {
        Files.createDirectories(directory);
        return new Journal(directory, segmentBytes);
    }

    private Journal(Path directory, long segmentBytes) throws IOException {
        this.folder = directory;
        this.segmentBytes = segmentBytes;
        try (Stream<Path> paths = Files.list(directory)) {
            paths.filter(file -> SEGMENT_NAME.matcher(file.getFileName().toString()).matches())
                    .forEach(file -> segments.put(parseStartPosition(file), file));
        }
        if (segments.isEmpty()) {
            activeSegment = createSegment(0);
        } else {
            activeSegmentStart = segments.lastKey();
            activeSegment = FileChannel.open(segments.get(activeSegmentStart), READ, WRITE);
            truncateTornTail();
        }
    }

    private static long parseStartPosition(Path file) {
        String name = file.getFileName().toString();
        return Long.parseLong(name.substring(0, name.length() - SUFFIX.length()), 16);
    }

    private void truncateTornTail() throws IOException {
        end = activeSegmentStart + activeSegment.size();
        long validEnd = activeSegmentStart;
        try (var reader = new JournalReader(this, activeSegmentStart)) {
            while (reader.next() != null) {
                validEnd = reader.position();
            }
        }
        hadCorruptTail = !isPartialRecord(validEnd);
        activeSegment.truncate(validEnd - activeSegmentStart);
        truncatedBytes = end - validEnd;
        end = validEnd;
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

    private FileChannel createSegment(long start) throws IOException {
        Path file = folder.resolve(String.format("%016x", start) + SUFFIX);
        FileChannel created = FileChannel.open(file, CREATE, TRUNCATE_EXISTING, WRITE);
        PrivateFiles.syncDirectory(folder);
        segments.put(start, file);
        activeSegmentStart = start;
        return created;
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
        int offset = batch.length();
        batch.putInt(0);
        batch.putInt(length);
        batch.putInt((int) position);
        batch.put(record, 0, length);
        checksum.reset();
        checksum.update(batch.array(), offset + 4, HEADER_BYTES - 4 + length);
        ByteArrayAccess.putInt(batch.array(), offset, (int) checksum.getValue());
        return position;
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
            if (batch.array().length > MAX_IDLE_BUFFER_BYTES) {
                batch = new ByteSink();
            }
            return;
        }
        try {
            if (end - activeSegmentStart >= segmentBytes) {
                startSegment();
            }
            var bytes = ByteBuffer.wrap(batch.array(), 0, batch.length());
            while (bytes.hasRemaining()) {
                activeSegment.write(bytes, end - activeSegmentStart + bytes.position());
            }
            if (isSynced) {
                activeSegment.force(false);
            }
        } catch (IOException | RuntimeException e) {
            isUnwritable = true;
            throw e;
        }
        end = end + batch.length();
        batch.reset();
    }

    /** Starts a new segment, so that the active one can be deleted. Requires the writing thread. */
    public void startSegment() throws IOException {
        FileChannel full = activeSegment;
        activeSegment = createSegment(end);
        full.close();
    }

    /** Returns whether the active segment holds data and the disk has little room for more. */
    public boolean isLowOnSpace() {
        return end - activeSegmentStart >= MIN_RECLAIM_BYTES
                && folder.toFile().getUsableSpace() < 2 * segmentBytes;
    }

    /** Returns the number of bytes that are appended and not yet committed. */
    public int uncommittedBytes() {
        return batch.length();
    }

    /** Returns the number of invalid bytes that were removed from the end on open. */
    public long truncatedBytes() {
        return truncatedBytes;
    }

    /**
     * Commits, then advances the end to the given position, leaving a gap. Never moves backwards.
     */
    public void skipTo(long position) throws IOException {
        commit();
        end = Math.max(end, position);
    }

    /** Returns whether the bytes removed on open may have held committed records. */
    public boolean hadCorruptTail() {
        return hadCorruptTail;
    }

    /** Sets the size at which a new segment is started. Requires the writing thread. */
    public void setSegmentBytes(long bytes) {
        segmentBytes = bytes;
    }

    /** Returns the start positions of the segments in ascending order. */
    public List<Long> segmentStarts() {
        return List.copyOf(segments.keySet());
    }

    /** Returns the start position of the oldest segment. */
    public long start() {
        return segments.firstKey();
    }

    /** Returns the position after the last committed record. */
    public long end() {
        return end;
    }

    /** Deletes the inactive segments that end at or before the position. */
    public void deleteSegmentsBefore(long position) throws IOException {
        // The segment that contains the position is the last one that starts at or before it.
        Long current = segments.floorKey(position);
        while (current != null && segments.firstKey() < current) {
            Files.deleteIfExists(segments.pollFirstEntry().getValue());
        }
    }

    /** Returns the start position and path of the segment that contains the position. */
    Map.Entry<Long, Path> segmentAt(long position) {
        Map.Entry<Long, Path> file = segments.floorEntry(position);
        return file == null ? segments.firstEntry() : file;
    }

    /** Returns the end position of the segment with the given start position. */
    long segmentEnd(long start) {
        Long next = segments.higherKey(start);
        return next == null ? end : next;
    }

    @Override
    public void close() throws IOException {
        isUnwritable = true;
        activeSegment.close();
    }
}
