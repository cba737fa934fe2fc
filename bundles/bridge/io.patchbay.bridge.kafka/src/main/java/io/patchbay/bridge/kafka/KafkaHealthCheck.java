package io.patchbay.bridge.kafka;

import io.patchbay.support.concurrent.Threads;

import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.DescribeClusterOptions;
import org.apache.kafka.common.KafkaException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * Checks whether a Kafka cluster is reachable. A query returns the result of the last probe and
 * starts the next one asynchronously if it is due.
 *
 * <p>The admin client does not report that its thread has died; its requests only time out. It is
 * therefore replaced after a series of failed probes. Thread-safe.
 */
final class KafkaHealthCheck implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(KafkaHealthCheck.class);
    private static final Duration CLOSE_TIMEOUT = Duration.ofSeconds(2);
    private static final long PROBE_INTERVAL_NS = TimeUnit.SECONDS.toNanos(3);

    private final Supplier<Admin> factory;
    private final int maxFailures;
    private final Duration timeout;
    private final Function<Throwable, String> describe;
    private final AtomicInteger failures = new AtomicInteger();
    private volatile Admin admin;
    private boolean isClosed;
    private final AtomicLong nextProbeNanos = new AtomicLong(System.nanoTime());
    private volatile Optional<String> currentError = Optional.of("not connected yet");

    /**
     * Creates the admin client and starts the first probe.
     *
     * @param maxFailures the number of consecutive failed probes after which the client is replaced
     */
    KafkaHealthCheck(
            Supplier<Admin> factory,
            int maxFailures,
            Duration timeout,
            Function<Throwable, String> describe) {
        this.timeout = timeout;
        this.describe = describe;
        this.factory = factory;
        this.maxFailures = maxFailures;
        this.admin = factory.get();
        probe();
    }

    /** Returns the current admin client. */
    Admin admin() {
        return admin;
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
        admin.describeCluster(new DescribeClusterOptions().timeoutMs((int) timeout.toMillis()))
                .clusterId()
                .whenComplete((id, failure) -> onProbed(failure));
    }

    private void onProbed(@Nullable Throwable failure) {
        currentError = Optional.ofNullable(failure).map(describe);
        if (failure == null) {
            failures.set(0);
        } else if (failures.incrementAndGet() % maxFailures == 0) {
            Threads.start("kafka-admin-replacement", this::replaceClient);
        }
    }

    private synchronized void replaceClient() {
        if (isClosed) {
            return;
        }
        try {
            Admin previous = admin;
            admin = factory.get();
            previous.close(Duration.ZERO);
        } catch (KafkaException e) {
            LOG.debug("Failed to replace the Kafka admin client; keeping the previous one", e);
        }
    }

    @Override
    public synchronized void close() {
        isClosed = true;
        admin.close(CLOSE_TIMEOUT);
    }
}
