package io.patchbay.core.balance;

/** Selects the callee that registered last; the others are standbys. */
public final class LastBalancer implements Balancer {
    @Override
    public int choose(BalancerTarget[] candidates, long key) {
        return candidates.length - 1;
    }

    @Override
    public int next(int index, int size) {
        return index > 0 ? index - 1 : size - 1;
    }
}
