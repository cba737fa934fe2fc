package io.patchbay.eventlog;

import io.patchbay.eventlog.EventQuery.Bound;
import io.patchbay.spi.history.EventReader;
import io.patchbay.spi.history.LoggedEvent;
import io.patchbay.wamp.WampError;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Deque;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongUnaryOperator;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Runs an {@link EventQuery} or a {@link BackwardRequest}, at most one segment per step.
 * Publications have no index, so it first looks for those that bound the range, from the newest
 * segment on. Confined to the thread of the logs.
 */
final class LogSearch {
    private static final int MAX_RESULT_BYTES = 1 << 20;

    final CompletableFuture<EventPage> result;
    private final EventQuery query;
    private final @Nullable BackwardRequest backward;
    private final EventReader reader;
    private final Map<Bound, LogEntry> bounds = new EnumMap<>(Bound.class);
    private final Deque<Segment> segments = new ArrayDeque<>();

    /** The best matches so far, in the order of the result. */
    private final TreeSet<LogEntry> matches;

    private final Comparator<LogEntry> order;
    private long matchedBytes;
    private long chargedBytes;
    private Phase phase = Phase.NEW;
    private boolean isNewestFirst;

    private enum Phase {
        NEW,
        FINDING_BOUNDS,
        MATCHING
    }

    /**
     * A segment or its older part.
     *
     * @param searchEnd the offset at which the searched range of the stream ends
     */
    private record Segment(StreamId stream, long start, long end, long searchEnd) {
        Segment withRange(long newStart, long newEnd) {
            return new Segment(stream, newStart, newEnd, searchEnd);
        }
    }

    /**
     * @param backward restricts the query to its pattern and to the events before its position
     */
    LogSearch(
            EventQuery query,
            @Nullable BackwardRequest backward,
            EventReader reader,
            CompletableFuture<EventPage> result) {
        this.query = query;
        this.backward = backward;
        this.reader = reader;
        this.result = result;
        this.order = query.isReverse() ? LogEntry.ORDER.reversed() : LogEntry.ORDER;
        this.matches = new TreeSet<>(order);
    }

    /** Performs one step. The search has ended when its {@link #result} is done. */
    void step(LogStorage storage, Nodes nodes) throws IOException {
        if (phase == Phase.NEW) {
            enter(Phase.FINDING_BOUNDS, storage, true);
        }
        if (phase == Phase.FINDING_BOUNDS && bounds.size() == query.bounds().size()) {
            enter(Phase.MATCHING, storage, query.isReverse());
        }
        if (segments.isEmpty()) {
            finish(storage, nodes);
        } else {
            scan(takeNext(storage), storage);
            chargeHeldEvents();
        }
    }

    /** Charges after each step, because the searches of all logs hold their events at once. */
    private void chargeHeldEvents() {
        long bytes =
                LogReaders.sizeOf(
                        Stream.concat(matches.stream(), bounds.values().stream())
                                .map(LogEntry::event)
                                .toList());
        if (bytes <= chargedBytes) {
            return;
        }
        if (reader.tryReserve(bytes - chargedBytes)) {
            chargedBytes = bytes;
        } else {
            // A failed search stays reachable until the next round.
            matches.clear();
            bounds.clear();
            result.completeExceptionally(Errors.noMemory());
        }
    }

    private void enter(Phase next, LogStorage storage, boolean isNewestFirst) {
        phase = next;
        this.isNewestFirst = isNewestFirst;
        var newestFirst = new ArrayList<Segment>();
        Position readable =
                backward == null
                        ? Position.startOf(storage.key())
                        : storage.startOf(backward.read().match(), backward.read().topic());
        for (LogStream stream : storage.streams().reversed()) {
            long searchEnd = Math.min(stream.end(), endIn(stream, storage));
            long end = searchEnd;
            for (long segmentStart : stream.segmentStarts().reversed()) {
                long start = Math.max(segmentStart, readable.endIn(stream.id()));
                if (start < end) {
                    newestFirst.add(new Segment(stream.id(), start, end, searchEnd));
                    end = start;
                }
            }
        }
        segments.clear();
        segments.addAll(isNewestFirst ? newestFirst : newestFirst.reversed());
    }

    /**
     * Removes the range of the next step. A backward search takes only about as many bytes as it
     * has already covered in the stream, so that its cost follows the result and not the segment
     * size.
     */
    private Segment takeNext(LogStorage storage) {
        Segment segment = segments.removeFirst();
        LogStream stream = find(segment.stream, storage);
        if (!isNewestFirst || stream == null) {
            return segment;
        }
        long bytes = Math.max(TopicIndex.CHECKPOINT_BYTES, segment.searchEnd - segment.end);
        for (; bytes < segment.end - segment.start; bytes *= 2) {
            long from = segment.end - bytes;
            // Where the index has no entries, a lookup returns its argument, which is no boundary.
            long boundary = stream.lookUp(TopicKeys.ANY).next(from);
            if (from < boundary && boundary < segment.end) {
                segments.addFirst(segment.withRange(segment.start, boundary));
                return segment.withRange(boundary, segment.end);
            }
        }
        return segment;
    }

    /** Nothing precedes a position of a deleted log. */
    private long endIn(LogStream stream, LogStorage storage) {
        Position before = backward == null ? null : backward.before();
        if (before == null) {
            return Long.MAX_VALUE;
        }
        return before.log() == storage.key() ? before.endIn(stream.id()) : 0;
    }

    /** Returns a function from an offset to the first one from there on that may be wanted. */
    private LongUnaryOperator skipperOf(LogStream stream, LogStorage storage) {
        int key =
                backward == null
                        ? TopicKeys.ANY
                        : storage.keys()
                                .ofPattern(backward.read().match(), backward.read().topic());
        return key == TopicKeys.ANY ? LongUnaryOperator.identity() : stream.lookUp(key)::next;
    }

    private void scan(Segment segment, LogStorage storage) throws IOException {
        LogStream stream = find(segment.stream, storage);
        if (stream == null) {
            return;
        }
        boolean isExhausted = false;
        Predicate<LogEntry> isCleared = storage.clearedEvents(TopicKeys.ANY);
        LongUnaryOperator skipper = skipperOf(stream, storage);
        long offset = skipper.applyAsLong(Math.max(segment.start, stream.start()));
        if (offset >= segment.end) {
            return;
        }
        try (var events = stream.read(offset, segment.end - offset)) {
            while (offset < segment.end) {
                LogEntry entry = events.nextFrom(offset);
                if (entry == null || entry.offset() >= segment.end) {
                    break;
                }
                offset = skipper.applyAsLong(entry.end());
                if (phase == Phase.FINDING_BOUNDS) {
                    findBounds(entry);
                } else if (isFull() && order.compare(entry, matches.last()) > 0) {
                    isExhausted = true;
                } else if (isInRange(entry)
                        && query.selects(entry.event())
                        && reader.accepts(entry.event())
                        && !isCleared.test(entry)) {
                    add(entry);
                }
            }
        }
        if (isExhausted) { // the remaining segments of the stream are even further from the start
            segments.removeIf(other -> other.stream.equals(segment.stream));
        }
    }

    private static @Nullable LogStream find(StreamId id, LogStorage storage) {
        return storage.streamsOf(id.origin()).get(id.epoch());
    }

    private void findBounds(LogEntry entry) {
        for (Map.Entry<Bound, Long> bound : query.bounds().entrySet()) {
            if (bound.getValue() == entry.event().publication()) {
                bounds.put(bound.getKey(), entry);
            }
        }
    }

    private boolean isInRange(LogEntry entry) {
        for (Map.Entry<Bound, LogEntry> bound : bounds.entrySet()) {
            int comparison = LogEntry.ORDER.compare(entry, bound.getValue());
            boolean isInRange =
                    switch (bound.getKey()) {
                        case FROM_PUBLICATION -> comparison >= 0;
                        case AFTER_PUBLICATION -> comparison > 0;
                        case BEFORE_PUBLICATION -> comparison < 0;
                        case UNTIL_PUBLICATION -> comparison <= 0;
                    };
            if (!isInRange) {
                return false;
            }
        }
        return true;
    }

    private boolean isFull() {
        return matches.size() >= query.limit() || matchedBytes >= MAX_RESULT_BYTES;
    }

    private void add(LogEntry entry) {
        matchedBytes += matches.add(entry) ? entry.size() : 0;
        while (matches.size() > query.limit()
                || matchedBytes - matches.last().size() >= MAX_RESULT_BYTES) {
            matchedBytes -= matches.removeLast().size();
        }
    }

    private void finish(LogStorage storage, Nodes nodes) throws IOException {
        for (Map.Entry<Bound, Long> bound : query.bounds().entrySet()) {
            // Eviction during the search could have shortened the result.
            if (!isRetained(bounds.get(bound.getKey()), storage)) {
                String text =
                        "argument '%s' is %d, expected the ID of a publication in the event history"
                                .formatted(bound.getKey().keyword(), bound.getValue());
                result.completeExceptionally(Errors.of(WampError.INVALID_ARGUMENT, text));
                return;
            }
        }
        List<LoggedEvent> events = matches.stream().map(LogEntry::event).toList();
        Position before = backward == null ? null : backward.before();
        String earlier = before == null ? "" : before.before(matches).format();
        boolean isTruncated =
                backward != null
                        && !isFull()
                        && storage.isTruncated(backward.read().match(), backward.read().topic());
        result.complete(new EventPage(events, earlier, false, isTruncated, nodes.unreachable()));
    }

    private static boolean isRetained(@Nullable LogEntry entry, LogStorage storage) {
        if (entry == null) {
            return false;
        }
        LogStream stream = find(entry.stream(), storage);
        return stream != null && stream.start() <= entry.offset();
    }
}
