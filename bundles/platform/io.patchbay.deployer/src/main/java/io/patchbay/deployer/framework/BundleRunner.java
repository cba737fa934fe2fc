package io.patchbay.deployer.framework;

import io.patchbay.spi.deploy.UpdateCheck;
import io.patchbay.support.concurrent.Threads;

import org.jspecify.annotations.Nullable;
import org.osgi.framework.Bundle;
import org.osgi.framework.BundleContext;
import org.osgi.framework.BundleException;
import org.osgi.framework.InvalidSyntaxException;
import org.osgi.framework.ServiceEvent;
import org.osgi.framework.ServiceReference;
import org.osgi.framework.hooks.service.EventListenerHook;
import org.osgi.framework.hooks.service.FindHook;
import org.osgi.framework.wiring.BundleWiring;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.sql.Driver;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.ServiceConfigurationError;
import java.util.ServiceLoader;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Function;

/**
 * Starts and stops bundles on separate threads, because their code may never return. Thread-safe.
 *
 * <p>A thread that is blocked in an activator holds the framework's lock on that bundle, so no
 * other thread can uninstall it. After a timeout, the bundle is therefore abandoned: its thread is
 * interrupted, and uninstalls it if it ever continues. OSGi lets only a bundle itself unregister
 * its services, so those that it has registered remain until then, or until the router is
 * restarted.
 *
 * <p>An activation that fails is never deactivated, so an interrupt would leak whatever it has
 * opened. One that has timed out therefore gets the same time again to return undisturbed. It is
 * then stopped and uninstalled before the caller starts another version, which may need its ports
 * and files.
 */
public final class BundleRunner {
    private static final Logger LOG = LoggerFactory.getLogger(BundleRunner.class);

    private static final String ROUTER_BUNDLES = "io\\.patchbay\\..*";

    private static final int MAX_INTERRUPTS = 60;
    private static final long INTERRUPT_INTERVAL_NANOS = 1_000_000_000;

    private final BundleContext context;
    private final BundleResolver resolver;

    /** The bundles whose delayed components are activated immediately, by starting thread. */
    private final Map<Thread, Bundle> eager = new ConcurrentHashMap<>();

    /** The services that are hidden from other bundles until their component has been activated. */
    private final Set<ServiceReference<?>> activating = ConcurrentHashMap.newKeySet();

    /** Thrown when a bundle was abandoned. */
    public static final class BlockedException extends Exception {
        private static final long serialVersionUID = 1;

        private BlockedException(String operation, Duration timeout, Thread thread) {
            super("its %s did not complete within %d s".formatted(operation, timeout.toSeconds()));
            setStackTrace(thread.getStackTrace());
        }
    }

    @FunctionalInterface
    private interface Operation {
        void run() throws BundleException;
    }

    public BundleRunner(BundleContext context, BundleResolver resolver) {
        this.context = context;
        this.resolver = resolver;
        context.registerService(
                EventListenerHook.class,
                (event, listeners) -> {
                    if (!activate(event)) {
                        listeners.clear();
                    }
                },
                null);
        FindHook hide = (finder, name, filter, all, found) -> found.removeAll(activating);
        context.registerService(FindHook.class, hide, null);
    }

    /**
     * Activates a delayed component before its consumers are notified. Otherwise the first consumer
     * would activate it, and a failure would go unnoticed or block that consumer.
     *
     * @return false if the bundle was abandoned meanwhile, so that consumers must not be notified
     */
    private boolean activate(ServiceEvent event) {
        ServiceReference<?> service = event.getServiceReference();
        Bundle starting = eager.get(Thread.currentThread());
        if (event.getType() == ServiceEvent.REGISTERED
                && starting != null
                && starting.equals(service.getBundle())) {
            activating.add(service);
            try {
                context.getService(service); // released when the service is unregistered
            } finally {
                activating.remove(service);
            }
            return !resolver.abandoned().contains(starting);
        }
        return true;
    }

    /**
     * Starts a bundle.
     *
     * @param timeout the time after which the bundle is abandoned, or null for a trusted bundle,
     *     whose delayed components also stay inactive until they are used
     * @throws ExecutionException with the activator's exception as its cause
     */
    public void start(Bundle bundle, @Nullable Duration timeout)
            throws ExecutionException, BlockedException, InterruptedException {
        Operation start =
                () -> {
                    if (timeout != null) {
                        eager.put(Thread.currentThread(), bundle);
                        loadJdbcDrivers(bundle);
                    }
                    bundle.start(Bundle.START_TRANSIENT);
                };
        run("activation", bundle, timeout, start);
    }

    /**
     * Initializes the bundle's JDBC drivers, which then register themselves. {@code DriverManager}
     * searches for drivers only once, so it would miss those of an updated or second bundle.
     */
    private static void loadJdbcDrivers(Bundle bundle) {
        try {
            ClassLoader loader = bundle.adapt(BundleWiring.class).getClassLoader();
            ServiceLoader.load(Driver.class, loader)
                    .forEach(driver -> LOG.debug("Loaded JDBC driver {}", driver.getClass()));
        } catch (ServiceConfigurationError | LinkageError e) {
            // The bundle may not use the driver.
            LOG.warn(
                    "Failed to load a JDBC driver of bundle {}: {}",
                    bundle.getSymbolicName(),
                    e.toString());
        }
    }

    /** Stops a bundle. It is stopped even if its activator throws an exception. */
    public void stop(Bundle bundle, Duration timeout)
            throws BlockedException, InterruptedException {
        try {
            run("deactivation", bundle, timeout, () -> bundle.stop(Bundle.STOP_TRANSIENT));
        } catch (ExecutionException e) {
            logStopFailure(bundle, e.getCause());
        }
    }

    /** Stops a bundle and waits for at most the given time, without interrupting it. */
    public void stopForShutdown(Bundle bundle, Duration grace) throws InterruptedException {
        var result = new CompletableFuture<Bundle>();
        result.exceptionally(failure -> logStopFailure(bundle, failure));
        if (!spawn("deactivation", bundle, () -> bundle.stop(Bundle.STOP_TRANSIENT), result)
                .join(grace)) {
            LOG.warn(
                    "Bundle {} is slow to stop; continuing the shutdown", bundle.getSymbolicName());
        }
    }

    private static Bundle logStopFailure(Bundle bundle, @Nullable Throwable failure) {
        LOG.warn("Bundle {} threw an exception while stopping", bundle.getSymbolicName(), failure);
        return bundle;
    }

    /** Uninstalls a bundle that is not running. Does nothing if it was abandoned. */
    public void uninstall(Bundle bundle) {
        if (!resolver.abandoned().contains(bundle)) {
            uninstallNow(bundle);
        }
    }

    private static void uninstallNow(Bundle bundle) {
        try {
            if (bundle.getState() != Bundle.UNINSTALLED) {
                bundle.uninstall();
            }
        } catch (BundleException | IllegalStateException e) {
            LOG.warn("Failed to uninstall bundle {}", bundle.getSymbolicName(), e);
        }
    }

    private void run(String name, Bundle bundle, @Nullable Duration timeout, Operation operation)
            throws ExecutionException, BlockedException, InterruptedException {
        var result = new CompletableFuture<Bundle>();
        Thread thread = spawn(name, bundle, operation, result);
        if (timeout == null || RunningTimeout.join(thread, timeout)) {
            result.get();
            return;
        }
        var blocked = new BlockedException(name, timeout, thread);
        boolean isActivating = eager.containsKey(thread);
        resolver.abandon(bundle);
        if (!result.cancel(false)) {
            // It finished just after the timeout. Uninstalling it runs its code again.
            RunningTimeout.join(
                    Threads.start("patchbay-deployer-cleanup", () -> uninstallNow(bundle)),
                    timeout);
        } else if (!isActivating || !RunningTimeout.join(thread, timeout)) {
            thread.interrupt();
            Thread.startVirtualThread(() -> interruptRetries(thread));
        }
        throw blocked;
    }

    /** Interrupts an activation again, because SCR retries a constructor that was interrupted. */
    private void interruptRetries(Thread thread) {
        for (int i = 0; i < MAX_INTERRUPTS && eager.containsKey(thread); i++) {
            LockSupport.parkNanos(INTERRUPT_INTERVAL_NANOS);
            // Atomic with the removal, so that the thread is not interrupted while it uninstalls.
            eager.computeIfPresent(
                    thread,
                    (starting, bundle) -> {
                        starting.interrupt();
                        return bundle;
                    });
        }
    }

    private Thread spawn(
            String name, Bundle bundle, Operation operation, CompletableFuture<Bundle> result) {
        return Threads.start(
                name + "-" + bundle.getSymbolicName(), () -> execute(bundle, operation, result));
    }

    private void execute(Bundle bundle, Operation operation, CompletableFuture<Bundle> result) {
        Thread thread = Thread.currentThread();
        try {
            // The router's bundles start each other's components, whose threads would inherit the
            // class loader and keep it alive.
            if (!bundle.getSymbolicName().matches(ROUTER_BUNDLES)) {
                thread.setContextClassLoader(bundle.adapt(BundleWiring.class).getClassLoader());
            }
            operation.run();
            result.complete(bundle);
        } catch (Throwable e) {
            boolean isWrapper = e instanceof BundleException && e.getCause() != null;
            result.completeExceptionally(isWrapper ? e.getCause() : e);
        } finally {
            eager.remove(thread);
            thread.setContextClassLoader(null);
        }
        if (result.isCancelled()) {
            Thread.interrupted();
            uninstallNow(bundle);
        }
    }

    /** Records what the users of plug-ins report as working, before a bundle is replaced. */
    public UpdateCheck.Baseline beforeUpdate() {
        return UpdateCheck.Baseline.allOf(askChecks(UpdateCheck::beforeUpdate));
    }

    /** See {@link UpdateCheck#failures}. */
    public Optional<List<UpdateCheck.Failure>> failures() {
        var answers = askChecks(UpdateCheck::failures);
        return answers.stream().anyMatch(Optional::isEmpty)
                ? Optional.empty()
                : Optional.of(
                        answers.stream().flatMap(each -> each.orElseThrow().stream()).toList());
    }

    private <T> List<T> askChecks(Function<UpdateCheck, T> question) {
        var answers = new ArrayList<T>();
        try {
            for (var reference : context.getServiceReferences(UpdateCheck.class, null)) {
                UpdateCheck check = context.getService(reference);
                if (check != null) {
                    answers.add(question.apply(check));
                    context.ungetService(reference);
                }
            }
        } catch (InvalidSyntaxException e) {
            throw new IllegalStateException(e); // impossible without a filter
        }
        return answers;
    }
}
