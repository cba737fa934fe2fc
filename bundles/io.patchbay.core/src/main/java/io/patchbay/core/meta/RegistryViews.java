package io.patchbay.core.meta;

import static io.patchbay.core.meta.RoutingProcedures.completed;

import io.patchbay.api.management.ManagementCall;
import io.patchbay.api.management.ManagementError;
import io.patchbay.api.session.WampException;
import io.patchbay.core.broker.Subscription;
import io.patchbay.core.dealer.Registration;
import io.patchbay.core.realm.Realm;
import io.patchbay.core.session.RouterSession;
import io.patchbay.wamp.Payload;
import io.patchbay.wamp.Uri;

import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;

/**
 * Builds the management API's details and summaries of a realm's registrations, callees and
 * subscriptions. Thread-safe.
 */
record RegistryViews(Realm realm, ManagementCall call, RouterSession caller) {

    CompletionStage<Payload> registration() {
        return completed(
                Payload.of(
                        RoutingProcedures.details(call, registration(call.idArg("registration")))));
    }

    /**
     * Returns the registration with the given ID.
     *
     * @throws WampException if it does not exist or has only trusted callees
     */
    Registration registration(long id) {
        return Optional.ofNullable(realm.dealer().registry().get(id))
                .filter(RoutingProcedures::isVisible)
                .orElseThrow(() -> notFound("registration", id));
    }

    private static WampException notFound(String entryType, long id) {
        return ManagementError.exception(
                ManagementError.NOT_FOUND, "there is no " + entryType + " " + id, entryType);
    }

    private CompletionStage<ScatterGather> queryPeers(Uri procedure, Object... arguments) {
        return ScatterGather.query(caller, realm, procedure, Payload.of(arguments));
    }

    /**
     * Lists the callees on all nodes.
     *
     * @param procedure see {@link LocalRegistryQueries#callees}
     */
    CompletionStage<Payload> callees(Object procedure) {
        long limit = call.limit();
        List<Long> localResults = new LocalRegistryQueries(realm).callees(procedure, limit);
        return queryPeers(LocalRegistryQueries.CALLEES, procedure, limit)
                .thenApply(
                        query ->
                                query.mergeWith(
                                        call.listResult(
                                                query.mergeWith(localResults)
                                                        .distinct()
                                                        .limit(limit)
                                                        .map(id -> Map.of("session_id", id))
                                                        .toList())));
    }

    /** Returns a callee session and its registrations, searching all nodes. */
    CompletionStage<Payload> callee() {
        long id = call.idArg("session");
        long limit = call.limit();
        List<Long> localResults = new LocalRegistryQueries(realm).registrations(id, limit);
        return localResults.isEmpty()
                ? queryPeers(LocalRegistryQueries.REGISTRATIONS, id, limit)
                        .thenApply(query -> callee(id, query))
                : completed(callee(id, localResults));
    }

    private Payload callee(long id, ScatterGather query) {
        List<Long> registrations = query.mergeWith(List.of()).toList();
        if (!registrations.isEmpty()) {
            return callee(id, registrations);
        }
        if (query.unansweredNodes().isEmpty()) {
            throw notFound("session", id);
        }
        throw ManagementError.exception(
                ManagementError.NOT_FOUND,
                "session "
                        + id
                        + " was not found, but nodes "
                        + query.unansweredNodes()
                        + " did not respond",
                "session");
    }

    private Payload callee(long id, List<Long> registrations) {
        List<Map<String, Object>> details =
                registrations.stream()
                        .map(realm.dealer().registry()::get)
                        .filter(Objects::nonNull)
                        .map(registration -> RoutingProcedures.details(call, registration))
                        .toList();
        return Payload.of(Map.of("session_id", id, "registrations", details));
    }

    CompletionStage<Payload> subscription() {
        long id = call.idArg("subscription");
        Subscription found = realm.broker().registry().get(id);
        if (found == null) {
            throw notFound("subscription", id);
        }
        return subscriptions(List.of(found), details -> Payload.of(details.get(0)));
    }

    /** Returns the details of each subscription, with cluster-wide subscriber counts. */
    CompletionStage<Payload> subscriptions(
            List<Subscription> subscriptions,
            Function<List<Map<String, Object>>, Payload> toPayload) {
        List<Map<String, Object>> details =
                subscriptions.stream()
                        .map(subscription -> RoutingProcedures.details(call, subscription))
                        .toList();
        List<Long> ids = subscriptions.stream().map(Subscription::id).toList();
        return queryPeers(LocalRegistryQueries.SUBSCRIBERS, ids)
                .thenApply(
                        query -> {
                            query.numericResults()
                                    .forEach(counts -> addSubscriberCounts(details, counts));
                            return query.mergeWith(toPayload.apply(details));
                        });
    }

    private static void addSubscriberCounts(List<Map<String, Object>> details, List<Long> counts) {
        for (int i = 0; i < counts.size(); i++) {
            long remoteCount = counts.get(i);
            details.get(i)
                    .computeIfPresent(
                            RoutingProcedures.SUBSCRIBERS,
                            (key, count) -> (long) count + remoteCount);
        }
    }

    /** Counts callees and registrations, the latter also by match and invocation policy. */
    CompletionStage<Payload> registrationSummary() {
        var byMatch = new TreeMap<String, Long>();
        var byPolicy = new TreeMap<String, Long>();
        long registrations = 0;
        long callees = 0;
        Iterator<Registration> all = realm.dealer().registry().from(1);
        while (all.hasNext()) {
            Registration registration = all.next();
            if (RoutingProcedures.isVisible(registration)) {
                registrations++;
                callees += RoutingProcedures.calleeCount(registration);
                byMatch.merge(registration.match().wireName(), 1L, Long::sum);
                byPolicy.merge(registration.policy().wireName(), 1L, Long::sum);
            }
        }
        var summary = new LinkedHashMap<String, Object>();
        summary.put("registrations", registrations);
        summary.put("callees", callees);
        summary.put("match_policy", byMatch);
        summary.put("invoke", byPolicy);
        return completed(Payload.of(summary));
    }

    /** Counts subscribers and subscriptions, the latter also by match policy. */
    CompletionStage<Payload> subscriptionSummary() {
        var byMatch = new TreeMap<String, Long>();
        long subscriptions = 0;
        Iterator<Subscription> all = realm.broker().registry().from(1);
        while (all.hasNext()) {
            Subscription subscription = all.next();
            subscriptions++;
            byMatch.merge(subscription.match().wireName(), 1L, Long::sum);
        }
        var summary = new LinkedHashMap<String, Object>();
        summary.put("subscriptions", subscriptions);
        List<Long> localResults = List.of(new LocalRegistryQueries(realm).subscribers());
        return queryPeers(LocalRegistryQueries.ALL_SUBSCRIBERS)
                .thenApply(
                        query -> {
                            long count =
                                    query.mergeWith(localResults).mapToLong(Long::longValue).sum();
                            summary.put(RoutingProcedures.SUBSCRIBERS, count);
                            summary.put("match_policy", byMatch);
                            return query.mergeWith(Payload.of(summary));
                        });
    }
}
