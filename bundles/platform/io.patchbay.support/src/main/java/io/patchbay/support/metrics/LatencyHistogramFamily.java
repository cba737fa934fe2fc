package io.patchbay.support.metrics;

import io.patchbay.api.metrics.MetricSource;

import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * The {@link LatencyHistogram} series of one metric, with bounded cardinality. Once there are
 * {@value #MAX_SERIES} series, further label combinations are recorded with {@value #OTHER} as the
 * value of each unbounded label. Thread-safe.
 */
public final class LatencyHistogramFamily {
    /** The label value that replaces values without a series of their own. */
    public static final String OTHER = "_other";

    /** Concurrent threads can each exceed this limit by one. */
    static final int MAX_SERIES = 500;

    private static final int MAX_INITIALIZED_SERIES = MAX_SERIES / 10;

    private final String name;
    private final String help;
    private final List<String> labelNames;
    private final int unboundedLabelCount;
    private final Map<List<String>, LatencyHistogram> series = new ConcurrentHashMap<>();

    /**
     * Creates a family. Label values are passed in the order of the two lists.
     *
     * @param unboundedLabels at least one label whose values depend on the configuration, such as a
     *     realm
     * @param boundedLabels labels with a small, fixed set of values, such as an outcome
     */
    public LatencyHistogramFamily(
            String name, String help, List<String> unboundedLabels, List<String> boundedLabels) {
        this.name = name;
        this.help = help;
        this.labelNames = Stream.concat(unboundedLabels.stream(), boundedLabels.stream()).toList();
        this.unboundedLabelCount = unboundedLabels.size();
    }

    /** Records a duration. The label values must be an immutable list. */
    public void record(List<String> labelValues, long nanos) {
        LatencyHistogram histogram = series.get(labelValues);
        if (histogram == null) {
            histogram =
                    getOrCreate(series.size() < MAX_SERIES ? labelValues : overflow(labelValues));
        }
        histogram.record(nanos);
    }

    /**
     * Creates an empty series, so that a rate includes its first observations. Does nothing once a
     * tenth of the limit is used, which leaves room for active series.
     */
    public void initialize(List<String> labelValues) {
        if (series.size() < MAX_INITIALIZED_SERIES) {
            getOrCreate(labelValues);
        }
    }

    private LatencyHistogram getOrCreate(List<String> labelValues) {
        return series.computeIfAbsent(labelValues, key -> new LatencyHistogram());
    }

    private List<String> overflow(List<String> labelValues) {
        String[] values = labelValues.toArray(String[]::new);
        Arrays.fill(values, 0, unboundedLabelCount, OTHER);
        return List.of(values);
    }

    /**
     * Reports all series, after removing those of deleted objects.
     *
     * @param exists tests whether the object that the first label names still exists
     */
    public void collect(MetricSource.Sink sink, Predicate<String> exists) {
        series.keySet()
                .removeIf(
                        values ->
                                !values.getFirst().equals(OTHER)
                                        && !exists.test(values.getFirst()));
        series.forEach((values, histogram) -> histogram.collect(sink, name, help, labels(values)));
    }

    private String[] labels(List<String> values) {
        var labels = new String[2 * labelNames.size()];
        Arrays.setAll(labels, i -> (i % 2 == 0 ? labelNames : values).get(i / 2));
        return labels;
    }
}
