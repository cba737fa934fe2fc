package io.patchbay.api.metrics;

import org.osgi.annotation.versioning.ConsumerType;
import org.osgi.annotation.versioning.ProviderType;

import java.util.Arrays;

/** An OSGi service that provides metrics on each scrape. Must be thread-safe. */
@ConsumerType
public interface MetricSource {
    /**
     * Reports the current value of each metric to the sink, which is valid only during this call. A
     * source that blocks delays the whole scrape.
     */
    void collect(Sink sink);

    /**
     * Receives metric samples. Names follow Prometheus conventions, for example {@code
     * patchbay_sessions_opened_total}.
     */
    @ProviderType
    interface Sink {
        /**
         * Reports a monotonically increasing value.
         *
         * @param labels alternating label names and values
         */
        void counter(String name, String help, double value, String... labels);

        /**
         * Reports a value that can increase and decrease.
         *
         * @param labels alternating label names and values
         */
        void gauge(String name, String help, double value, String... labels);

        /**
         * Reports a distribution. By default, only its sum and count are reported, as counters.
         *
         * @param upperBounds the inclusive upper bounds of the buckets in ascending order; the last
         *     one is positive infinity. All series of a metric must have the same bounds
         * @param counts the number of observations in each bucket, not cumulative
         * @param sum the sum of all observed values
         * @param labels alternating label names and values
         */
        default void histogram(
                String name,
                String help,
                double[] upperBounds,
                long[] counts,
                double sum,
                String... labels) {
            counter(name + "_sum", help, sum, labels);
            counter(name + "_count", help, (double) Arrays.stream(counts).sum(), labels);
        }
    }
}
