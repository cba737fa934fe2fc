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
    private final Map<String, Outcome> outcomes = new ConcurrentHashMap<>();

    /** Outlasts the problem, which ends when there are no more requests. */
    private record Outcome(String state, String error) {
        static final Outcome UNKNOWN = new Outcome("unknown", "");
        static final Outcome UP = new Outcome("up", "");
    }

    /** Tracks these servers, and forgets all others. */
    void retain(Set<String> origins) {
        for (String origin : outcomes.keySet()) {
            if (!origins.contains(origin)) {
                outcomes.remove(origin);
                problems.clear(KIND, origin);
            }
        }
        origins.forEach(origin -> outcomes.putIfAbsent(origin, Outcome.UNKNOWN));
    }

    void reportSuccess(String origin) {
        if (!outcomes.getOrDefault(origin, Outcome.UP).equals(Outcome.UP)) {
            outcomes.computeIfPresent(
                    origin,
                    (key, previous) -> {
                        problems.clear(KIND, origin);
                        return Outcome.UP;
                    });
        }
    }

    void reportFailure(String origin, String reason) {
        outcomes.computeIfPresent(
                origin,
                (key, previous) -> {
                    problems.reportFailure(KIND, origin, reason);
                    return new Outcome("failing", reason);
                });
    }

    /** Returns the status of a server for the management API. */
    public Map<String, Object> status(String origin) {
        Outcome latest = outcomes.getOrDefault(origin, Outcome.UNKNOWN);
        return latest.error.isEmpty()
                ? Map.of("url", origin, "state", latest.state)
                : Map.of("url", origin, "state", latest.state, "error", latest.error);
    }

    @Override
    public void close() {
        problems.close();
    }
}
