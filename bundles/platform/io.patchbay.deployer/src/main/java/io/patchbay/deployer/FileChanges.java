package io.patchbay.deployer;

import io.patchbay.deployer.feature.FeatureSelection;
import io.patchbay.support.reload.ConfigInstaller;
import io.patchbay.support.reload.DirectoryWatch;

import org.osgi.service.cm.ConfigurationAdmin;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.nio.file.Path;

/** Applies the changes in {@code etc/} and {@code deploy/}. Not thread-safe. */
final class FileChanges {
    private static final Logger LOG = LoggerFactory.getLogger(FileChanges.class);

    private final DirectoryWatch watch;
    private final ConfigurationAdmin configurations;
    private final Deployer deployer;

    FileChanges(Path base, ConfigurationAdmin configurations, Deployer deployer) {
        this.watch = new DirectoryWatch(base.resolve("etc"), base.resolve("deploy"));
        this.configurations = configurations;
        this.deployer = deployer;
    }

    /** Applies all files at the first call, and then those that have changed. */
    void poll() {
        watch.poll(this::apply);
    }

    private void apply(Path path) {
        String name = String.valueOf(path.getFileName());
        try {
            if (name.endsWith(".jar") || name.equals(FeatureSelection.FILE_NAME)) {
                deployer.fileChanged(name);
            } else {
                ConfigInstaller.apply(configurations, path);
            }
        } catch (Throwable e) { // anything uncaught would end the polling
            LOG.error("Failed to apply the change of {}", path, e);
        }
    }
}
