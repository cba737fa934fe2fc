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
import java.util.function.Consumer;

/**
 * Drains the router before the framework stops: runs the phases of all {@code ShutdownParticipant}
 * services, and waits for them for a bounded time. Stopping the sources may take half of that time.
 */
final class ShutdownDrain {
    private static final Logger LOG = LoggerFactory.getLogger(ShutdownDrain.class);
    private static final String PARTICIPANT = "io.patchbay.spi.deploy.ShutdownParticipant";

    private final BundleContext system;
    private final Duration timeout;

    ShutdownDrain(BundleContext system, Duration timeout) {
        this.system = system;
        this.timeout = timeout;
    }

    void run() throws InterruptedException {
        long start = System.nanoTime();
        if (!runPhase("stopSources", timeout.dividedBy(2))) {
            LOG.warn("Timed out waiting for sources to stop; continuing the shutdown");
        }
        if (!runPhase("drain", timeout.minusNanos(System.nanoTime() - start))) {
            LOG.warn(
                    "Draining sessions timed out after {} s; continuing the shutdown",
                    timeout.toSeconds());
        }
    }

    /** Runs a phase on all participants concurrently and returns false on timeout. */
    @SuppressWarnings("unchecked") // a participant is a Consumer<String>
    private boolean runPhase(String phase, Duration limit) throws InterruptedException {
        Executor threads = Thread.ofPlatform().name("patchbay-drain").daemon()::start;
        var running =
                Services.find(system, PARTICIPANT, null).stream()
                        .map(reference -> (Consumer<String>) system.getService(reference))
                        .filter(Objects::nonNull)
                        .map(each -> CompletableFuture.runAsync(() -> each.accept(phase), threads))
                        .toArray(CompletableFuture<?>[]::new);
        try {
            CompletableFuture.allOf(running).get(limit.toMillis(), MILLISECONDS);
        } catch (TimeoutException e) {
            return false;
        } catch (ExecutionException e) {
            LOG.error("Failed to drain sessions; continuing the shutdown", e.getCause());
        }
        return true;
    }
}
