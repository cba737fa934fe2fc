package io.patchbay.eventlog;

import io.patchbay.spi.history.LogId;

import java.util.HashMap;
import java.util.Map;

/** What one pass over the durable subscriptions has seen, by the key of their log. */
record SubscriptionSweep(Map<Long, EventLog> logs, Map<Long, Tally> tallies) {
    /** The number of subscriptions so far, and the position that is furthest behind. */
    record Tally(long count, Position position) {}

    void count(DurableSubscription subscription) {
        Position position = Position.parse(subscription.position());
        EventLog log = logs.get(position.log());
        if (log != null) {
            Tally seen = tallies.get(log.key());
            Position last = seen == null ? position : log.furthestBehind(seen.position, position);
            tallies.put(log.key(), new Tally(seen == null ? 1 : seen.count + 1, last));
        }
    }

    Map<LogId, LogMetrics.Subscriptions> lags() {
        var lags = new HashMap<LogId, LogMetrics.Subscriptions>();
        for (EventLog log : logs.values()) {
            Tally tally = tallies.get(log.key());
            if (tally != null) {
                EventLog.Lag lag = log.lagOf(tally.position);
                lags.put(log.id(), new LogMetrics.Subscriptions(tally.count, lag));
            }
        }
        return lags;
    }
}
