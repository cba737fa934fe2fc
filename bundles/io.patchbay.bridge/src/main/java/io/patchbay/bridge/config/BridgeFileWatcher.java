package io.patchbay.bridge.config;

import io.patchbay.bridge.spec.BridgeFile;
import io.patchbay.bridge.spec.InvalidSpecException;
import io.patchbay.support.reload.FileWatch;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/**
 * Reloads the file of links and mappings when it changes. An invalid file is ignored. Not
 * thread-safe.
 */
public final class BridgeFileWatcher {
    private static final Logger LOG = LoggerFactory.getLogger(BridgeFileWatcher.class);

    private final Path file;
    private final FileWatch watch;
    private BridgeFile content = BridgeFile.EMPTY;

    public BridgeFileWatcher(Path file) {
        this.file = file;
        this.watch = new FileWatch(file);
    }

    /** Returns the last valid content. */
    public BridgeFile content() {
        return content;
    }

    /** Reloads the file if it was modified, and returns whether the parsed content changed. */
    public boolean reloadIfChanged() {
        return watch.hasChanged() && reload();
    }

    private boolean reload() {
        BridgeFile previous = content;
        try {
            content =
                    Files.exists(file)
                            ? BridgeFile.read(Files.readAllBytes(file))
                            : BridgeFile.EMPTY;
        } catch (IOException | InvalidSpecException e) {
            LOG.error(
                    "Failed to load bridge file {}: {}; keeping the previous configuration",
                    file,
                    e.getMessage());
        }
        boolean hasChanged = !content.equals(previous);
        if (hasChanged) {
            LOG.info("Loaded bridge file {} with {} mappings", file, content.mappings().size());
        }
        return hasChanged;
    }
}
