package io.patchbay.launcher;

import org.osgi.framework.BundleContext;
import org.osgi.framework.BundleEvent;
import org.osgi.framework.BundleListener;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.time.Duration;
import java.util.concurrent.atomic.AtomicBoolean;

/** Refreshes the deploy, resolve and configuration file reports on a dedicated thread. */
final class BundleMonitor implements BundleListener {
    private static final Logger LOG = LoggerFactory.getLogger(BundleMonitor.class);

    private final BundleContext system;
    private final ResolveReport resolveReport;
    private final DeployReport deployReport;
    private final ConfigFiles configFiles;
    private final Duration interval;
    private final AtomicBoolean changed = new AtomicBoolean();
    private final Thread thread =
            Thread.ofPlatform().daemon().name("patchbay-watch").unstarted(this::poll);

    BundleMonitor(BundleContext system, DirectoryLayout layout, Duration interval) {
        this.system = system;
        this.resolveReport = new ResolveReport(system);
        this.deployReport = new DeployReport(layout.deploy());
        this.configFiles = new ConfigFiles(layout.etc(), layout.deploy());
        this.interval = interval;
    }

    void start() {
        resolveReport.refresh();
        deployReport.refresh();
        system.addBundleListener(this);
        thread.start();
    }

    void stop() {
        thread.interrupt();
    }

    @Override
    public void bundleChanged(BundleEvent event) {
        changed.set(true);
    }

    private void poll() {
        try {
            while (true) {
                Thread.sleep(interval);
                if (changed.getAndSet(false)) {
                    resolveReport.refresh();
                }
                deployReport.refresh();
                configFiles.refresh();
            }
        } catch (InterruptedException e) {
            LOG.debug("Bundle monitor stopped");
        }
    }
}
