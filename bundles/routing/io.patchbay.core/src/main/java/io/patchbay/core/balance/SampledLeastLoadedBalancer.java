package io.patchbay.core.balance;

import java.util.List;
import java.util.concurrent.ThreadLocalRandom;

/** Selects the less loaded of two random candidates ("power of two choices"). */
public final class SampledLeastLoadedBalancer implements Balancer {
    @Override
    public int choose(List<? extends BalancerTarget> candidates, long key) {
        int size = candidates.size();
        if (size == 1) {
            return 0;
        }
        ThreadLocalRandom random = ThreadLocalRandom.current();
        int first = random.nextInt(size);
        int second = (first + 1 + random.nextInt(size - 1)) % size;
        return candidates.get(first).load() <= candidates.get(second).load() ? first : second;
    }

    @Override
    public boolean usesLoad() {
        return true;
    }

    @Override
    public boolean isOrdered() {
        return false;
    }
}
