package io.patchbay.traffic;

import io.patchbay.api.management.ManagementError;
import io.patchbay.api.session.WampException;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;

/**
 * The traces on this node. Tenants cannot use up those of operators. Confined to the worker thread.
 */
final class Traces {
    static final int MAX_OF_OPERATORS = 4;
    static final int MAX_PER_TENANT = 2;
    private static final int MAX_OF_ALL_TENANTS = 8;

    /** Oldest first. */
    private final Map<String, Trace> byId = new LinkedHashMap<>();

    /**
     * @throws WampException if too many traces are running
     */
    void start(String id, Trace trace) {
        makeRoom(
                other ->
                        other.isOperators == trace.isOperators
                                && (trace.isOperators || other.realm == trace.realm),
                trace.isOperators ? MAX_OF_OPERATORS : MAX_PER_TENANT);
        if (!trace.isOperators) {
            makeRoom(other -> !other.isOperators, MAX_OF_ALL_TENANTS);
        }
        byId.put(id, trace);
        update(trace.realm);
    }

    /** Discards an ended trace if the group is full. */
    private void makeRoom(Predicate<Trace> isInGroup, int max) {
        List<Trace> group = byId.values().stream().filter(isInGroup).toList();
        if (group.size() >= max) {
            Trace ended =
                    group.stream()
                            .filter(trace -> !trace.isRunning())
                            .findFirst()
                            .orElseThrow(
                                    () ->
                                            ManagementError.exception(
                                                    ManagementError.TOO_MANY_REQUESTS,
                                                    max
                                                            + " traces are running; stop one or wait until it ends"));
            byId.values().remove(ended);
        }
    }

    /** Returns a trace, unless it belongs to another realm. */
    Optional<Trace> find(RealmTraffic realm, String id) {
        return Optional.ofNullable(byId.get(id)).filter(trace -> trace.realm == realm);
    }

    void stop(Trace trace, long now) {
        trace.stop(now);
        update(trace.realm);
    }

    void tick(long now) {
        for (Trace trace : byId.values()) {
            trace.tick(now);
            update(trace.realm);
        }
        byId.values().removeIf(trace -> trace.isObsolete(now));
    }

    private void update(RealmTraffic realm) {
        realm.setRunningTraces(
                byId.values().stream()
                        .filter(trace -> trace.realm == realm && trace.isRunning())
                        .toList());
    }
}
