package io.patchbay.core.meta;

import static io.patchbay.core.meta.LocalRegistryQueries.async;

import io.patchbay.api.management.ManagementCall;
import io.patchbay.core.realm.Realm;
import io.patchbay.core.session.RouterSession;
import io.patchbay.core.session.SessionDetails;
import io.patchbay.wamp.Dict;
import io.patchbay.wamp.Uri;
import io.patchbay.wamp.WampError;

import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Queries for a realm's client sessions on this node. Each returns a list, so that {@link
 * ClusterSessions} can concatenate the results of all nodes. Thread-safe, but scans can be slow and
 * must not run on an event loop.
 */
record LocalSessionQueries(Realm realm) {
    static final Uri LIST = Uri.of("bondy.session.list");
    static final Uri COUNT = Uri.of("bondy.session.summary");
    static final Uri GET = Uri.of("bondy.session.get");
    static final Uri KILL = Uri.of("bondy.session.kill");

    private static final String AGENT = "agent";
    private static final String NODE = "node";
    private static final int MAX_LISTED_AGENT_LENGTH = 200;

    /** Returns the inter-node query handlers. */
    Map<Uri, MetaProcedure> nodeQueries() {
        return Map.of(
                LIST, async(this::list),
                COUNT, async(call -> count()),
                GET, async(call -> get(call.id(0, "session"))),
                KILL, async(call -> kill(call.id(0, "session"), call.string(1, "message"))));
    }

    private List<Map<String, Object>> list(MetaCall call) {
        PageRequest page = PageRequest.of(call);
        return list(page.after(), page.limit(), call.string(0, "search"));
    }

    /** Returns up to {@code limit} matching sessions whose ID exceeds {@code after}, by ID. */
    List<Map<String, Object>> list(long after, int limit, String search) {
        Predicate<String> filter = ManagementCall.searchFilter(search);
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

    List<Long> count() {
        return List.of((long) realm.sessionCount());
    }

    /** Returns the details of a session, or an empty list if it is not on this node. */
    List<Map<String, Object>> get(long id) {
        return find(id).map(this::details).stream().toList();
    }

    private Map<String, Object> details(RouterSession session) {
        Map<String, Object> details = SessionDetails.of(session);
        details.put(NODE, realm.peers().localNodeName());
        return details;
    }

    /**
     * Kills a session and returns its ID, or an empty list if it is not on this node.
     *
     * @param message the message of the GOODBYE; empty for none
     */
    List<Long> kill(long id, String message) {
        Optional<RouterSession> session = find(id);
        Dict details = message.isEmpty() ? Dict.EMPTY : Dict.of("message", message);
        session.ifPresent(new KillReason(WampError.KILLED, details)::kill);
        return session.map(RouterSession::id).stream().toList();
    }

    private Optional<RouterSession> find(long id) {
        return Optional.ofNullable(realm.session(id)).filter(session -> !session.isTrusted());
    }
}
