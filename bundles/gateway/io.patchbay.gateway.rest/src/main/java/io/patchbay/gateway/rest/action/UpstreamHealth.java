package io.patchbay.gateway.rest.action;

import io.patchbay.support.health.ProblemKind;
import io.patchbay.support.health.ProblemReporter;

import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/**
 * The outcome of the latest request to each upstream server that a deployed API names. Hosts that
 * depend on the request are left out, because clients could add any number. Thread-safe.
 */
public final class UpstreamHealth implements AutoCloseable {
    private static final ProblemKind KIND = ProblemKind.UPSTREAM_FAILING;

    private final ProblemReporter problems = new ProblemReporter();
    private final Map<String, Boolean> isUpByOrigin = new ConcurrentHashMap<>();

    /** Tracks these servers, and forgets all others. */
    void retain(Set<String> origins) {
        for (String origin : isUpByOrigin.keySet()) {
            if (!origins.contains(origin)) {
                isUpByOrigin.remove(origin);
                problems.clear(KIND, origin);
            }
        }
        origins.forEach(origin -> isUpByOrigin.putIfAbsent(origin, false));
    }

    void reportSuccess(String origin) {
        if (!isUpByOrigin.getOrDefault(origin, true)) {
            isUpByOrigin.computeIfPresent(
                    origin,
                    (key, wasUp) -> {
                        problems.clear(KIND, origin);
                        return true;
                    });
        }
    }

    void reportFailure(String origin, String reason) {
        isUpByOrigin.computeIfPresent(
                origin,
                (key, wasUp) -> {
                    problems.reportFailure(KIND, origin, reason);
                    return false;
                });
    }

    /** Returns the status of a server for the management API. */
    public Map<String, Object> status(String origin) {
        String state = isUpByOrigin.getOrDefault(origin, false) ? "up" : "unknown";
        return problems.message(KIND, origin)
                .map(it -> Map.<String, Object>of("url", origin, "state", "failing", "error", it))
                .orElse(Map.of("url", origin, "state", state));
    }

    @Override
    public void close() {
        problems.close();
    }
}
