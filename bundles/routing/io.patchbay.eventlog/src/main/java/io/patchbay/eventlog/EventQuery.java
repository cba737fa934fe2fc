package io.patchbay.eventlog;

import static io.patchbay.eventlog.Errors.invalidArgument;

import io.patchbay.spi.history.HistoryCall;
import io.patchbay.spi.history.LogId;
import io.patchbay.spi.history.LoggedEvent;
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
 * The arguments of {@code wamp.subscription.get_events}. An event must satisfy all conditions. The
 * result ends at the limit, or with the event that reaches 1 MiB.
 *
 * @param topic the topic to filter by, or {@code null} for all
 * @param isReverse whether to return the newest events first
 * @param limit the maximum number of events
 * @param fromMillis the start of the time range in epoch milliseconds, inclusive
 * @param toMillis the end of the time range, exclusive
 * @param bounds further bounds given as publication IDs; each must be in the log
 */
record EventQuery(
        LogId log,
        @Nullable Uri topic,
        boolean isReverse,
        int limit,
        long fromMillis,
        long toMillis,
        Map<Bound, Long> bounds) {
    /** The maximum number of events per response, regardless of the requested limit. */
    static final int MAX_EVENTS = 1000;

    private static final int CROSSBAR_DEFAULT_LIMIT = 10;
    private static final long NANOS_PER_MILLI = 1_000_000;
    private static final int MAX_YEAR = 9999;

    /** How a publication limits the range. */
    enum Bound {
        FROM_PUBLICATION,
        AFTER_PUBLICATION,
        BEFORE_PUBLICATION,
        UNTIL_PUBLICATION;

        String keyword() {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    /** Returns the query for the newest events of a log. */
    static EventQuery newest(LogId log, int limit) {
        return new EventQuery(log, null, true, limit, Long.MIN_VALUE, Long.MAX_VALUE, Map.of());
    }

    /** Parses a call. Crossbar has the limit as second argument, and returns the newest first. */
    static EventQuery of(HistoryCall call, LogId log, boolean followsCrossbar) {
        long from =
                Math.max(
                        timeBound(call, "from_time", true, Long.MIN_VALUE),
                        timeBound(call, "after_time", false, Long.MIN_VALUE));
        long to =
                Math.min(
                        timeBound(call, "before_time", true, Long.MAX_VALUE),
                        timeBound(call, "until_time", false, Long.MAX_VALUE));
        int limit =
                followsCrossbar
                        ? limit(
                                call.argument(1),
                                limit(call.argument("limit"), CROSSBAR_DEFAULT_LIMIT))
                        : limit(call.argument("limit"), MAX_EVENTS);
        return new EventQuery(
                log, topic(call), isReverse(call, followsCrossbar), limit, from, to, bounds(call));
    }

    /** Returns whether an event satisfies the conditions on its topic and time. */
    boolean selects(LoggedEvent event) {
        return (topic == null || topic.equals(event.topic()))
                && event.timeMillis() >= fromMillis
                && event.timeMillis() < toMillis;
    }

    private static @Nullable Uri topic(HistoryCall call) {
        return switch (call.argument("topic")) {
            case null -> null;
            case String text
                    when text.length() <= Uri.MAX_LENGTH && Uri.of(text).isValid(UriRule.LOOSE) ->
                    Uri.of(text);
            case Object other -> throw invalidArgument("topic", other, "a URI");
        };
    }

    private static boolean isReverse(HistoryCall call, boolean defaultValue) {
        return switch (call.argument("reverse")) {
            case null -> defaultValue;
            case Boolean value -> value;
            case Object other -> throw invalidArgument("reverse", other, "true or false");
        };
    }

    /** Parses a maximum number of events. */
    static int limit(@Nullable Object value, int defaultValue) {
        return switch (value) {
            case null -> defaultValue;
            case Long number when number > 0 -> (int) Math.min(number, MAX_EVENTS);
            case Object other -> throw invalidArgument("limit", other, "a positive integer");
        };
    }

    /**
     * Converts a time argument to the millisecond precision of reported timestamps.
     *
     * @param atStart whether the bound precedes rather than follows the events of that millisecond
     */
    private static long timeBound(
            HistoryCall call, String keyword, boolean atStart, long defaultValue) {
        Object value = call.argument(keyword);
        if (value == null) {
            return defaultValue;
        }
        Instant time = time(keyword, value);
        boolean isAligned = time.getNano() % NANOS_PER_MILLI == 0;
        return time.toEpochMilli() + (atStart && isAligned ? 0 : 1);
    }

    private static Instant time(String keyword, Object value) {
        try {
            if (value instanceof String text) {
                OffsetDateTime time = OffsetDateTime.parse(text.replace(' ', 'T'));
                if (time.getYear() >= 0 && time.getYear() <= MAX_YEAR) {
                    return time.toInstant();
                }
            }
        } catch (DateTimeParseException e) {
            // reported below
        }
        throw invalidArgument(keyword, value, "a timestamp such as 2006-01-02T15:04:05.000Z");
    }

    private static Map<Bound, Long> bounds(HistoryCall call) {
        var bounds = new EnumMap<Bound, Long>(Bound.class);
        for (Bound bound : Bound.values()) {
            Object value = call.argument(bound.keyword());
            Long publication = IntegerCoercion.toLong(value);
            if (publication != null && Ids.isValid(publication)) {
                bounds.put(bound, publication);
            } else if (value != null) {
                throw invalidArgument(bound.keyword(), value, "a publication ID");
            }
        }
        return bounds;
    }
}
