package io.patchbay.cluster.handshake;

import io.patchbay.cluster.handshake.HandshakeRejectedException.Reason;
import io.patchbay.support.log.RateLimitedLog;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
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
    private static final RateLimitedLog LIMITED_LOG = new RateLimitedLog(LOG, 3, 3);
    private static final List<Path> SOCKET_TABLES =
            List.of(Path.of("/proc/net/tcp"), Path.of("/proc/net/tcp6"));

    /** Prefix of an IPv4-mapped address in {@code /proc/net/tcp6}. */
    private static final String IPV4_MAPPED_PREFIX = "0000000000000000FFFF0000";

    private static final String NO_INODE = "0";
    private static final String ESTABLISHED = "01";

    /**
     * A row of a socket table.
     *
     * @param isOrphaned whether its process has closed the socket, which makes the UID meaningless
     */
    private record Socket(String uid, boolean isEstablished, boolean isOrphaned) {}

    /** Supplies the current rows of the socket tables, in the format of {@code /proc/net/tcp}. */
    interface SocketTable {
        Stream<String> lines();
    }

    private PeerUidCheck() {}

    /**
     * Verifies the UID of the socket at the remote end of a connection.
     *
     * @throws HandshakeRejectedException if the UID differs from that of this process or cannot be
     *     determined. The reason is {@link Reason#NOT_NOW} if the connection is already closed
     */
    static void check(SocketAddress local, SocketAddress remote) throws HandshakeRejectedException {
        if (!Files.isReadable(SOCKET_TABLES.get(0))
                || !(local instanceof InetSocketAddress localInet)
                || !(remote instanceof InetSocketAddress remoteInet)) {
            return;
        }
        try {
            String processUid = Files.getAttribute(Path.of("/proc/self"), "unix:uid").toString();
            check(PeerUidCheck::readSocketTables, processUid, localInet, remoteInet);
        } catch (IOException | UncheckedIOException e) {
            LIMITED_LOG
                    .atWarn("")
                    .log(
                            "Failed to determine the OS user of peer {}; rejecting the connection",
                            remote,
                            e);
            throw unknownUser("the socket table cannot be read");
        }
    }

    static void check(
            SocketTable table, String processUid, InetSocketAddress local, InetSocketAddress remote)
            throws HandshakeRejectedException {
        Optional<Socket> peer = find(table, remote, local);
        if (peer.isPresent() && !peer.get().isOrphaned()) {
            if (peer.get().uid().equals(processUid)) {
                return;
            }
            throw Reason.CERTIFICATE.exception(
                    "the peer runs as a different OS user; nodes of different users"
                            + " require TLS certificates");
        }
        // A reset removes the peer's row, so only the local socket shows that the peer has closed.
        if (peer.isEmpty()
                && find(table, local, remote).filter(Socket::isEstablished).isPresent()) {
            throw unknownUser("its socket is not in this node's socket table");
        }
        LOG.debug("Peer {} closed the connection before its OS user was checked", remote);
        throw Reason.NOT_NOW.exception(
                "the peer closed the connection before its OS user was checked");
    }

    private static HandshakeRejectedException unknownUser(String cause) {
        return Reason.CERTIFICATE.exception("the peer's OS user cannot be determined: " + cause);
    }

    private static Stream<String> readSocketTables() {
        return SOCKET_TABLES.stream().filter(Files::isReadable).flatMap(PeerUidCheck::lines);
    }

    @SuppressWarnings("StreamResourceLeak") // flatMap closes the stream
    private static Stream<String> lines(Path table) {
        try {
            return Files.lines(table);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /**
     * Returns the socket with the given addresses. An open socket takes precedence over the orphan
     * of an earlier connection.
     */
    private static Optional<Socket> find(
            SocketTable table, InetSocketAddress source, InetSocketAddress destination) {
        // This runs on an event loop, and the table has a row for each client of the host.
        String port = ":%04X ".formatted(source.getPort());
        String otherPort = ":%04X ".formatted(destination.getPort());
        try (Stream<String> lines = table.lines()) {
            return lines.filter(line -> line.contains(port) && line.contains(otherPort))
                    .map(line -> line.trim().split("\\s+"))
                    .filter(fields -> fields.length > 9)
                    .filter(fields -> matches(fields[1], source) && matches(fields[2], destination))
                    .map(
                            fields ->
                                    new Socket(
                                            fields[7],
                                            fields[3].equals(ESTABLISHED),
                                            fields[9].equals(NO_INODE)))
                    .min(Comparator.comparing(Socket::isOrphaned));
        }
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
