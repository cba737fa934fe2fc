package io.patchbay.core.meta;

import io.patchbay.core.realm.Realm;
import io.patchbay.wamp.MatchPolicy;
import io.patchbay.wamp.Payload;
import io.patchbay.wamp.WampError;
import io.patchbay.wamp.format.DecodeBudget;

import org.jspecify.annotations.Nullable;

import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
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
    /** Like {@link #UNION}, but the result is {@code null} instead of an empty list. */
    UNION_OR_NULL,

    /** Like {@link #UNION}, for dictionaries that have an ID list per match policy. */
    UNION_BY_POLICY,

    /** Uses the result that is not {@code null}, and fails if the nodes have found several. */
    ONLY_FOUND,

    /** Uses the first successful result, because any node that has the object knows the answer. */
    ANY;

    /** The procedures that the route summaries answer, unless they are incomplete. */
    private static final Map<String, MergeStrategy> WITHOUT_ROUTES =
            Map.of(
                    "wamp.registration.lookup", ONLY_FOUND,
                    "wamp.registration.match", ONLY_FOUND,
                    "wamp.subscription.lookup", ONLY_FOUND,
                    "wamp.subscription.match", UNION_OR_NULL);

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
                    Map.entry("wamp.registration.list", UNION_BY_POLICY),
                    Map.entry("wamp.registration.get", ANY),
                    Map.entry("wamp.registration.count_callees", ANY),
                    Map.entry("wamp.registration.list_callees", UNION),
                    Map.entry("wamp.registration.remove_callee", ANY),
                    Map.entry("wamp.subscription.list", UNION_BY_POLICY),
                    Map.entry("wamp.subscription.get", ANY),
                    Map.entry("wamp.subscription.list_subscribers", UNION),
                    Map.entry("wamp.subscription.count_subscribers", SUM),
                    Map.entry("wamp.subscription.remove_subscriber", ANY));

    /** Returns the strategy of a procedure, or {@code null} if it has none. */
    static @Nullable MergeStrategy of(String procedure, Realm realm) {
        if (realm.policy().followsCrossbar() && procedure.equals("wamp.session.kill_by_authrole")) {
            return UNION;
        }
        boolean lacksRoutes =
                WITHOUT_ROUTES.containsKey(procedure)
                        && Arrays.stream(realm.advertisingRealms())
                                .anyMatch(peer -> !peer.routes().isComplete());
        return (lacksRoutes ? WITHOUT_ROUTES : BY_PROCEDURE).get(procedure);
    }

    /** Accepts a list, because a change of the realm's conventions reaches the nodes one by one. */
    private static long count(Object result) {
        return result instanceof List<?> ids ? ids.size() : ((Number) result).longValue();
    }

    /**
     * @param results at least one result
     * @param limit the maximum number of IDs
     */
    Payload merge(List<Payload> results, int limit, DecodeBudget budget) {
        Stream<Object> values = results.stream().map(result -> result.decode(budget).args().get(0));
        return switch (this) {
            case SUM -> Payload.of(values.mapToLong(MergeStrategy::count).sum());
            case UNION -> Payload.of(union(values, limit));
            case UNION_OR_NULL -> {
                List<Long> ids = union(values, limit);
                yield ids.isEmpty() ? results.get(0) : Payload.of(ids);
            }
            case UNION_BY_POLICY -> Payload.of(unionByPolicy(values.toList(), limit));
            case ONLY_FOUND -> onlyId(values).map(id -> Payload.of(id)).orElse(results.get(0));
            case ANY -> results.get(0);
        };
    }

    /** An ID does not tell which of several matches is the best. */
    private static Optional<Long> onlyId(Stream<Object> results) {
        List<Long> ids =
                results.filter(Objects::nonNull)
                        .map(id -> ((Number) id).longValue())
                        .distinct()
                        .toList();
        if (ids.size() > 1) {
            throw new MetaCallException(
                    WampError.UNAVAILABLE,
                    "this node has no memory for all routes of the other nodes");
        }
        return ids.stream().findFirst();
    }

    private static List<Long> union(Stream<?> lists, int limit) {
        return lists.filter(List.class::isInstance)
                .flatMap(list -> ((List<?>) list).stream())
                .map(id -> ((Number) id).longValue())
                .distinct()
                .sorted()
                .limit(limit)
                .toList();
    }

    /** The limit applies to all policies together. */
    private static Map<String, List<Long>> unionByPolicy(List<Object> results, int limit) {
        var byPolicy = new LinkedHashMap<String, List<Long>>();
        for (MatchPolicy policy : MatchPolicy.values()) {
            String name = policy.wireName();
            byPolicy.put(
                    name, union(results.stream().map(ids -> ((Map<?, ?>) ids).get(name)), limit));
        }
        List<Long> page = union(byPolicy.values().stream(), limit);
        byPolicy.replaceAll(
                (name, ids) -> ids.stream().takeWhile(id -> id <= page.getLast()).toList());
        return byPolicy;
    }
}
