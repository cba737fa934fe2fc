package io.patchbay.metrics;

import io.patchbay.api.metrics.MetricSource;

import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** Keeps a bounded number of the nonzero samples of some metrics. Not thread-safe. */
final class SelectingSink implements MetricSource.Sink {
    static final int MAX_SAMPLES_PER_METRIC = 100;

    private final Set<String> names;
    private final Map<String, List<Map<String, Object>>> byName = new HashMap<>();

    SelectingSink(Collection<String> names) {
        this.names = new HashSet<>(names);
    }

    @Override
    public void counter(String name, String help, double value, String... labels) {
        gauge(name, help, value, labels);
    }

    @Override
    public void gauge(String name, String help, double value, String... labels) {
        if (!names.contains(name) || value == 0 || !Double.isFinite(value)) {
            return;
        }
        List<Map<String, Object>> samples = byName.computeIfAbsent(name, key -> new ArrayList<>());
        if (samples.size() < MAX_SAMPLES_PER_METRIC) {
            var pairs = new HashMap<String, String>();
            for (int i = 0; i + 1 < labels.length; i += 2) {
                pairs.put(labels[i], labels[i + 1]);
            }
            samples.add(Map.of("name", name, "labels", pairs, "value", value));
        }
    }

    List<Map<String, Object>> samples() {
        return byName.values().stream().flatMap(List::stream).toList();
    }
}
