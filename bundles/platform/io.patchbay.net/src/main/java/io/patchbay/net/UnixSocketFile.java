package io.patchbay.net;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.net.UnixDomainSocketAddress;
import java.nio.channels.SocketChannel;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.nio.file.attribute.PosixFilePermission;
import java.util.Set;

/** The file of a Unix domain socket, which remains on disk if the process is killed. */
record UnixSocketFile(Path path) {
    private static final Logger LOG = LoggerFactory.getLogger(UnixSocketFile.class);

    /** Deletes a stale socket file. Throws if the socket is in use or the file is not a socket. */
    void removeStale() throws IOException {
        if (!Files.exists(path, LinkOption.NOFOLLOW_LINKS)) {
            return;
        }
        if (!attributes().isOther()) {
            throw new IOException("the file exists and is not a socket");
        }
        if (isInUse()) {
            throw new IOException("address already in use");
        }
        Files.delete(path);
    }

    void setPermissions(Set<PosixFilePermission> permissions) throws IOException {
        try {
            Files.setPosixFilePermissions(path, permissions);
        } catch (UnsupportedOperationException noPosix) {
            LOG.warn(
                    "Cannot set permissions of socket file {}: POSIX permissions are"
                            + " not supported",
                    path);
        }
    }

    void remove() {
        try {
            Files.deleteIfExists(path);
        } catch (IOException e) {
            LOG.warn(
                    "Failed to delete socket file {}; leaving it in place: {}", path, e.toString());
        }
    }

    private BasicFileAttributes attributes() throws IOException {
        return Files.readAttributes(path, BasicFileAttributes.class, LinkOption.NOFOLLOW_LINKS);
    }

    private boolean isInUse() {
        try (var probe = SocketChannel.open(UnixDomainSocketAddress.of(path))) {
            return probe.isConnected();
        } catch (IOException e) {
            return false;
        }
    }
}
