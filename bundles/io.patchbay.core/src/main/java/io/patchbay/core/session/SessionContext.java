package io.patchbay.core.session;

import io.patchbay.api.access.Authorizer;
import io.patchbay.api.transport.BurstBudget;
import io.patchbay.core.runtime.RouterCounters;
import io.patchbay.core.runtime.SessionLimits;

import java.util.List;

/** The configuration and services shared by all sessions. Thread-safe. */
public interface SessionContext {
    SessionLimits limits();

    RouterCounters counters();

    List<Authorizer> authorizers();

    /** Returns whether the router is shutting down and rejects new calls. */
    boolean isDraining();

    /** Returns whether local callees are preferred when the invocation policy allows it. */
    default boolean prefersLocalCallees() {
        return false;
    }

    /** Returns the budget for what sessions queue beyond their outbound limit. */
    default BurstBudget burstBudget() {
        return BurstBudget.SHARED;
    }

    /** Returns whether the sessions share one outbound queue, as on a cluster channel. */
    default boolean sharesQueue() {
        return false;
    }
}
