package io.patchbay.support.metrics;

import io.patchbay.api.metrics.MetricSource.Sink;

import java.util.stream.Stream;

/** A metric sink that adds a name prefix and leading labels to every sample. */
public final class ScopedSink implements Sink {
    private final Sink target;
    private final String prefix;
    private final String[] commonLabels;

    /**
     * @param prefix the start of each name, such as {@code patchbay_relay_}
     * @param commonLabels alternating label names and values
     */
    public ScopedSink(Sink target, String prefix, String... commonLabels) {
        this.target = target;
        this.prefix = prefix;
        this.commonLabels = commonLabels.clone();
    }

    @Override
    public void counter(String name, String help, double value, String... labels) {
        target.counter(prefix + name, help, value, withCommon(labels));
    }

    @Override
    public void gauge(String name, String help, double value, String... labels) {
        target.gauge(prefix + name, help, value, withCommon(labels));
    }

    @Override
    public void histogram(
            String name,
            String help,
            double[] upperBounds,
            long[] counts,
            double sum,
            String... labels) {
        target.histogram(prefix + name, help, upperBounds, counts, sum, withCommon(labels));
    }

    private String[] withCommon(String[] labels) {
        return Stream.concat(Stream.of(commonLabels), Stream.of(labels)).toArray(String[]::new);
    }
}
