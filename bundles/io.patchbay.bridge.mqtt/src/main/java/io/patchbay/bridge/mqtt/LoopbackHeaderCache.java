package io.patchbay.bridge.mqtt;

import io.patchbay.api.bridge.BridgeRecord;
import io.patchbay.api.bridge.RecordHeader;

import org.eclipse.paho.client.mqttv3.MqttTopic;

import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArraySet;
import java.util.concurrent.TimeUnit;

/**
 * Caches the headers of published messages and restores them when the same link receives the
 * message again. MQTT 3.1.1 cannot carry headers, but loop detection depends on them. Thread-safe.
 */
final class LoopbackHeaderCache {
    private static final long TTL_NS = TimeUnit.MINUTES.toNanos(1);

    /** Larger than any broker's in-flight window. The oldest entries are evicted first. */
    private static final int MAX_ENTRIES = 100_000;

    private final Set<String> subscribedFilters = new CopyOnWriteArraySet<>();
    private final Map<Key, ArrayDeque<Entry>> entriesByKey = new HashMap<>();
    private final ArrayDeque<Entry> entriesByAge = new ArrayDeque<>();

    private record Key(String topic, int payload) {
        Key(String topic, byte[] payload) {
            this(topic, Arrays.hashCode(payload));
        }
    }

    private record Entry(Key key, List<RecordHeader> headers, long sentNanos) {}

    /** Registers a subscribed topic filter. Only messages that match a filter are cached. */
    void addFilter(String filter) {
        subscribedFilters.add(filter);
    }

    void onSent(BridgeRecord record) {
        if (subscribedFilters.isEmpty() || record.headers().isEmpty()) {
            return;
        }
        if (subscribedFilters.stream()
                .anyMatch(filter -> MqttTopic.isMatched(filter, record.topic()))) {
            var key = new Key(record.topic(), record.payloadOrEmpty());
            add(new Entry(key, record.headers(), System.nanoTime()));
        }
    }

    private synchronized void add(Entry entry) {
        while (!entriesByAge.isEmpty()
                && (entry.sentNanos() - entriesByAge.getFirst().sentNanos() > TTL_NS
                        || entriesByAge.size() >= MAX_ENTRIES)) {
            remove(entriesByAge.removeFirst());
        }
        entriesByKey.computeIfAbsent(entry.key(), key -> new ArrayDeque<>()).add(entry);
        entriesByAge.add(entry);
    }

    /**
     * Removes and returns the cached headers of a message, or an empty list if this link did not
     * send it.
     */
    synchronized List<RecordHeader> takeHeaders(String topic, byte[] payload) {
        ArrayDeque<Entry> matches = entriesByKey.get(new Key(topic, payload));
        if (matches == null) {
            return List.of();
        }
        Entry first = matches.getFirst();
        remove(first);
        return first.headers();
    }

    private void remove(Entry entry) {
        ArrayDeque<Entry> matches = entriesByKey.get(entry.key());
        if (matches != null && matches.remove(entry) && matches.isEmpty()) {
            entriesByKey.remove(entry.key());
        }
    }
}
