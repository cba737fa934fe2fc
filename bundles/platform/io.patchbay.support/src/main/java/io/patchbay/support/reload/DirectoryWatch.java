package io.patchbay.support.reload;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * Detects which files of some directories were created, modified or deleted, like {@link
 * FileWatch}, but reports a change only once the file has stayed the same until a later poll.
 * Editors and copy commands truncate or delete a file before they write it, and that intermediate
 * state is a valid configuration: it would reset a listener to its defaults, or close it. Not
 * thread-safe.
 */
public final class DirectoryWatch {
    /** A shell redirection leaves its file empty until the command has produced its output. */
    static final int POLLS_FOR_EMPTY_FILE = 10;

    private record Observation(FileState state, long firstPoll) {}

    private final List<Path> directories;
    private final Map<Path, FileState> reported = new HashMap<>();
    private final Map<Path, Observation> observed = new HashMap<>();
    private long polls;

    public DirectoryWatch(Path... directories) {
        this.directories = List.of(directories);
    }

    /**
     * Passes each file whose change is complete to the listener, once. The first call passes all
     * files. Deletions come first, so that a moved file never exists twice. A directory that cannot
     * be listed is skipped. Blocks to read file attributes.
     */
    public void poll(Consumer<Path> listener) {
        polls++;
        var listed = new TreeSet<Path>();
        var missing = new HashSet<>(observed.keySet());
        for (Path directory : directories) {
            try (Stream<Path> files = Files.list(directory)) {
                files.forEach(listed::add);
            } catch (IOException | UncheckedIOException e) {
                missing.removeIf(file -> directory.equals(file.getParent()));
            }
        }
        missing.removeAll(listed);
        missing.forEach(file -> check(file, listener));
        listed.forEach(file -> check(file, listener));
    }

    /** Reports a file again at the next poll, or once a further change of it is complete. */
    public void retry(Path file) {
        reported.put(file, FileState.UNKNOWN);
    }

    private void check(Path file, Consumer<Path> listener) {
        FileState state = FileState.of(file);
        Observation last = observed.get(file);
        if (last == null || !last.state().equals(state)) {
            last = new Observation(state, polls);
            observed.put(file, last);
        }
        int requiredPolls = state.size() == 0 ? POLLS_FOR_EMPTY_FILE : 1;
        if (polls > 1 && polls - last.firstPoll() < requiredPolls) {
            return;
        }
        boolean hasChanged = !state.equals(reported.getOrDefault(file, FileState.ABSENT));
        if (state.equals(FileState.ABSENT)) {
            reported.remove(file);
            observed.remove(file);
        } else {
            reported.put(file, state);
        }
        if (hasChanged) {
            listener.accept(file);
        }
    }
}
