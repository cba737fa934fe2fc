package io.patchbay.eventlog;

import io.patchbay.eventlog.Position.Mark;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.util.NavigableMap;

/**
 * Reads the streams of one origin from a mark, and decides whether events are missing. An event is
 * returned only if it begins exactly at the mark. Confined to the thread of the logs.
 */
final class OriginCursor implements AutoCloseable {
    private final LogStorage storage;
    private final long origin;
    private final long expectedBytes;
    private Mark mark;
    private long loadedBytes;
    private LogStream.@Nullable Reader reader;
    private @Nullable LogEntry head;

    /** The first mark after the gap at which the cursor stands, or {@code null}. */
    private @Nullable Mark afterGap;

    /**
     * Creates a cursor, which reads nothing before {@link #load}.
     *
     * @param expectedBytes about how much will be read
     */
    OriginCursor(LogStorage storage, long origin, Mark mark, long expectedBytes) {
        this.storage = storage;
        this.origin = origin;
        this.mark = mark;
        this.expectedBytes = expectedBytes;
    }

    long origin() {
        return origin;
    }

    Mark mark() {
        return mark;
    }

    /** Returns the number of bytes that this cursor has read, or an upper bound. */
    long loadedBytes() {
        return loadedBytes;
    }

    /** Returns the event at the mark, or {@code null} at a gap or at the end. */
    @Nullable LogEntry head() {
        return head;
    }

    boolean isAtGap() {
        return afterGap != null;
    }

    /** Moves past the head. */
    void advance(LogEntry consumed) throws IOException {
        mark = new Mark(mark.epoch(), consumed.end());
        load();
    }

    /** Moves to the next event or to the end, across any gaps. */
    void skipGaps() throws IOException {
        while (afterGap != null) {
            mark = afterGap;
            close();
            load();
        }
    }

    /** Finds what is at the mark, moving on to later epochs that continue it. */
    void load() throws IOException {
        head = null;
        afterGap = null;
        NavigableMap<Long, LogStream> streams = storage.streamsOf(origin);
        LogStream stream = streams.get(mark.epoch());
        while (stream == null || mark.offset() >= stream.end()) {
            var next = streams.higherEntry(mark.epoch());
            if (next == null) {
                checkEnd();
                return;
            }
            if (!isContinuedBy(next.getValue().id())) {
                afterGap = new Mark(next.getKey(), next.getValue().start());
                return;
            }
            close();
            stream = next.getValue();
            mark = new Mark(stream.id().epoch(), stream.id().base());
        }
        readHead(stream);
    }

    /**
     * A mark may be ahead of this node's copy of another origin, whose events will arrive. It
     * cannot be ahead of this node's own events, unless the disk has lost them.
     */
    private void checkEnd() {
        LogStream own = storage.own();
        var end = new Mark(own.id().epoch(), own.end());
        if (origin == own.id().origin() && !mark.equals(end)) {
            afterGap = new Mark(end.epoch(), own.start());
        }
    }

    /** Returns whether there was no event between the mark and the next stream. */
    private boolean isContinuedBy(StreamId next) {
        if (mark.equals(Mark.NONE)) {
            return next.base() == StreamId.BASE_OF_NEW_LOG;
        }
        return next.lineage() <= mark.epoch() && next.base() == mark.offset();
    }

    private void readHead(LogStream stream) throws IOException {
        if (mark.offset() < stream.start()) {
            afterGap = new Mark(mark.epoch(), stream.start());
            return;
        }
        if (reader == null) {
            reader = stream.read(mark.offset(), expectedBytes);
        }
        LogEntry entry = reader.nextIfValid();
        if (entry != null && entry.offset() == mark.offset()) {
            head = entry;
            loadedBytes += entry.size();
            if (entry.size() > LogStream.READ_BYTES) {
                close(); // releases the buffer, which has grown to the size of the event
            }
        } else {
            long nextSegment =
                    stream.segmentStarts().stream()
                            .filter(start -> start > mark.offset())
                            .findFirst()
                            .orElse(stream.end());
            afterGap = new Mark(mark.epoch(), nextSegment);
            loadedBytes += nextSegment - mark.offset(); // a forged header can claim that much
            close();
        }
    }

    /** Returns the number of retained events after the mark. The cursor must not be at a gap. */
    long remaining() {
        if (head == null) {
            return 0;
        }
        long count = 0;
        for (LogStream stream : storage.streamsOf(origin).tailMap(mark.epoch(), true).values()) {
            count +=
                    stream.id().equals(head.stream())
                            ? stream.nextIndex() - head.index()
                            : stream.count();
        }
        return count;
    }

    @Override
    public void close() throws IOException {
        if (reader != null) {
            reader.close();
            reader = null;
        }
    }
}
