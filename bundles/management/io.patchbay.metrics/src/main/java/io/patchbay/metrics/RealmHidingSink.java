package io.patchbay.metrics;

import io.patchbay.api.metrics.MetricSource;
import io.patchbay.support.metrics.LatencyHistogramFamily;

import java.util.Set;

/**
 * Replaces the label values that name a realm or its topics, so that the target adds up the series
 * of all realms. The labels stay, and so queries that group by them keep working.
 */
record RealmHidingSink(MetricSource.Sink target) implements MetricSource.Sink {
    /** A history rule is named by its topic, which often starts with the name of its realm. */
    private static final Set<String> HIDDEN_LABELS = Set.of("realm", "rule");

    @Override
    public void counter(String name, String help, double value, String... labels) {
        target.counter(name, help, value, hide(labels));
    }

    @Override
    public void gauge(String name, String help, double value, String... labels) {
        target.gauge(name, help, value, hide(labels));
    }

    @Override
    public void histogram(
            String name,
            String help,
            double[] upperBounds,
            long[] counts,
            double sum,
            String... labels) {
        target.histogram(name, help, upperBounds, counts, sum, hide(labels));
    }

    private static String[] hide(String[] labels) {
        String[] hidden = labels.clone();
        for (int i = 0; i + 1 < hidden.length; i += 2) {
            if (HIDDEN_LABELS.contains(hidden[i])) {
                hidden[i + 1] = LatencyHistogramFamily.OTHER;
            }
        }
        return hidden;
    }
}
