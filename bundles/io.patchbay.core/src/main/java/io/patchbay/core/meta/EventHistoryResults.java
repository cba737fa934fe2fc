package io.patchbay.core.meta;

import io.patchbay.core.broker.EventHistory;
import io.patchbay.core.broker.EventPosition;
import io.patchbay.core.broker.HistoryEvent;
import io.patchbay.wamp.MatchPolicy;
import io.patchbay.wamp.Payload;

import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/** Formats and merges the results of event history queries. */
final class EventHistoryResults {

    /**
     * Internal fields for ordering and size-limiting the merged result. They are not sent to
     * clients.
     */
    private static final String TIMESTAMP_MICROS = "moment";

    private static final String BYTES = "bytes";

    private static final Comparator<Map<?, ?>> ORDER =
            Comparator.comparing(EventHistoryResults::position);

    private EventHistoryResults() {}

    private static EventPosition position(Map<?, ?> event) {
        return new EventPosition(number(event, TIMESTAMP_MICROS), number(event, "publication"));
    }

    private static long number(Map<?, ?> event, String key) {
        return ((Number) Objects.requireNonNull(event.get(key))).longValue();
    }

    /**
     * Formats an event for a per-node result, including the internal fields.
     *
     * @param subscription the ID of the subscription, whose policy is {@code match}
     */
    static Map<String, Object> toNodeResult(
            HistoryEvent event, long subscription, MatchPolicy match) {
        long timestampMicros = event.position().timestampMicros();
        var fields = new LinkedHashMap<String, Object>();
        Instant time = Instant.ofEpochMilli(timestampMicros / 1000);
        fields.put("timestamp", RegistryProcedures.formatTime(time));
        fields.put("subscription", subscription);
        fields.put("publication", event.position().publication());
        fields.put("details", event.details(match).asMap());
        Payload payload = event.payload().decoded();
        fields.put("args", payload.args());
        fields.put("kwargs", payload.kwargs());
        fields.put(TIMESTAMP_MICROS, timestampMicros);
        fields.put(BYTES, event.bytes());
        return fields;
    }

    /** Merges the per-node results in order, up to the count and size limits. */
    static Payload merge(List<Payload> results, int limit, boolean isReverse) {
        var events = new ArrayList<Map<?, ?>>();
        for (Payload result : results) {
            result.args().forEach(event -> events.add((Map<?, ?>) event));
        }
        events.sort(isReverse ? ORDER.reversed() : ORDER);
        var page = new ArrayList<Object>();
        long bytes = 0;
        for (Map<?, ?> event : events) {
            if (page.size() == limit || bytes >= EventHistory.MAX_RESULT_BYTES) {
                break;
            }
            bytes += number(event, BYTES);
            var fields = new LinkedHashMap<Object, Object>(event);
            fields.keySet().removeAll(List.of(TIMESTAMP_MICROS, BYTES));
            page.add(fields);
        }
        return Payload.of(page, Map.of());
    }
}
