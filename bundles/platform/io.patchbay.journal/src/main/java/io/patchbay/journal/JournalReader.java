package io.patchbay.journal;

import io.patchbay.support.disk.Range;
import io.patchbay.wamp.format.ByteArrayAccess;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Arrays;
import java.util.Map;
import java.util.zip.CRC32C;

/**
 * Reads a journal sequentially, including records committed after the reader was created. Not
 * thread-safe.
 */
public final class JournalReader implements AutoCloseable {
    /** The size of the buffer for a long scan. */
    public static final int BUFFER_BYTES = 256 << 10;

    private static final byte[] EMPTY = {};

    private final Journal journal;
    private final CRC32C checksum = new CRC32C();
    private @Nullable FileChannel channel;
    private long segmentStart = -1;
    private final int bufferBytes;
    private byte[] buffer = EMPTY;

    /**
     * The unread bytes are {@code buffer[offset, limit)}. The first corresponds to {@code
     * position}.
     */
    private int offset;

    private int limit;
    private long position;
    private boolean marksDamage = true;

    public JournalReader(Journal journal, long position) {
        this(journal, position, BUFFER_BYTES);
    }

    /**
     * @param bufferBytes how much is read at once; the buffer is freed after a larger record and at
     *     the end
     */
    public JournalReader(Journal journal, long position, int bufferBytes) {
        this.bufferBytes = bufferBytes;
        this.journal = journal;
        this.position = position;
    }

    /** Returns a reader for bytes that may never have been committed, and are then no damage. */
    static JournalReader forRecovery(Journal journal, long position) {
        var reader =
                new JournalReader(
                        journal, position, Math.clamp(journal.end() - position, 1, BUFFER_BYTES));
        reader.marksDamage = false;
        return reader;
    }

    /** Returns the position of the next unread byte. */
    public long position() {
        return position;
    }

    /** Skips forward to the given position. Never moves backwards. */
    public void seek(long target) {
        skipTo(Math.max(position, target));
    }

    /** Returns the next record, or {@code null} at the current end. Marks and skips holes. */
    public byte @Nullable [] next() throws IOException {
        return next(true);
    }

    /**
     * Like {@link #next}, but returns {@code null} instead of searching for the next valid record.
     * Use it at an untrusted position, from which the search could take quadratic time.
     */
    public byte @Nullable [] nextIfValid() throws IOException {
        return next(false);
    }

    /**
     * Returns the unverified length of the next record without reading it, or 0 if it is unknown.
     */
    public int peekLength() throws IOException {
        seek(journal.start());
        if (position >= journal.end() || position < openSegment() || !fill(Journal.HEADER_BYTES)) {
            return 0;
        }
        int length = ByteArrayAccess.getInt(buffer, offset + 4);
        return length > 0 && length <= journal.end() - position ? length : 0;
    }

    /** Returns the unverified first eight bytes of the next record, or 0 if there are none. */
    public long peekLong() throws IOException {
        return peekLength() >= Long.BYTES && fill(Journal.HEADER_BYTES + Long.BYTES)
                ? ByteBuffer.wrap(buffer).getLong(offset + Journal.HEADER_BYTES)
                : 0;
    }

    private byte @Nullable [] next(boolean skipsCorruptBytes) throws IOException {
        while (true) {
            seek(journal.start());
            if (position >= journal.end()) {
                return null;
            }
            long start = openSegment();
            if (position < start) {
                continue; // earlier segments were deleted concurrently
            }
            long end = journal.segmentEnd(start);
            Range hole = journal.holeAfter(position);
            boolean isInHole = hole != null && hole.start() <= position;
            int length = isInHole ? 0 : validRecordLength(end);
            if (length == 0 && !isInHole) {
                close(); // the buffer or the file may predate a repair
                if (openSegment() != start) {
                    continue;
                }
                length = validRecordLength(end);
            }
            if (length > 0) {
                int from = offset + Journal.HEADER_BYTES;
                byte[] record = Arrays.copyOfRange(buffer, from, from + length);
                skipTo(position + Journal.HEADER_BYTES + length);
                if (offset == limit && (buffer.length > bufferBytes || position >= journal.end())) {
                    buffer = EMPTY;
                    offset = 0;
                    limit = 0;
                }
                return record;
            }
            if (!skipsCorruptBytes) {
                return null;
            }
            if (hole != null && isInHole) {
                skipTo(hole.end());
            } else {
                skipDamage(hole == null ? end : Math.min(end, hole.start()));
            }
        }
    }

    /** Moves to the next valid record before a position, or else to that position. */
    private void skipDamage(long end) throws IOException {
        long from = position;
        while (position < end && validRecordLength(end) == 0) {
            // Without a complete header, the segment ends here or its file is truncated.
            skipTo(fill(Journal.HEADER_BYTES) ? position + 1 : end);
        }
        if (marksDamage) {
            journal.markDamaged(from, position);
        }
    }

    /**
     * Returns the length of the record at the current position, or 0 if no valid record starts
     * there.
     */
    private int validRecordLength(long end) throws IOException {
        if (position + Journal.HEADER_BYTES > end || !fill(Journal.HEADER_BYTES)) {
            return 0;
        }
        int length = ByteArrayAccess.getInt(buffer, offset + 4);
        if (length <= 0
                || length > Journal.MAX_RECORD_BYTES
                || ByteArrayAccess.getInt(buffer, offset + 8) != (int) position
                || position + Journal.HEADER_BYTES + length > end
                || !fill(Journal.HEADER_BYTES + length)) {
            return 0;
        }
        checksum.reset();
        checksum.update(buffer, offset + 4, Journal.HEADER_BYTES - 4 + length);
        return (int) checksum.getValue() == ByteArrayAccess.getInt(buffer, offset) ? length : 0;
    }

    /**
     * Opens the segment that contains the current position if necessary, and returns its start
     * position.
     */
    private long openSegment() throws IOException {
        Map.Entry<Long, Path> file = journal.segmentAt(position);
        if (channel == null || segmentStart != file.getKey()) {
            close();
            try {
                channel = FileChannel.open(file.getValue(), StandardOpenOption.READ);
            } catch (NoSuchFileException e) {
                channel = null; // reads like an empty file
            }
            segmentStart = file.getKey();
            offset = 0;
            limit = 0;
        }
        return segmentStart;
    }

    private void skipTo(long next) {
        long distance = next - position;
        if (distance > limit - offset) {
            offset = 0;
            limit = 0;
        } else {
            offset += (int) distance;
        }
        position = next;
    }

    /** Fills the buffer and returns whether it holds at least {@code count} unread bytes. */
    private boolean fill(int count) throws IOException {
        if (limit - offset >= count) {
            return true;
        }
        if (offset > 0) {
            System.arraycopy(buffer, offset, buffer, 0, limit - offset);
            limit -= offset;
            offset = 0;
        }
        int size = Math.max(count, Math.clamp(journal.end() - position, 0, bufferBytes));
        if (size > buffer.length || buffer.length > Math.max(size, bufferBytes)) {
            buffer = Arrays.copyOf(buffer, size);
        }
        while (limit < count) {
            int read = read(ByteBuffer.wrap(buffer, limit, buffer.length - limit));
            if (read <= 0) {
                return false;
            }
            limit += read;
        }
        return true;
    }

    /** Reads committed bytes only, because later bytes may still change. */
    private int read(ByteBuffer target) throws IOException {
        long from = position + limit;
        long available = journal.segmentEnd(segmentStart) - from;
        if (channel == null || available <= 0) {
            return -1;
        }
        target.limit((int) Math.min(target.limit(), target.position() + available));
        return journal.read(segmentStart, channel, target, from - segmentStart);
    }

    @Override
    public void close() throws IOException {
        if (channel != null) {
            channel.close();
            channel = null;
        }
    }
}
