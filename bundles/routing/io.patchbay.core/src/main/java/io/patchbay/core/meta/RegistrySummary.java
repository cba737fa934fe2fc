package io.patchbay.core.meta;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** The counts of a realm's registrations or subscriptions. Not thread-safe. */
final class RegistrySummary {
    private final Map<String, Long> byMatch = new TreeMap<>();
    private final Map<String, Long> byInvoke = new TreeMap<>();
    private long sessions;

    /** Adds the sessions of an entry, and the entry itself unless another node counts it. */
    void add(EntryReport entry, boolean countsEntry) {
        sessions += entry.sessions();
        if (countsEntry) {
            byMatch.merge(entry.match().wireName(), 1L, Long::sum);
            byInvoke.merge(entry.invoke(), 1L, Long::sum);
        }
    }

    /** Returns the result of a node query. */
    List<Object> encode() {
        return List.of(sessions, byMatch, byInvoke);
    }

    /** Adds what another node has {@linkplain #encode encoded}. */
    void addEncoded(Object encoded) {
        List<?> fields = (List<?>) encoded;
        sessions += ((Number) fields.get(0)).longValue();
        addCounts(byMatch, (Map<?, ?>) fields.get(1));
        addCounts(byInvoke, (Map<?, ?>) fields.get(2));
    }

    private static void addCounts(Map<String, Long> sums, Map<?, ?> counts) {
        counts.forEach(
                (key, count) -> sums.merge((String) key, ((Number) count).longValue(), Long::sum));
    }

    /** Returns the result of the management procedure. */
    Map<String, Object> toResult(RegistryKind kind) {
        var result = new LinkedHashMap<String, Object>();
        result.put(kind.entryName + "s", byMatch.values().stream().reduce(0L, Long::sum));
        result.put(kind.sessionsName, sessions);
        result.put("match_policy", byMatch);
        if (kind == RegistryKind.REGISTRATION) {
            result.put("invoke", byInvoke);
        }
        return result;
    }
}
