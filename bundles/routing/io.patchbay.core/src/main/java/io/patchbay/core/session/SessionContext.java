package io.patchbay.core.session;

import io.patchbay.api.access.Authorizer;
import io.patchbay.core.intercept.InterceptorTable;
import io.patchbay.core.runtime.RouterCounters;
import io.patchbay.core.runtime.SessionLimits;
import io.patchbay.support.concurrent.HybridLogicalClock;
import io.patchbay.support.memory.MemoryPolicy;
import io.patchbay.support.memory.NodeMemory;
import io.patchbay.wamp.format.Format;

import java.util.Collection;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** The configuration and services shared by all sessions. Thread-safe. */
public interface SessionContext {
    SessionLimits limits();

    /** Returns the limits of proxy sessions for other nodes, whose outbound limit differs. */
    default SessionLimits channelLimits() {
        return limits();
    }

    RouterCounters counters();

    /** Returns the clock that orders retained events and registrations, in epoch microseconds. */
    HybridLogicalClock clock();

    List<Authorizer> authorizers();

    default InterceptorTable interceptors() {
        return InterceptorTable.EMPTY;
    }

    /** Returns the installed formats. The first encodes payloads that have no format. */
    Collection<? extends Format> serializers();

    /** Returns a future that is complete while no required authorizer is missing. */
    default CompletableFuture<Void> authorizersAvailable() {
        return CompletableFuture.allOf();
    }

    /** Returns whether the router is shutting down and rejects new calls. */
    boolean isDraining();

    /**
     * Returns whether a leaving node has closed its clients, and now refuses the work of plug-ins.
     */
    default boolean isHandingOver() {
        return false;
    }

    /** Returns whether local callees are preferred when the invocation policy allows it. */
    default boolean prefersLocalCallees() {
        return false;
    }

    /** Returns the memory budgets of the node. */
    default NodeMemory memory() {
        return NodeMemory.SHARED;
    }

    /** Returns the size of a share of the node's budget, in bytes. */
    default long bytesOf(MemoryPolicy share) {
        return share.of(memory().limit());
    }
}
