package io.patchbay.core.balance;

import java.util.List;

/** Selects the candidate with the fewest in-flight calls, breaking ties by round robin. */
public final class LeastLoadedBalancer implements Balancer {
    private final RoundRobinBalancer tiebreaker = new RoundRobinBalancer();

    @Override
    public int choose(List<? extends BalancerTarget> candidates, long key) {
        int minIndex = tiebreaker.choose(candidates, key);
        int minLoad = candidates.get(minIndex).load();
        int index = minIndex;
        for (int i = 1; i < candidates.size() && minLoad > 0; i++) {
            index = next(index, candidates.size());
            int load = candidates.get(index).load();
            if (load < minLoad) {
                minIndex = index;
                minLoad = load;
            }
        }
        return minIndex;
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
