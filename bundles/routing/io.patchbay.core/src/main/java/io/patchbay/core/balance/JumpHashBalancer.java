package io.patchbay.core.balance;

import java.util.List;

/**
 * Maps each routing key to a fixed candidate. Appending a candidate or removing the last one remaps
 * as few keys as possible. See Lamping and Veach, "A Fast, Minimal Memory, Consistent Hash
 * Algorithm".
 */
public final class JumpHashBalancer implements Balancer {
    private static final long MULTIPLIER = 2862933555777941757L;

    @Override
    public int choose(List<? extends BalancerTarget> candidates, long key) {
        return bucket(key, candidates.size());
    }

    static int bucket(long key, int buckets) {
        long state = key;
        long bucket = 0;
        long jump = 0;
        while (jump < buckets) {
            bucket = jump;
            state = state * MULTIPLIER + 1;
            jump = (long) ((bucket + 1) * (0x1p31 / ((state >>> 33) + 1)));
        }
        return (int) bucket;
    }

    @Override
    public boolean isKeyed() {
        return true;
    }
}
