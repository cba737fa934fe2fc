package io.patchbay.support.disk;

import java.io.IOException;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.FileAttribute;
import java.nio.file.attribute.PosixFilePermissions;

/**
 * Creates files and directories that only their owner may access, because they may contain secrets.
 * File systems without POSIX permissions apply their defaults. All methods block.
 */
public final class PrivateFiles {
    private PrivateFiles() {}

    /** Writes the content of a new file. */
    @FunctionalInterface
    public interface Content {
        /** Writes and flushes all bytes. Must not close the channel. */
        void writeTo(FileChannel channel) throws IOException;
    }

    /** Creates a directory and its missing parents. Existing directories keep their permissions. */
    public static void createDirectories(Path directory) throws IOException {
        Files.createDirectories(directory, permissions(directory, "rwx------"));
    }

    /** Creates an empty file, and fails if it already exists. */
    public static Path createFile(Path file) throws IOException {
        return Files.createFile(file, permissions(file, "rw-------"));
    }

    /** Writes the bytes as described for {@link #writeAtomically(Path, Content)}. */
    public static void writeAtomically(Path file, byte[] content) throws IOException {
        writeAtomically(file, channel -> Channels.newOutputStream(channel).write(content));
    }

    /**
     * Creates or replaces a file atomically and durably: writes and syncs {@code <file>.part},
     * renames it and syncs the directory. Creates missing parent directories. Callers must
     * serialize writes to the same file.
     *
     * @throws IOException if a step fails; the file is then either unchanged or completely replaced
     */
    public static void writeAtomically(Path file, Content content) throws IOException {
        Path directory = file.toAbsolutePath().resolveSibling("");
        Path temporary = directory.resolve(file.getFileName() + ".part");
        createDirectories(directory);
        Files.deleteIfExists(temporary);
        try {
            try (var channel = FileChannel.open(createFile(temporary), StandardOpenOption.WRITE)) {
                content.writeTo(channel);
                channel.force(true);
            }
            Files.move(temporary, file, StandardCopyOption.ATOMIC_MOVE);
        } finally {
            Files.deleteIfExists(temporary);
        }
        syncDirectory(directory);
    }

    /** Makes the creation, renaming and deletion of a directory's entries durable. */
    public static void syncDirectory(Path directory) throws IOException {
        try (var channel = FileChannel.open(directory, StandardOpenOption.READ)) {
            channel.force(true);
        }
    }

    private static FileAttribute<?>[] permissions(Path path, String mode) {
        return path.getFileSystem().supportedFileAttributeViews().contains("posix")
                ? new FileAttribute<?>[] {
                    PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString(mode))
                }
                : new FileAttribute<?>[0];
    }
}
