package io.patchbay.launcher;

import org.osgi.framework.FrameworkUtil;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.security.Security;
import java.time.Duration;
import java.time.Instant;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Supplier;

/** Manages the lifecycle of the router process, from locking the data directory to releasing it. */
final class Launcher {
    private static final String DNS_CACHE_TTL = "networkaddress.cache.ttl";
    private static final Logger LOG = LoggerFactory.getLogger(Launcher.class);

    private final DataDirectoryLock dataLock;
    private final EmbeddedFramework kernel;
    private final Duration drainTimeout;
    private volatile boolean stopping;
    private volatile int exitCode;

    private Launcher(DataDirectoryLock dataLock, EmbeddedFramework kernel, Duration drainTimeout) {
        this.dataLock = dataLock;
        this.kernel = kernel;
        this.drainTimeout = drainTimeout;
    }

    /**
     * Runs the router until the process exits: with code 0 after a requested stop, or nonzero after
     * a failure.
     */
    static void run(DirectoryLayout layout) throws InterruptedException {
        shortenDnsCache();
        if (Arrays.equals(layout.etc().toFile().list(), new String[0])) {
            LOG.warn(
                    "{} is empty, so there are no HTTP listeners; copy the files of {} into it",
                    layout.etc(),
                    layout.home().resolve("etc"));
        }
        var settings = LauncherSettings.read(layout.settings(), System::getenv);
        // Read by ListenerSettings in the bundles.
        System.setProperty("patchbay.port.offset", Integer.toString(settings.portOffset()));
        var dataLock = DataDirectoryLock.acquire(layout.data());
        ConfigFiles files = ConfigFiles.of(layout);
        files.validate();
        var kernel = EmbeddedFramework.install(layout, settings);
        // The deployer does not apply a changed file that would fail the next start.
        Supplier<Set<String>> rejectedFiles = () -> files.errors().keySet();
        kernel.context()
                .registerService(
                        Supplier.class,
                        rejectedFiles,
                        FrameworkUtil.asDictionary(Map.of("patchbay.files", "rejected")));
        var configuration =
                new InstanceConfiguration(layout.home(), layout.base(), System.getenv());
        new Launcher(dataLock, kernel, settings.drainTimeout())
                .serve(
                        new EndpointsFile(kernel.context(), layout.data()),
                        new ConfigWatcher(
                                kernel.context(),
                                files::versions,
                                () -> configuration.errors(files)),
                        settings.watchInterval());
    }

    /** The JDK's default of 30 s would hide the new address of a restarted node or broker. */
    private static void shortenDnsCache() {
        if (Security.getProperty(DNS_CACHE_TTL) == null
                && System.getProperty("sun.net.inetaddr.ttl") == null) {
            Security.setProperty(DNS_CACHE_TTL, "2");
            Security.setProperty("networkaddress.cache.negative.ttl", "2");
        }
    }

    private void serve(EndpointsFile endpoints, ConfigWatcher files, Duration watchInterval)
            throws InterruptedException {
        Runnable poll =
                () -> {
                    endpoints.refresh();
                    files.refresh();
                };
        Runtime.getRuntime().addShutdownHook(new Thread(this::shutdown, "patchbay-shutdown"));
        try {
            kernel.start();
            if (kernel.awaitReady(poll)) {
                List<String> summary = endpoints.refresh();
                dataLock.markReady();
                logReady();
                summary.reversed()
                        .forEach(line -> LOG.info("Endpoint {}", line.replaceFirst(" ", ": ")));
            } else if (!stopping) {
                throw new StartupException(
                        "a component stopped the framework during startup; see the log");
            }
        } catch (StartupException e) {
            exitCode = 1;
            throw e;
        }
        while (!kernel.hasStopped(watchInterval)) {
            if (!stopping) {
                poll.run();
            }
        }
        System.exit(0);
    }

    private void logReady() {
        LOG.info(
                "Patchbay {} ready in {} ms (Java {}, {} bundles)",
                Launcher.class.getPackage().getImplementationVersion(),
                sinceProcessStart().toMillis(),
                Runtime.version(),
                kernel.bundleCount());
    }

    private static Duration sinceProcessStart() {
        Instant now = Instant.now();
        return Duration.between(ProcessHandle.current().info().startInstant().orElse(now), now);
    }

    /**
     * Stops the router and halts the JVM, so that a graceful shutdown exits with 0 instead of the
     * signal's code.
     */
    private void shutdown() {
        stopping = true;
        try {
            LOG.info("Patchbay is stopping");
            kernel.drain(drainTimeout);
            if (!kernel.stop()) {
                LOG.warn(
                        "Timed out stopping the bundles; the next start recovers their files as after a crash");
            }
            dataLock.close();
            LOG.info("Patchbay has stopped");
        } catch (IOException | RuntimeException e) {
            LOG.error("Graceful shutdown failed", e);
            exitCode = 1;
        } catch (InterruptedException e) {
            exitCode = 1;
        } finally {
            LogSetup.shutDown();
            Runtime.getRuntime().halt(exitCode);
        }
    }
}
