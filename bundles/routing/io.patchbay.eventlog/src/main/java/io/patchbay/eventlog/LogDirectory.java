package io.patchbay.eventlog;

import io.patchbay.support.disk.DataCatalog;
import io.patchbay.support.disk.DataOwner;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** The directory of all logs, with one subdirectory per log. All methods block. */
record LogDirectory(Path path) implements DataCatalog.Layout {
    private static final Pattern LOG_NAME = Pattern.compile("[0-9a-f]{16}");

    /** Returns the directory of a log, which may not exist. */
    Path of(String dataId) {
        return path.resolve(dataId);
    }

    @Override
    public List<Path> roots() {
        return List.of(path);
    }

    @Override
    public Map<DataOwner.Kind, Path> directoriesOf(String id) {
        return LOG_NAME.matcher(DataCatalog.keyOf(id)).matches()
                ? Map.of(DataOwner.Kind.HISTORY, of(id))
                : Map.of();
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
