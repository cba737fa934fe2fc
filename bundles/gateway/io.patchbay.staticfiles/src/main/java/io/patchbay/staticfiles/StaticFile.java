package io.patchbay.staticfiles;

import static java.nio.file.LinkOption.NOFOLLOW_LINKS;
import static java.nio.file.StandardOpenOption.READ;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.SeekableByteChannel;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.SecureDirectoryStream;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.TimeUnit;

/**
 * One version of a file.
 *
 * @param root the real path of the document root
 * @param path the real path of the file, inside the root
 */
record StaticFile(Path root, Path path, BasicFileAttributes attributes) {
    String etag() {
        return "\"%x-%x\""
                .formatted(
                        attributes.lastModifiedTime().to(TimeUnit.MICROSECONDS), attributes.size());
    }

    /**
     * Reads a range of the file. Blocks.
     *
     * @throws IOException if the file is no longer this version
     */
    ByteBuffer read(long position, int length) throws IOException {
        var buffer = ByteBuffer.allocate(length);
        try (SeekableByteChannel channel = open()) {
            channel.position(position);
            while (buffer.hasRemaining() && channel.read(buffer) >= 0) {
                // A read may return fewer bytes than requested.
            }
        }
        var current = Files.readAttributes(path, BasicFileAttributes.class, NOFOLLOW_LINKS);
        if (buffer.hasRemaining()
                || !current.lastModifiedTime().equals(attributes.lastModifiedTime())
                || !Objects.equals(current.fileKey(), attributes.fileKey())) {
            throw new IOException(path + " changed while it was being sent");
        }
        return buffer.flip();
    }

    /** Follows no symbolic link, because one may have been created since the path was resolved. */
    private SeekableByteChannel open() throws IOException {
        try (DirectoryStream<Path> directory = Files.newDirectoryStream(root)) {
            return directory instanceof SecureDirectoryStream<Path> secure
                    ? open(secure, root.relativize(path))
                    : Files.newByteChannel(path, READ, NOFOLLOW_LINKS);
        }
    }

    private static SeekableByteChannel open(SecureDirectoryStream<Path> directory, Path relative)
            throws IOException {
        if (relative.getNameCount() == 1) {
            return directory.newByteChannel(relative, Set.of(READ, NOFOLLOW_LINKS));
        }
        try (var child = directory.newDirectoryStream(relative.getName(0), NOFOLLOW_LINKS)) {
            return open(child, relative.subpath(1, relative.getNameCount()));
        }
    }
}
