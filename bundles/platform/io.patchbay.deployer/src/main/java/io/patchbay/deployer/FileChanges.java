package io.patchbay.deployer;

import io.patchbay.deployer.feature.FeatureSelection;
import io.patchbay.support.reload.DirectoryWatch;

import org.apache.felix.fileinstall.ArtifactInstaller;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.File;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;

/**
 * Applies the changes in {@code etc/} and {@code deploy/}. FileInstall's own watcher only loads the
 * configuration at startup, because it does not wait until a modified file is complete. Not
 * thread-safe.
 */
final class FileChanges {
    private static final Logger LOG = LoggerFactory.getLogger(FileChanges.class);

    private final DirectoryWatch watch;
    private final ArtifactInstaller configInstaller;
    private final Deployer deployer;

    FileChanges(Path base, ArtifactInstaller configInstaller, Deployer deployer) {
        this.watch = new DirectoryWatch(base.resolve("etc"), base.resolve("deploy"));
        this.configInstaller = configInstaller;
        this.deployer = deployer;
    }

    /** Applies all files at the first call, and then those that have changed. */
    void poll() {
        watch.poll(this::apply);
    }

    private void apply(Path path) {
        File file = path.toFile();
        String name = file.getName();
        try {
            if (name.endsWith(".jar") || name.equals(FeatureSelection.FILE_NAME)) {
                deployer.fileChanged(name);
            } else if (configInstaller.canHandle(file) && !name.startsWith(".")) {
                // A broken symbolic link is an error, not a deletion.
                if (Files.notExists(path, LinkOption.NOFOLLOW_LINKS)) {
                    configInstaller.uninstall(file);
                } else {
                    configInstaller.update(file);
                }
            }
        } catch (Throwable e) { // anything uncaught would end the polling
            LOG.error("Failed to apply the change of {}", path, e);
        }
    }
}
