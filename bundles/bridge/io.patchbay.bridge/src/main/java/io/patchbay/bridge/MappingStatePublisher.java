package io.patchbay.bridge;

import io.patchbay.api.management.ManagementEvents;
import io.patchbay.bridge.mapping.MappingHealth;
import io.patchbay.bridge.mapping.RunningMapping;
import io.patchbay.spi.realm.RealmDirectory;
import io.patchbay.wamp.Payload;
import io.patchbay.wamp.Uri;

import org.jspecify.annotations.Nullable;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Publishes events in the master realm when a mapping is added, is removed or changes state. Not
 * thread-safe.
 */
final class MappingStatePublisher {
    private static final Uri ADDED = Uri.of("bondy.bridge.added");
    private static final Uri REMOVED = Uri.of("bondy.bridge.removed");
    private static final Uri CHANGED = Uri.of("bondy.bridge.state_changed");

    private final Map<String, String> publishedStates = new HashMap<>();

    /**
     * Publishes the changes since they were last published.
     *
     * @param events the event service, or {@code null} if it is unavailable
     */
    void publishChanges(
            LinkAndMappingManager bridges,
            List<RunningMapping.Snapshot> snapshots,
            @Nullable ManagementEvents events) {
        if (events == null) {
            return;
        }
        for (RunningMapping.Snapshot snapshot : snapshots) {
            MappingHealth health = snapshot.health();
            publishState(
                    events,
                    snapshot.mapping().spec().name(),
                    health.state().toString(),
                    health.error());
        }
        Map<String, Map<String, Object>> unstarted = bridges.unstartedStatuses();
        unstarted.forEach(
                (name, status) ->
                        publishState(events, name, "failing", String.valueOf(status.get("error"))));
        for (String name : Set.copyOf(publishedStates.keySet())) {
            if (bridges.mapping(name).isEmpty() && !unstarted.containsKey(name)) {
                publishedStates.remove(name);
                publish(events, REMOVED, name, Map.of());
            }
        }
    }

    private void publishState(ManagementEvents events, String name, String state, String error) {
        String previous = publishedStates.put(name, state);
        if (previous == null) {
            publish(events, ADDED, name, Map.of("state", state));
        } else if (!previous.equals(state)) {
            publish(events, CHANGED, name, Map.of("state", state, "error", error));
        }
    }

    private static void publish(
            ManagementEvents events, Uri topic, String name, Map<String, Object> details) {
        events.publish(RealmDirectory.MASTER, topic, Payload.of(List.of(name), details));
    }
}
