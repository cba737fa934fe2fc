package io.patchbay.core.meta;

import io.patchbay.wamp.Payload;

import org.jspecify.annotations.Nullable;

import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/**
 * Merges the per-node results of a meta procedure. Procedures without a strategy are handled by the
 * local node alone.
 */
enum MergeStrategy {
    /** Adds up the counts. */
    SUM,
    /** Merges the ID lists in ascending order. */
    UNION,
    /** Merges history events, oldest first. */
    EARLIEST,
    /** Merges history events, newest first. */
    LATEST,
    /** Uses the first successful result, because only one node hosts the session. */
    ANY;

    private static final Map<String, MergeStrategy> BY_PROCEDURE =
            Map.ofEntries(
                    Map.entry("wamp.session.count", SUM),
                    Map.entry("wamp.session.list", UNION),
                    Map.entry("wamp.session.get", ANY),
                    Map.entry("wamp.session.kill", ANY),
                    Map.entry("wamp.session.kill_by_authid", UNION),
                    Map.entry("wamp.session.kill_by_authrole", SUM),
                    Map.entry("wamp.session.kill_all", SUM),
                    Map.entry("wamp.session.modify_details", ANY),
                    Map.entry("wamp.registration.list_callees", UNION),
                    Map.entry("wamp.registration.remove_callee", ANY),
                    Map.entry("wamp.subscription.list_subscribers", UNION),
                    Map.entry("wamp.subscription.count_subscribers", SUM),
                    Map.entry("wamp.subscription.remove_subscriber", ANY));

    /** Returns the strategy of a procedure, or {@code null} if it has none. */
    static @Nullable MergeStrategy of(String procedure, boolean followsCrossbar) {
        return followsCrossbar && procedure.equals("wamp.session.kill_by_authrole")
                ? UNION
                : BY_PROCEDURE.get(procedure);
    }

    /** Accepts a list, because a change of the realm's conventions reaches the nodes one by one. */
    private static long count(Object result) {
        return result instanceof List<?> ids ? ids.size() : ((Number) result).longValue();
    }

    /**
     * @param results at least one result
     * @param limit the maximum number of IDs or events
     */
    Payload merge(List<Payload> results, int limit) {
        Stream<Object> values = results.stream().map(result -> result.args().get(0));
        return switch (this) {
            case SUM -> Payload.of(values.mapToLong(MergeStrategy::count).sum());
            case UNION -> {
                Stream<Long> ids =
                        values.filter(List.class::isInstance)
                                .flatMap(list -> ((List<?>) list).stream())
                                .map(id -> ((Number) id).longValue());
                yield Payload.of(ids.distinct().sorted().limit(limit).toList());
            }
            case EARLIEST, LATEST -> EventHistoryResults.merge(results, limit, this == LATEST);
            case ANY -> results.get(0);
        };
    }
}
