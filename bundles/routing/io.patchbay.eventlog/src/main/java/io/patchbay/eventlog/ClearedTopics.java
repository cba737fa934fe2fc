package io.patchbay.eventlog;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.patchbay.api.session.WampException;
import io.patchbay.spi.store.Change;
import io.patchbay.spi.store.Store;
import io.patchbay.wamp.Uri;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Predicate;

/**
 * The topics that an operator has cleared, each with the position before which readers skip its
 * events. Positions do not depend on clocks. Each node stores its own, which covers all events that
 * were published on it, so the replicated records cannot conflict. Thread-safe.
 *
 * <p>A key consists of the hashes of the log, the topic and the node.
 *
 * <p>While a record is damaged, reads of its topic fail. Returning the events could disclose
 * cleared ones, and skipping them would lose later ones without a gap.
 */
final class ClearedTopics {
    static final String MAP = "history.cleared";

    private static final Logger LOG = LoggerFactory.getLogger(ClearedTopics.class);

    private final Store store;
    private final Set<String> loggedKeys = ConcurrentHashMap.newKeySet();

    ClearedTopics(Store store) {
        this.store = store;
    }

    /**
     * Hides the events of a topic before a position. Also replaces the damaged records of former
     * members, which cannot do so themselves.
     */
    CompletableFuture<Void> clear(Uri topic, Position end, Nodes nodes) {
        String prefix = prefixOf(end.log(), topic);
        var keys = new HashSet<String>();
        byte[] position =
                end.merge(read(end.log(), topic, keys), Set.of()).format().getBytes(UTF_8);
        nodes.members().forEach(member -> keys.remove(prefix + Keys.hex(member)));
        keys.add(prefix + Keys.hex(nodes.self()));
        return store.commit(keys.stream().map(key -> Change.put(MAP, key, position)).toList())
                .toCompletableFuture();
    }

    /**
     * Returns a test for cleared events, which throws like {@link #startOf}. It keeps what it looks
     * up, so use it for one scan.
     *
     * @param isWanted the events of other topics may count as cleared, so that their records cannot
     *     fail the scan
     */
    Predicate<LogEntry> filterOf(long log, Predicate<Uri> isWanted) {
        String prefix = Keys.hex(log);
        if (corruptKeys(prefix).isEmpty()
                && store.map(MAP)
                        .keyAfter(prefix)
                        .filter(key -> key.startsWith(prefix))
                        .isEmpty()) {
            return entry -> false;
        }
        var starts = new HashMap<Uri, Position>();
        return entry -> {
            Uri topic = entry.event().topic();
            return !isWanted.test(topic)
                    || entry.offset()
                            < starts.computeIfAbsent(topic, it -> startOf(log, it))
                                    .endIn(entry.stream());
        };
    }

    /**
     * Returns the position from which the events of a topic are readable.
     *
     * @throws WampException if a record of the topic is damaged
     */
    Position startOf(long log, Uri topic) {
        var damaged = new HashSet<String>();
        Position start = read(log, topic, damaged);
        if (damaged.isEmpty()) {
            return start;
        }
        if (loggedKeys.addAll(damaged)) {
            LOG.error(
                    "A record of the cleared topic {} is damaged; reads of its history fail until it is cleared again",
                    topic);
        }
        // The reader of a pattern may not be allowed to know the topic.
        throw Errors.unavailable("the record of a cleared topic is damaged");
    }

    /** Merges the intact records of a topic, and adds the keys of the others to a set. */
    private Position read(long log, Uri topic, Set<String> damaged) {
        String prefix = prefixOf(log, topic);
        damaged.addAll(corruptKeys(prefix));
        var values = new HashMap<String, byte[]>();
        store.map(MAP).forEach(prefix, values::put);
        Position start = Position.startOf(log);
        for (var record : values.entrySet()) {
            try {
                Position end = Position.parse(new String(record.getValue(), UTF_8));
                if (end.log() != log) {
                    damaged.add(record.getKey());
                }
                start = start.merge(end, Set.of());
            } catch (WampException e) {
                damaged.add(record.getKey());
            }
        }
        return start;
    }

    private List<String> corruptKeys(String prefix) {
        return store.map(MAP).corruptKeys().stream().filter(key -> key.startsWith(prefix)).toList();
    }

    /** Deletes the records of a log that was purged. */
    CompletableFuture<Void> forget(long log) {
        var removals = new ArrayList<Change>();
        store.map(MAP)
                .forEach(Keys.hex(log), (key, value) -> removals.add(Change.remove(MAP, key)));
        corruptKeys(Keys.hex(log)).forEach(key -> removals.add(Change.remove(MAP, key)));
        return removals.isEmpty()
                ? CompletableFuture.allOf()
                : store.commit(removals).toCompletableFuture();
    }

    private static String prefixOf(long log, Uri topic) {
        return Keys.hex(log) + Keys.hex(Keys.of(topic));
    }
}
