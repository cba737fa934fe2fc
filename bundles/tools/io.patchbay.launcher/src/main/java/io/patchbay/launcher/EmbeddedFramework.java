package io.patchbay.launcher;

import static java.util.Map.entry;

import io.patchbay.deployer.feature.Feature;
import io.patchbay.deployer.feature.FeatureCatalog;
import io.patchbay.deployer.feature.FeatureSelection;

import org.apache.felix.framework.FrameworkFactory;
import org.osgi.framework.Bundle;
import org.osgi.framework.BundleContext;
import org.osgi.framework.BundleException;
import org.osgi.framework.Constants;
import org.osgi.framework.FrameworkEvent;
import org.osgi.framework.launch.Framework;
import org.osgi.framework.startlevel.BundleStartLevel;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * The OSGi framework with the bundles of the platform feature. One of them, the deployer, installs
 * the other features and the jars in {@code deploy/}.
 */
final class EmbeddedFramework {
    private static final Logger LOG = LoggerFactory.getLogger(EmbeddedFramework.class);

    /** A normal phase of the startup. The deployer itself reports bundles that are slow. */
    private static final List<String> BUNDLES_STARTING = List.of("bundles are starting");

    private static final Duration STOP_TIMEOUT = Duration.ofSeconds(10);
    private static final Duration NOT_READY_WARNING_DELAY = Duration.ofSeconds(3);
    private static final Duration POLL_INTERVAL = Duration.ofMillis(20);
    private static final Duration SLOW_POLL_INTERVAL = Duration.ofMillis(100);

    /** Listing all components is expensive enough to prolong a startup that is already slow. */
    private static final Duration ACTIVATION_CHECK_INTERVAL = Duration.ofSeconds(3);

    private final Framework framework;

    private EmbeddedFramework(Framework framework) {
        this.framework = framework;
    }

    /** Creates the framework and installs the bundles without running them. */
    static EmbeddedFramework install(DirectoryLayout layout, LauncherSettings settings) {
        var catalog = new FeatureCatalog(layout.home());
        new FeatureSelection(catalog, layout.base()).read(); // fails early if it is invalid
        try {
            var properties = new HashMap<>(properties(layout, settings));
            properties.putAll(settings.framework());
            Framework framework = newFramework(properties);
            framework.init(EmbeddedFramework::logFrameworkEvent);
            ScrLogBridge.register(framework.getBundleContext());
            LogLevels.register(framework.getBundleContext());
            var kernel = new EmbeddedFramework(framework);
            for (var bundle :
                    catalog.bundles(catalog.withDependencies(List.of(FeatureCatalog.PLATFORM)))) {
                kernel.install(bundle.jar(), bundle.startLevel());
            }
            return kernel;
        } catch (BundleException e) {
            throw new StartupException(
                    "failed to initialize the OSGi framework: " + e.getMessage(), e);
        }
    }

    @SuppressWarnings({"rawtypes", "unchecked"}) // Felix takes its logger in a raw map
    private static Framework newFramework(Map<String, String> properties) {
        Map<String, Object> all = new HashMap<>(properties);
        all.put("felix.log.logger", new FrameworkLog());
        return new FrameworkFactory().newFramework((Map) all);
    }

    private static Map<String, String> properties(
            DirectoryLayout layout, LauncherSettings settings) {
        return Map.ofEntries(
                // Clear the bundle cache, so that only system/ and deploy/ determine what runs.
                entry(Constants.FRAMEWORK_STORAGE, layout.data().resolve("cache").toString()),
                entry(
                        Constants.FRAMEWORK_STORAGE_CLEAN,
                        Constants.FRAMEWORK_STORAGE_CLEAN_ONFIRSTINIT),
                entry(
                        Constants.FRAMEWORK_BEGINNING_STARTLEVEL,
                        Integer.toString(Feature.MAX_START_LEVEL)),
                // The deployer resolves a new version of a bundle beside the running one.
                entry(Constants.FRAMEWORK_BSNVERSION, Constants.FRAMEWORK_BSNVERSION_MULTIPLE),
                entry("patchbay.home", layout.home().toString()),
                entry("patchbay.base", layout.base().toString()),
                entry(Constants.FRAMEWORK_SYSTEMPACKAGES_EXTRA, LoggingPackages.exports()),
                // Activation can be slow on a busy machine; dependent components must not time out
                // waiting for it.
                entry("ds.lock.timeout.milliseconds", "300000"),
                entry(
                        "patchbay.watch.interval",
                        Long.toString(settings.watchInterval().toMillis())));
    }

    private void install(Path jar, int startLevel) throws BundleException {
        if (!Files.isReadable(jar)) {
            throw new StartupException(jar + " is missing or unreadable");
        }
        Bundle bundle = context().installBundle("reference:" + jar.toUri(), null);
        bundle.adapt(BundleStartLevel.class).setStartLevel(startLevel);
        if (bundle.getHeaders("").get(Constants.FRAGMENT_HOST) == null) {
            bundle.start(Bundle.START_ACTIVATION_POLICY);
        }
    }

    /** Starts the platform. The deployer then starts the other bundles in the background. */
    void start() {
        try {
            framework.start();
        } catch (BundleException e) {
            throw new StartupException("failed to start the OSGi framework: " + e.getMessage(), e);
        }
    }

    int bundleCount() {
        return context().getBundles().length;
    }

    /** Drains sessions for up to the timeout if the framework is active. */
    void drain(Duration timeout) throws InterruptedException {
        if (framework.getState() == Bundle.ACTIVE) {
            new ShutdownDrain(context(), timeout).run();
        }
    }

    BundleContext context() {
        return framework.getBundleContext();
    }

    /** Returns whether all bundles have stopped in time. */
    boolean stop() throws InterruptedException {
        try {
            framework.stop();
        } catch (BundleException e) {
            LOG.error("Failed to stop the OSGi framework", e);
        }
        return hasStopped(STOP_TIMEOUT);
    }

    /**
     * Blocks until the router is ready, and logs the pending checks if that takes long.
     *
     * @param whileLate called repeatedly if all bundles have started, but the router is not ready
     * @return {@code false} if the framework stopped first
     * @throws StartupException if a listener cannot bind or a component rejects its configuration
     */
    boolean awaitReady(Runnable whileLate) throws InterruptedException {
        long start = System.nanoTime();
        long lastActivationCheck = start;
        List<String> lastLogged = List.of();
        long lastLoggedNanos = start;
        var readiness = new ReadyCheckEvaluator(context());
        var failureCheck = StartupFailureCheck.of(context());
        for (List<String> pending = readiness.unmetCondition();
                !pending.isEmpty();
                pending = readiness.unmetCondition()) {
            boolean late = System.nanoTime() - start > NOT_READY_WARNING_DELAY.toNanos();
            failureCheck.run();
            if (System.nanoTime() - lastActivationCheck > ACTIVATION_CHECK_INTERVAL.toNanos()) {
                checkActivation();
                lastActivationCheck = System.nanoTime();
            }
            if (late && !pending.equals(BUNDLES_STARTING)) {
                whileLate.run();
            }
            // A check that reports its progress changes with every poll.
            boolean mayLog =
                    System.nanoTime() - lastLoggedNanos > NOT_READY_WARNING_DELAY.toNanos();
            if (mayLog && !pending.equals(lastLogged) && !pending.equals(BUNDLES_STARTING)) {
                LOG.warn("Patchbay is not ready: {}", String.join("; ", pending));
                lastLogged = pending;
                lastLoggedNanos = System.nanoTime();
            }
            if (hasStopped(late ? SLOW_POLL_INTERVAL : POLL_INTERVAL)) {
                return false;
            }
        }
        checkActivation();
        // A stopping framework has no pending checks either.
        return framework.getState() == Bundle.ACTIVE;
    }

    private void checkActivation() {
        if (framework.getState() == Bundle.ACTIVE) {
            ActivationFailures.check(context());
        }
    }

    /** Waits for at most the timeout and returns whether the framework has stopped. */
    boolean hasStopped(Duration timeout) throws InterruptedException {
        return framework.waitForStop(timeout.toMillis()).getType() != FrameworkEvent.WAIT_TIMEDOUT;
    }

    private static void logFrameworkEvent(FrameworkEvent event) {
        switch (event.getType()) {
            case FrameworkEvent.ERROR ->
                    LOG.error(
                            "Framework error in bundle {}",
                            event.getBundle(),
                            event.getThrowable());
            case FrameworkEvent.WARNING ->
                    LOG.warn(
                            "Framework warning in bundle {}",
                            event.getBundle(),
                            event.getThrowable());
            default -> LOG.debug("framework event {}", event);
        }
    }
}
