package io.patchbay.cluster.handshake;

import io.patchbay.cluster.handshake.HandshakeRejectedException.Reason;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Checks that the peer of a loopback connection runs as the same OS user as this process, using the
 * Linux socket tables. The check is skipped on other systems. Without certificates, only nodes of
 * the same user are trusted, because a connected node can modify all replicated data.
 */
final class PeerUidCheck {
    private static final Logger LOG = LoggerFactory.getLogger(PeerUidCheck.class);
    private static final List<Path> SOCKET_TABLES =
            List.of(Path.of("/proc/net/tcp"), Path.of("/proc/net/tcp6"));

    /** Prefix of an IPv4-mapped address in {@code /proc/net/tcp6}. */
    private static final String IPV4_MAPPED_PREFIX = "0000000000000000FFFF0000";

    private static final String NO_INODE = "0";

    private PeerUidCheck() {}

    /**
     * Verifies the UID of the socket at the remote end of a connection.
     *
     * @throws HandshakeRejectedException if the UID differs from that of this process or cannot be
     *     determined
     */
    static void check(SocketAddress local, SocketAddress remote) throws HandshakeRejectedException {
        if (!Files.isReadable(SOCKET_TABLES.get(0))
                || !(local instanceof InetSocketAddress localInet)
                || !(remote instanceof InetSocketAddress remoteInet)) {
            return;
        }
        try {
            String processUid = Files.getAttribute(Path.of("/proc/self"), "unix:uid").toString();
            for (Path table : SOCKET_TABLES) {
                try (Stream<String> lines =
                        Files.isReadable(table) ? Files.lines(table) : Stream.empty()) {
                    if (findPeerUid(lines, localInet, remoteInet).equals(Optional.of(processUid))) {
                        return;
                    }
                }
            }
        } catch (IOException e) {
            LOG.warn(
                    "Failed to determine the OS user of peer {}; rejecting the connection",
                    remote,
                    e);
        }
        throw Reason.CERTIFICATE.exception(
                "the peer runs as a different OS user; nodes of different users"
                        + " require TLS certificates");
    }

    /**
     * Returns the UID that owns the remote socket, or empty if the socket is missing or orphaned.
     *
     * @param table lines in the format of {@code /proc/net/tcp}
     */
    static Optional<String> findPeerUid(
            Stream<String> table, InetSocketAddress local, InetSocketAddress remote) {
        return table.map(line -> line.trim().split("\\s+"))
                .filter(fields -> fields.length > 9)
                .filter(fields -> matches(fields[1], remote) && matches(fields[2], local))
                .filter(fields -> !fields[9].equals(NO_INODE))
                .map(fields -> fields[7])
                .findFirst();
    }

    private static boolean matches(String field, InetSocketAddress address) {
        String text = "%s:%04X".formatted(formatAddress(address.getAddress()), address.getPort());
        return field.equals(text) || field.equals(IPV4_MAPPED_PREFIX + text);
    }

    /** Formats an address as hexadecimal 32-bit words in native byte order. */
    private static String formatAddress(InetAddress address) {
        ByteBuffer bytes = ByteBuffer.wrap(address.getAddress()).order(ByteOrder.nativeOrder());
        var text = new StringBuilder();
        while (bytes.hasRemaining()) {
            text.append(HexFormat.of().withUpperCase().toHexDigits(bytes.getInt()));
        }
        return text.toString();
    }
}
