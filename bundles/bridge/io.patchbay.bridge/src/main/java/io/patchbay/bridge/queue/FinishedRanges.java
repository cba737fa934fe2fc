package io.patchbay.bridge.queue;

import io.patchbay.journal.Journal;
import io.patchbay.journal.JournalReader;
import io.patchbay.support.crypto.Hashes;
import io.patchbay.support.disk.PrivateFiles;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.NavigableMap;
import java.util.TreeMap;

/**
 * The acknowledged events that remain in a journal because an older event is unfinished. They are
 * saved on close, so that they are not sent again. Not thread-safe.
 *
 * <p>The file holds the journal ID, the ranges and a CRC32C. A journal that has lost its end reuses
 * positions, so a saved range is restored only if it still holds the same records. A damaged, stale
 * or missing file can therefore cause only duplicates.
 */
final class FinishedRanges {
    private static final Logger LOG = LoggerFactory.getLogger(FinishedRanges.class);

    /** Limits the file. Ranges are separated by unfinished events, of which far fewer are read. */
    private static final int MAX_SAVED_RANGES = 65_536;

    private static final int RANGE_BYTES = 4 * Long.BYTES;
    private static final int OVERHEAD_BYTES = Long.BYTES + Integer.BYTES;

    private final Path file;
    private final NavigableMap<Long, EventRange> byStart = new TreeMap<>();

    /**
     * Consecutive events.
     *
     * @param checksum the sum of the checksums of their records
     */
    record EventRange(long start, long end, long events, long checksum) {
        /** Returns the range of the record that ends at a position. */
        static EventRange of(byte[] record, long end) {
            long start = end - record.length - Journal.HEADER_BYTES;
            return new EventRange(start, end, 1, Hashes.crc32c(record, 0, record.length));
        }

        EventRange followedBy(EventRange next) {
            return new EventRange(start, next.end, events + next.events, checksum + next.checksum);
        }
    }

    FinishedRanges(Path journalDirectory) {
        this.file = journalDirectory.resolveSibling(journalDirectory.getFileName() + ".finished");
    }

    /** Adds events that were unfinished, and merges adjacent ranges. */
    void add(EventRange range) {
        EventRange before = containing(range.start - 1);
        EventRange after = byStart.remove(range.end);
        EventRange merged = before == null ? range : before.followedBy(range);
        byStart.put(merged.start, after == null ? merged : merged.followedBy(after));
    }

    @Nullable EventRange containing(long position) {
        var floor = byStart.floorEntry(position);
        return floor != null && position < floor.getValue().end ? floor.getValue() : null;
    }

    void removeBefore(long position) {
        byStart.headMap(position).clear();
    }

    /**
     * Restores the saved ranges that match the journal. Keeps the file, which is still true after a
     * crash.
     *
     * @return the number of finished events
     */
    long restore(Journal journal, long journalId) throws IOException {
        ByteBuffer saved = readRanges(journalId);
        if (saved == null) {
            return 0;
        }
        long events = 0;
        try (var reader = new JournalReader(journal, journal.start())) {
            while (saved.remaining() >= RANGE_BYTES) {
                var range =
                        new EventRange(
                                saved.getLong(), saved.getLong(), saved.getLong(), saved.getLong());
                if (matches(range, reader)) {
                    add(range);
                    events += range.events;
                }
            }
        }
        return events;
    }

    private static boolean matches(EventRange range, JournalReader reader) throws IOException {
        reader.seek(range.start);
        var found = new EventRange(reader.position(), reader.position(), 0, 0);
        while (found.end < range.end) {
            byte[] record = reader.nextIfValid();
            if (record == null) {
                return false;
            }
            found = found.followedBy(EventRange.of(record, reader.position()));
        }
        return found.equals(range);
    }

    private @Nullable ByteBuffer readRanges(long journalId) {
        try (var in = Files.newInputStream(file)) {
            var bytes =
                    ByteBuffer.wrap(in.readNBytes(OVERHEAD_BYTES + MAX_SAVED_RANGES * RANGE_BYTES));
            int length = bytes.limit() - Integer.BYTES;
            if (length < Long.BYTES
                    || bytes.getInt(length) != Hashes.crc32c(bytes.array(), 0, length)
                    || bytes.getLong() != journalId) {
                throw new IOException("it is corrupt or belongs to another queue");
            }
            return bytes.limit(length);
        } catch (NoSuchFileException e) {
            return null;
        } catch (IOException e) {
            LOG.warn("Ignoring {}: {}; finished events may be sent again", file, e.toString());
            return null;
        }
    }

    /** Replaces the file. Only logs a failure, because a full disk must not prevent closing. */
    void save(long journalId) {
        try {
            if (byStart.isEmpty()) {
                Files.deleteIfExists(file);
            } else {
                PrivateFiles.writeAtomically(file, encode(journalId));
            }
        } catch (IOException e) {
            LOG.warn("Failed to write {}; finished events may be sent again", file, e);
        }
    }

    private byte[] encode(long journalId) {
        var ranges = byStart.values().stream().limit(MAX_SAVED_RANGES).toList();
        var bytes = ByteBuffer.allocate(OVERHEAD_BYTES + ranges.size() * RANGE_BYTES);
        bytes.putLong(journalId);
        for (EventRange range : ranges) {
            bytes.putLong(range.start).putLong(range.end);
            bytes.putLong(range.events).putLong(range.checksum);
        }
        return bytes.putInt(Hashes.crc32c(bytes.array(), 0, bytes.position())).array();
    }
}
