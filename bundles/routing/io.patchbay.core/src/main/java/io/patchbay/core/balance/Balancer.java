package io.patchbay.core.balance;

import java.util.List;

/**
 * A load balancing strategy. Implementations must be thread-safe, lock-free and allocation-free.
 * Any state belongs to a single registration.
 */
public interface Balancer {
    /**
     * Returns the index of the selected candidate.
     *
     * @param candidates at least one candidate, in registration order
     * @param key the hash of the routing key, if this balancer is keyed
     */
    int choose(List<? extends BalancerTarget> candidates, long key);

    /** Returns the index of the candidate to try if the given one is unavailable. */
    default int next(int index, int size) {
        return index + 1 < size ? index + 1 : 0;
    }

    /**
     * Returns whether {@link #next} defines the failover order. Otherwise the balancer chooses
     * again among the remaining candidates.
     */
    default boolean isOrdered() {
        return true;
    }

    /** Returns whether the load of candidates must be tracked. */
    default boolean usesLoad() {
        return false;
    }

    /** Returns whether every call requires a routing key. */
    default boolean isKeyed() {
        return false;
    }
}
