package io.patchbay.spi.history;

import java.util.Locale;
import java.util.Map;

/**
 * A search in a log. The result ends at the limit, or with the event that reaches 1 MiB.
 *
 * @param bounds publication IDs that limit the range; each must be in the log
 * @param isReverse whether to return the newest events first
 * @param limit the maximum number of events
 */
public record EventQuery(LogId log, Map<Bound, Long> bounds, boolean isReverse, int limit) {
    /** How a publication limits the range. */
    public enum Bound {
        FROM_PUBLICATION,
        AFTER_PUBLICATION,
        BEFORE_PUBLICATION,
        UNTIL_PUBLICATION;

        /** Returns the keyword argument of {@code wamp.subscription.get_events}. */
        public String keyword() {
            return name().toLowerCase(Locale.ROOT);
        }
    }
}
