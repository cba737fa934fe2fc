package io.patchbay.core.balance;

import java.util.List;

/** Selects the callee that registered first; the others are standbys. */
public final class FirstBalancer implements Balancer {
    @Override
    public int choose(List<? extends BalancerTarget> candidates, long key) {
        return 0;
    }
}
