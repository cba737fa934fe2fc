package io.patchbay.core.balance;

import java.util.List;

/** Selects the callee that registered last; the others are standbys. */
public final class LastBalancer implements Balancer {
    @Override
    public int choose(List<? extends BalancerTarget> candidates, long key) {
        return candidates.size() - 1;
    }

    @Override
    public int next(int index, int size) {
        return index > 0 ? index - 1 : size - 1;
    }
}
