package io.patchbay.launcher;

import static java.util.Map.entry;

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
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.logging.LogRecord;

/**
 * The OSGi framework with the bundles listed in the features. Jars in {@code deploy/} are installed
 * by the FileInstall bundle instead, both at startup and later.
 */
final class EmbeddedFramework {
    private static final Logger LOG = LoggerFactory.getLogger(EmbeddedFramework.class);
    private static final java.util.logging.Logger FILE_INSTALL =
            java.util.logging.Logger.getLogger("fileinstall");
    private static final long STOP_TIMEOUT_MS = 10_000;
    private static final Duration NOT_READY_WARNING_DELAY = Duration.ofSeconds(3);
    private static final Duration POLL_INTERVAL = Duration.ofMillis(20);
    private static final Duration SLOW_POLL_INTERVAL = Duration.ofMillis(100);

    private final Framework framework;
    private final BundleMonitor monitor;

    private EmbeddedFramework(Framework framework, DirectoryLayout layout, Duration watchInterval) {
        this.framework = framework;
        this.monitor = new BundleMonitor(framework.getBundleContext(), layout, watchInterval);
    }

    /** Creates the framework and installs the bundles without running them. */
    static EmbeddedFramework install(DirectoryLayout layout, LauncherSettings settings) {
        new ConfigFiles(layout.etc(), layout.deploy()).validate();
        Map<Path, Integer> bundles = featureBundles(layout, settings);
        try {
            var properties = new HashMap<>(properties(layout, settings));
            properties.putAll(settings.framework());
            Framework framework = newFramework(properties);
            framework.init(EmbeddedFramework::logFrameworkEvent);
            FILE_INSTALL.setFilter(EmbeddedFramework::shouldLog);
            var kernel = new EmbeddedFramework(framework, layout, settings.watchInterval());
            for (var bundle : bundles.entrySet()) {
                kernel.install(bundle.getKey(), bundle.getValue());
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

    private static Map<Path, Integer> featureBundles(
            DirectoryLayout layout, LauncherSettings settings) {
        var versions = new HashMap<String, String>();
        var bundles = new LinkedHashMap<Path, Integer>();
        for (String name : settings.features()) {
            Path file = layout.features().resolve(name + ".json");
            for (BundleFeature.Entry entry : FeatureFile.read(file).bundles()) {
                BundleCoordinates id = entry.id();
                String previousVersion = versions.putIfAbsent(id.withoutVersion(), id.version());
                if (previousVersion != null && !previousVersion.equals(id.version())) {
                    throw StartupException.invalid(
                            file,
                            "bundle",
                            id,
                            "version " + previousVersion + ", as in an earlier feature");
                }
                bundles.putIfAbsent(jar(file, id, layout), entry.startLevel());
            }
        }
        return bundles;
    }

    private static Path jar(Path feature, BundleCoordinates id, DirectoryLayout layout) {
        Path jar = id.pathIn(layout.system());
        if (!Files.isReadable(jar)) {
            throw StartupException.invalid(feature, "bundle", id, "a readable file " + jar);
        }
        return jar;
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
                        Integer.toString(FeatureFile.HIGHEST_START_LEVEL)),
                entry(Constants.FRAMEWORK_SYSTEMPACKAGES_EXTRA, LoggingPackages.exports()),
                // Activation can be slow on a busy machine; dependent components must not time out
                // waiting for it.
                entry("ds.lock.timeout.milliseconds", "300000"),
                entry("felix.fileinstall.dir", layout.etc() + "," + layout.deploy()),
                entry("felix.fileinstall.filter", ".*\\.(jar|cfg|config)"),
                entry("felix.fileinstall.poll", Long.toString(settings.watchInterval().toMillis())),
                entry("felix.fileinstall.noInitialDelay", "true"),
                entry("felix.fileinstall.enableConfigSave", "false"),
                entry("felix.fileinstall.tmpdir", layout.data().resolve("tmp").toString()),
                entry("felix.fileinstall.log.default", "jul"),
                entry("felix.fileinstall.log.level", "2"),
                // A new bundle must not restart bundles that import its packages optionally.
                entry("felix.fileinstall.optionalImportRefreshScope", "none"));
    }

    private void install(Path jar, int startLevel) throws BundleException {
        Bundle bundle = context().installBundle("reference:" + jar.toUri(), null);
        bundle.adapt(BundleStartLevel.class).setStartLevel(startLevel);
        if (bundle.getHeaders("").get(Constants.FRAGMENT_HOST) == null) {
            bundle.start(Bundle.START_ACTIVATION_POLICY);
        }
    }

    /**
     * Starts the framework and blocks until all bundles, including those in {@code deploy/}, have
     * started.
     */
    void start() {
        try {
            framework.start();
        } catch (BundleException e) {
            throw new StartupException("failed to start the OSGi framework: " + e.getMessage(), e);
        }
        monitor.start();
    }

    /**
     * Installs the given jars without starting anything and returns the number of unresolved
     * bundles.
     */
    int check(List<Path> plugins) {
        for (Path plugin : plugins) {
            try {
                context().installBundle(plugin.toUri().toString());
            } catch (BundleException e) {
                throw new StartupException(
                        "%s: not a valid bundle: %s".formatted(plugin, e.getMessage()), e);
            }
        }
        return new ResolveReport(context()).refresh();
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

    private BundleContext context() {
        return framework.getBundleContext();
    }

    void stop() throws InterruptedException {
        monitor.stop();
        try {
            framework.stop();
        } catch (BundleException e) {
            LOG.error("Failed to stop the OSGi framework", e);
        }
        framework.waitForStop(STOP_TIMEOUT_MS);
    }

    /** Blocks until the framework has stopped. */
    void awaitStop() throws InterruptedException {
        framework.waitForStop(0);
    }

    /**
     * Blocks until the router is ready, and logs the pending checks if that takes long.
     *
     * @return {@code false} if the framework stopped first
     */
    boolean awaitReady() throws InterruptedException {
        long start = System.nanoTime();
        List<String> lastLogged = List.of();
        var readiness = new ReadyCheckEvaluator(context());
        for (List<String> pending = readiness.unmetCondition();
                !pending.isEmpty();
                pending = readiness.unmetCondition()) {
            boolean late = System.nanoTime() - start > NOT_READY_WARNING_DELAY.toNanos();
            if (late) {
                checkActivation();
            }
            if (late && !pending.equals(lastLogged)) {
                LOG.warn("Patchbay is not ready: {}", String.join("; ", pending));
                lastLogged = pending;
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

    private boolean hasStopped(Duration timeout) throws InterruptedException {
        return framework.waitForStop(timeout.toMillis()).getType() != FrameworkEvent.WAIT_TIMEDOUT;
    }

    /** Filters out resolution errors, which {@link ResolveReport} logs more concisely. */
    private static boolean shouldLog(LogRecord entry) {
        return !(entry.getThrown() instanceof BundleException e
                && e.getType() == BundleException.RESOLVE_ERROR);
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
