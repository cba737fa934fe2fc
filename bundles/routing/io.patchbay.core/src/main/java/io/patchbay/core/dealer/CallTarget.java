package io.patchbay.core.dealer;

import io.patchbay.core.balance.BalancerTarget;
import io.patchbay.core.session.RouterSession;

import org.jspecify.annotations.Nullable;

/** A routing target: a local callee or a group of remote callees. Thread-safe. */
interface CallTarget extends BalancerTarget {
    /**
     * Returns the callee for the given caller, or {@code null} if the target is unreachable. The
     * result is stable per caller.
     */
    @Nullable Callee calleeFor(RouterSession caller);
}
