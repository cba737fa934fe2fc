package io.patchbay.eventlog;

import io.patchbay.eventlog.Position.Mark;
import io.patchbay.journal.JournalRecord;
import io.patchbay.support.disk.Range;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.util.NavigableMap;

/**
 * Reads the streams of one origin from a mark, and decides whether events are missing. The mark
 * passes events only if they are returned, or known not to have the key. Confined to the thread of
 * the logs.
 */
final class OriginCursor implements AutoCloseable {
    private final LogStorage storage;
    private final long origin;
    private final int key;
    private final long expectedBytes;
    private Mark mark;
    private long loadedBytes;
    private LogStream.@Nullable Reader reader;
    private TopicIndex.@Nullable Lookup lookup;
    private @Nullable LogEntry head;
    private boolean isAtHole;

    /** The first mark after the gap at which the cursor stands, or {@code null}. */
    private @Nullable Mark afterGap;

    /**
     * Creates a cursor, which reads nothing before {@link #load}.
     *
     * @param key the {@linkplain TopicKeys key} of the wanted events; others may be returned too
     * @param expectedBytes about how much will be read
     */
    OriginCursor(LogStorage storage, long origin, Mark mark, int key, long expectedBytes) {
        this.key = key;
        this.storage = storage;
        this.origin = origin;
        this.mark = mark;
        this.expectedBytes =
                key == TopicKeys.ANY
                        ? expectedBytes
                        : Math.min(expectedBytes, LogStream.PEEK_BYTES);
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

    /** Returns whether the gap is one that another node could fill. */
    boolean isAtHole() {
        return isAtHole;
    }

    /** Moves past the head. */
    void advance(LogEntry consumed) throws IOException {
        mark = new Mark(mark.epoch(), consumed.end());
        load();
    }

    /** Moves to the next event or to the end, across gaps. */
    void skipGaps(boolean includesHoles) throws IOException {
        while (afterGap != null && (includesHoles || !isAtHole)) {
            mark = afterGap;
            close();
            load();
        }
    }

    /** Finds what is at the mark, moving on to later epochs that continue it. */
    void load() throws IOException {
        head = null;
        afterGap = null;
        isAtHole = false;
        NavigableMap<Long, LogStream> streams = storage.streamsOf(origin);
        LogStream stream = streams.get(mark.epoch());
        while (stream == null || skipOtherTopics(stream) >= stream.end()) {
            var next = streams.higherEntry(mark.epoch());
            if (next == null) {
                checkEnd();
                return;
            }
            if (!isContinuedBy(next.getValue().id(), stream)) {
                afterGap = new Mark(next.getKey(), next.getValue().start());
                return;
            }
            close();
            stream = next.getValue();
            mark = new Mark(stream.id().epoch(), stream.id().base());
        }
        readHead(stream);
    }

    /** Advances the mark within a stream, but not into a hole, and returns its offset. */
    private long skipOtherTopics(LogStream stream) {
        long offset = mark.offset();
        if (key == TopicKeys.ANY
                || (offset < stream.start()
                        && !hasMissedNothing(stream.id(), offset, stream.start()))) {
            return offset;
        }
        offset = Math.max(offset, stream.start());
        if (lookup == null) {
            lookup = stream.lookUp(key);
        }
        Range hole = stream.holeAfter(offset);
        long limit = hole == null ? stream.end() : hole.start();
        mark =
                new Mark(
                        mark.epoch(),
                        offset < limit ? Math.min(limit, lookup.next(offset)) : offset);
        return mark.offset();
    }

    /**
     * Returns whether there was no wanted event between two evicted offsets of a stream's lineage.
     */
    private boolean hasMissedNothing(StreamId stream, long from, long to) {
        return from == to
                || (from < to
                        && storage.evictedTopicsOf(origin)
                                .excludes(key, stream.lineage(), from, to));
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

    /** Returns whether there was no wanted event between the mark and the next stream. */
    private boolean isContinuedBy(StreamId next, @Nullable LogStream current) {
        if (next.lineage() <= mark.epoch()) {
            return hasMissedNothing(next, mark.offset(), next.base());
        }
        // An empty disk may follow an orderly stop.
        boolean hasAllEarlierEvents =
                mark.equals(Mark.NONE)
                        || (current != null
                                && current.isSealed()
                                && mark.offset() == current.end());
        return hasAllEarlierEvents && hasMissedNothing(next, StreamId.BASE_OF_NEW_LOG, next.base());
    }

    private void readHead(LogStream stream) throws IOException {
        if (mark.offset() < stream.start()) {
            afterGap = new Mark(mark.epoch(), stream.start());
            return;
        }
        if (reader == null) {
            reader = stream.read(mark.offset(), expectedBytes);
        }
        JournalRecord record = reader.recordAt(mark.offset());
        LogEntry entry = record == null ? null : stream.decode(record);
        if (entry != null) {
            head = entry;
            loadedBytes += entry.size();
            if (entry.size() > LogStream.READ_BYTES) {
                close(); // releases the buffer, which has grown to the size of the event
            }
        } else {
            if (stream.holeAt(mark.offset()) == null) {
                loadedBytes += LogStream.MAX_SEGMENT_BYTES; // the scan, or a forged header
            }
            afterGap = new Mark(mark.epoch(), stream.resumeAfter(mark.offset()));
            isAtHole = stream.holeAt(mark.offset()) != null;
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
        lookup = null;
        if (reader != null) {
            reader.close();
            reader = null;
        }
    }
}
