package io.patchbay.core.meta;

import io.patchbay.wamp.Dict;
import io.patchbay.wamp.MatchPolicy;
import io.patchbay.wamp.Uri;

import java.time.Instant;
import java.util.List;
import java.util.stream.Stream;

/**
 * A registration or subscription as one or more nodes have reported it.
 *
 * @param invoke the invocation policy; empty for a subscription
 * @param sessions the number of callees or subscribers
 * @param nodes the nodes of those sessions
 */
record EntryReport(
        long id,
        MatchPolicy match,
        Uri uri,
        Instant created,
        String invoke,
        long sessions,
        List<String> nodes) {

    /** Returns the report that combines this one with that of another node. */
    EntryReport plus(EntryReport other) {
        EntryReport oldest = other.created.isBefore(created) ? other : this;
        List<String> allNodes = Stream.concat(nodes.stream(), other.nodes.stream()).toList();
        return new EntryReport(
                id, match, uri, oldest.created, oldest.invoke, sessions + other.sessions, allNodes);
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
                nodes);
    }

    static EntryReport decode(Object encoded) {
        List<?> fields = (List<?>) encoded;
        return new EntryReport(
                ((Number) fields.get(0)).longValue(),
                MatchPolicy.of(Dict.of("match", fields.get(1))),
                Uri.of((String) fields.get(2)),
                Instant.ofEpochMilli(((Number) fields.get(3)).longValue()),
                (String) fields.get(4),
                ((Number) fields.get(5)).longValue(),
                ((List<?>) fields.get(6)).stream().map(String.class::cast).toList());
    }
}
