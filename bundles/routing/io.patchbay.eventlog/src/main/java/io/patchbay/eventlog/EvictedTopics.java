package io.patchbay.eventlog;

import io.patchbay.support.crypto.Hashes;
import io.patchbay.support.memory.MemoryPolicy;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.concurrent.ThreadLocalRandom;

/**
 * Where the last evicted event of each {@linkplain TopicKeys key} of one origin has ended. It
 * proves that a reader whose position was evicted has missed nothing. Without that proof, the
 * reader gets a gap, so the table may forget its oldest keys or be lost. Confined to the thread of
 * the logs.
 */
final class EvictedTopics implements IndexMemory.Index, AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(EvictedTopics.class);
    private static final int HEADER_BYTES = Integer.BYTES + 3 * Long.BYTES;
    private static final int ENTRY_BYTES = Integer.BYTES + Long.BYTES;
    private static final int MIN_SLOTS = 16;
    private static final long SAVE_INTERVAL_NANOS = Duration.ofSeconds(1).toNanos();

    private final Path file;
    private final IndexMemory memory;

    /** Random, because publishers choose the keys and could otherwise crowd them into few slots. */
    private final long multiplier = ThreadLocalRandom.current().nextLong() | 1;

    /** A hash table with linear probing. A boxed map would hold a quarter of the keys. */
    private int[] keys = {};

    private long[] ends = {};
    private int size;

    /** The table knows all events of this lineage from {@link #start} to {@link #end}. */
    private long lineage;

    private long start;
    private long end;
    private boolean needsSave;
    private long savedAtNanos;

    EvictedTopics(Path file, IndexMemory memory, long nowNanos) {
        this.file = file;
        this.memory = memory;
        this.savedAtNanos = nowNanos - SAVE_INTERVAL_NANOS;
        try (InputStream in = Files.newInputStream(file)) {
            replaceIfNewer(in.readNBytes(MemoryPolicy.HISTORY_INDEX.intBytes()));
            needsSave = false;
        } catch (IOException e) {
            LOG.trace("Starting without {}", file, e);
        }
    }

    /** Returns whether no event between two evicted offsets of a lineage had the key. */
    boolean excludes(int key, long ofLineage, long from, long to) {
        return key != TopicKeys.ANY
                && ofLineage == lineage
                && start <= from
                && to <= end
                && (size == 0 || ends[slotOf(key)] <= from);
    }

    /** Adds an evicted event. */
    void add(int[] eventKeys, long ofLineage, long offset, long eventEnd) {
        if (eventKeys.length == 0 || !isBefore(ofLineage, eventEnd)) {
            return;
        }
        if (ofLineage != lineage || offset != end) {
            restart(ofLineage, offset);
        }
        for (int key : eventKeys) {
            put(key, eventEnd);
        }
        end = eventEnd;
    }

    private boolean isBefore(long otherLineage, long offset) {
        return lineage < otherLineage || (lineage == otherLineage && end < offset);
    }

    private void restart(long newLineage, long offset) {
        lineage = newLineage;
        start = offset;
        allocate(0);
    }

    private void allocate(int slots) {
        keys = new int[slots];
        ends = new long[slots];
        size = 0;
        memory.setSize(this, (long) slots * ENTRY_BYTES);
    }

    private int slotOf(int key) {
        int mask = keys.length - 1;
        int slot = (int) ((key * multiplier) >>> Integer.SIZE) & mask;
        while (keys[slot] != key && keys[slot] != TopicKeys.ANY) {
            slot = (slot + 1) & mask;
        }
        return slot;
    }

    private void put(int key, long eventEnd) {
        if (size >= keys.length / 4 * 3) {
            rehash(Math.max(MIN_SLOTS, 2 * keys.length));
        }
        int slot = slotOf(key);
        size += keys[slot] == key ? 0 : 1;
        keys[slot] = key;
        ends[slot] = eventEnd;
    }

    private void rehash(int slots) {
        int[] oldKeys = keys;
        long[] oldEnds = ends;
        allocate(slots);
        for (int i = 0; i < oldKeys.length; i++) {
            if (oldEnds[i] > start) {
                put(oldKeys[i], oldEnds[i]);
            }
        }
    }

    /** Halves the table, and keeps the newest keys that fill half of it. */
    @Override
    public void shrink() {
        int slots = keys.length > MIN_SLOTS ? keys.length / 2 : 0;
        long[] sorted = ends.clone();
        Arrays.sort(sorted);
        start = Math.max(start, sorted[sorted.length - 1 - slots / 2]);
        rehash(slots);
    }

    int encodedBytes() {
        return HEADER_BYTES + size * ENTRY_BYTES;
    }

    /** Returns the form for the file, and for nodes that have never had the events. */
    byte[] encode() {
        var bytes = ByteBuffer.allocate(encodedBytes());
        bytes.putInt(0).putLong(lineage).putLong(start).putLong(end);
        for (int i = 0; i < keys.length; i++) {
            if (keys[i] != TopicKeys.ANY) {
                bytes.putInt(keys[i]).putLong(ends[i]);
            }
        }
        return bytes.putInt(0, checksum(bytes.array())).array();
    }

    private static int checksum(byte[] encoded) {
        return Hashes.crc32c(encoded, Integer.BYTES, encoded.length - Integer.BYTES);
    }

    /** Adopts an encoded table, unless it is corrupt or ends before this one. */
    void replaceIfNewer(byte[] encoded) {
        var bytes = ByteBuffer.wrap(encoded);
        if (encoded.length < HEADER_BYTES || bytes.getInt() != checksum(encoded)) {
            return;
        }
        long newLineage = bytes.getLong();
        long newStart = bytes.getLong();
        long newEnd = bytes.getLong();
        if (isBefore(newLineage, newEnd)) {
            restart(newLineage, newStart);
            while (bytes.remaining() >= ENTRY_BYTES) {
                put(bytes.getInt(), bytes.getLong());
            }
            end = newEnd;
            needsSave = true;
            memory.enforceLimit();
        }
    }

    /** Requests a save, because the next start can no longer evict the same events again. */
    void onEventsDeleted() {
        needsSave = end > 0;
    }

    void saveIfDue(long nowNanos) {
        if (needsSave && nowNanos - savedAtNanos >= SAVE_INTERVAL_NANOS) {
            savedAtNanos = nowNanos;
            save();
        }
    }

    private void save() {
        try {
            Files.write(file, encode());
            needsSave = false;
        } catch (IOException e) {
            LOG.debug("Failed to write {}", file, e);
        }
    }

    @Override
    public void close() {
        if (needsSave) {
            save();
        }
        needsSave = false;
        restart(lineage, end);
    }
}
