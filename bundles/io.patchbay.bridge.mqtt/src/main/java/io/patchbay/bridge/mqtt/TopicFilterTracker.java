package io.patchbay.bridge.mqtt;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Tracks the topic filters of persistent sessions for the lifetime of the connector. Brokers do not
 * report them, but obsolete filters must be unsubscribed when a mapping changes. Thread-safe.
 */
final class TopicFilterTracker {
    private final Map<String, List<String>> filtersBySession = new ConcurrentHashMap<>();

    /** Replaces the filters of a session and returns those that were removed. */
    List<String> replace(String session, List<String> filters) {
        List<String> previous = filtersBySession.put(session, filters);
        var obsolete = new ArrayList<>(previous == null ? List.of() : previous);
        obsolete.removeAll(filters);
        return obsolete;
    }
}
