package io.patchbay.launcher;

import static java.util.concurrent.TimeUnit.MILLISECONDS;

import org.osgi.framework.BundleContext;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeoutException;
import java.util.function.BiConsumer;

/**
 * Drains the router before the framework stops: runs the phases of all {@code ShutdownParticipant}
 * services, and waits for them for a bounded time. Stopping the sources may take half of that time.
 */
final class ShutdownDrain {
    private static final Logger LOG = LoggerFactory.getLogger(ShutdownDrain.class);
    private static final String PARTICIPANT = "io.patchbay.spi.deploy.ShutdownParticipant";

    /** Lets a participant that has run out of time log what it has left. */
    private static final Duration REPORT_TIME = Duration.ofSeconds(2);

    private final BundleContext system;
    private final Duration timeout;

    ShutdownDrain(BundleContext system, Duration timeout) {
        this.system = system;
        this.timeout = timeout;
    }

    void run() throws InterruptedException {
        long deadline = System.nanoTime() + timeout.toNanos();
        runPhase("stopSources", "stopping the inbound mappings", timeout.dividedBy(2));
        runPhase("drain", "closing the sessions", until(deadline));
        runPhase("handOver", "handing over the stored data", until(deadline));
    }

    private static Duration until(long deadlineNanos) {
        return Duration.ofNanos(Math.max(0, deadlineNanos - System.nanoTime()));
    }

    /** Runs a phase on all participants concurrently. */
    @SuppressWarnings("unchecked") // a participant is a BiConsumer<String, Duration>
    private void runPhase(String phase, String activity, Duration limit)
            throws InterruptedException {
        Executor threads = Thread.ofPlatform().name("patchbay-drain").daemon()::start;
        var running =
                Services.find(system, PARTICIPANT, null).stream()
                        .map(
                                reference ->
                                        (BiConsumer<String, Duration>) system.getService(reference))
                        .filter(Objects::nonNull)
                        .map(
                                each ->
                                        CompletableFuture.runAsync(
                                                () -> each.accept(phase, limit), threads))
                        .toArray(CompletableFuture<?>[]::new);
        try {
            CompletableFuture.allOf(running).get(limit.plus(REPORT_TIME).toMillis(), MILLISECONDS);
        } catch (TimeoutException e) {
            LOG.warn("Timed out {}; continuing the shutdown", activity);
        } catch (ExecutionException e) {
            LOG.error("Failed while {}; continuing the shutdown", activity, e.getCause());
        }
    }
}
