package io.patchbay.store.file;

import io.patchbay.store.file.ManifestFile.Position;
import io.patchbay.support.io.PrivateFiles;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * An open store directory: the data file and the {@link ManifestFile} that refers to it. Replacing
 * the manifest switches to another data file atomically. Not thread-safe, and locked against other
 * processes.
 */
public final class StoreFiles implements AutoCloseable {
    /**
     * Free space beyond the records that recovery requires, so that the next commit can succeed.
     */
    private static final long RESERVE_BYTES = 256 << 10;

    private final StoreDirectory directory;
    private final IoStats ioStats;
    private ManifestFile manifest;
    private DataFile file;
    private long fileNumber;

    private StoreFiles(StoreDirectory directory, long fileNumber, DataFile file)
            throws IOException {
        this.directory = directory;
        this.ioStats = file.ioStats();
        this.fileNumber = fileNumber;
        this.file = file;
        this.manifest = ManifestFile.open(directory.path(), fileNumber);
        directory.deleteObsoleteFiles(fileNumber);
    }

    /**
     * Opens or creates the store and visits all records, including those that are not {@link
     * StoredRecord#isIntact()}.
     *
     * @param scheme an H2 file system prefix, used by tests to simulate a disk; otherwise empty
     * @throws CorruptStoreException if the corruption goes beyond individual values; nothing is
     *     modified
     * @throws IOException if I/O fails or the store is in use
     */
    public static StoreFiles open(Path path, String scheme, Consumer<StoredRecord> visitor)
            throws IOException {
        StoreDirectory directory = StoreDirectory.acquire(path, scheme);
        try {
            return open(directory, visitor);
        } catch (IOException | RuntimeException | Error e) {
            directory.close();
            throw e;
        }
    }

    private static StoreFiles open(StoreDirectory directory, Consumer<StoredRecord> visitor)
            throws IOException {
        Optional<Position> position = readManifest(directory);
        if (position.isEmpty()) {
            return create(directory);
        }
        Position last = position.get();
        if (last.sequence() == 0) {
            return recoverOrCreate(directory, last, visitor);
        }
        return last.cleanShutdown()
                ? reopen(directory, last, visitor)
                : recover(directory, last, visitor);
    }

    /**
     * Handles a manifest with sequence 0: either the store's creation was interrupted, or an older
     * version did not sync the first manifest update. Recovers the data file if possible; otherwise
     * leaves it in place and creates a new one.
     */
    private static StoreFiles recoverOrCreate(
            StoreDirectory directory, Position position, Consumer<StoredRecord> visitor)
            throws IOException {
        try {
            return recover(directory, position, visitor);
        } catch (CorruptStoreException unfinished) {
            return create(directory);
        }
    }

    /** Returns the manifest's position, or empty if the directory contains no store. */
    static Optional<Position> readManifest(StoreDirectory directory) throws IOException {
        try {
            Optional<Position> position = ManifestFile.read(directory.path());
            if (position.isEmpty()) {
                throw new CorruptStoreException(
                        directory.path(), List.of(ManifestFile.FILE_NAME + " is corrupt"));
            }
            return position;
        } catch (NoSuchFileException e) {
            if (directory.fileNumbers().isEmpty()) {
                return Optional.empty();
            }
            throw new CorruptStoreException(
                    directory.path(),
                    List.of(ManifestFile.FILE_NAME + " is missing, but data files exist"));
        }
    }

    private static StoreFiles create(StoreDirectory directory) throws IOException {
        long fileNumber = StoreDirectory.randomId();
        ManifestFile.replace(directory.path(), new Position(fileNumber, 0, false));
        CommitRecord initial = CommitRecord.initial(fileNumber);
        return new StoreFiles(
                directory,
                fileNumber,
                rewrite(directory, fileNumber, initial, List.of(), new IoStats()));
    }

    private static StoreFiles reopen(
            StoreDirectory directory, Position position, Consumer<StoredRecord> visitor)
            throws IOException {
        DataFile file = DataFile.open(directory, position.fileNumber());
        try {
            ScanResult scan = ScanResult.scan(file, position);
            if (!scan.problems().isEmpty()) {
                throw new CorruptStoreException(directory.path(), scan.problems());
            }
            scan.records().forEach(visitor);
            ManifestFile.replace(directory.path(), position.reopened());
            return new StoreFiles(directory, position.fileNumber(), file);
        } catch (IOException | RuntimeException | Error e) {
            file.closeImmediately();
            throw e;
        }
    }

    /**
     * Recovers after a crash by copying the verified records to a new file. The old file is only
     * read, because MVStore's own recovery relies on metadata that may be stale.
     */
    private static StoreFiles recover(
            StoreDirectory directory, Position position, Consumer<StoredRecord> visitor)
            throws IOException {
        ScanResult scan = CrashRecovery.read(directory, position);
        long fileNumber = position.fileNumber() + 1;
        DataFile file =
                rewrite(directory, fileNumber, scan.commitRecord(), scan.records(), new IoStats());
        scan.records().forEach(visitor);
        return new StoreFiles(directory, fileNumber, file);
    }

    /** Writes the records to a new data file and points the manifest at it. */
    private static DataFile rewrite(
            StoreDirectory directory,
            long fileNumber,
            CommitRecord previous,
            Iterable<StoredRecord> records,
            IoStats ioStats)
            throws IOException {
        Files.deleteIfExists(directory.file(fileNumber));
        CommitRecord initial = previous.withEmptyDigest();
        DataFile file = DataFile.create(directory.mvStoreName(fileNumber), initial, ioStats);
        try {
            file.fill(records);
            PrivateFiles.syncDirectory(directory.path());
            var position = new Position(fileNumber, file.commitRecord().sequence(), false);
            ManifestFile.replace(directory.path(), position);
            return file;
        } catch (IOException | RuntimeException | Error e) {
            file.closeImmediately();
            throw e;
        }
    }

    /** Commits the changes. They are durable when this method returns. */
    public void commit(Map<String, byte @Nullable []> changes) throws IOException {
        file.commit(changes);
        manifest.advance(file.commitRecord().sequence());
    }

    /** Commits the changes like {@link #commit} and starts a new incarnation. */
    public void commitWithNewIncarnation(Map<String, byte @Nullable []> changes)
            throws IOException {
        file.commit(changes, StoreDirectory.randomId());
        manifest.advance(file.commitRecord().sequence());
    }

    /** Returns the ID of the store's current history, in hexadecimal. */
    public String incarnation() {
        return StoreDirectory.hex(file.commitRecord().incarnation());
    }

    public IoStats ioStats() {
        return ioStats;
    }

    public long fileBytes() {
        return file.fileBytes();
    }

    /** Returns the approximate size of the records, without file overhead. */
    public long liveBytes() {
        return file.liveBytes();
    }

    /**
     * Copies the live records to a new data file and switches to it. The records are streamed,
     * because the heap may have no room for a second copy.
     *
     * @return empty on success, otherwise the reason why the old file remains in use
     * @throws IOException if a failure leaves it uncertain which file is current
     */
    public Optional<String> compact() throws IOException {
        var position = new Position(fileNumber, file.commitRecord().sequence(), false);
        if (!ScanResult.scan(file, position, record -> !record.isIntact()).isIntact()) {
            return Optional.of(
                    "the data file is corrupt, but the records in memory are intact;"
                            + " create a backup now and restore it while the router is stopped");
        }
        DataFile compacted;
        try {
            compacted =
                    rewrite(
                            directory,
                            fileNumber + 1,
                            file.commitRecord(),
                            file.records(),
                            ioStats);
        } catch (IOException e) {
            if (readManifest(directory).filter(last -> last.fileNumber() == fileNumber).isEmpty()) {
                throw e;
            }
            Files.deleteIfExists(directory.file(fileNumber + 1));
            return Optional.of(String.valueOf(e.getMessage()));
        }
        file.closeImmediately();
        manifest.close();
        file = compacted;
        fileNumber++;
        manifest = ManifestFile.open(directory.path(), fileNumber);
        directory.deleteObsoleteFiles(fileNumber);
        return Optional.empty();
    }

    /**
     * Abandons the data file after an I/O failure, and switches to a new one with the given
     * records. May be called again if it fails.
     *
     * @param incarnation the last {@link #incarnation} that was committed
     */
    public void replaceFile(List<StoredRecord> records, String incarnation) throws IOException {
        file.closeImmediately();
        manifest.close();
        Position last = currentPosition();
        long needed =
                RESERVE_BYTES + records.stream().mapToLong(StoredRecord::estimatedBytes).sum();
        long usable = Files.getFileStore(directory.path()).getUsableSpace();
        if (usable < needed) {
            throw new IOException(
                    "no space left in %s: %d bytes are free, but recovery needs at least %d"
                            .formatted(directory.path(), usable, needed));
        }
        long sequence = Math.max(last.sequence(), file.commitRecord().sequence());
        var previous =
                new CommitRecord(
                        CommitRecord.FORMAT,
                        Long.parseUnsignedLong(incarnation, 16),
                        sequence,
                        RecordDigest.EMPTY);
        long next = last.fileNumber() + 1;
        try {
            file = rewrite(directory, next, previous, records, ioStats);
        } catch (IOException e) {
            if (currentPosition().fileNumber() != next) {
                Files.deleteIfExists(directory.file(next));
            }
            throw e;
        }
        fileNumber = next;
        manifest = ManifestFile.open(directory.path(), fileNumber);
        directory.deleteObsoleteFiles(fileNumber);
    }

    /** Fails if the manifest is gone, for example because the volume was unmounted. */
    private Position currentPosition() throws IOException {
        return ManifestFile.read(directory.path())
                .orElseThrow(() -> new IOException(ManifestFile.FILE_NAME + " is corrupt"));
    }

    @Override
    public void close() throws IOException {
        try (directory;
                ManifestFile currentManifest = manifest) {
            file.close();
            currentManifest.markCleanShutdown(file.commitRecord().sequence());
        }
    }

    /** Closes the store after a failure, without writing anything. */
    public void closeImmediately() throws IOException {
        try (directory) {
            file.closeImmediately();
            manifest.close();
        }
    }
}
