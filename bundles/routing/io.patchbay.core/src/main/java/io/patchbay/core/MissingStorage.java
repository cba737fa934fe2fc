package io.patchbay.core;

import io.patchbay.spi.store.RecordMap;
import io.patchbay.spi.store.Store;
import io.patchbay.support.concurrent.Handover;

import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Describes the mappings and history rules whose bundle has not run for a minute. A shorter absence
 * is part of a start, a stop or an update. Not thread-safe.
 */
final class MissingStorage {
    static final Duration CHECK_INTERVAL = Duration.ofSeconds(5);
    static final int TOLERATED_CHECKS = 12;

    private long checksWithoutBridge;
    private long checksWithoutEventLog;

    /** Returns the names of the stored mappings, which a missing bridge cannot be asked for. */
    static List<String> mappingsIn(Store store) {
        var names = new ArrayList<String>();
        RecordMap mappings = store.map("bridge.mappings");
        for (var key = mappings.keyAfter(""); key.isPresent(); key = mappings.keyAfter(key.get())) {
            names.add(key.get());
        }
        return names;
    }

    /** Takes the mappings and rules that lack their bundle now, and returns messages by bundle. */
    Map<String, String> check(List<String> mappings, List<String> rules) {
        checksWithoutBridge = mappings.isEmpty() ? 0 : checksWithoutBridge + 1;
        checksWithoutEventLog = rules.isEmpty() ? 0 : checksWithoutEventLog + 1;
        var messages = new HashMap<String, String>();
        if (checksWithoutBridge > TOLERATED_CHECKS) {
            messages.put("io.patchbay.bridge", describe("mappings", mappings));
        }
        if (checksWithoutEventLog > TOLERATED_CHECKS) {
            messages.put("io.patchbay.eventlog", describe("history rules", rules));
        }
        return messages;
    }

    private static String describe(String kind, List<String> names) {
        return "the bundle does not run, so this node stores no events for these %s: %s"
                .formatted(kind, String.join(", ", Handover.abbreviate(names)));
    }
}
