package io.patchbay.eventlog;

import static io.patchbay.eventlog.Errors.invalidArgument;

import io.patchbay.spi.history.HistoryCall;
import io.patchbay.wamp.WampError;

import org.jspecify.annotations.Nullable;

import java.util.List;

/**
 * A call of {@code wamp.history.read} for the last events before a position.
 *
 * @param read names the events; its position is not used
 * @param before the position, or {@code null} for the end of the log
 * @param count the maximum number of events
 */
record BackwardRequest(ReadRequest read, @Nullable Position before, int count) {
    /**
     * Parses the keywords {@code last} and {@code before}. Like {@code start}, {@code last} gives
     * way to {@code after}, so that a client can repeat one call with each new position.
     *
     * @return {@code null} if the call reads forward
     */
    static @Nullable BackwardRequest of(HistoryCall call, ReadRequest read) {
        Object last = call.argument("last");
        String before = ReadRequest.position(call, "before");
        if (last == null && before == null) {
            return null;
        }
        rejectAny(call, last == null ? "before" : "last", List.of("start", "name"));
        if (before != null) {
            rejectAny(call, "before", List.of("after"));
        }
        if (last != null && !(last instanceof Long count && count > 0)) {
            throw invalidArgument("last", last, "a positive integer");
        }
        int count = Math.min(read.limit(), EventQuery.limit(last, read.limit()));
        return read.after() != null
                ? null
                : new BackwardRequest(
                        read, before == null ? null : Position.parse("before", before), count);
    }

    private static void rejectAny(HistoryCall call, String keyword, List<String> conflicting) {
        for (String other : conflicting) {
            if (call.argument(other) != null) {
                throw Errors.of(
                        WampError.INVALID_ARGUMENT,
                        "argument '%s' cannot be combined with '%s'".formatted(keyword, other));
            }
        }
    }

    BackwardRequest withBefore(Position position) {
        return new BackwardRequest(read, position, count);
    }

    BackwardRequest withCount(int newCount) {
        return new BackwardRequest(read, before, newCount);
    }
}
