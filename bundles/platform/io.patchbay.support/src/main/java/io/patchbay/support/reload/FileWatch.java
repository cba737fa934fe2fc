package io.patchbay.support.reload;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.List;

/**
 * Detects the creation, modification, replacement and deletion of files by polling. Retargeting a
 * symbolic link also counts as a change. The caller does the polling; no thread is started. Not
 * thread-safe.
 */
public final class FileWatch {
    private static final String ABSENT = "absent";

    private final List<Path> files;
    private List<String> lastStates = List.of();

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
        List<String> states = files.stream().map(FileWatch::state).toList();
        boolean changed = !states.equals(lastStates);
        lastStates = states;
        return changed;
    }

    private static String state(Path file) {
        try {
            var attributes = Files.readAttributes(file, BasicFileAttributes.class);
            return String.join(
                    " ",
                    attributes.lastModifiedTime().toString(),
                    String.valueOf(attributes.size()),
                    String.valueOf(attributes.fileKey()));
        } catch (IOException e) {
            return ABSENT;
        }
    }
}
