package io.patchbay.core.balance;

import static org.assertj.core.api.Assertions.assertThat;

import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.constraints.IntRange;

import org.junit.jupiter.api.Test;

import java.util.Arrays;
import java.util.List;
import java.util.stream.IntStream;

class BalancersTest {
    private static List<BalancerTarget> candidates(int... loads) {
        return Arrays.stream(loads).<BalancerTarget>mapToObj(load -> () -> load).toList();
    }

    private static int[] chosen(Balancer balancer, List<BalancerTarget> candidates, int times) {
        return IntStream.range(0, times).map(i -> balancer.choose(candidates, 0)).toArray();
    }

    @Test
    void firstAndLastAlwaysSelectSameCandidate() {
        assertThat(chosen(new FirstBalancer(), candidates(9, 0, 0), 3)).containsOnly(0);
        assertThat(chosen(new LastBalancer(), candidates(0, 0, 9), 3)).containsOnly(2);
    }

    @Test
    void firstAndLastFailOverInOrder() {
        assertThat(new FirstBalancer().next(0, 3)).isEqualTo(1);
        assertThat(new FirstBalancer().next(2, 3)).isEqualTo(0);
        assertThat(new LastBalancer().next(2, 3)).isEqualTo(1);
        assertThat(new LastBalancer().next(0, 3)).isEqualTo(2);
    }

    @Test
    void roundRobinWrapsAround() {
        assertThat(chosen(new RoundRobinBalancer(), candidates(0, 0, 0), 7))
                .containsExactly(0, 1, 2, 0, 1, 2, 0);
    }

    @Test
    void randomIsRoughlyUniform() {
        long zeros =
                Arrays.stream(chosen(new RandomBalancer(), candidates(0, 0), 10_000))
                        .filter(i -> i == 0)
                        .count();

        assertThat(zeros).isBetween(4500L, 5500L);
    }

    @Test
    void leastLoadedSelectsLowestLoad() {
        assertThat(chosen(new LeastLoadedBalancer(), candidates(3, 1, 2), 6)).containsOnly(1);
    }

    @Test
    void leastLoadedRotatesOnTies() {
        assertThat(chosen(new LeastLoadedBalancer(), candidates(1, 1, 1), 3))
                .containsExactly(0, 1, 2);
    }

    @Test
    void sampledSelectsLessLoadedOfTwo() {
        assertThat(chosen(new SampledLeastLoadedBalancer(), candidates(1, 0), 100)).containsOnly(1);
        assertThat(chosen(new SampledLeastLoadedBalancer(), candidates(9, 1, 9), 1000))
                .contains(0, 1, 2);
        assertThat(chosen(new SampledLeastLoadedBalancer(), candidates(9), 1)).containsExactly(0);
    }

    @Property(seed = "1")
    void jumpHashMovesKeysOnlyToNewBucket(
            @ForAll long key, @ForAll @IntRange(min = 1, max = 500) int size) {
        int before = JumpHashBalancer.bucket(key, size);
        int after = JumpHashBalancer.bucket(key, size + 1);

        assertThat(before).isBetween(0, size - 1);
        assertThat(after).isIn(before, size);
    }

    @Test
    void jumpHashDistributesKeysEvenly() {
        int[] counts = new int[10];
        for (long key = 0; key < 100_000; key++) {
            counts[JumpHashBalancer.bucket(key * 0x9E3779B97F4A7C15L, 10)]++;
        }

        assertThat(Arrays.stream(counts)).allMatch(count -> count > 9000 && count < 11_000);
    }
}
