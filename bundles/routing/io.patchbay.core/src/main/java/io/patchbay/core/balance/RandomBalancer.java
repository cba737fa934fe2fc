package io.patchbay.core.balance;

import java.util.List;
import java.util.concurrent.ThreadLocalRandom;

/** Selects a candidate uniformly at random. */
public final class RandomBalancer implements Balancer {
    @Override
    public int choose(List<? extends BalancerTarget> candidates, long key) {
        return ThreadLocalRandom.current().nextInt(candidates.size());
    }

    @Override
    public boolean isOrdered() {
        return false;
    }
}
