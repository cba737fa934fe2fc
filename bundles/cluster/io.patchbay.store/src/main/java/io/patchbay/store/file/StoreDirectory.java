package io.patchbay.store.file;

import io.patchbay.support.disk.PrivateFiles;

import org.jspecify.annotations.Nullable;

import java.io.Closeable;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.channels.OverlappingFileLockException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.stream.Stream;

/** The directory of a store, locked against other processes until closed. All methods block. */
public final class StoreDirectory implements Closeable {
    private static final String DATABASE_FILE = "store.db";

    private static final String LOCK_FILE = "store.lock";

    /** Closing a database frees its log, which must not be mistaken for a disk that has room. */
    private static final long MIN_FREE_BYTES = 2L * Database.LOG_BYTES;

    private final Path path;
    private final Path file;
    private final FileChannel lock;
    private StoreMark mark;

    /** The highest commit number in use. It also grows when the database is replaced. */
    private long lastCommit;

    private StoreDirectory(Path path, FileChannel lock) {
        this.path = path;
        this.file = path.resolve(DATABASE_FILE);
        this.lock = lock;
        this.mark = new StoreMark(path);
        this.lastCommit = Math.max(0, mark.read());
    }

    /**
     * Locks the directory.
     *
     * @param path the directory, which is created if necessary
     * @throws IOException if the directory is not accessible or already locked. If this process has
     *     the lock, the cause is an {@link OverlappingFileLockException}
     */
    public static StoreDirectory acquire(Path path) throws IOException {
        FileChannel lock = openLock(path);
        OverlappingFileLockException cause = null;
        try {
            if (lock.tryLock() != null) {
                return new StoreDirectory(path, lock);
            }
        } catch (OverlappingFileLockException lockedByThisProcess) {
            cause = lockedByThisProcess;
        }
        lock.close();
        throw new IOException(
                "the store in %s is in use by another process".formatted(path), cause);
    }

    private static FileChannel openLock(Path path) throws IOException {
        try {
            PrivateFiles.createDirectories(path);
            return FileChannel.open(
                    path.resolve(LOCK_FILE), StandardOpenOption.CREATE, StandardOpenOption.WRITE);
        } catch (FileSystemException e) {
            throw new IOException("the directory %s cannot be used: %s".formatted(path, e), e);
        }
    }

    /** Returns whether the directory has, or has had, a store in any format. */
    public static boolean containsStore(Path path) throws IOException {
        try (var mark = new StoreMark(path)) {
            return mark.read() > 0 || (Files.isDirectory(path) && !dataFiles(path).isEmpty());
        }
    }

    private static List<String> dataFiles(Path path) throws IOException {
        try (Stream<Path> files = Files.list(path)) {
            return files.map(each -> each.getFileName().toString())
                    .filter(name -> name.startsWith("store.") || name.startsWith("store-"))
                    .filter(name -> !name.equals(LOCK_FILE))
                    .sorted()
                    .toList();
        }
    }

    /**
     * Opens the database, or creates it if the directory has never had a store.
     *
     * @throws CorruptStoreException if the database is missing or unreadable
     */
    public Database open() throws IOException {
        if (!containsStore(path)) {
            mark.write(0, true); // a crash must not leave a database without a mark
            replace(Map.of());
        }
        if (Files.notExists(file)) {
            List<String> others = dataFiles(path);
            String problem = DATABASE_FILE + " is missing";
            if (!others.isEmpty()) {
                problem += ", and this version cannot use " + String.join(", ", others);
            }
            throw new CorruptStoreException(path, problem);
        }
        return Database.open(file);
    }

    /**
     * Verifies that a database has every commit that was acknowledged.
     *
     * @throws CorruptStoreException if it does not, or if that is unknown
     */
    public void verifyCommits(Database database) throws IOException {
        long acknowledged = mark.read();
        long found = database.lastCommit();
        lastCommit = Math.max(lastCommit, found);
        if (acknowledged == StoreMark.UNKNOWN) {
            throw new CorruptStoreException(
                    path, "its commit mark is missing or damaged, so it may have lost commits");
        }
        if (found < acknowledged) {
            throw new CorruptStoreException(
                    path,
                    ("it has lost commits: %d were acknowledged, but only %d remain; store.db-wal"
                                    + " was damaged or deleted, or store.db is an older copy")
                            .formatted(acknowledged, found));
        }
        try {
            mark.write(acknowledged, true); // replaces a damaged copy
        } catch (IOException expectedOnFullDisk) {
            // The records can still be served, and the next commit reports the failure.
        }
    }

    /** Commits as {@link Database#commit} does, and advances the commit mark. */
    public void commit(
            Database database, Map<String, byte @Nullable []> changes, String incarnation)
            throws IOException {
        database.commit(changes, incarnation, ++lastCommit);
        mark.write(lastCommit, false);
    }

    /**
     * Opens the database again after a failed commit.
     *
     * @throws IOException if it is not accessible, or if the next commits would fill the disk
     * @throws CorruptStoreException if it is unreadable
     */
    public Database reopen() throws IOException {
        long free = Files.getFileStore(path).getUsableSpace();
        if (free < MIN_FREE_BYTES) {
            throw new IOException(
                    "no space left in %s: %d bytes are free, but recovery needs at least %d"
                            .formatted(path, free, MIN_FREE_BYTES));
        }
        // The open files may belong to a volume that has since been mounted again.
        mark.close();
        mark = new StoreMark(path);
        return Database.open(file);
    }

    /**
     * Visits every readable record, including corrupt ones.
     *
     * @return a description of each part that cannot be read, and of lost commits
     */
    public List<String> salvage(Consumer<StoredRecord> visitor) throws IOException {
        if (file.toFile().length() == 0) {
            return List.of(DATABASE_FILE + " is missing or empty");
        }
        if (!Files.isReadable(file) || !Files.isWritable(file)) {
            throw new IOException(file + " must be readable and writable");
        }
        var problems = new ArrayList<>(Database.salvage(file, visitor));
        try (Database database = Database.open(file)) {
            verifyCommits(database);
        } catch (CorruptStoreException e) {
            problems.add("the store was corrupt: " + e.problem);
        } catch (IOException e) {
            problems.add("cannot tell whether commits are lost: " + e.getMessage());
        }
        return problems;
    }

    /**
     * Replaces the database with one that has the given contents and a new incarnation. The
     * previous files are kept as {@code store-<time>.db} and its log.
     *
     * @return the database file
     */
    public Path replace(Map<String, byte @Nullable []> contents) throws IOException {
        return replace(contents, Database.newIncarnation());
    }

    /** Like {@link #replace(Map)}, for contents that continue the history of an incarnation. */
    public Path replace(Map<String, byte @Nullable []> contents, String incarnation)
            throws IOException {
        Path temporary = path.resolve("new.db");
        try {
            Files.deleteIfExists(temporary);
            Database.create(temporary, contents, incarnation, ++lastCommit);
            // The log must not be applied to the new file. A crash in between leaves no database,
            // so the store does not open.
            Path previous = path.resolve("store-" + System.currentTimeMillis() + ".db");
            moveIfExists(file, previous);
            moveIfExists(Database.logOf(file), Database.logOf(previous));
            PrivateFiles.syncDirectory(path);
            Files.move(temporary, file, StandardCopyOption.ATOMIC_MOVE);
            PrivateFiles.syncDirectory(path);
        } finally {
            Files.deleteIfExists(temporary);
        }
        mark.write(lastCommit, true);
        return file;
    }

    private static void moveIfExists(Path source, Path target) throws IOException {
        if (Files.exists(source)) {
            Files.move(source, target);
        }
    }

    @Override
    public void close() throws IOException {
        try (lock) {
            mark.close();
        }
    }
}
