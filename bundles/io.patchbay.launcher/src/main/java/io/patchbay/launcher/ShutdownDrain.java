package io.patchbay.launcher;

import static java.util.concurrent.TimeUnit.MILLISECONDS;

import org.osgi.framework.BundleContext;
import org.osgi.framework.InvalidSyntaxException;
import org.osgi.framework.ServiceReference;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeoutException;

/**
 * Drains the router before the framework stops: runs every {@link Runnable} service with the
 * property {@code patchbay.shutdown=drain}, all at once, and waits for them for a bounded time.
 * Services with {@code patchbay.shutdown=sources} run first, for at most half of that time, so that
 * their last messages still reach sessions and other nodes.
 */
final class ShutdownDrain {
    private static final Logger LOG = LoggerFactory.getLogger(ShutdownDrain.class);
    private static final String FILTER = "(patchbay.shutdown=drain)";
    private static final String SOURCES_FILTER = "(patchbay.shutdown=sources)";

    private final BundleContext system;
    private final Duration timeout;

    ShutdownDrain(BundleContext system, Duration timeout) {
        this.system = system;
        this.timeout = timeout;
    }

    void run() throws InterruptedException {
        long start = System.nanoTime();
        if (!runPhase(SOURCES_FILTER, timeout.dividedBy(2))) {
            LOG.warn("Timed out waiting for sources to stop; continuing the shutdown");
        }
        if (!runPhase(FILTER, timeout.minusNanos(System.nanoTime() - start))) {
            LOG.warn(
                    "Draining sessions timed out after {} s; continuing the shutdown",
                    timeout.toSeconds());
        }
    }

    /** Runs the matching services concurrently and returns false on timeout. */
    private boolean runPhase(String filter, Duration limit) throws InterruptedException {
        Executor threads = Thread.ofPlatform().name("patchbay-drain").daemon()::start;
        var running =
                services(filter).stream()
                        .map(reference -> (Runnable) system.getService(reference))
                        .filter(Objects::nonNull)
                        .map(task -> CompletableFuture.runAsync(task, threads))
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

    /** Includes services that also implement API types, of which the launcher has its own copy. */
    private List<ServiceReference<?>> services(String filter) {
        try {
            ServiceReference<?>[] references =
                    system.getAllServiceReferences(Runnable.class.getName(), filter);
            return references == null ? List.of() : List.of(references);
        } catch (InvalidSyntaxException e) {
            throw new IllegalStateException(e);
        }
    }
}
