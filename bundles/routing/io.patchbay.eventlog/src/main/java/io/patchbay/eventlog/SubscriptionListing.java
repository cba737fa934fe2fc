package io.patchbay.eventlog;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;

/** Collects the first durable subscriptions that pass a filter, and their lag in the logs. */
record SubscriptionListing(
        Map<Long, EventLog> logs,
        Predicate<DurableSubscription> filter,
        int limit,
        List<SubscriptionStatus> found) {
    /** A durable subscription as operators see it. */
    record SubscriptionStatus(String id, DurableSubscription subscription, EventLog.Lag lag) {}

    /** Adds the page after an ID, and returns the ID to continue after, or empty when done. */
    Optional<String> addPage(DurableSubscriptions source, String prefix, String after) {
        int start = prefix.length();
        return source.list(prefix, prefix + after, (key, value) -> add(key.substring(start), value))
                .filter(key -> found.size() < limit)
                .map(key -> key.substring(start));
    }

    private void add(String id, DurableSubscription subscription) {
        if (found.size() < limit && filter.test(subscription)) {
            EventLog log = logs.get(Position.parse(subscription.position()).log());
            EventLog.Lag lag = log == null ? new EventLog.Lag(0, 0, true) : log.lagOf(subscription);
            found.add(new SubscriptionStatus(id, subscription, lag));
        }
    }
}
