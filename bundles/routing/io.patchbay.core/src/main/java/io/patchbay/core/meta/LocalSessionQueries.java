package io.patchbay.core.meta;

import io.patchbay.api.management.ManagementCall;
import io.patchbay.api.management.ManagementError;
import io.patchbay.api.management.NodeResults;
import io.patchbay.core.realm.Realm;
import io.patchbay.core.session.RouterSession;
import io.patchbay.core.session.SessionDetails;
import io.patchbay.wamp.Dict;
import io.patchbay.wamp.Ids;
import io.patchbay.wamp.WampError;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * This node's part of the management calls for a realm's client sessions, and the merging of the
 * parts. Thread-safe, but scans can be slow and must not run on an event loop.
 */
record LocalSessionQueries(Realm realm) {
    private static final String SESSION = "session";
    private static final String SESSIONS = "sessions";
    private static final String MESSAGE = "message";

    private static final String AGENT = "agent";
    private static final String NODE = "node";
    private static final int MAX_LISTED_AGENT_LENGTH = 200;

    /** Merges the first page of each node into one page in ascending ID order. */
    static Object mergePages(ManagementCall call, NodeResults results) {
        List<?> page =
                results.values().values().stream()
                        .flatMap(entries -> ((List<?>) entries).stream())
                        .sorted(Comparator.comparingLong(LocalSessionQueries::id))
                        .limit(call.limit())
                        .toList();
        return call.listResult(page).values().args().getFirst();
    }

    private static long id(Object entry) {
        return ((Map<?, ?>) entry).get(SESSION) instanceof Number id ? id.longValue() : 0;
    }

    static Object mergeCounts(NodeResults results) {
        return Map.of(
                SESSIONS,
                results.byNode().values().stream()
                        .mapToLong(count -> count.integer(SESSIONS, 0))
                        .sum());
    }

    /** Returns up to {@code limit} matching sessions whose ID exceeds {@code after}, by ID. */
    List<Map<String, Object>> list(ManagementCall call) {
        long after = call.longKwarg("after", Ids.MAX, 0);
        int limit = call.limit();
        Predicate<String> filter = call.searchFilter();
        var page = new ArrayList<Map<String, Object>>();
        Iterator<RouterSession> sessions = realm.sessionsFrom(after + 1);
        while (page.size() < limit && sessions.hasNext()) {
            RouterSession session = sessions.next();
            if (!session.isTrusted()) {
                Map<String, Object> entry = listEntry(session);
                if (searchableValues(entry).anyMatch(filter)) {
                    page.add(entry);
                }
            }
        }
        return page;
    }

    /** Omits custom details and truncates the agent, because clients control their size. */
    private Map<String, Object> listEntry(RouterSession session) {
        Map<String, Object> entry = SessionDetails.of(session);
        Object agent = entry.get(AGENT);
        entry.keySet().retainAll(SessionDetails.RESERVED_KEYS);
        if (agent instanceof String text) {
            entry.put(AGENT, text.substring(0, Math.min(text.length(), MAX_LISTED_AGENT_LENGTH)));
        }
        entry.put(NODE, realm.peers().localNodeName());
        return entry;
    }

    private static Stream<String> searchableValues(Map<String, Object> entry) {
        Object peername =
                entry.get("transport") instanceof Map<?, ?> transport
                        ? transport.get("peername")
                        : "";
        return Stream.concat(
                        Stream.of("session", "authid", "authrole", AGENT, NODE)
                                .map(key -> entry.getOrDefault(key, "")),
                        Stream.of(peername))
                .map(String::valueOf);
    }

    Map<String, Object> count() {
        return Map.of(SESSIONS, (long) realm.sessionCount());
    }

    Map<String, Object> get(ManagementCall call) {
        Map<String, Object> details = SessionDetails.of(require(call.idArg(SESSION)));
        details.put(NODE, realm.peers().localNodeName());
        return details;
    }

    /** Kills a session and returns its ID. */
    long kill(ManagementCall call) {
        long id = call.idArg(SESSION);
        String message = call.stringKwarg(MESSAGE, "");
        if (message.length() > KillReason.MAX_MESSAGE_LENGTH) {
            String text = "keyword argument 'message' is longer than %d characters";
            throw ManagementError.exception(
                    ManagementError.INVALID_VALUE,
                    text.formatted(KillReason.MAX_MESSAGE_LENGTH),
                    MESSAGE);
        }
        if (id == call.caller().id()) {
            throw ManagementError.exception(
                    ManagementError.INVALID_VALUE, "a session cannot kill itself", SESSION);
        }
        Dict details = message.isEmpty() ? Dict.EMPTY : Dict.of(MESSAGE, message);
        new KillReason(WampError.KILLED, details).kill(require(id));
        return id;
    }

    private RouterSession require(long id) {
        RouterSession session = realm.session(id);
        if (session == null || session.isTrusted()) {
            throw ManagementError.exception(
                    ManagementError.NOT_FOUND, "there is no session " + id, SESSION);
        }
        return session;
    }
}
