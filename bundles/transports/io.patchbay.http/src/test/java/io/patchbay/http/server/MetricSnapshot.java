package io.patchbay.http.server;

import io.patchbay.api.metrics.MetricSource;

import java.util.HashMap;
import java.util.Map;

/** A snapshot of a metric source, with each metric summed over all labels. */
public final class MetricSnapshot implements MetricSource.Sink {
    private final Map<String, Double> sums = new HashMap<>();

    public MetricSnapshot(MetricSource source) {
        source.collect(this);
    }

    public double get(String name) {
        return sums.getOrDefault(name, Double.NaN);
    }

    @Override
    public void counter(String name, String help, double value, String... labels) {
        sums.merge(name, value, Double::sum);
    }

    @Override
    public void gauge(String name, String help, double value, String... labels) {
        sums.merge(name, value, Double::sum);
    }
}
