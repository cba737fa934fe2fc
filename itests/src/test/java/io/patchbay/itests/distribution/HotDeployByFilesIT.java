package io.patchbay.itests.distribution;

import static io.patchbay.itests.distribution.RouterProcess.eventually;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.patchbay.itests.client.Background;
import io.patchbay.itests.client.Client;
import io.patchbay.itests.client.Format;
import io.patchbay.itests.client.HandshakeFailedException;
import io.patchbay.itests.client.PluginJar;

import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.net.ConnectException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.Callable;
import java.util.concurrent.FutureTask;

/**
 * Tests deployment and reconfiguration of a running router through file changes alone. Each test
 * keeps an unrelated session open, which must not be affected.
 */
class HotDeployByFilesIT {
    private static final String CBOR = "io.patchbay.serializer.cbor";
    private static final String WEB_SOCKET = "io.patchbay.transport.websocket";
    private static final String RAW_SOCKET_CFG = "io.patchbay.transport.rawsocket-default.cfg";
    private static final String SECOND_CFG = "io.patchbay.transport.rawsocket-second.cfg";

    @TempDir private static Path folder;

    private static RouterProcess router;

    private Client unaffected;
    private int port;

    @BeforeAll
    static void start() throws IOException {
        router =
                RouterProcess.in(folder, "-Dio.netty.leakDetection.level=paranoid")
                        .withDeployed(CBOR, "cbor")
                        .withDeployed(WEB_SOCKET, "websocket")
                        .start();
    }

    @AfterAll
    static void stop() {
        if (router != null) {
            router.close();
        }
    }

    @BeforeEach
    void join() throws IOException {
        port = router.port("rawsocket-default");
        unaffected = Client.overRawSocket(port, Format.MSGPACK);
        router.markLog();
    }

    @AfterEach
    void assertOtherSessionUnaffected() throws IOException {
        unaffected.assertSelfCall();
        unaffected.close();
    }

    @Test
    void undeploysDeploysAndUpdatesSerializer() throws Exception {
        try (var user = Client.overRawSocket(port, Format.CBOR)) {
            router.undeploy(CBOR);
            user.expectDisconnect();
        }
        assertThatThrownBy(() -> Client.overRawSocket(port, Format.CBOR))
                .isInstanceOfSatisfying(
                        HandshakeFailedException.class,
                        failure -> assertThat(failure.code()).isEqualTo(1));

        router.deploy(CBOR);
        try (var user = joinWhenAvailable(() -> Client.overRawSocket(port, Format.CBOR))) {
            user.assertSelfCall();
            byte[] changed = PluginJar.withVersion(router.shipped(CBOR), "0.2.0");
            Files.write(router.deployed(CBOR), changed);
            user.expectDisconnect();
        }
        try (var user = joinWhenAvailable(() -> Client.overRawSocket(port, Format.CBOR))) {
            user.assertSelfCall();
        }
    }

    private static Client joinWhenAvailable(Callable<Client> join) {
        return eventually()
                .ignoreExceptionsInstanceOf(HandshakeFailedException.class)
                .until(join, client -> true);
    }

    @Test
    void undeploysDeploysAndUpdatesTransport() throws Exception {
        int webSocket = router.port("http-public");
        try (var user = Client.overWebSocket(webSocket, Format.JSON)) {
            router.undeploy(WEB_SOCKET);
            user.expectDisconnect();
        }
        eventually() // the port is still open for the other transports
                .untilAsserted(
                        () ->
                                assertThatThrownBy(
                                                () -> Client.overWebSocket(webSocket, Format.JSON))
                                        .isInstanceOf(HandshakeFailedException.class));

        router.deploy(WEB_SOCKET);
        try (var user = joinWhenAvailable(() -> Client.overWebSocket(webSocket, Format.JSON))) {
            user.assertSelfCall();
            byte[] changed = PluginJar.withVersion(router.shipped(WEB_SOCKET), "0.2.0");
            Files.write(router.deployed(WEB_SOCKET), changed);
            user.expectDisconnect();
        }
        try (var user = joinWhenAvailable(() -> Client.overWebSocket(webSocket, Format.JSON))) {
            user.assertSelfCall();
        }
    }

    @Test
    void rebindsOnlyReconfiguredListener() throws Exception {
        Files.writeString(router.etc(SECOND_CFG), "host = 127.0.0.1\nport = 0\n");
        router.awaitLog("rawsocket-second listens on");
        int first = router.port("rawsocket-second");
        router.markLog();
        try (var user = Client.overRawSocket(first, Format.JSON)) {
            user.assertSelfCall();
            Files.writeString(router.etc(SECOND_CFG), "host = 0.0.0.0\nport = 0\n");
            user.expectDisconnect();
        }
        router.awaitLog("rawsocket-second listens on");
        int second = router.port("rawsocket-second");
        Client.overRawSocket(second, Format.JSON).close();
        assertThatThrownBy(() -> Client.overRawSocket(first, Format.JSON))
                .isInstanceOf(ConnectException.class);

        Files.delete(router.etc(SECOND_CFG));
        eventually()
                .untilAsserted(
                        () ->
                                assertThatThrownBy(() -> Client.overRawSocket(second, Format.JSON))
                                        .isInstanceOf(ConnectException.class));
        assertThat(router.port("rawsocket-default")).isEqualTo(port);
        Client.overRawSocket(port, Format.JSON).close();
    }

    @Test
    void changesLimitWithoutClosingSessions() throws Exception {
        String original = Files.readString(router.etc(RAW_SOCKET_CFG));

        Files.writeString(router.etc(RAW_SOCKET_CFG), original + "\nmessage.limit = 1KiB\n");
        eventually().until(() -> Handshakes.lengthNibble(port) == 1);

        unaffected.assertSelfCall();
        Files.writeString(router.etc(RAW_SOCKET_CFG), original);
        eventually().until(() -> Handshakes.lengthNibble(port) == 15);
    }

    @Test
    void logsInvalidListenerSettingAndKeepsConfiguration() throws Exception {
        String original = Files.readString(router.etc(RAW_SOCKET_CFG));

        Files.writeString(router.etc(RAW_SOCKET_CFG), "host = 127.0.0.1\nport = seventy\n");

        router.awaitLog(
                "ERROR",
                RAW_SOCKET_CFG,
                "port",
                "seventy",
                "expected an integer",
                "keeping the previous configuration");
        Client.overRawSocket(port, Format.JSON).close();
        Files.writeString(router.etc(RAW_SOCKET_CFG), original);
    }

    @Test
    void keepsListenerWhileItsFileIsRewritten() throws Exception {
        String original = Files.readString(router.etc(RAW_SOCKET_CFG));
        Path file = Files.writeString(router.etc(RAW_SOCKET_CFG), "");

        // The error in another file shows that the router has polled while this one was truncated.
        Files.writeString(router.etc("io.patchbay.core.cfg"), "hello.timeout = later");
        var logged = new FutureTask<>(() -> router.awaitLog("ERROR", "hello.timeout = later"));
        Background.start(logged);
        while (!logged.isDone()) {
            Files.writeString(file, "");
        }
        Files.writeString(file, original);
        logged.get();

        Files.writeString(router.etc("io.patchbay.core.cfg"), "hello.timeout = 30s");
        eventually().until(() -> router.problems("config_rejected").isEmpty());
        assertThat(router.port("rawsocket-default")).isEqualTo(port);
    }

    @Test
    void logsInvalidRealmFileAndKeepsRealms() throws Exception {
        String original = Files.readString(router.etc("realms.json"));

        Files.writeString(
                router.etc("realms.json"), original.replace("127.0.0.0/8", "127.0.0.0/eight"));

        router.awaitLog(
                "ERROR",
                "realms.json",
                "cidr",
                "127.0.0.0/eight",
                "expected",
                "keeping the previous configuration");
        Client.overRawSocket(port, Format.JSON).close();

        router.markLog();
        Files.writeString(router.etc("realms.json"), original);
        router.awaitLog("realms.json", "[realm1]");
    }

    @Test
    void logsInvalidCoreSettingAndKeepsConfiguration() throws Exception {
        Files.writeString(router.etc("io.patchbay.core.cfg"), "hello.timeout = soon\n");

        router.awaitLog("ERROR", "io.patchbay.core.cfg", "hello.timeout", "soon", "expected");
        Client.overRawSocket(port, Format.JSON).close();

        Files.writeString(router.etc("io.patchbay.core.cfg"), "");
    }

    @Test
    void logsUnresolvedBundleRequirement() throws Exception {
        byte[] unresolvable =
                PluginJar.withHeader(
                        router.shipped(CBOR),
                        "Import-Package",
                        "com.example.missing;version=\"[1.2,2)\"");
        Path jar = router.deployed("com.example.lacking");

        Files.write(
                jar,
                PluginJar.withHeader(unresolvable, "Bundle-SymbolicName", "com.example.lacking"));

        router.awaitLog(
                "ERROR",
                "com.example.lacking.jar",
                "com.example.missing",
                "1.2",
                "no bundle provides");
        Files.delete(jar);
    }

    @Test
    void logsInvalidJar() throws Exception {
        Path jar = router.deployed("broken");

        Files.writeString(jar, "This was cut short");

        router.awaitLog("ERROR", "broken.jar", "not a bundle");
        Files.delete(jar);
    }

    @Test
    void deploysJarOnlyWhenFullyWritten() throws Exception {
        byte[] jar = Files.readAllBytes(router.shipped(CBOR));
        router.undeploy(CBOR);
        eventually()
                .untilAsserted(
                        () ->
                                assertThatThrownBy(() -> Client.overRawSocket(port, Format.CBOR))
                                        .isInstanceOf(HandshakeFailedException.class));

        try (var out = Files.newOutputStream(router.deployed(CBOR))) {
            int half = jar.length / 2;
            out.write(jar, 0, half);
            out.flush();
            router.awaitLog("ERROR", CBOR + ".jar", "not a bundle");
            out.write(jar, half, jar.length - half);
        }

        joinWhenAvailable(() -> Client.overRawSocket(port, Format.CBOR)).close();
    }

    @Test
    void servesHealthAndMetrics() throws Exception {
        assertThat(router.get("/ping").statusCode()).isEqualTo(204);
        assertThat(router.get("/ready").statusCode()).isEqualTo(204);
        assertThat(router.metric("patchbay_sessions")).isGreaterThanOrEqualTo(1);
        assertThat(router.metric("patchbay_internal_errors_total")).isZero();
        assertThat(router.log()).doesNotContain("LEAK");
    }
}
