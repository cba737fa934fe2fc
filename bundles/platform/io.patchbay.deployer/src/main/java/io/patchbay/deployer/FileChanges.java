package io.patchbay.deployer;

import io.patchbay.deployer.feature.FeatureSelection;
import io.patchbay.support.reload.ConfigInstaller;
import io.patchbay.support.reload.DirectoryWatch;

import org.jspecify.annotations.Nullable;
import org.osgi.service.cm.ConfigurationAdmin;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Set;
import java.util.function.Supplier;

/** Applies the changes in {@code etc/} and {@code deploy/}. Not thread-safe. */
final class FileChanges {
    private static final Logger LOG = LoggerFactory.getLogger(FileChanges.class);

    private final DirectoryWatch watch;
    private final ConfigurationAdmin configurations;
    private final Deployer deployer;
    private final Path etc;
    private final Supplier<Set<?>> rejectedFiles;

    /** The result of {@link #rejectedFiles} in the current poll, because it reads all files. */
    private @Nullable Set<?> rejected;

    /**
     * @param rejectedFiles returns the names of the files in {@code etc/} that would fail a start
     */
    FileChanges(
            Path base,
            ConfigurationAdmin configurations,
            Deployer deployer,
            Supplier<Set<?>> rejectedFiles) {
        this.etc = base.resolve("etc");
        this.rejectedFiles = rejectedFiles;
        this.watch = new DirectoryWatch(etc, base.resolve("deploy"));
        this.configurations = configurations;
        this.deployer = deployer;
    }

    /** Applies all files at the first call, and then those that have changed. */
    void poll() {
        rejected = null;
        watch.poll(this::apply);
    }

    private void apply(Path path) {
        String name = String.valueOf(path.getFileName());
        try {
            if (name.endsWith(".jar") || name.equals(FeatureSelection.FILE_NAME)) {
                deployer.fileChanged(name);
            } else if (name.endsWith(".cfg")) {
                applySettings(path, name);
            }
        } catch (Throwable e) { // anything uncaught would end the polling
            LOG.error("Failed to apply the change of {}", path, e);
        }
    }

    private void applySettings(Path path, String name) {
        if (!path.startsWith(etc)) {
            if (Files.exists(path)) {
                LOG.warn("{} is ignored; settings are read only from {}", path, etc);
            }
            return;
        }
        if (rejected == null) {
            rejected = rejectedFiles.get();
        }
        if (rejected.contains(name)) {
            watch.retry(path); // another file may make it valid, such as that of its listener
        } else {
            ConfigInstaller.apply(configurations, path);
        }
    }
}
