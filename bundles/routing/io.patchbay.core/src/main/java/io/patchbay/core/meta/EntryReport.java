package io.patchbay.core.meta;

import io.patchbay.wamp.Dict;
import io.patchbay.wamp.MatchPolicy;
import io.patchbay.wamp.Uri;

import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;

/**
 * A registration or subscription as one or more nodes have reported it.
 *
 * @param invoke the invocation policy; empty for a subscription
 * @param sessions the number of callees or subscribers
 * @param nodes the nodes of those sessions
 * @param firstCallees up to {@link #MAX_CALLEES} of the callees
 */
record EntryReport(
        long id,
        MatchPolicy match,
        Uri uri,
        Instant created,
        String invoke,
        long sessions,
        List<String> nodes,
        List<NamedSession> firstCallees) {
    static final int MAX_CALLEES = 3;

    /** A session and its user. */
    record NamedSession(long session, String authid) {}

    /** Returns the report that combines this one with that of another node. */
    EntryReport plus(EntryReport other) {
        EntryReport oldest = other.created.isBefore(created) ? other : this;
        List<String> allNodes = Stream.concat(nodes.stream(), other.nodes.stream()).toList();
        List<NamedSession> callees =
                Stream.concat(firstCallees.stream(), other.firstCallees.stream())
                        .sorted(Comparator.comparingLong(NamedSession::session))
                        .limit(MAX_CALLEES)
                        .toList();
        return new EntryReport(
                id,
                match,
                uri,
                oldest.created,
                oldest.invoke,
                sessions + other.sessions,
                allNodes,
                callees);
    }

    /** Returns the result of a node query. A list decodes to less memory than a map. */
    List<Object> encode() {
        return List.of(
                id,
                match.wireName(),
                uri.toString(),
                created.toEpochMilli(),
                invoke,
                sessions,
                nodes,
                firstCallees.stream()
                        .flatMap(callee -> Stream.of(callee.session, callee.authid))
                        .toList());
    }

    static EntryReport decode(Object encoded) {
        List<?> fields = (List<?>) encoded;
        List<?> pairs = fields.size() > 7 ? (List<?>) fields.get(7) : List.of();
        var callees = new ArrayList<NamedSession>();
        for (int i = 0; i + 1 < pairs.size(); i += 2) {
            callees.add(
                    new NamedSession(
                            ((Number) pairs.get(i)).longValue(), (String) pairs.get(i + 1)));
        }
        return new EntryReport(
                ((Number) fields.get(0)).longValue(),
                MatchPolicy.of(Dict.of("match", fields.get(1))),
                Uri.of((String) fields.get(2)),
                Instant.ofEpochMilli(((Number) fields.get(3)).longValue()),
                (String) fields.get(4),
                ((Number) fields.get(5)).longValue(),
                ((List<?>) fields.get(6)).stream().map(String.class::cast).toList(),
                callees);
    }
}
