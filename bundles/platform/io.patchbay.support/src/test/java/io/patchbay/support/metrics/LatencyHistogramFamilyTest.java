package io.patchbay.support.metrics;

import static org.assertj.core.api.Assertions.assertThat;

import io.patchbay.api.metrics.MetricSource;

import org.junit.jupiter.api.Test;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import java.util.stream.IntStream;

class LatencyHistogramFamilyTest {
    private final LatencyHistogramFamily family =
            new LatencyHistogramFamily("x_seconds", "X", List.of("realm"), List.of("outcome"));

    /** The non-empty buckets by upper bound, and the sum. */
    private record Series(Map<Double, Long> buckets, double sum) {}

    @Test
    void countsDurationsInBucketsWithInclusiveUpperBounds() {
        for (long nanos : new long[] {-5, 1_000_000, 1_000_001, 3_600_000_000_000L}) {
            family.record(List.of("a", "ok"), nanos);
        }

        assertThat(collect(realm -> true))
                .containsExactly(
                        Map.entry(
                                "realm a outcome ok",
                                new Series(
                                        Map.of(
                                                0.0001,
                                                1L,
                                                0.001,
                                                1L,
                                                0.0025,
                                                1L,
                                                Double.POSITIVE_INFINITY,
                                                1L),
                                        3600.002000001)));
    }

    @Test
    void aggregatesSeriesAboveLimitUntilOthersAreRemoved() {
        for (int i = 0; i < LatencyHistogramFamily.MAX_SERIES + 100; i++) {
            family.record(List.of("realm" + i, "ok"), 0);
        }

        assertThat(collect(realm -> true))
                .hasSize(LatencyHistogramFamily.MAX_SERIES + 1)
                .containsEntry("realm _other outcome ok", new Series(Map.of(0.0001, 100L), 0));
        assertThat(collect(realm -> false)).containsOnlyKeys("realm _other outcome ok");
        family.record(List.of("new", "ok"), 0);
        assertThat(collect(realm -> true)).containsKey("realm new outcome ok");
    }

    @Test
    void emptySeriesLeaveRoomForActiveOnes() {
        for (int i = 0; i < LatencyHistogramFamily.MAX_SERIES; i++) {
            family.initialize(List.of("idle" + i, "ok"));
        }
        family.record(List.of("active", "ok"), 0);

        assertThat(collect(realm -> true))
                .containsKeys("realm idle0 outcome ok", "realm active outcome ok");
    }

    private Map<String, Series> collect(Predicate<String> exists) {
        var result = new HashMap<String, Series>();
        family.collect(
                new MetricSource.Sink() {
                    @Override
                    public void counter(String name, String help, double value, String... labels) {}

                    @Override
                    public void gauge(String name, String help, double value, String... labels) {}

                    @Override
                    public void histogram(
                            String name,
                            String help,
                            double[] bounds,
                            long[] counts,
                            double sum,
                            String... labels) {
                        var buckets = new HashMap<Double, Long>();
                        IntStream.range(0, counts.length)
                                .filter(i -> counts[i] > 0)
                                .forEach(i -> buckets.put(bounds[i], counts[i]));
                        result.put(String.join(" ", labels), new Series(buckets, sum));
                    }
                },
                exists);
        return result;
    }
}
