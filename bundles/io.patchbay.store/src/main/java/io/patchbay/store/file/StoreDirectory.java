package io.patchbay.store.file;

import io.patchbay.support.io.PrivateFiles;

import java.io.Closeable;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.channels.OverlappingFileLockException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.security.SecureRandom;
import java.util.List;
import java.util.Random;
import java.util.stream.Stream;

/**
 * The directory of the data files, locked exclusively until closed. Data files are named {@code
 * store-<number>.mv}. A file written by compaction or crash recovery gets the next number; any
 * other new file gets a random one.
 */
final class StoreDirectory implements Closeable {
    private static final Random RANDOM = new SecureRandom();
    private static final String LOCK_FILE = "store.lock";
    private static final String PREFIX = "store-";
    private static final String SUFFIX = ".mv";
    private static final String DATA_FILE_PATTERN = PREFIX + "[0-9a-f]{16}" + SUFFIX;

    /**
     * The largest difference between the number of the current file and that of a leftover file.
     * Compaction of file n writes n + 1, and recovery also uses n + 2.
     */
    private static final int CLEANUP_RANGE = 2;

    private final Path path;
    private final String scheme;
    private final FileChannel lock;

    private StoreDirectory(Path path, String scheme, FileChannel lock) {
        this.path = path;
        this.scheme = scheme;
        this.lock = lock;
    }

    /**
     * Locks the directory.
     *
     * @param path the directory, which is created if necessary
     * @param scheme an H2 file system prefix, used by tests to simulate a disk
     * @throws IOException if the directory is not accessible or already locked
     */
    static StoreDirectory acquire(Path path, String scheme) throws IOException {
        FileChannel lock = openLock(path);
        try {
            if (lock.tryLock() != null) {
                return new StoreDirectory(path, scheme, lock);
            }
        } catch (OverlappingFileLockException lockedByThisProcess) {
            // Reported below.
        }
        lock.close();
        throw new IOException("the store in %s is in use by another process".formatted(path));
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

    /** Returns whether the directory contains a manifest or a data file. */
    static boolean containsStore(Path path) throws IOException {
        return Files.isDirectory(path)
                && (Files.exists(path.resolve(ManifestFile.FILE_NAME))
                        || !dataFiles(path).isEmpty());
    }

    static long randomId() {
        return RANDOM.nextLong();
    }

    static String hex(long number) {
        return "%016x".formatted(number);
    }

    Path path() {
        return path;
    }

    Path file(long number) {
        return path.resolve(PREFIX + hex(number) + SUFFIX);
    }

    /** Returns the file name to pass to MVStore. */
    String mvStoreName(long number) {
        return scheme + file(number);
    }

    /** Returns a view of this directory on the real file system. */
    StoreDirectory withoutScheme() {
        return new StoreDirectory(path, "", lock);
    }

    /** Deletes files left over from completed or interrupted compactions and recoveries. */
    void deleteObsoleteFiles(long current) throws IOException {
        for (long candidate = current - CLEANUP_RANGE;
                candidate <= current + CLEANUP_RANGE;
                candidate++) {
            if (candidate != current) {
                Files.deleteIfExists(file(candidate));
            }
        }
    }

    /** Returns the numbers of all data files. */
    List<Long> fileNumbers() throws IOException {
        return dataFiles(path).stream().map(StoreDirectory::parseFileNumber).toList();
    }

    private static long parseFileNumber(Path file) {
        String name = file.getFileName().toString();
        return Long.parseUnsignedLong(
                name.substring(PREFIX.length(), name.length() - SUFFIX.length()), 16);
    }

    private static List<Path> dataFiles(Path path) throws IOException {
        try (Stream<Path> files = Files.list(path)) {
            return files.filter(file -> file.getFileName().toString().matches(DATA_FILE_PATTERN))
                    .sorted()
                    .toList();
        }
    }

    @Override
    public void close() throws IOException {
        lock.close();
    }
}
