package io.patchbay.eventlog;

import io.patchbay.wamp.WampError;
import io.patchbay.wamp.format.ByteSink;

import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * What a reader has consumed of one log: an epoch and an offset for each origin node. It includes
 * the earlier epochs of that node, and nothing of a node that it does not name. Immutable.
 *
 * @param log the key of the log
 * @param marks the marks by origin
 */
record Position(long log, SortedMap<Long, Mark> marks) {
    private static final int VERSION = 1;

    /** An offset in the stream of an epoch. */
    record Mark(long epoch, long offset) {
        /** The mark before the first epoch. */
        static final Mark NONE = new Mark(0, 0);

        /**
         * The mark of a member that may not have had the rule when the position was issued. No
         * stream continues it, because the member may have accepted events without recording them.
         */
        static final Mark NOT_RECORDING = new Mark(0, 1);

        boolean isAfter(Mark other) {
            return epoch == other.epoch ? offset > other.offset : epoch > other.epoch;
        }
    }

    /** Returns the position before all events of a log. */
    static Position startOf(long log) {
        return new Position(log, new TreeMap<>());
    }

    /**
     * Parses a client's position.
     *
     * @throws WampException if the text is not a position
     */
    static Position parse(String text) {
        return parse("after", text);
    }

    /** Like {@link #parse(String)}, for the argument with the given name. */
    static Position parse(String keyword, String text) {
        try {
            var buffer = ByteBuffer.wrap(Base64.getUrlDecoder().decode(text));
            if (buffer.get() == VERSION) {
                Position position = startOf(buffer.getLong());
                for (long count = readNumber(buffer); count > 0; count--) {
                    position.marks.put(
                            buffer.getLong(), new Mark(readNumber(buffer), readNumber(buffer)));
                }
                if (!buffer.hasRemaining()) {
                    return position;
                }
            }
        } catch (IllegalArgumentException | BufferUnderflowException e) {
            // reported below
        }
        throw Errors.of(
                WampError.INVALID_ARGUMENT,
                "argument '" + keyword + "' is not the position of an earlier result");
    }

    /** Returns the form for clients, in URL-safe Base64. */
    String format() {
        var sink = new ByteSink();
        sink.put(VERSION, log);
        writeNumber(sink, marks.size());
        marks.forEach(
                (origin, mark) -> {
                    sink.putLong(origin);
                    writeNumber(sink, mark.epoch);
                    writeNumber(sink, mark.offset);
                });
        byte[] bytes = Arrays.copyOf(sink.array(), sink.length());
        return Base64.getUrlEncoder().withoutPadding().encodeToString(bytes);
    }

    /** Returns the position after the entries, which follow this position. */
    Position after(List<LogEntry> entries) {
        var advanced = new TreeMap<>(marks);
        for (LogEntry entry : entries) {
            advanced.put(entry.stream().origin(), new Mark(entry.stream().epoch(), entry.end()));
        }
        return new Position(log, advanced);
    }

    /** Returns the position before the entries, which precede this position, newest first. */
    Position before(Iterable<LogEntry> entries) {
        var moved = new TreeMap<>(marks);
        for (LogEntry entry : entries) {
            moved.put(entry.stream().origin(), new Mark(entry.stream().epoch(), entry.offset()));
        }
        return new Position(log, moved);
    }

    /** Returns the offset up to which this position includes a stream. */
    long endIn(StreamId stream) {
        Mark mark = marks.getOrDefault(stream.origin(), Mark.NONE);
        if (stream.epoch() == mark.epoch) {
            return mark.offset;
        }
        return stream.epoch() < mark.epoch ? Long.MAX_VALUE : 0;
    }

    /** Returns a copy whose marks are at least those of another position in the same streams. */
    Position advancedTo(Position other) {
        var advanced = new TreeMap<>(marks);
        advanced.replaceAll(
                (origin, mark) -> {
                    Mark later = other.marks.getOrDefault(origin, mark);
                    return later.epoch == mark.epoch && later.offset > mark.offset ? later : mark;
                });
        return new Position(log, advanced);
    }

    /**
     * Returns the later mark of each origin, or this position if the other belongs to another log.
     *
     * @param ignored the marks of the other position that do not count, with their origins
     */
    Position merge(Position other, Set<Map.Entry<Long, Mark>> ignored) {
        if (other.log != log) {
            return this;
        }
        var merged = new TreeMap<>(marks);
        for (Map.Entry<Long, Mark> mark : other.marks.entrySet()) {
            if (!ignored.contains(mark)) {
                merged.merge(mark.getKey(), mark.getValue(), (a, b) -> a.isAfter(b) ? a : b);
            }
        }
        return new Position(log, merged);
    }

    /** Returns a copy with {@link Mark#NOT_RECORDING} for the members that have no mark. */
    Position including(Set<Long> members) {
        var completed = new TreeMap<>(marks);
        members.forEach(member -> completed.putIfAbsent(member, Mark.NOT_RECORDING));
        return new Position(log, completed);
    }

    /** Writes a non-negative number in unsigned LEB128. */
    private static void writeNumber(ByteSink sink, long number) {
        long rest = number;
        for (; rest >= 0x80; rest >>>= 7) {
            sink.put((int) rest | 0x80);
        }
        sink.put((int) rest);
    }

    private static long readNumber(ByteBuffer buffer) {
        long number = 0;
        for (int shift = 0; shift < Long.SIZE - 1; shift += 7) {
            byte next = buffer.get();
            number |= (long) (next & 0x7f) << shift;
            if (next >= 0) {
                return number;
            }
        }
        throw new IllegalArgumentException("the number exceeds 63 bits");
    }
}
