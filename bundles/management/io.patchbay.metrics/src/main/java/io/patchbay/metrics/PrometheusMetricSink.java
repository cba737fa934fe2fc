package io.patchbay.metrics;

import io.patchbay.api.metrics.MetricSource;
import io.prometheus.metrics.config.EscapingScheme;
import io.prometheus.metrics.expositionformats.PrometheusTextFormatWriter;
import io.prometheus.metrics.model.snapshots.ClassicHistogramBuckets;
import io.prometheus.metrics.model.snapshots.CounterSnapshot;
import io.prometheus.metrics.model.snapshots.CounterSnapshot.CounterDataPointSnapshot;
import io.prometheus.metrics.model.snapshots.GaugeSnapshot;
import io.prometheus.metrics.model.snapshots.GaugeSnapshot.GaugeDataPointSnapshot;
import io.prometheus.metrics.model.snapshots.HistogramSnapshot;
import io.prometheus.metrics.model.snapshots.HistogramSnapshot.HistogramDataPointSnapshot;
import io.prometheus.metrics.model.snapshots.Labels;
import io.prometheus.metrics.model.snapshots.MetricSnapshot;
import io.prometheus.metrics.model.snapshots.MetricSnapshots;
import io.prometheus.metrics.model.snapshots.PrometheusNaming;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * Collects and encodes the samples of one scrape. A sample that is invalid in Prometheus is
 * rejected with {@link IllegalArgumentException}; earlier samples are retained. Not thread-safe.
 */
final class PrometheusMetricSink implements MetricSource.Sink {
    static final String CONTENT_TYPE = PrometheusTextFormatWriter.CONTENT_TYPE;

    private static final String TOTAL_SUFFIX = "_total";

    private final Map<String, MetricFamily> families = new TreeMap<>();
    private final Map<String, HistogramFamily> histograms = new TreeMap<>();

    /** The series of one histogram from all sources. Series with identical labels are summed. */
    private record HistogramFamily(
            String name, String help, Map<Labels, HistogramDataPointSnapshot> points) {
        MetricSnapshot snapshot() {
            var family = HistogramSnapshot.builder().name(name).help(help);
            points.values().forEach(family::dataPoint);
            return family.build();
        }
    }

    /** The samples of one metric from all sources. Samples with identical labels are summed. */
    private record MetricFamily(
            String name, String help, boolean isCounter, Map<Labels, Double> samples) {
        MetricSnapshot snapshot() {
            return isCounter ? counters() : gauges();
        }

        private MetricSnapshot counters() {
            var family = CounterSnapshot.builder().name(name).help(help);
            for (var sample : samples.entrySet()) {
                var point = CounterDataPointSnapshot.builder().labels(sample.getKey());
                family.dataPoint(point.value(sample.getValue()).build());
            }
            return family.build();
        }

        private MetricSnapshot gauges() {
            var family = GaugeSnapshot.builder().name(name).help(help);
            for (var sample : samples.entrySet()) {
                var point = GaugeDataPointSnapshot.builder().labels(sample.getKey());
                family.dataPoint(point.value(sample.getValue()).build());
            }
            return family.build();
        }
    }

    @Override
    public void counter(String name, String help, double value, String... labels) {
        if (!(value >= 0)) {
            throw new IllegalArgumentException(
                    name + ": a counter must be non-negative, but is " + value);
        }
        String base =
                name.endsWith(TOTAL_SUFFIX)
                        ? name.substring(0, name.length() - TOTAL_SUFFIX.length())
                        : name;
        add(base, help, true, value, labels);
    }

    @Override
    public void gauge(String name, String help, double value, String... labels) {
        add(name, help, false, value, labels);
    }

    @Override
    public void histogram(
            String name,
            String help,
            double[] upperBounds,
            long[] counts,
            double sum,
            String... labels) {
        checkName(name, families);
        Labels checked = labels(name, labels);
        if (checked.contains("le")) {
            throw new IllegalArgumentException(name + ": the label 'le' is reserved");
        }
        var point = point(checked, ClassicHistogramBuckets.of(upperBounds, counts), sum);
        histograms
                .computeIfAbsent(name, n -> new HistogramFamily(n, help, new LinkedHashMap<>()))
                .points()
                .merge(checked, point, PrometheusMetricSink::sum);
    }

    private static HistogramDataPointSnapshot point(
            Labels labels, ClassicHistogramBuckets buckets, double sum) {
        return HistogramDataPointSnapshot.builder()
                .labels(labels)
                .classicHistogramBuckets(buckets)
                .sum(sum)
                .build();
    }

    private static HistogramDataPointSnapshot sum(
            HistogramDataPointSnapshot first, HistogramDataPointSnapshot second) {
        var counts = new TreeMap<Double, Long>();
        for (var point : List.of(first, second)) {
            for (var bucket : point.getClassicBuckets()) {
                counts.merge(bucket.getUpperBound(), bucket.getCount(), Long::sum);
            }
        }
        var buckets =
                ClassicHistogramBuckets.of(
                        List.copyOf(counts.keySet()), List.copyOf(counts.values()));
        return point(first.getLabels(), buckets, first.getSum() + second.getSum());
    }

    /** Checks that the name is valid and is not used by a metric of another type. */
    private static void checkName(String name, Map<String, ?> otherTypes) {
        if (!PrometheusNaming.isValidLegacyMetricName(name)) {
            throw new IllegalArgumentException("invalid metric name '" + name + "'");
        }
        if (otherTypes.containsKey(name)) {
            throw new IllegalArgumentException(
                    name + ": reported as both a histogram and another type");
        }
    }

    private void add(String name, String help, boolean counter, double value, String... labels) {
        checkName(name, histograms);
        Labels checked = labels(name, labels);
        MetricFamily family =
                families.computeIfAbsent(
                        name, n -> new MetricFamily(n, help, counter, new LinkedHashMap<>()));
        if (family.isCounter() != counter) {
            throw new IllegalArgumentException(name + ": reported as both a counter and a gauge");
        }
        family.samples().merge(checked, value, Double::sum);
    }

    private static Labels labels(String metric, String... labels) {
        if (labels.length % 2 != 0) {
            throw new IllegalArgumentException(metric + ": a label has no value");
        }
        for (int i = 0; i < labels.length; i += 2) {
            if (!PrometheusNaming.isValidLegacyLabelName(labels[i])) {
                throw new IllegalArgumentException(
                        metric + ": invalid label name '" + labels[i] + "'");
            }
        }
        return Labels.of(labels);
    }

    /** Returns the samples in the Prometheus text format, sorted by name. */
    byte[] encode() {
        var snapshots = MetricSnapshots.builder();
        families.values().forEach(family -> snapshots.metricSnapshot(family.snapshot()));
        histograms.values().forEach(family -> snapshots.metricSnapshot(family.snapshot()));
        var out = new ByteArrayOutputStream(16 * 1024);
        try {
            PrometheusTextFormatWriter.create()
                    .write(out, snapshots.build(), EscapingScheme.UNDERSCORE_ESCAPING);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return out.toByteArray();
    }
}
