package io.patchbay.transport.rawsocket;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.patchbay.testkit.RecordingConnectionHandler;
import io.patchbay.testsupport.TestCertificate;
import io.patchbay.wamp.Uri;

import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledForJreRange;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.SocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.MessageDigest;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.List;

import javax.net.ssl.SSLSocket;

/** Runs the transport contract over TLS, plus TLS-specific tests. */
@Tag("slow")
class OverTlsTest extends RawSocketTransportTest {
    @TempDir static Path directory;
    private static TestCertificate server;
    private static TestCertificate alice;
    private static TestCertificate mallory;

    @BeforeAll
    static void createIdentities() throws Exception {
        server = TestCertificate.create(directory, "server");
        alice = TestCertificate.create(directory, "alice");
        mallory = TestCertificate.create(directory, "mallory");
    }

    @Override
    String[] settings() {
        return tls();
    }

    @Override
    RawClient connectWithoutHandshake(SocketAddress address) throws IOException {
        return RawClient.over(socket(address, alice));
    }

    @ParameterizedTest
    @ValueSource(strings = {"TLSv1.3", "TLSv1.2"})
    void negotiatesConfiguredTlsVersion(String version) throws IOException {
        try (var tlsServer = new RawSocketTestServer(router, tls("tls.protocols", version));
                SSLSocket socket = socket(tlsServer.address(), alice)) {
            socket.startHandshake();

            assertThat(socket.getSession().getProtocol()).isEqualTo(version);
        }
    }

    /**
     * TLS keeps the channel open while it cannot send its alert. The loop must not wait for that.
     */
    @Test
    void keepsLoopRunningAfterPausedPeerWithUnreadOutputHasHalfClosed() throws Exception {
        int port = ((InetSocketAddress) address()).getPort();
        try (var tcp = new Socket(InetAddress.getLoopbackAddress(), port)) {
            Socket tls =
                    alice.trusting(server)
                            .getSocketFactory()
                            .createSocket(tcp, "localhost", port, false);
            RawClient client = RawClient.over(tls).handshake();
            RecordingConnectionHandler peer = router.nextHandler();
            byte[] message = new byte[2_000_000];
            peer.onLoop(
                    connection -> {
                        connection.chargeTo(Uri.of("com.example.closed"), 1);
                        connection.setReading(false);
                        connection.send(message, message.length, message, 0, 0);
                        return true;
                    });
            client.send(new byte[2000]);
            tcp.shutdownOutput();

            // The loop polls the socket between these tasks.
            for (int i = 0; i < 100; i++) {
                boolean resumes = i == 50;
                peer.onLoop(
                        connection -> {
                            if (resumes) {
                                connection.setReading(true);
                            }
                            return true;
                        });
            }
            peer.awaitClosed();
        }
    }

    @Test
    void reportsConnectionAsSecure() throws IOException {
        try (RawClient client = connectWithoutHandshake(address()).handshake()) {
            var info = router.nextHandler().connection().info();

            assertThat(info.secure()).isTrue();
            assertThat(info.peerCertificates()).isEmpty();
            assertThat(client).isNotNull();
        }
    }

    @Test
    void providesServerEndPointChannelBinding() throws Exception {
        byte[] certificate = server.store().getCertificate("server").getEncoded();
        try (RawClient client = connectWithoutHandshake(address()).handshake()) {
            var info = router.nextHandler().connection().info();

            assertThat(info.channelBinding("tls-server-end-point"))
                    .hasValue(MessageDigest.getInstance("SHA-384").digest(certificate));
            assertThat(client).isNotNull();
        }
    }

    /** Agreement with the client's value is tested elsewhere, with clients that can compute it. */
    @Test
    @EnabledForJreRange(minVersion = 25)
    void providesUniqueExporterBindingPerConnection() throws IOException {
        assumeTrue(provider().equals("jdk"), "netty-tcnative has no exporter");
        try (RawClient firstClient = connectWithoutHandshake(address()).handshake();
                RawClient secondClient = connectWithoutHandshake(address()).handshake()) {
            byte[] first = exporter();
            byte[] second = exporter();

            assertThat(first).hasSize(32).isNotEqualTo(second);
            assertThat(firstClient).isNotSameAs(secondClient);
        }
    }

    private byte[] exporter() {
        return router.nextHandler()
                .connection()
                .info()
                .channelBinding("tls-exporter")
                .orElseThrow();
    }

    @ParameterizedTest
    @ValueSource(strings = {"want", "need"})
    void exposesClientCertificate(String auth) throws Exception {
        try (var mutualTlsServer = new RawSocketTestServer(router, mutual(auth));
                RawClient client =
                        RawClient.over(socket(mutualTlsServer.address(), alice)).handshake()) {
            var info = router.nextHandler().connection().info();

            assertThat(info.peerCertificates())
                    .containsExactly((X509Certificate) alice.store().getCertificate("alice"));
            assertThat(client).isNotNull();
        }
    }

    @Test
    void rejectsCertificateFromUntrustedCa() {
        try (var mutualTlsServer = new RawSocketTestServer(router, mutual("need"))) {
            assertThatThrownBy(
                            () ->
                                    RawClient.over(socket(mutualTlsServer.address(), mallory))
                                            .handshake()
                                            .close())
                    .isInstanceOf(IOException.class);
            assertThat(router.queuedHandlers()).isZero();
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"TLSv1.3", "TLSv1.2"})
    void closesConnectionOnCloseNotify(String version) throws IOException {
        try (var tlsServer = new RawSocketTestServer(router, tls("tls.protocols", version));
                SSLSocket socket = socket(tlsServer.address(), alice)) {
            RawClient client = RawClient.over(socket).handshake();

            socket.shutdownOutput();

            client.awaitClosed();
            router.nextHandler().awaitClosed();
        }
    }

    @Test
    void closesPlaintextConnection() throws IOException {
        try (RawClient client = RawClient.connect(address())) {
            client.write(0x7f, 0xf2, 0, 0, 0, 0, 0, 0);

            client.awaitClosed();
            assertThat(router.queuedHandlers()).isZero();
        }
    }

    @ParameterizedTest
    @CsvSource({
        "tls.certificate.file, /none, a readable PEM file",
        "tls.key.file, /none, a readable PEM file",
        "tls.key.file, '', a PEM file",
        "tls.client.auth, maybe, 'one of none, want, need'",
        "tls.provider, openssl, 'one of auto, boringssl, jdk'",
        "tls.protocols, SSLv3, 'TLSv1.3, TLSv1.2 or both'"
    })
    void reportsInvalidTlsSettings(String key, String value, String expectation) {
        assertThat(RawSocketTestServer.startupError(router, tls(key, value)))
                .startsWith("rawsocket-test to listen: io.patchbay.transport.rawsocket-test.cfg: ")
                .contains(key + (value.isEmpty() ? " is not set," : " = " + value + ":"))
                .contains("expected " + expectation);
    }

    @Test
    void reportsInvalidKeyFile() throws IOException {
        Path broken = Files.writeString(directory.resolve("broken.key"), "no key");

        assertThat(RawSocketTestServer.startupError(router, tls("tls.key.file", broken.toString())))
                .contains("tls.key.file = " + broken + ": expected valid PEM");
    }

    @Test
    void clientAuthRequiresCaFile() {
        assertThat(RawSocketTestServer.startupError(router, tls("tls.client.auth", "need")))
                .contains("tls.client.ca.file");
    }

    private static SSLSocket socket(SocketAddress address, TestCertificate client)
            throws IOException {
        try {
            return (SSLSocket)
                    client.trusting(server)
                            .getSocketFactory()
                            .createSocket(
                                    InetAddress.getLoopbackAddress(),
                                    ((InetSocketAddress) address).getPort());
        } catch (GeneralSecurityException e) {
            throw new IOException(e);
        }
    }

    private String[] mutual(String auth) {
        return tls("tls.client.auth", auth, "tls.client.ca.file", alice.certificate().toString());
    }

    String provider() {
        return "auto";
    }

    private String[] tls(String... extraSettings) {
        var settings =
                new ArrayList<>(
                        List.of(
                                "tls.provider",
                                provider(),
                                "tls.certificate.file",
                                server.certificate().toString(),
                                "tls.key.file",
                                server.key().toString()));
        settings.addAll(List.of(extraSettings));
        return settings.toArray(String[]::new);
    }
}
