package io.patchbay.eventlog;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.patchbay.api.session.WampException;
import io.patchbay.spi.store.Change;
import io.patchbay.spi.store.Store;
import io.patchbay.wamp.Uri;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;

/**
 * The topics that an operator has cleared, each with the position before which readers skip its
 * events. Positions do not depend on clocks. Each node stores its own, which covers all events that
 * were published on it, so the replicated records cannot conflict. Thread-safe.
 *
 * <p>A key consists of the hashes of the log, the topic and the node.
 */
record ClearedTopics(Store store) {
    static final String MAP = "history.cleared";

    /** Hides the events of a topic before a position. */
    CompletableFuture<Void> clear(Uri topic, Position end, long node) {
        String position = end.merge(startOf(end.log(), topic), Set.of()).format();
        String key = prefixOf(end.log(), topic) + Keys.hex(node);
        return store.commit(List.of(Change.put(MAP, key, position.getBytes(UTF_8))))
                .toCompletableFuture();
    }

    /** Returns a test for cleared events. It keeps what it looks up, so use it for one scan. */
    Predicate<LogEntry> filterOf(long log) {
        String prefix = Keys.hex(log);
        if (store.map(MAP).keyAfter(prefix).filter(key -> key.startsWith(prefix)).isEmpty()) {
            return entry -> false;
        }
        var starts = new HashMap<Uri, Position>();
        return entry ->
                entry.offset()
                        < starts.computeIfAbsent(
                                        entry.event().topic(), topic -> startOf(log, topic))
                                .endIn(entry.stream());
    }

    /** Returns the position from which the events of a topic are readable. */
    Position startOf(long log, Uri topic) {
        var values = new ArrayList<byte[]>();
        store.map(MAP).forEach(prefixOf(log, topic), (key, value) -> values.add(value));
        Position start = Position.startOf(log);
        for (byte[] value : values) {
            try {
                start = start.merge(Position.parse(new String(value, UTF_8)), Set.of());
            } catch (WampException e) {
                // A malformed record must not fail the log. Those of the other nodes still apply.
            }
        }
        return start;
    }

    /** Deletes the records of a log that was purged. */
    CompletableFuture<Void> forget(long log) {
        var removals = new ArrayList<Change>();
        store.map(MAP)
                .forEach(Keys.hex(log), (key, value) -> removals.add(Change.remove(MAP, key)));
        return removals.isEmpty()
                ? CompletableFuture.allOf()
                : store.commit(removals).toCompletableFuture();
    }

    private static String prefixOf(long log, Uri topic) {
        return Keys.hex(log) + Keys.hex(Keys.of(topic));
    }
}
