package io.patchbay.store.file;

import io.patchbay.support.io.PrivateFiles;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/** Offline recovery operations on a store that may be corrupt. */
public final class StoreSalvager {
    private StoreSalvager() {}

    /** Returns whether the directory contains a store. */
    public static boolean isStore(Path path) throws IOException {
        return StoreDirectory.containsStore(path);
    }

    /**
     * Visits every readable record, including corrupt ones.
     *
     * @return the structural problems found
     * @throws IOException if I/O fails or the store is in use
     */
    public static List<String> read(Path path, Consumer<StoredRecord> visitor) throws IOException {
        var problems = new ArrayList<String>();
        try (var directory = StoreDirectory.acquire(path, "")) {
            for (long fileNumber : candidates(directory, problems)) {
                DataFile file = DataFile.open(directory, fileNumber);
                try {
                    ScanResult scan = file.read(record -> true);
                    scan.records().forEach(visitor);
                    problems.addAll(scan.problems());
                } finally {
                    file.closeImmediately();
                }
            }
        } catch (CorruptStoreException corrupt) {
            problems.addAll(corrupt.problems());
        }
        return problems;
    }

    /**
     * Returns the data file that the manifest refers to or, without a valid manifest, the only data
     * file.
     */
    private static List<Long> candidates(StoreDirectory directory, List<String> problems)
            throws IOException {
        try {
            return StoreFiles.readManifest(directory)
                    .map(ManifestFile.Position::fileNumber)
                    .stream()
                    .toList();
        } catch (CorruptStoreException corrupt) {
            problems.addAll(corrupt.problems());
            List<Long> fileNumbers = directory.fileNumbers();
            if (fileNumbers.size() > 1) {
                throw new IOException(
                        ("found several data files but no valid %s; move all but the"
                                        + " one to salvage out of the directory: %s")
                                .formatted(
                                        ManifestFile.FILE_NAME,
                                        fileNumbers.stream().map(directory::file).toList()));
            }
            return fileNumbers;
        }
    }

    /**
     * Writes the records to a new data file with a new incarnation and makes it current. The
     * previous file is retained.
     *
     * @return the new data file
     * @throws IOException if I/O fails or the store is in use; the store is unchanged
     */
    public static Path replace(Path path, Iterable<StoredRecord> records) throws IOException {
        try (var directory = StoreDirectory.acquire(path, "")) {
            long fileNumber = StoreDirectory.randomId();
            long sequence;
            String name = directory.mvStoreName(fileNumber);
            try (var file =
                    DataFile.create(name, CommitRecord.initial(fileNumber), new IoStats())) {
                file.fill(records);
                sequence = file.commitRecord().sequence();
            }
            PrivateFiles.syncDirectory(path);
            ManifestFile.replace(path, new ManifestFile.Position(fileNumber, sequence, true));
            return directory.file(fileNumber);
        }
    }
}
