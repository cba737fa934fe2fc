package io.patchbay.support.disk;

import io.patchbay.support.disk.DataCatalog.Layout;

import java.io.IOException;
import java.nio.file.FileVisitOption;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;

/**
 * Finds, measures and deletes the directories of a {@link DataCatalog}, which decides when. Guarded
 * by the lock of the catalog. Blocks on the disk.
 */
final class DataDirectories {
    private final Layout layout;
    private final Runnable onChange;

    /**
     * @param onChange runs when the known directories of an entry have changed
     */
    DataDirectories(Layout layout, Runnable onChange) {
        this.layout = layout;
        this.onChange = onChange;
    }

    /** Returns the IDs that have a directory, some of them more than once. */
    List<String> findIds() {
        var ids = new ArrayList<String>();
        for (Path root : layout.roots()) {
            for (String id : Objects.requireNonNullElse(root.toFile().list(), new String[0])) {
                if (Purges.isId(id)
                        && layout.directoriesOf(id).values().stream()
                                .anyMatch(Files::isDirectory)) {
                    ids.add(id);
                }
            }
        }
        return ids;
    }

    /** Returns whether an entry has all the directories that it can have. */
    boolean areAllKnown(CatalogEntry entry) {
        return entry.kinds.size() >= layout.directoriesOf(entry.id).size();
    }

    /** Records the directories that have been created. */
    void addNew(CatalogEntry entry) {
        layout.directoriesOf(entry.id)
                .forEach(
                        (kind, directory) -> {
                            if (Files.isDirectory(directory) && entry.kinds.add(kind)) {
                                onChange.run();
                            }
                        });
    }

    /** Records new directories, reports vanished ones, and returns whether any has vanished. */
    boolean check(CatalogEntry entry) {
        addNew(entry);
        boolean hasVanished = false;
        for (Map.Entry<DataOwner.Kind, Path> directory :
                layout.directoriesOf(entry.id).entrySet()) {
            DataOwner.Kind kind = directory.getKey();
            if (Files.notExists(directory.getValue()) && entry.kinds.remove(kind)) {
                onChange.run();
                // The leader of a queue decides whether its copy exists.
                if (kind != DataOwner.Kind.QUEUE_COPY) {
                    hasVanished = true;
                    DamageReports.report(
                            new DataOwner(kind, entry.realm, entry.owner),
                            directory.getValue(),
                            0,
                            "its directory has vanished");
                }
            }
        }
        return hasVanished;
    }

    /** Updates the size of an entry and the time of its last write. */
    void measure(CatalogEntry entry) throws IOException {
        long bytes = 0;
        for (Path directory : layout.directoriesOf(entry.id).values()) {
            for (Path segment : walk(directory, FileVisitOption.FOLLOW_LINKS)) {
                long size = segment.toString().endsWith(".log") ? Files.size(segment) : 0;
                if (size > 0) {
                    bytes += size;
                    entry.writtenMillis =
                            Math.max(
                                    entry.writtenMillis,
                                    Files.getLastModifiedTime(segment).toMillis());
                }
            }
        }
        entry.bytes = bytes;
    }

    /** Returns a directory and its contents, each parent last. */
    private static List<Path> walk(Path directory, FileVisitOption... options) throws IOException {
        try (Stream<Path> files =
                Files.notExists(directory) ? Stream.of() : Files.walk(directory, options)) {
            return files.toList().reversed();
        }
    }

    /** Deletes all directories of an ID. */
    void delete(String id) throws IOException {
        for (DataOwner.Kind kind : layout.directoriesOf(id).keySet()) {
            delete(id, kind);
        }
    }

    void delete(String id, DataOwner.Kind kind) throws IOException {
        Path directory = Objects.requireNonNull(layout.directoriesOf(id).get(kind));
        layout.beforeDelete(id, kind, directory);
        for (Path each : walk(directory)) {
            Files.delete(each);
        }
        for (Path root : layout.roots()) {
            String[] remaining = root.resolve(id).toFile().list();
            if (directory.startsWith(root.resolve(id))
                    && remaining != null
                    && remaining.length == 0) {
                Files.delete(root.resolve(id));
            }
        }
    }
}
