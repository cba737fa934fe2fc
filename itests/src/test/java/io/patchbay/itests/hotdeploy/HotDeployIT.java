package io.patchbay.itests.hotdeploy;

import static io.patchbay.testsupport.Timeouts.await;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import io.patchbay.itests.client.Client;
import io.patchbay.itests.client.Format;
import io.patchbay.itests.client.LoadGenerator;
import io.patchbay.itests.client.RawSocketClientConnection;
import io.patchbay.itests.client.WebSocketClientConnection;

import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.api.io.TempDir;

import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.stream.Stream;

/** Installs, updates and removes plug-ins in a running router without affecting other sessions. */
class HotDeployIT {
    private static final int SESSIONS = 200;
    private static final int CYCLES = Integer.getInteger("hotdeploy.cycles", 12);
    private static final Duration SEND_INTERVAL = Duration.ofMillis(2);
    private static final int MESSAGES_BETWEEN_CYCLES = 300;

    @TempDir private static Path base;

    private static ExamFramework framework;

    @BeforeAll
    static void start() throws Exception {
        Path distribution = Path.of(System.getProperty("patchbay.distribution"));
        Plugins.deployInsteadOfFeatures(
                distribution,
                base,
                Map.of(
                        "cbor",
                        Plugins.CBOR,
                        "auth-anonymous",
                        Plugins.ANONYMOUS,
                        "rawsocket",
                        Plugins.RAW_SOCKET,
                        "websocket",
                        Plugins.WEB_SOCKET));
        framework = new ExamFramework(distribution, base, HotDeployProbe.class, CyclesProbe.class);
    }

    @AfterAll
    static void assertNoClassLoaderLeakAndStop() {
        try (ExamFramework running = framework) {
            if (running != null) {
                running.call("assertRemovedBundlesAreCollected");
            }
        }
    }

    @TestFactory
    @Tag("smoke")
    Stream<DynamicTest> probeTests() {
        var probes =
                framework.tests().stream()
                        .filter(
                                test ->
                                        test.caption()
                                                .contains(HotDeployProbe.class.getSimpleName()))
                        .toList();
        assertThat(probes).isNotEmpty();
        return probes.stream()
                .map(test -> DynamicTest.dynamicTest(test.caption(), () -> framework.call(test)));
    }

    @Test
    @Tag("smoke")
    void rejectsUnknownProbeName() {
        assertThatIllegalArgumentException().isThrownBy(() -> framework.call("noSuchProbe"));
    }

    @Test
    @Tag("load")
    void redeployingOtherPluginsDoesNotAffectRawSocketSessions() throws Exception {
        framework.call("writePorts");
        int port = port(0);

        assertLoadUnaffected(RawSocketClientConnection::connect, port, "cycleAroundRawSocket");
    }

    @Test
    @Tag("load")
    void redeployingOtherPluginsDoesNotAffectWebSocketSessions() throws Exception {
        framework.call("writePorts");
        int port = port(1);

        assertLoadUnaffected(WebSocketClientConnection::connect, port, "cycleAroundWebSocket");
    }

    private static int port(int index) throws Exception {
        return Integer.parseInt(
                Files.readString(base.resolve(CyclesProbe.PORTS_FILE)).split(" ")[index]);
    }

    private static void assertLoadUnaffected(
            Client.Transport transport, int port, String probeMethod) throws Exception {
        try (var load =
                LoadGenerator.start(
                        transport, port, SESSIONS, SEND_INTERVAL, Format.JSON, Format.MSGPACK)) {
            for (int i = 0; i < CYCLES / CyclesProbe.CYCLES_PER_BATCH; i++) {
                load.awaitMessages(MESSAGES_BETWEEN_CYCLES);
                framework.call(probeMethod);
            }
            load.stopSending();
            await().until(() -> load.inFlight() == 0 || !load.errors().isEmpty());

            assertThat(load.errors()).isEmpty();
            assertThat(load.inFlight()).isZero();
            framework.call("assertNoClassLoaderLeak");
        }
    }
}
