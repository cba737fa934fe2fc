package io.patchbay.cluster.handshake;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;

import org.junit.jupiter.api.Test;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.Optional;

class PeerUidCheckTest {
    /** A socket table from a little-endian machine. */
    private static final String TABLE =
            """
              sl  local_address rem_address   st tx_queue rx_queue tr tm->when retrnsmt   uid  timeout inode
               0: 0100007F:46A6 00000000:0000 0A 00000000:00000000 00:00000000 00000000  1000        0 1220 1 0
               1: 0100007F:46A6 0100007F:9C41 01 00000000:00000000 00:00000000 00000000  1000        0 1221 1 0
               2: 0100007F:9C41 0100007F:46A6 01 00000000:00000000 00:00000000 00000000    33        0 1222 1 0
               3: 0100007F:9C42 0100007F:46A6 01 00000000:00000000 00:00000000 00000000     0        0 0 1 0
               4: 0000000000000000FFFF00000100007F:9C43 0000000000000000FFFF00000100007F:46A6 01 0:0 0:0 0  34        0 1223 1 0
            """;

    private static Optional<String> peerUid(int port) {
        InetAddress loopback = InetAddress.getLoopbackAddress();
        return PeerUidCheck.findPeerUid(
                TABLE.lines(),
                new InetSocketAddress(loopback, 0x46a6),
                new InetSocketAddress(loopback, port));
    }

    @Test
    void findsPeerUidForIpv4AndMappedAddresses() {
        assertThat(peerUid(0x9c41)).contains("33");
        assertThat(peerUid(0x9c43)).contains("34");
    }

    @Test
    void findsNoUidForOrphanedOrMissingSocket() {
        assertThat(peerUid(0x9c42)).isEmpty();
        assertThat(peerUid(1)).isEmpty();
    }

    @Test
    void acceptsPeerWithSameUid() throws IOException {
        try (var server = new ServerSocket(0, 1, InetAddress.getLoopbackAddress());
                var client = new Socket(server.getInetAddress(), server.getLocalPort());
                Socket accepted = server.accept()) {
            assertThatCode(
                            () ->
                                    PeerUidCheck.check(
                                            accepted.getLocalSocketAddress(),
                                            client.getLocalSocketAddress()))
                    .doesNotThrowAnyException();
            assertThatCode(
                            () ->
                                    PeerUidCheck.check(
                                            client.getLocalSocketAddress(),
                                            accepted.getLocalSocketAddress()))
                    .doesNotThrowAnyException();
        }
    }
}
