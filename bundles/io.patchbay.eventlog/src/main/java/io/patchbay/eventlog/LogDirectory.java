package io.patchbay.eventlog;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HexFormat;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** The directory of all logs, with one subdirectory per log. All methods block. */
record LogDirectory(Path path) {
    private static final Pattern LOG_NAME = Pattern.compile("[0-9a-f]{16}");

    /** Returns the directory of a log, which may not exist. */
    Path of(long log) {
        return path.resolve(Keys.hex(log));
    }

    /** Deletes the other logs, but no file that is not named like a log. */
    void retainOnly(Set<Long> logs) throws IOException {
        for (Path directory : list(path)) {
            String name = directory.getFileName().toString();
            if (LOG_NAME.matcher(name).matches()
                    && !logs.contains(HexFormat.fromHexDigitsToLong(name))) {
                delete(directory);
            }
        }
    }

    /** Returns the sorted entries of a directory, or none if there is no such directory. */
    static List<Path> list(Path directory) throws IOException {
        if (!Files.isDirectory(directory)) {
            return List.of();
        }
        try (Stream<Path> entries = Files.list(directory)) {
            return entries.sorted().toList();
        }
    }

    /** Deletes a file, or a directory with its contents. */
    static void delete(Path file) throws IOException {
        for (Path entry : list(file)) {
            delete(entry);
        }
        Files.deleteIfExists(file);
    }
}
