package io.patchbay.core.meta;

import io.patchbay.wamp.Payload;

import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/**
 * Merges the per-node results of a meta procedure. Procedures without a strategy are handled by the
 * local node alone.
 */
enum MergeStrategy {
    /** Adds up the counts. */
    SUM {
        @Override
        Payload merge(List<Payload> results, PageRequest page) {
            return Payload.of(
                    results.stream()
                            .mapToLong(result -> ((Number) result.args().get(0)).longValue())
                            .sum());
        }
    },
    /** Merges the ID lists in ascending order. */
    UNION {
        @Override
        Payload merge(List<Payload> results, PageRequest page) {
            Stream<Long> ids =
                    results.stream()
                            .flatMap(result -> ((List<?>) result.args().get(0)).stream())
                            .map(id -> ((Number) id).longValue())
                            .distinct()
                            .sorted();
            return Payload.of(ids.limit(page.limit()).toList());
        }
    },
    /** Merges history events, oldest first. */
    EARLIEST {
        @Override
        Payload merge(List<Payload> results, PageRequest page) {
            return EventHistoryResults.merge(results, page.limit(), false);
        }
    },
    /** Merges history events, newest first. */
    LATEST {
        @Override
        Payload merge(List<Payload> results, PageRequest page) {
            return EventHistoryResults.merge(results, page.limit(), true);
        }
    },
    /** Uses the first successful result, because only one node hosts the session. */
    ANY {
        @Override
        Payload merge(List<Payload> results, PageRequest page) {
            return results.get(0);
        }
    };

    static final Map<String, MergeStrategy> BY_PROCEDURE =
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

    /**
     * @param results at least one result
     */
    abstract Payload merge(List<Payload> results, PageRequest page);
}
