package io.patchbay.core.meta;

import io.patchbay.api.management.ManagementCall;
import io.patchbay.api.management.ManagementError;
import io.patchbay.api.management.ManagementOperation;
import io.patchbay.api.management.NodeResults;
import io.patchbay.api.session.WampException;
import io.patchbay.core.realm.Realm;
import io.patchbay.wamp.Ids;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * Builds the management API's details and summaries of a realm's registrations, callees and
 * subscriptions: the part of this node, and the result from the parts of all nodes. Thread-safe.
 */
record RegistryReports(Realm realm, ManagementCall call) {
    private static final String PROCEDURE = "procedure";

    List<?> page(RegistryKind kind) {
        var page = new PageRequest(call.limit(), call.longKwarg("after", Ids.MAX, 0));
        return LocalRegistryQueries.encode(
                local().list(kind, page, call.stringKwarg("search", "")));
    }

    /** Merges the first page of each node into one page in ascending ID order. */
    Object mergePages(RegistryKind kind, NodeResults results) {
        return requireOnePage(merge(kind, results));
    }

    List<?> entry(RegistryKind kind) {
        return LocalRegistryQueries.encode(local().get(kind, List.of(call.idArg(kind.entryName))));
    }

    Object mergeEntry(RegistryKind kind, NodeResults results) {
        return merge(kind, results).stream()
                .findFirst()
                .orElseThrow(() -> notFound(kind.entryName, call.idArg(kind.entryName), results));
    }

    /** Lists the callees, optionally filtered by procedure URI or registration ID. */
    List<Long> callees() {
        if (call.arguments().get(PROCEDURE) instanceof Long) {
            return local().callees(call.idArg(PROCEDURE), call.limit());
        }
        return local().callees(
                        call.has(PROCEDURE) ? call.stringArg(PROCEDURE) : LocalRegistryQueries.ANY,
                        call.limit());
    }

    Object mergeCallees(NodeResults results) {
        List<?> callees =
                items(results)
                        .distinct()
                        .limit(call.limit())
                        .map(id -> Map.of("session_id", id))
                        .toList();
        if (callees.isEmpty() && call.arguments().get(PROCEDURE) instanceof Long id) {
            throw notFound("registration", id, results);
        }
        return requireOnePage(callees);
    }

    /** Lists the registrations of a callee. */
    List<?> callee() {
        List<Long> ids = local().registrations(call.idArg("session"), call.limit());
        return LocalRegistryQueries.encode(local().get(RegistryKind.REGISTRATION, ids));
    }

    Object mergeCallee(NodeResults results) {
        long id = call.idArg("session");
        List<?> registrations = merge(RegistryKind.REGISTRATION, results);
        if (registrations.isEmpty()) {
            throw notFound("session", id, results);
        }
        return Map.of("session_id", id, "registrations", registrations);
    }

    /**
     * Counts the entries and their sessions.
     *
     * @param isRequester whether the caller is connected to this node
     */
    Object summary(RegistryKind kind, boolean isRequester) {
        String node = call.stringKwarg(ManagementOperation.NODE, ManagementOperation.ALL_NODES);
        return local().summary(kind, isRequester, !node.equals(ManagementOperation.ALL_NODES))
                .encode();
    }

    static Object mergeSummaries(RegistryKind kind, NodeResults results) {
        var summary = new RegistrySummary();
        results.values().values().forEach(summary::addEncoded);
        return summary.toResult(kind);
    }

    private Object requireOnePage(List<?> entries) {
        return call.listResult(entries).values().args().getFirst();
    }

    private static Stream<?> items(NodeResults results) {
        return results.values().values().stream().flatMap(list -> ((List<?>) list).stream());
    }

    private static WampException notFound(String type, long id, NodeResults results) {
        String text =
                results.unanswered().isEmpty()
                        ? "there is no " + type + " " + id
                        : "%s %d was not found, but nodes %s did not respond"
                                .formatted(type, id, results.unanswered());
        return ManagementError.exception(ManagementError.NOT_FOUND, text, type);
    }

    private List<Map<String, Object>> merge(RegistryKind kind, NodeResults results) {
        var byId = new TreeMap<Long, EntryReport>();
        items(results)
                .map(EntryReport::decode)
                .forEach(report -> byId.merge(report.id(), report, EntryReport::plus));
        return byId.values().stream()
                .limit(call.limit())
                .map(report -> details(kind, report))
                .toList();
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

    private LocalRegistryQueries local() {
        return new LocalRegistryQueries(realm);
    }
}
