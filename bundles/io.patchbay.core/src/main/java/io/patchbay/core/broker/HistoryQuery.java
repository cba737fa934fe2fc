package io.patchbay.core.broker;

import io.patchbay.api.session.Identity;
import io.patchbay.wamp.MatchPolicy;
import io.patchbay.wamp.Uri;

import org.jspecify.annotations.Nullable;

/**
 * An event history query. Immutable.
 *
 * @param match the match policy of the subscription
 * @param pattern the topic or pattern of the subscription
 * @param topic the topic to filter by, or {@code null} for all
 * @param reader the caller's identity, which must pass each event's subscriber filter
 * @param from the start position, inclusive
 * @param to the end position, exclusive
 * @param isReverse whether to return the newest events first
 * @param limit the maximum number of events
 */
public record HistoryQuery(
        MatchPolicy match,
        Uri pattern,
        @Nullable Uri topic,
        Identity reader,
        EventPosition from,
        EventPosition to,
        boolean isReverse,
        int limit) {

    /** Returns the only topic that can match, or {@code null} if several can. */
    @Nullable Uri exactTopic() {
        return match == MatchPolicy.EXACT ? pattern : topic;
    }

    boolean matches(HistoryEvent event) {
        return match.matches(pattern, event.topic())
                && (topic == null || topic.equals(event.topic()))
                && event.filter().includes(reader);
    }
}
