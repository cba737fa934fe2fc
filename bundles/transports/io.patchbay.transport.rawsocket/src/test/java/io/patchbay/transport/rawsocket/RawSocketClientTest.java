package io.patchbay.transport.rawsocket;

import static org.assertj.core.api.Assertions.assertThat;

import io.patchbay.api.config.ConfigReader;
import io.patchbay.api.outbound.ConnectionSettings;
import io.patchbay.api.outbound.OutboundClient;
import io.patchbay.api.transport.CloseReason;
import io.patchbay.api.transport.EventLoopExecutor;
import io.patchbay.net.EventLoops;
import io.patchbay.net.outbound.OutboundService;
import io.patchbay.spi.transport.ConnectOptions;
import io.patchbay.testkit.RecordingAcceptor;
import io.patchbay.testkit.RecordingConnectionHandler;
import io.patchbay.testkit.StubSerializer;
import io.patchbay.testsupport.TestCertificate;
import io.patchbay.testsupport.Timeouts;

import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/** Tests the RawSocket client against this bundle's listener. */
class RawSocketClientTest {
    private static final byte[] MESSAGE = "[1, 2, 3]".getBytes();

    @TempDir private static Path directory;
    private static EventLoops loops;
    private static OutboundService outbound;
    private static TestCertificate server;
    private static TestCertificate otherCa;

    private final RecordingAcceptor router = new RecordingAcceptor(StubSerializer.JSON);
    private final RecordingAcceptor clientRouter = new RecordingAcceptor(StubSerializer.JSON);
    private final RawSocketClient client = new RawSocketClient(loops);
    private final Map<String, String> settings = new HashMap<>(Map.of("connect_timeout", "30s"));

    @BeforeAll
    static void start() throws Exception {
        loops = new EventLoops(Map.of("io.threads", 2));
        outbound = new OutboundService(loops, directory);
        server = TestCertificate.create(directory, "server");
        otherCa = TestCertificate.create(directory, "stranger");
    }

    @AfterAll
    static void stop() {
        outbound.close();
        loops.close();
    }

    private static ConnectOptions destination(
            RawSocketTestServer listener, Optional<ConnectOptions.Tls> tls) {
        return new ConnectOptions(
                "localhost",
                ((InetSocketAddress) listener.address()).getPort(),
                tls,
                Duration.ofSeconds(10),
                1 << 16,
                Duration.ZERO,
                Duration.ofSeconds(10));
    }

    private Optional<ConnectOptions.Tls> trusting(TestCertificate authority, boolean verifies) {
        settings.put("tls_ca_file", authority.certificate().toString());
        return Optional.of(new ConnectOptions.Tls(verifies, List.of("TLSv1.3")));
    }

    private static RawSocketTestServer startTlsServer(RecordingAcceptor router) {
        return new RawSocketTestServer(
                router,
                "tls.certificate.file",
                server.certificate().toString(),
                "tls.key.file",
                server.key().toString());
    }

    /** Connects and returns the error message, or an empty string on success. */
    private String connect(ConnectOptions destination, StubSerializer serializer) {
        var outcome = new CompletableFuture<String>();
        EventLoopExecutor loop = client.loop();
        OutboundClient connections =
                outbound.open("test", ConnectionSettings.read(ConfigReader.of(settings)));
        client.connect(
                destination,
                connections,
                serializer,
                loop,
                connection -> {
                    assertThat(connection.loop()).isSameAs(loop);
                    outcome.complete("");
                    return clientRouter.open(connection, serializer).orElseThrow();
                },
                failure -> outcome.complete(failure.toString()));
        return outcome.orTimeout(Timeouts.WAIT_MILLIS, TimeUnit.MILLISECONDS).join();
    }

    private void assertExchangesMessages() {
        RecordingConnectionHandler local = clientRouter.nextHandler();
        RecordingConnectionHandler remote = router.nextHandler();
        local.send(MESSAGE);
        assertThat(remote.nextMessage()).isEqualTo(MESSAGE);
        remote.send(MESSAGE);
        assertThat(local.nextMessage()).isEqualTo(MESSAGE);
        assertThat(remote.connection().maxMessageBytes()).isEqualTo(1 << 16);
        remote.onLoop(
                connection -> {
                    connection.close(CloseReason.NORMAL);
                    return "";
                });
        local.awaitClosed();
    }

    @Test
    void exchangesMessagesUntilClosed() {
        try (var listener = new RawSocketTestServer(router)) {
            assertThat(connect(destination(listener, Optional.empty()), StubSerializer.JSON))
                    .isEmpty();
            assertExchangesMessages();
        }
    }

    @Test
    void exchangesMessagesWithTrustedTlsServer() {
        try (RawSocketTestServer listener = startTlsServer(router)) {
            assertThat(connect(destination(listener, trusting(server, true)), StubSerializer.JSON))
                    .isEmpty();
            assertExchangesMessages();
        }
    }

    @Test
    void rejectsUntrustedServerCertificate() {
        try (RawSocketTestServer listener = startTlsServer(router)) {
            assertThat(connect(destination(listener, trusting(otherCa, true)), StubSerializer.JSON))
                    .contains("unknown CA");
            assertThat(router.queuedHandlers()).isZero();
            assertThat(
                            connect(
                                    destination(listener, trusting(otherCa, false)),
                                    StubSerializer.JSON))
                    .isEmpty();
        }
    }

    @Test
    void reportsHandshakeAndConnectFailures() {
        ConnectOptions target;
        try (var listener = new RawSocketTestServer(router)) {
            target = destination(listener, Optional.empty());
            assertThat(connect(target, StubSerializer.CBOR)).contains("rejected with code 1");
        }
        assertThat(connect(target, StubSerializer.JSON)).contains("Connection refused");
    }
}
