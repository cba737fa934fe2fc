package io.patchbay.bridge.kafka;

import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.DescribeClusterOptions;
import org.jspecify.annotations.Nullable;

import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Checks whether a Kafka cluster is reachable. A query returns the result of the last probe and
 * starts the next one asynchronously if it is due.
 */
final class KafkaHealthCheck {
    private static final long PROBE_INTERVAL_NS = TimeUnit.SECONDS.toNanos(3);
    private static final int REQUEST_TIMEOUT_MS = 10_000;

    private final Admin admin;
    private final AtomicLong nextProbeNanos = new AtomicLong(System.nanoTime());
    private volatile Optional<String> currentError = Optional.of("not connected yet");

    KafkaHealthCheck(Admin admin) {
        this.admin = admin;
        probe();
    }

    Optional<String> currentError() {
        long due = nextProbeNanos.get();
        if (System.nanoTime() - due >= 0
                && nextProbeNanos.compareAndSet(due, due + PROBE_INTERVAL_NS)) {
            probe();
        }
        return currentError;
    }

    private void probe() {
        nextProbeNanos.set(System.nanoTime() + PROBE_INTERVAL_NS);
        admin.describeCluster(new DescribeClusterOptions().timeoutMs(REQUEST_TIMEOUT_MS))
                .clusterId()
                .whenComplete((id, failure) -> onProbed(failure));
    }

    private void onProbed(@Nullable Throwable failure) {
        currentError = Optional.ofNullable(failure).map(KafkaErrorClassifier::describe);
    }
}
