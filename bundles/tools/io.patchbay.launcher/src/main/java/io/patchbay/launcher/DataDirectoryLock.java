package io.patchbay.launcher;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static java.nio.file.StandardOpenOption.CREATE;
import static java.nio.file.StandardOpenOption.WRITE;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.channels.OverlappingFileLockException;
import java.nio.file.Files;
import java.nio.file.Path;

/**
 * This process's exclusive lock on {@code data/}. {@code data/patchbay.pid} is locked while the
 * process runs and contains its PID; {@code data/ready} exists from readiness until shutdown. Both
 * are read by {@code bin/patchbay} and other scripts.
 */
final class DataDirectoryLock implements AutoCloseable {
    private final FileChannel pidFile;
    private final Path readyFile;

    private DataDirectoryLock(FileChannel pidFile, Path readyFile) {
        this.pidFile = pidFile;
        this.readyFile = readyFile;
    }

    static DataDirectoryLock acquire(Path data) {
        Path file = data.resolve("patchbay.pid");
        try {
            FileChannel channel = FileChannel.open(file, CREATE, WRITE);
            if (!tryLock(channel)) {
                channel.close();
                throw new StartupException(
                        ("%s: in use by process %s; only one router can use a data"
                                        + " directory at a time")
                                .formatted(data, Files.readString(file).strip()));
            }
            var lock = new DataDirectoryLock(channel, data.resolve("ready"));
            lock.write(Long.toString(ProcessHandle.current().pid()) + "\n");
            lock.deleteStateFiles();
            return lock;
        } catch (IOException e) {
            throw new StartupException("%s: cannot be written: %s".formatted(file, e), e);
        }
    }

    private static boolean tryLock(FileChannel channel) throws IOException {
        try {
            return channel.tryLock() != null;
        } catch (OverlappingFileLockException e) {
            return false;
        }
    }

    /** Creates the ready file. */
    void markReady() {
        try {
            Files.writeString(readyFile, "");
        } catch (IOException e) {
            throw new StartupException("%s: cannot be written: %s".formatted(readyFile, e), e);
        }
    }

    private void deleteStateFiles() throws IOException {
        Files.deleteIfExists(readyFile);
        Files.deleteIfExists(readyFile.resolveSibling(EndpointsFile.NAME));
    }

    private void write(String text) throws IOException {
        pidFile.truncate(0);
        pidFile.write(ByteBuffer.wrap(text.getBytes(US_ASCII)));
        pidFile.force(false);
    }

    /**
     * Releases the lock. The PID file is truncated rather than deleted, so that another process
     * cannot lock an unlinked file.
     */
    @Override
    public void close() throws IOException {
        deleteStateFiles();
        pidFile.truncate(0);
        pidFile.close();
    }
}
