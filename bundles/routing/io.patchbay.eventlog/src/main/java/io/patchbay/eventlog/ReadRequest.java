package io.patchbay.eventlog;

import static io.patchbay.eventlog.Errors.invalidArgument;

import io.patchbay.spi.history.HistoryCall;
import io.patchbay.spi.history.LogId;
import io.patchbay.spi.realm.RealmQuotas;
import io.patchbay.wamp.IntegerCoercion;
import io.patchbay.wamp.MatchPolicy;
import io.patchbay.wamp.Uri;
import io.patchbay.wamp.ValueFormatter;
import io.patchbay.wamp.WampError;

import org.jspecify.annotations.Nullable;

import java.time.Duration;
import java.util.List;

/**
 * A request for the next events of a topic or pattern.
 *
 * @param logs the logs that cover the pattern, at least one. A new reader uses the first, and a
 *     position keeps to its log
 * @param after an untrusted position, {@link #EARLIEST} or {@link #LATEST}; or {@code null} for the
 *     stored position of the durable subscription
 * @param start used like {@code after} if there is no stored position; with {@code null}, that is a
 *     gap
 * @param limit the maximum number of events
 * @param timeout the time to wait if there is no event
 * @param subscription the durable subscription that stores the position, or {@code null}
 */
record ReadRequest(
        List<LogId> logs,
        MatchPolicy match,
        Uri topic,
        @Nullable String after,
        @Nullable String start,
        int limit,
        Duration timeout,
        @Nullable SubscriptionName subscription,
        RealmQuotas quotas) {
    /** The position before the oldest retained event. */
    static final String EARLIEST = "earliest";

    /** The position after the newest event. */
    static final String LATEST = "latest";

    private static final List<String> KEYWORDS =
            List.of("after", "start", "last", "before", "match", "limit", "wait", "name");

    private static final int MAX_POSITION_LENGTH = 16 << 10;
    private static final long DEFAULT_WAIT_MILLIS = 30_000;
    private static final long MAX_WAIT_MILLIS = 60_000;

    /** Parses the keyword arguments of {@code wamp.history.read}. */
    static ReadRequest of(HistoryCall call, List<LogId> logs, MatchPolicy match, Uri topic) {
        for (String keyword : call.keywords()) {
            if (!KEYWORDS.contains(keyword)) {
                throw Errors.of(
                        WampError.INVALID_ARGUMENT,
                        "unknown keyword %s, expected one of %s"
                                .formatted(
                                        ValueFormatter.format(keyword, 40),
                                        String.join(", ", KEYWORDS)));
            }
        }
        Object name = call.argument("name");
        return new ReadRequest(
                logs,
                match,
                topic,
                position(call, "after"),
                start(call.argument("start"), name != null),
                EventQuery.limit(call.argument("limit"), EventQuery.MAX_EVENTS),
                timeout(call.argument("wait")),
                name == null ? null : SubscriptionName.of(call, name),
                call.realm().rules().quotas());
    }

    /** Returns the text of a position, or {@code null} if the keyword is absent. */
    static @Nullable String position(HistoryCall call, String keyword) {
        Object value = call.argument(keyword);
        if (value == null
                || (value instanceof String text && text.length() <= MAX_POSITION_LENGTH)) {
            return (String) value;
        }
        throw invalidArgument(
                keyword, value, "a string of at most " + MAX_POSITION_LENGTH + " characters");
    }

    /** A durable subscription has no default, so that its expiry is reported as a gap. */
    private static @Nullable String start(@Nullable Object value, boolean isDurable) {
        if (value == null) {
            return isDurable ? null : LATEST;
        }
        if (value.equals(EARLIEST) || value.equals(LATEST)) {
            return (String) value;
        }
        throw invalidArgument("start", value, "earliest or latest");
    }

    private static Duration timeout(@Nullable Object value) {
        Long millis =
                value == null ? Long.valueOf(DEFAULT_WAIT_MILLIS) : IntegerCoercion.toLong(value);
        if (millis == null || millis < 0) {
            throw invalidArgument("wait", value, "a number of milliseconds");
        }
        return Duration.ofMillis(Math.min(millis, MAX_WAIT_MILLIS));
    }

    /** Returns a copy with another limit. */
    ReadRequest withLimit(int newLimit) {
        return new ReadRequest(
                logs, match, topic, after, start, newLimit, timeout, subscription, quotas);
    }
}
