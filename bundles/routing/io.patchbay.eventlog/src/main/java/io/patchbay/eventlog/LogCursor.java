package io.patchbay.eventlog;

import io.patchbay.eventlog.Position.Mark;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * Reads a log from a position, merging its origins in {@link LogEntry#ORDER}. It must be closed
 * before the log changes. Confined to the thread of the logs.
 */
final class LogCursor implements AutoCloseable {
    private final long log;
    private final List<OriginCursor> origins = new ArrayList<>();

    /** Whether the position belongs to a deleted log, or names a node that has left no events. */
    private boolean isForeign;

    /**
     * @param key the {@linkplain TopicKeys key} of the wanted events; others may be returned too
     * @param expectedBytes about how much will be read
     */
    LogCursor(LogStorage storage, Nodes nodes, Position position, int key, long expectedBytes)
            throws IOException {
        log = storage.key();
        isForeign = position.log() != log;
        Map<Long, Mark> marks = isForeign ? Map.of() : position.marks();
        for (long origin : storage.origins()) {
            Mark mark = marks.getOrDefault(origin, Mark.NONE);
            origins.add(new OriginCursor(storage, origin, mark, key, expectedBytes));
        }
        marks.forEach(
                (origin, mark) -> {
                    if (storage.origins().contains(origin)) {
                        return;
                    }
                    if (nodes.members().contains(origin)) {
                        origins.add(new OriginCursor(storage, origin, mark, key, expectedBytes));
                    } else {
                        isForeign = true;
                    }
                });
        try {
            for (OriginCursor origin : origins) {
                origin.load();
            }
        } catch (IOException e) {
            close();
            throw e;
        }
    }

    /** Returns whether events after the position are lost. */
    boolean isAtGap() {
        for (OriginCursor origin : origins) {
            if (origin.isAtGap()) {
                return true;
            }
        }
        return isForeign;
    }

    /** Returns whether another node could fill the gap. */
    boolean isAtHole() {
        return origins.stream().anyMatch(OriginCursor::isAtHole);
    }

    /** Moves to the oldest position after the gap. */
    void skipGaps(boolean includesHoles) throws IOException {
        isForeign = false;
        for (OriginCursor origin : origins) {
            origin.skipGaps(includesHoles);
        }
    }

    /** Returns the next event without consuming it, or {@code null} at a gap or at the end. */
    @Nullable LogEntry peek() {
        LogEntry oldest = null;
        for (OriginCursor origin : origins) {
            LogEntry head = origin.head();
            if (head != null && (oldest == null || LogEntry.ORDER.compare(head, oldest) < 0)) {
                oldest = head;
            }
        }
        return isAtGap() ? null : oldest;
    }

    /** Consumes the next event, or returns {@code null} at a gap or at the end. */
    @Nullable LogEntry next() throws IOException {
        LogEntry next = peek();
        for (OriginCursor origin : origins) {
            if (next != null && origin.origin() == next.stream().origin()) {
                origin.advance(next);
            }
        }
        return next;
    }

    Position position() {
        var marks = new TreeMap<Long, Mark>();
        origins.forEach(origin -> marks.put(origin.origin(), origin.mark()));
        return new Position(log, marks);
    }

    /** Returns the size of all events that this cursor has read, consumed or not. */
    long loadedBytes() {
        return origins.stream().mapToLong(OriginCursor::loadedBytes).sum();
    }

    /** Returns the number of retained events after the position. Requires {@link #skipGaps}. */
    long remaining() {
        return origins.stream().mapToLong(OriginCursor::remaining).sum();
    }

    @Override
    public void close() throws IOException {
        for (OriginCursor origin : origins) {
            origin.close();
        }
    }
}
