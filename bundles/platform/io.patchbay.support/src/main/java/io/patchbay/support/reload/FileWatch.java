package io.patchbay.support.reload;

import java.nio.file.Path;
import java.util.List;

/**
 * Detects the creation, modification, replacement and deletion of files by polling. Retargeting a
 * symbolic link also counts as a change. The caller does the polling; no thread is started. Not
 * thread-safe.
 */
public final class FileWatch {
    private final List<Path> files;
    private List<FileState> lastStates = List.of();

    /**
     * @param files the files to watch, which need not exist
     */
    public FileWatch(List<Path> files) {
        this.files = List.copyOf(files);
    }

    public FileWatch(Path file) {
        this(List.of(file));
    }

    /**
     * Returns whether any file has changed since the previous call. The first call returns {@code
     * true}. Blocks only to read file attributes.
     */
    public boolean hasChanged() {
        List<FileState> states = files.stream().map(FileState::of).toList();
        boolean changed = !states.equals(lastStates);
        lastStates = states;
        return changed;
    }
}
