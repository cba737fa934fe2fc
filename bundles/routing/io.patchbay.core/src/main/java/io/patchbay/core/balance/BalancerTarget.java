package io.patchbay.core.balance;

/** A target that a balancer can select. */
public interface BalancerTarget {
    /** Returns the number of in-flight calls. Used only by load-aware balancers. Thread-safe. */
    int load();
}
