/**
 * Exposes the router's metrics to Prometheus.
 *
 * <p>Private to its bundle.
 */
@NullMarked
package io.patchbay.metrics;

import org.jspecify.annotations.NullMarked;
