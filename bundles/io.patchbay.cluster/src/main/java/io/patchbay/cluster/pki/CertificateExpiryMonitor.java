package io.patchbay.cluster.pki;

import io.patchbay.api.metrics.MetricSource.Sink;
import io.patchbay.api.transport.EventLoopExecutor;
import io.patchbay.net.SocketListener;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.Map;
import java.util.function.BiConsumer;

/**
 * Reports when the node certificate and the cluster CA in use expire. Existing links outlive a
 * certificate, so an expiry would otherwise be noticed only at the next reconnection. Thread-safe.
 */
public final class CertificateExpiryMonitor {
    private static final Logger LOG = LoggerFactory.getLogger(CertificateExpiryMonitor.class);
    private static final Duration WARNING_PERIOD = Duration.ofDays(30);
    private static final Duration CHECK_INTERVAL = Duration.ofSeconds(5);

    private final SocketListener listener;
    private final EventLoopExecutor timerLoop;
    private final Map<String, Warning> lastWarnings = new HashMap<>();
    private volatile boolean closed;

    /** A warning is repeated whenever one of these values changes. */
    private record Warning(Instant expiry, long daysLeft, boolean isExpired) {}

    /** Starts checking the listener's certificates, if it has any. */
    public CertificateExpiryMonitor(SocketListener listener, EventLoopExecutor timerLoop) {
        this.listener = listener;
        this.timerLoop = timerLoop;
        if (listener.certificateExpiry().isPresent()) {
            check();
        }
    }

    private void check() {
        if (!closed) {
            forEachCertificate(this::warnIfDue);
            timerLoop.schedule(this::check, CHECK_INTERVAL);
        }
    }

    private void forEachCertificate(BiConsumer<String, Instant> action) {
        listener.certificateExpiry().ifPresent(expiry -> action.accept("node", expiry));
        listener.clientCaExpiry().ifPresent(expiry -> action.accept("ca", expiry));
    }

    private synchronized void warnIfDue(String certificate, Instant expiry) {
        Duration left = Duration.between(Instant.now(), expiry);
        var warning = new Warning(expiry, left.toDays(), left.isNegative());
        if (left.compareTo(WARNING_PERIOD) > 0
                || warning.equals(lastWarnings.put(certificate, warning))) {
            return;
        }
        String message =
                "Cluster: the {} certificate {} at {}; replace the file, which is reloaded without"
                        + " a restart. New links need a valid certificate";
        if (warning.isExpired) {
            LOG.error(message, certificate, "expired", expiry);
        } else {
            LOG.warn(message, certificate, "expires", expiry);
        }
    }

    public void collect(Sink sink) {
        forEachCertificate(
                (certificate, expiry) ->
                        sink.gauge(
                                "patchbay_cluster_certificate_expiry_seconds",
                                "Expiry of the `node` certificate and of the earliest `ca` certificate,"
                                        + " in seconds since the Unix epoch",
                                (double) expiry.getEpochSecond(),
                                "certificate",
                                certificate));
    }

    public void close() {
        closed = true;
    }
}
