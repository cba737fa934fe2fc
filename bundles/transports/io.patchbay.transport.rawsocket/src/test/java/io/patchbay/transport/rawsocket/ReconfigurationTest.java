package io.patchbay.transport.rawsocket;

import static org.assertj.core.api.Assertions.assertThat;

import io.patchbay.testkit.RecordingAcceptor;
import io.patchbay.testkit.RecordingConnectionHandler;
import io.patchbay.testkit.StubSerializer;
import io.patchbay.testsupport.Ports;
import io.patchbay.wamp.WampError;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;

class ReconfigurationTest {
    private final RecordingAcceptor router = new RecordingAcceptor(StubSerializer.MSGPACK);
    private final RawSocketTestServer server = new RawSocketTestServer(router);
    private RawClient client;
    private RecordingConnectionHandler peer;

    @BeforeEach
    void connect() throws IOException {
        router.echo();
        client = RawClient.connectAndHandshake(server.address());
        peer = router.nextHandler();
    }

    @AfterEach
    void close() throws IOException {
        client.close();
        server.close();
    }

    @Test
    void shutsDownSessionsOnRebind() throws IOException {
        var originalAddress = server.address();
        Thread.startVirtualThread(() -> server.modify("backlog", "7", "host", "localhost"));

        assertThat(peer.nextShutDown()).isEqualTo(WampError.SYSTEM_SHUTDOWN);
        client.assertClosed();
        peer.awaitClosed();
        assertThat(server.address()).isNotEqualTo(originalAddress);
        assertAcceptsConnections(server);
    }

    @Test
    void rebindsSamePort() throws IOException {
        String port = String.valueOf(Ports.reserve());
        try (var fixed = new RawSocketTestServer(router, "port", port);
                RawClient old = RawClient.connectAndHandshake(fixed.address())) {
            Thread rebind = Thread.startVirtualThread(() -> fixed.modify("host", "0.0.0.0"));
            router.nextHandler().nextShutDown();
            old.assertClosed();

            join(rebind);
            assertAcceptsConnections(fixed);
        }
    }

    @Test
    void restoresPortWhenRebindFails() throws IOException {
        String port = String.valueOf(Ports.reserve());
        try (var fixed = new RawSocketTestServer(router, "port", port);
                RawClient old = RawClient.connectAndHandshake(fixed.address())) {
            fixed.modify("host", "192.0.2.1");

            old.send(new byte[] {1});
            assertThat(old.receive()).containsExactly(1);
            assertAcceptsConnections(fixed);
        }
    }

    @Test
    void appliesNewLimitsToNewConnections() throws IOException {
        server.modify("message.limit", "512B", "frame.timeout", "1234ms");

        assertAlive();
        try (RawClient next = RawClient.connect(server.address())) {
            next.write(0x7f, 0xf2, 0, 0);
            assertThat(next.readInt()).isEqualTo(0x7f020000);
        }
    }

    @Test
    void keepsSessionsWhenConfigurationIsUnchanged() throws IOException {
        server.modify();

        assertAlive();
    }

    @ParameterizedTest
    @CsvSource({
        "port, 70000, an integer from -1 to 65535",
        "port, many, an integer from -1 to 65535",
        "port, -1, 0 to 65535 when unix.path is not set",
        "host, no.such.host.invalid, an address of this machine",
        "host, 192.0.2.1, an address of this machine",
        "backlog, 0, an integer from 1 to 65535",
        "connections.max, -1, an integer from 0 to 2147483647",
        "message.limit, 1000B, a power of two from 512B to 16MiB",
        "message.limit, 32MiB, a size from 512B to 16MiB",
        "handshake.timeout, 0, a duration from 1ms to 24d",
        "ping.interval, 1MiB, a duration from 0 to 24d",
        "unix.permissions, 0660, nine characters like rw-rw----",
        "tls.certificate.file, /none, a readable PEM file"
    })
    void reportsInvalidValueAndKeepsConfiguration(String key, String value, String expectation)
            throws IOException {
        var originalAddress = server.address();
        server.modify(key, value);

        assertAlive();
        assertAcceptsConnections(server);
        assertThat(server.address()).isEqualTo(originalAddress);
        if (!value.equals("/none")) {
            assertThat(RawSocketTestServer.startupError(router, key, value))
                    .startsWith(
                            "rawsocket-test to listen: io.patchbay.transport.rawsocket-test.cfg: "
                                    + key
                                    + " = "
                                    + value
                                    + ": expected "
                                    + expectation);
        }
    }

    @Test
    void reportsPortInUseAndKeepsConfiguration() throws IOException {
        try (var other = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            String port = String.valueOf(other.getLocalPort());
            server.modify("port", port);

            assertAlive();
            assertAcceptsConnections(server);
            assertThat(RawSocketTestServer.startupError(router, "port", port))
                    .contains("port = " + port)
                    .contains("address already in use");
        }
    }

    @Test
    void startsListeningOnceConfigurationIsCorrected() throws IOException {
        try (var misconfigured = new RawSocketTestServer(router, "port", "many")) {
            assertThat(misconfigured.transport().addresses()).isEmpty();

            misconfigured.modify("port", "0");
            assertThat(misconfigured.transport().unmetCondition()).isEmpty();
            assertAcceptsConnections(misconfigured);
        }
    }

    private void assertAlive() throws IOException {
        client.send(new byte[] {1});
        assertThat(client.receive()).containsExactly(1);
        assertThat(peer.isClosed()).isFalse();
    }

    private static void join(Thread thread) {
        try {
            thread.join();
        } catch (InterruptedException e) {
            throw new AssertionError(e);
        }
    }

    private static void assertAcceptsConnections(RawSocketTestServer server) throws IOException {
        try (RawClient next = RawClient.connectAndHandshake(server.address())) {
            next.send(new byte[] {2});
            assertThat(next.receive()).containsExactly(2);
        }
    }
}
