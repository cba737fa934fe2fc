package io.patchbay.eventlog;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.nio.LongBuffer;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.NavigableMap;
import java.util.TreeMap;

/**
 * Finds the events of a stream by {@linkplain TopicKeys key}. The newest entries are in memory, and
 * older ones in sorted files. It is built from the journal after every start, and a reader scans
 * whatever it does not cover. Confined to the thread of the logs.
 *
 * <p>An entry has the key in its upper half, and the distance from the start of its run in the
 * lower half.
 */
final class TopicIndex implements IndexMemory.Index, AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(TopicIndex.class);
    private static final String SUFFIX = ".index";

    /** Bounds the time to scan and to sort the buffer. */
    private static final int MAX_BUFFERED_ENTRIES = 1 << 18;

    /**
     * The approximate distance between the events that are also indexed under {@link
     * TopicKeys#ANY}. Records cannot be read backward, so a search for the latest events starts at
     * one of these.
     */
    static final int CHECKPOINT_BYTES = 16 << 10;

    private final Path directory;
    private final IndexMemory memory;

    /** The runs before the buffer, by their end. */
    private final NavigableMap<Long, Run> runs = new TreeMap<>();

    /** The entries from {@link #bufferStart} to {@link #end}, in the order of their offsets. */
    private long[] buffer = {};

    private int size;
    private long bufferStart;
    private long end;

    /** The entries of a range of offsets. The file is {@code null} if it could not be written. */
    private record Run(long start, long end, @Nullable IndexFile file) {}

    TopicIndex(Path directory, IndexMemory memory) throws IOException {
        this.directory = directory;
        this.memory = memory;
        try (DirectoryStream<Path> files = Files.newDirectoryStream(directory, "*" + SUFFIX)) {
            files.forEach(TopicIndex::delete);
        }
    }

    /** Returns the offset before which all readable events are indexed. */
    long end() {
        return end;
    }

    /** Adds the next readable event. */
    void add(int[] keys, long offset, long eventEnd) {
        if (size + keys.length >= MAX_BUFFERED_ENTRIES
                || eventEnd - bufferStart >= Integer.MAX_VALUE) {
            end = offset;
            shrink();
        }
        for (int key : keys) {
            addEntry(key, offset);
        }
        if (offset / CHECKPOINT_BYTES != eventEnd / CHECKPOINT_BYTES) {
            addEntry(TopicKeys.ANY, offset);
        }
        end = eventEnd;
    }

    private void addEntry(int key, long offset) {
        if (size == buffer.length) {
            resize(Math.max(16, 2 * size));
        }
        buffer[size++] = entry(key, offset - bufferStart);
    }

    private static long entry(int key, long distance) {
        return (long) key << Integer.SIZE | Math.clamp(distance, 0, Integer.MAX_VALUE);
    }

    private static int keyOf(long entry) {
        return (int) (entry >>> Integer.SIZE);
    }

    private void resize(int capacity) {
        buffer = Arrays.copyOf(buffer, capacity);
        memory.setSize(this, (long) capacity * Long.BYTES);
    }

    /** States that there is no further readable event before an offset. */
    void skipTo(long offset) {
        end = Math.max(end, offset);
    }

    /** Moves the buffer to a file. */
    @Override
    public void shrink() {
        if (size > 0) {
            runs.put(end, new Run(bufferStart, end, writeBuffer()));
        }
        bufferStart = end;
        size = 0;
        resize(0);
    }

    private @Nullable IndexFile writeBuffer() {
        Path path = directory.resolve(Keys.hex(bufferStart) + SUFFIX);
        Arrays.sort(buffer, 0, size);
        try {
            return IndexFile.write(path, buffer, size);
        } catch (IOException e) {
            LOG.warn("Failed to write {}: {}; readers scan its events", path, e.toString());
            delete(path);
            return null;
        }
    }

    /** Forgets the evicted events. */
    void deleteBefore(long offset) {
        skipTo(offset);
        while (!runs.isEmpty() && runs.firstKey() <= offset) {
            delete(runs.pollFirstEntry().getValue());
        }
        int evicted = countBefore(offset);
        if (evicted > size / 2) {
            size -= evicted;
            System.arraycopy(buffer, evicted, buffer, 0, size);
        }
    }

    /** Moves the end back to an offset or before it, so that those events are indexed again. */
    void truncate(long offset) {
        end = Math.min(end, offset);
        while (!runs.isEmpty() && runs.lastKey() > offset) {
            Run last = runs.pollLastEntry().getValue();
            end = Math.min(end, last.start);
            delete(last);
        }
        size = countBefore(end);
        bufferStart = Math.min(bufferStart, end);
    }

    /** Returns the number of buffered entries before an offset. */
    private int countBefore(long offset) {
        int low = 0;
        int high = size;
        while (low < high) {
            int middle = (low + high) >>> 1;
            if (bufferStart + (int) buffer[middle] < offset) {
                low = middle + 1;
            } else {
                high = middle;
            }
        }
        return low;
    }

    private static void delete(Run run) {
        if (run.file != null) {
            delete(run.file.path());
        }
    }

    private static void delete(Path file) {
        try {
            Files.deleteIfExists(file);
        } catch (IOException e) {
            LOG.warn("Failed to delete {}: {}", file, e.toString());
        }
    }

    @Override
    public void close() {
        truncate(0);
        resize(0);
    }

    /** Starts a search, which is valid until the stream changes. */
    Lookup lookUp(int key) {
        return new Lookup(key);
    }

    /** Finds the events with one key, at ascending offsets. */
    final class Lookup {
        private final int key;
        private LongBuffer page = LongBuffer.allocate(0);
        private long pageRunEnd;

        private Lookup(int key) {
            this.key = key;
        }

        /** Returns the first offset from a given one on at which an event may have the key. */
        long next(long from) {
            long offset = from;
            for (var run = runs.higherEntry(offset); run != null; run = runs.higherEntry(offset)) {
                offset = nextIn(run.getValue(), offset);
                if (offset < run.getKey()) {
                    return offset;
                }
            }
            for (int i = countBefore(offset); i < size; i++) {
                if (keyOf(buffer[i]) == key) {
                    return bufferStart + (int) buffer[i];
                }
            }
            return Math.max(offset, end);
        }

        private long nextIn(Run run, long offset) {
            if (run.file == null) {
                return offset;
            }
            long wanted = entry(key, offset - run.start);
            if (pageRunEnd != run.end || !IndexFile.skipLess(page, wanted).hasRemaining()) {
                try {
                    page = run.file.seek(wanted);
                    pageRunEnd = run.end;
                } catch (IOException e) {
                    LOG.warn("Failed to read a topic index: {}; rebuilding it", e.toString());
                    truncate(run.start);
                    return offset;
                }
            }
            long found = page.get(page.position());
            return found != Long.MAX_VALUE && keyOf(found) == key
                    ? run.start + (int) found
                    : run.end;
        }
    }
}
