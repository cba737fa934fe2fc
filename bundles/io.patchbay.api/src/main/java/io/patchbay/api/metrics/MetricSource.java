package io.patchbay.api.metrics;

import org.osgi.annotation.versioning.ConsumerType;
import org.osgi.annotation.versioning.ProviderType;

/** An OSGi service that provides metrics on each scrape. Must be thread-safe. */
@ConsumerType
public interface MetricSource {
    /** Reports the current value of each metric to the sink. */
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
    }
}
