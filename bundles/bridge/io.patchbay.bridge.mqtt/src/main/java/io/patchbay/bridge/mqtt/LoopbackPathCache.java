package io.patchbay.bridge.mqtt;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.patchbay.api.bridge.RecordHeader;
import io.patchbay.support.crypto.Hashes;

import org.jspecify.annotations.Nullable;

import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;

/**
 * Caches the loop detection header of published messages and restores it when the same link
 * receives them again, because MQTT 3.1.1 has no headers. Messages are identified by a digest of
 * their topic and payload. Thread-safe.
 */
final class LoopbackPathCache {
    static final String PATH_HEADER = "x-bridge-path";

    private static final long TTL_NANOS = TimeUnit.MINUTES.toNanos(1);

    /** The oldest entries are evicted at this size, which is about 40,000 entries. */
    private static final int MAX_BYTES = 16 << 20;

    /** The estimated heap size of an entry without its path. */
    private static final int ENTRY_BYTES = 400;

    private final Map<Subscriber, SubscriberState> subscribers = new ConcurrentHashMap<>();
    private final Map<Key, ArrayDeque<Entry>> entriesByKey = new HashMap<>();
    private final Set<Entry> entriesByAge = new LinkedHashSet<>();
    private long bytes;

    /**
     * A mapping or shared subscription group, which receives its own copy of each matching message.
     *
     * @param filters the topic filters without a shared subscription prefix
     */
    record Subscriber(String name, List<String> filters) {}

    /** A subscriber outlives its sources, because the broker queues messages for its session. */
    private record SubscriberState(int openSources, long changedNanos) {}

    private record Key(Subscriber subscriber, long topicAndPayloadHigh, long topicAndPayloadLow) {
        static Key of(Subscriber subscriber, String topic, byte[] payload) {
            ByteBuffer first = ByteBuffer.wrap(Hashes.sha256(payload));
            byte[] name = topic.getBytes(UTF_8);
            byte[] both =
                    ByteBuffer.allocate(first.capacity() + name.length)
                            .put(first)
                            .put(name)
                            .array();
            ByteBuffer digest = ByteBuffer.wrap(Hashes.sha256(both));
            return new Key(subscriber, digest.getLong(), digest.getLong());
        }
    }

    /** One expected copy of a message. Compared by identity. */
    static final class Entry {
        private final Key key;
        private final RecordHeader path;
        private final long sentNanos = System.nanoTime();

        private Entry(Key key, RecordHeader path) {
            this.key = key;
            this.path = path;
        }

        private int size() {
            return ENTRY_BYTES + (path.value() == null ? 0 : path.value().length);
        }
    }

    void onSourceOpened(Subscriber subscriber) {
        adjustOpenSources(subscriber, 1);
    }

    void onSourceClosed(Subscriber subscriber) {
        adjustOpenSources(subscriber, -1);
    }

    private void adjustOpenSources(Subscriber subscriber, int delta) {
        subscribers.merge(
                subscriber,
                new SubscriberState(delta, System.nanoTime()),
                (old, change) ->
                        new SubscriberState(old.openSources() + delta, change.changedNanos()));
    }

    /** Expects a copy of the message for each matching subscriber and returns the entries. */
    List<Entry> onSend(String topic, byte[] payload, @Nullable RecordHeader path) {
        if (path == null || subscribers.isEmpty()) {
            return List.of();
        }
        var added = new ArrayList<Entry>();
        subscribers.forEach(
                (subscriber, state) -> {
                    if (state.openSources() == 0 && isExpired(state.changedNanos())) {
                        subscribers.remove(subscriber, state);
                    } else if (subscriber.filters().stream()
                            .anyMatch(filter -> TopicFilters.matches(filter, topic))) {
                        added.add(new Entry(Key.of(subscriber, topic, payload), path));
                    }
                });
        added.forEach(this::add);
        return added;
    }

    private static boolean isExpired(long sinceNanos) {
        return System.nanoTime() - sinceNanos > TTL_NANOS;
    }

    private synchronized void add(Entry entry) {
        entriesByKey.computeIfAbsent(entry.key, key -> new ArrayDeque<>(1)).add(entry);
        entriesByAge.add(entry);
        bytes += entry.size();
        evict();
    }

    private void evict() {
        while (!entriesByAge.isEmpty()) {
            Entry oldest = entriesByAge.iterator().next();
            if (bytes <= MAX_BYTES && !isExpired(oldest.sentNanos)) {
                return;
            }
            remove(oldest);
        }
    }

    /** Removes an entry, so that an equal message of another publisher is not taken for it. */
    synchronized void remove(Entry entry) {
        if (entriesByAge.remove(entry)) {
            bytes -= entry.size();
            ArrayDeque<Entry> matches = Objects.requireNonNull(entriesByKey.get(entry.key));
            matches.remove(entry);
            if (matches.isEmpty()) {
                entriesByKey.remove(entry.key);
            }
        }
    }

    /**
     * Returns the cached header of a received message, or no header if this link did not send it.
     */
    List<RecordHeader> takeHeaders(Subscriber subscriber, String topic, byte[] payload) {
        if (isEmpty()) {
            return List.of();
        }
        Key key = Key.of(subscriber, topic, payload);
        synchronized (this) {
            ArrayDeque<Entry> matches = entriesByKey.get(key);
            if (matches == null) {
                return List.of();
            }
            Entry first = matches.getFirst();
            remove(first);
            return List.of(first.path);
        }
    }

    private synchronized boolean isEmpty() {
        evict();
        return entriesByAge.isEmpty();
    }
}
