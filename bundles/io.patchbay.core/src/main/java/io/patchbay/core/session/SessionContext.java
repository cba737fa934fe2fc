package io.patchbay.core.session;

import io.patchbay.api.access.Authorizer;
import io.patchbay.api.transport.BurstBudget;

import java.util.List;

/** What all sessions of the router share. Any thread. */
public interface SessionContext {
    Limits limits();

    Counters counters();

    List<Authorizer> authorizers();

    /** Whether the router is about to stop and takes no more calls. */
    boolean isDraining();

    /** Whether calls that any callee may take go to other nodes only if this one has none. */
    default boolean prefersOwnCallees() {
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
