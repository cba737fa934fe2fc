package io.patchbay.support.metrics;

import io.patchbay.api.metrics.MetricSource;

import java.util.Arrays;
import java.util.concurrent.atomic.DoubleAdder;
import java.util.concurrent.atomic.LongAdder;

/**
 * A histogram of durations with fixed buckets from 100 microseconds to 5 minutes. Recording takes
 * no lock. Thread-safe.
 */
public final class LatencyHistogram {
    private static final double NANOS_PER_SECOND = 1e9;

    private static final double[] BOUNDS_SECONDS = {
        0.0001,
        0.00025,
        0.0005,
        0.001,
        0.0025,
        0.005,
        0.01,
        0.025,
        0.05,
        0.1,
        0.25,
        0.5,
        1,
        2.5,
        5,
        10,
        30,
        60,
        300,
        Double.POSITIVE_INFINITY
    };

    /** Infinity becomes {@link Long#MAX_VALUE}, so every duration has a bucket. */
    private static final long[] BOUNDS_NANOS =
            Arrays.stream(BOUNDS_SECONDS)
                    .mapToLong(bound -> Math.round(bound * NANOS_PER_SECOND))
                    .toArray();

    private final LongAdder[] buckets = new LongAdder[BOUNDS_NANOS.length];

    /** A sum in a {@code long} could overflow when a large backlog is delivered. */
    private final DoubleAdder sumNanos = new DoubleAdder();

    public LatencyHistogram() {
        Arrays.setAll(buckets, index -> new LongAdder());
    }

    /** Records a duration. A negative one, as after a clock adjustment, counts as zero. */
    public void record(long nanos) {
        int index = 0;
        while (nanos > BOUNDS_NANOS[index]) {
            index++;
        }
        buckets[index].increment();
        sumNanos.add((double) Math.max(0, nanos));
    }

    /**
     * Reports the histogram in seconds.
     *
     * @param labels alternating label names and values
     */
    public void collect(MetricSource.Sink sink, String name, String help, String... labels) {
        long[] counts = Arrays.stream(buckets).mapToLong(LongAdder::sum).toArray();
        sink.histogram(
                name,
                help,
                BOUNDS_SECONDS.clone(),
                counts,
                sumNanos.sum() / NANOS_PER_SECOND,
                labels);
    }
}
