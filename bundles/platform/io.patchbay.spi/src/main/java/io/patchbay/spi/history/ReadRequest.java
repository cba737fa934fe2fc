package io.patchbay.spi.history;

import io.patchbay.spi.realm.RealmQuotas;
import io.patchbay.wamp.MatchPolicy;
import io.patchbay.wamp.Uri;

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
public record ReadRequest(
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
    public static final String EARLIEST = "earliest";

    /** The position after the newest event. */
    public static final String LATEST = "latest";

    /** Returns a copy with another limit. */
    public ReadRequest withLimit(int newLimit) {
        return new ReadRequest(
                logs, match, topic, after, start, newLimit, timeout, subscription, quotas);
    }
}
