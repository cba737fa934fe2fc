package io.patchbay.core.balance;

/** Selects the callee that registered first; the others are standbys. */
public final class FirstBalancer implements Balancer {
    @Override
    public int choose(BalancerTarget[] candidates, long key) {
        return 0;
    }
}
