package io.patchbay.core.balance;

import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;

/** Cycles through the candidates in registration order. */
public final class RoundRobinBalancer implements Balancer {
    private final AtomicInteger counter = new AtomicInteger();

    @Override
    public int choose(List<? extends BalancerTarget> candidates, long key) {
        return Integer.remainderUnsigned(counter.getAndIncrement(), candidates.size());
    }
}
