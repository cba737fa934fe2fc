package io.patchbay.core.meta;

import static io.patchbay.core.meta.MetaCallException.invalidArgument;

import io.patchbay.core.broker.EventPosition;
import io.patchbay.wamp.Ids;
import io.patchbay.wamp.IntegerCoercion;
import io.patchbay.wamp.Uri;
import io.patchbay.wamp.UriRule;

import org.jspecify.annotations.Nullable;

import java.time.Instant;
import java.time.OffsetDateTime;
import java.time.format.DateTimeParseException;
import java.util.EnumMap;
import java.util.Locale;
import java.util.Map;

/**
 * The parsed keyword arguments of an event history request. An event must satisfy all conditions.
 *
 * @param topic the topic to filter by, or {@code null} for all
 * @param isReverse whether to return the newest events first
 * @param limit the maximum number of events
 * @param from the start position from the time arguments, inclusive
 * @param to the end position from the time arguments, exclusive
 * @param bounds further bounds given as publication IDs
 */
record EventHistoryArguments(
        @Nullable Uri topic,
        boolean isReverse,
        int limit,
        EventPosition from,
        EventPosition to,
        Map<PublicationBound, Long> bounds) {
    /** The maximum number of events per response, regardless of the requested limit. */
    private static final int MAX_EVENTS = 1000;

    private static final long MICROS_PER_MILLI = 1000;
    private static final int MAX_YEAR = 9999;

    /** The keyword arguments that bound the range by a publication ID. */
    enum PublicationBound {
        FROM_PUBLICATION,
        AFTER_PUBLICATION,
        BEFORE_PUBLICATION,
        UNTIL_PUBLICATION;

        String keyword() {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    static EventHistoryArguments of(MetaCall call) {
        EventPosition from = EventPosition.FIRST;
        EventPosition to = EventPosition.LAST;
        from = EventPosition.max(from, timeBound(call, "from_time", true, from));
        from = EventPosition.max(from, timeBound(call, "after_time", false, from));
        to = EventPosition.min(to, timeBound(call, "before_time", true, to));
        to = EventPosition.min(to, timeBound(call, "until_time", false, to));
        Map<PublicationBound, Long> bounds = bounds(call);
        return new EventHistoryArguments(
                topic(call), isReverse(call), limit(call), from, to, bounds);
    }

    private static @Nullable Uri topic(MetaCall call) {
        return switch (call.get("topic")) {
            case null -> null;
            case String text when Uri.of(text).isValid(UriRule.LOOSE) -> Uri.of(text);
            case Object other -> throw invalidArgument("topic", other, "a URI");
        };
    }

    private static boolean isReverse(MetaCall call) {
        return switch (call.get("reverse")) {
            case null -> false;
            case Boolean value -> value;
            case Object other -> throw invalidArgument("reverse", other, "true or false");
        };
    }

    private static int limit(MetaCall call) {
        return switch (call.get("limit")) {
            case null -> MAX_EVENTS;
            case Long number when number > 0 -> (int) Math.min(number, MAX_EVENTS);
            case Object other -> throw invalidArgument("limit", other, "a positive integer");
        };
    }

    /**
     * Converts a time argument to a position, using the millisecond precision of reported
     * timestamps.
     *
     * @param atStart whether the position precedes rather than follows the events of that
     *     millisecond
     */
    private static EventPosition timeBound(
            MetaCall call, String keyword, boolean atStart, EventPosition defaultValue) {
        Object value = call.get(keyword);
        if (value == null) {
            return defaultValue;
        }
        long micros = micros(keyword, value);
        long milli = Math.floorDiv(micros, MICROS_PER_MILLI);
        boolean isAligned = milli * MICROS_PER_MILLI == micros;
        return new EventPosition((atStart && isAligned ? milli : milli + 1) * MICROS_PER_MILLI, 0);
    }

    private static long micros(String keyword, Object value) {
        try {
            if (value instanceof String text) {
                OffsetDateTime time = OffsetDateTime.parse(text.replace(' ', 'T'));
                if (time.getYear() >= 0 && time.getYear() <= MAX_YEAR) {
                    Instant instant = time.toInstant();
                    return instant.getEpochSecond() * 1_000_000 + instant.getNano() / 1000;
                }
            }
        } catch (DateTimeParseException e) {
            // reported below
        }
        throw invalidArgument(keyword, value, "a timestamp such as 2006-01-02T15:04:05.000Z");
    }

    private static Map<PublicationBound, Long> bounds(MetaCall call) {
        var bounds = new EnumMap<PublicationBound, Long>(PublicationBound.class);
        for (PublicationBound bound : PublicationBound.values()) {
            Object value = call.get(bound.keyword());
            Long publication = IntegerCoercion.toLong(value);
            if (publication != null && Ids.isValid(publication)) {
                bounds.put(bound, publication);
            } else if (value != null) {
                throw invalidArgument(bound.keyword(), value, "a publication ID");
            }
        }
        return bounds;
    }

    /**
     * Returns a copy whose range is narrowed by the {@link #bounds}.
     *
     * @param positions the positions by publication ID
     */
    EventHistoryArguments resolveBounds(Map<Long, EventPosition> positions) {
        EventPosition first = from;
        EventPosition end = to;
        for (var bound : bounds.entrySet()) {
            EventPosition position = positions.get(bound.getValue());
            if (position == null) {
                String expected = "the ID of a publication in the event history";
                throw invalidArgument(bound.getKey().keyword(), bound.getValue(), expected);
            }
            switch (bound.getKey()) {
                case FROM_PUBLICATION -> first = EventPosition.max(first, position);
                case AFTER_PUBLICATION -> first = EventPosition.max(first, position.next());
                case BEFORE_PUBLICATION -> end = EventPosition.min(end, position);
                case UNTIL_PUBLICATION -> end = EventPosition.min(end, position.next());
            }
        }
        return new EventHistoryArguments(topic, isReverse, limit, first, end, Map.of());
    }
}
