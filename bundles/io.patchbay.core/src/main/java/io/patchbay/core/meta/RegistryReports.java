package io.patchbay.core.meta;

import io.patchbay.api.management.ManagementCall;
import io.patchbay.core.realm.Realm;
import io.patchbay.core.session.RouterSession;
import io.patchbay.wamp.Ids;
import io.patchbay.wamp.Payload;
import io.patchbay.wamp.Uri;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * Builds the management API's details and summaries of a realm's registrations, callees and
 * subscriptions. Thread-safe.
 */
record RegistryReports(Realm realm, ManagementCall call, RouterSession caller) {
    private static final String PROCEDURE = "procedure";

    /** The entries that were found, and the responses of the other nodes. */
    private record Entries(List<Map<String, Object>> details, ScatterGather remote) {}

    CompletionStage<Payload> registrations() {
        return list(RegistryKind.REGISTRATION);
    }

    CompletionStage<Payload> registration() {
        return get(RegistryKind.REGISTRATION, call.idArg("registration"));
    }

    CompletionStage<Payload> subscriptions() {
        return list(RegistryKind.SUBSCRIPTION);
    }

    CompletionStage<Payload> subscription() {
        return get(RegistryKind.SUBSCRIPTION, call.idArg("subscription"));
    }

    /** Counts callees and registrations, the latter also by match and invocation policy. */
    CompletionStage<Payload> registrationSummary() {
        return summary(RegistryKind.REGISTRATION);
    }

    /** Counts subscribers and subscriptions, the latter also by match policy. */
    CompletionStage<Payload> subscriptionSummary() {
        return summary(RegistryKind.SUBSCRIPTION);
    }

    /** Lists the callees on all nodes, optionally filtered by procedure URI or registration ID. */
    CompletionStage<Payload> callees() {
        if (call.arguments().get(PROCEDURE) instanceof Long) {
            long id = call.idArg(PROCEDURE);
            CompletionStage<Payload> callees = callees(id);
            return get(RegistryKind.REGISTRATION, id).thenCompose(exists -> callees);
        }
        return callees(call.has(PROCEDURE) ? call.stringArg(PROCEDURE) : LocalRegistryQueries.ANY);
    }

    private CompletionStage<Payload> callees(Object procedure) {
        long limit = call.limit();
        List<Long> local = local().callees(procedure, limit);
        Function<ScatterGather, Payload> merge =
                remote -> {
                    Stream<Long> ids = remote.appendTo(local).distinct().limit(limit);
                    List<?> callees = ids.map(id -> Map.of("session_id", id)).toList();
                    return remote.withUnansweredNodes(call.listResult(callees));
                };
        return queryPeers(LocalRegistryQueries.CALLEES, procedure, limit).thenApply(merge);
    }

    /** Returns a callee session and its registrations, searching all nodes. */
    CompletionStage<Payload> callee() {
        long id = call.idArg("session");
        long limit = call.limit();
        List<Long> local = local().registrations(id, limit);
        return local.isEmpty()
                ? queryPeers(LocalRegistryQueries.REGISTRATIONS, id, limit)
                        .thenCompose(remote -> callee(id, remote))
                : callee(id, local);
    }

    private CompletionStage<Payload> callee(long id, ScatterGather remote) {
        List<Long> registrations = remote.appendTo(List.of()).toList();
        if (registrations.isEmpty()) {
            throw remote.sessionNotFound(id);
        }
        return callee(id, registrations);
    }

    private CompletionStage<Payload> callee(long id, List<Long> registrations) {
        return find(RegistryKind.REGISTRATION, registrations)
                .thenApply(
                        found ->
                                Payload.of(
                                        Map.of("session_id", id, "registrations", found.details)));
    }

    /** Merges the first page of each node into one page in ascending ID order. */
    private CompletionStage<Payload> list(RegistryKind kind) {
        var page = new PageRequest(call.limit(), call.longKwarg("after", Ids.MAX, 0));
        String search = call.stringKwarg("search", "");
        List<EntryReport> local = local().list(kind, page, search);
        var query =
                Payload.of(
                        List.of(search),
                        Map.of("after", page.after(), "limit", (long) page.limit()));
        return ScatterGather.query(caller, realm, kind.listQuery, query)
                .thenApply(
                        remote ->
                                remote.withUnansweredNodes(
                                        call.listResult(merge(kind, local, remote, page.limit()))));
    }

    private CompletionStage<Payload> get(RegistryKind kind, long id) {
        return find(kind, List.of(id))
                .thenApply(
                        found -> {
                            if (found.details.isEmpty()) {
                                throw found.remote.notFound(kind.entryName, id);
                            }
                            return found.remote.withUnansweredNodes(
                                    Payload.of(found.details.getFirst()));
                        });
    }

    private CompletionStage<Entries> find(RegistryKind kind, List<Long> ids) {
        List<EntryReport> local = local().get(kind, ids);
        return queryPeers(kind.getQuery, ids)
                .thenApply(remote -> new Entries(merge(kind, local, remote, ids.size()), remote));
    }

    private List<Map<String, Object>> merge(
            RegistryKind kind, List<EntryReport> local, ScatterGather remote, int limit) {
        var byId = new TreeMap<Long, EntryReport>();
        Stream.concat(local.stream(), remote.values().map(EntryReport::decode))
                .forEach(report -> byId.merge(report.id(), report, EntryReport::plus));
        return byId.values().stream().limit(limit).map(report -> details(kind, report)).toList();
    }

    private Map<String, Object> details(RegistryKind kind, EntryReport entry) {
        var details = new LinkedHashMap<String, Object>();
        details.put("type", kind.entryName);
        details.put("realm_uri", call.realm().toString());
        details.put("entry_id", entry.id());
        details.put("uri", entry.uri().toString());
        details.put("match_policy", entry.match().wireName());
        details.put("created", entry.created().toString());
        if (kind == RegistryKind.REGISTRATION) {
            details.put("invoke", entry.invoke());
            details.put(
                    "first_callees",
                    entry.firstCallees().stream()
                            .map(
                                    callee ->
                                            Map.of(
                                                    "session",
                                                    callee.session(),
                                                    "authid",
                                                    callee.authid()))
                            .toList());
        }
        details.put(kind.sessionsName, entry.sessions());
        String localNode = realm.peers().localNodeName();
        List<String> nodes =
                entry.nodes().stream().filter(node -> !node.equals(localNode)).sorted().toList();
        if (!nodes.isEmpty()) {
            details.put("other_nodes", nodes);
        }
        return details;
    }

    private CompletionStage<Payload> summary(RegistryKind kind) {
        RegistrySummary summary = local().summary(kind, true);
        return queryPeers(kind.summaryQuery)
                .thenApply(
                        remote -> {
                            remote.values().forEach(summary::addEncoded);
                            return remote.withUnansweredNodes(Payload.of(summary.toResult(kind)));
                        });
    }

    private LocalRegistryQueries local() {
        return new LocalRegistryQueries(realm);
    }

    private CompletionStage<ScatterGather> queryPeers(Uri procedure, Object... arguments) {
        return ScatterGather.query(caller, realm, procedure, Payload.of(arguments));
    }
}
