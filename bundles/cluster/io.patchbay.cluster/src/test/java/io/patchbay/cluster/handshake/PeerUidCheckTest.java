package io.patchbay.cluster.handshake;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.junit.jupiter.api.condition.OS.LINUX;

import io.patchbay.cluster.handshake.HandshakeRejectedException.Reason;

import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;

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
               5: 0100007F:46A6 0100007F:9C44 01 00000000:00000000 00:00000000 00000000  1000        0 1224 1 0
               6: 0100007F:46A6 0100007F:9C45 08 00000000:00000000 00:00000000 00000000  1000        0 1225 1 0
            """;

    private static void check(String processUid, int peerPort) throws HandshakeRejectedException {
        InetAddress loopback = InetAddress.getLoopbackAddress();
        PeerUidCheck.check(
                TABLE::lines,
                processUid,
                new InetSocketAddress(loopback, 0x46a6),
                new InetSocketAddress(loopback, peerPort));
    }

    private static void assertRejected(ThrowingCallable check, Reason reason, String message) {
        assertThatExceptionOfType(HandshakeRejectedException.class)
                .isThrownBy(check)
                .withMessageContaining(message)
                .satisfies(rejection -> assertThat(rejection.reason()).isEqualTo(reason));
    }

    @Test
    void comparesPeerUidForIpv4AndMappedAddresses() {
        assertThatCode(() -> check("33", 0x9c41)).doesNotThrowAnyException();
        assertThatCode(() -> check("34", 0x9c43)).doesNotThrowAnyException();
        assertRejected(() -> check("1000", 0x9c41), Reason.CERTIFICATE, "different OS user");
        assertRejected(() -> check("1000", 0x9c43), Reason.CERTIFICATE, "different OS user");
    }

    @Test
    void rejectsOrphanedOrResetSocketAsTransient() {
        // The table lists an orphaned socket under UID 0, which must not match a root process.
        assertRejected(() -> check("0", 0x9c42), Reason.NOT_NOW, "closed the connection");
        assertRejected(() -> check("1000", 0x9c45), Reason.NOT_NOW, "closed the connection");
        assertRejected(() -> check("1000", 1), Reason.NOT_NOW, "closed the connection");
    }

    @Test
    void rejectsOpenConnectionWhosePeerSocketIsNotListed() {
        assertRejected(() -> check("1000", 0x9c44), Reason.CERTIFICATE, "cannot be determined");
    }

    @Test
    @EnabledOnOs(LINUX)
    void rejectsPeerThatClosedItsSocketAsTransient() throws IOException {
        try (var server = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            new Socket(server.getInetAddress(), server.getLocalPort()).close();
            try (Socket accepted = server.accept()) {
                assertThat(accepted.getInputStream().read()).isEqualTo(-1);

                assertRejected(
                        () ->
                                PeerUidCheck.check(
                                        accepted.getLocalSocketAddress(),
                                        accepted.getRemoteSocketAddress()),
                        Reason.NOT_NOW,
                        "closed the connection");
            }
        }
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
