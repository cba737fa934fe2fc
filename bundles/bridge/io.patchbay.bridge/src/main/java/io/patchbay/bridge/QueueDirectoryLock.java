package io.patchbay.bridge;

import io.patchbay.support.disk.PrivateFiles;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.channels.FileChannel;
import java.nio.channels.OverlappingFileLockException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;

/** Excludes a second bridge manager from the queue directory, in this or another process. */
final class QueueDirectoryLock implements AutoCloseable {
    private final FileChannel file;

    /**
     * Locks the directory, creating it if necessary.
     *
     * @throws UncheckedIOException if it is already locked or cannot be written
     */
    QueueDirectoryLock(Path directory) {
        try {
            PrivateFiles.createDirectories(directory);
            file =
                    FileChannel.open(
                            directory.resolve("_lock"),
                            StandardOpenOption.CREATE,
                            StandardOpenOption.WRITE);
            if (!tryLock()) {
                file.close();
                throw new IOException("another bridge manager is using it");
            }
        } catch (IOException e) {
            throw new UncheckedIOException(
                    "cannot lock the queue directory " + directory + ": " + e.getMessage(), e);
        }
    }

    private boolean tryLock() throws IOException {
        try {
            return file.tryLock() != null;
        } catch (OverlappingFileLockException e) {
            return false;
        }
    }

    @Override
    public void close() {
        try {
            file.close();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
