package io.patchbay.itests.hotdeploy;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.awaitility.Awaitility.await;

import io.patchbay.itests.client.Client;
import io.patchbay.itests.client.Format;
import io.patchbay.itests.client.Load;
import io.patchbay.itests.client.RawSocketLink;
import io.patchbay.itests.client.WebSocketLink;

import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Isolated;

import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.stream.Stream;

/** Installs, updates and removes plug-ins in a running router without affecting other sessions. */
@Isolated("its constant message rate would starve other tests")
class HotDeployIT {
    private static final int SESSIONS = 200;
    static final int CYCLES = 50;
    private static final Duration GAP = Duration.ofMillis(2);
    private static final int MESSAGES_BETWEEN_CYCLES = 300;

    @TempDir private static Path base;

    private static Framework framework;

    @BeforeAll
    static void start() throws Exception {
        Path distribution = Path.of(System.getProperty("patchbay.distribution"));
        framework = new Framework(distribution, base, HotDeployProbe.class, CyclesProbe.class);
    }

    @AfterAll
    static void stop() {
        if (framework != null) {
            framework.close();
        }
    }

    @TestFactory
    Stream<DynamicTest> insideTheFramework() {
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
    void rejectsUnknownProbeName() {
        assertThatIllegalArgumentException().isThrownBy(() -> framework.call("noSuchProbe"));
    }

    @Test
    void cyclesOfOtherPluginsDoNotDisturbRawSocketSessions() throws Exception {
        framework.call("tellPorts");
        int port = port(0);

        cyclesDoNotDisturb(RawSocketLink::connect, port, "cycleAroundRawSocket");
    }

    @Test
    void cyclesOfOtherPluginsDoNotDisturbWebSocketSessions() throws Exception {
        framework.call("tellPorts");
        int port = port(1);

        cyclesDoNotDisturb(WebSocketLink::connect, port, "cycleAroundWebSocket");
    }

    private static int port(int index) throws Exception {
        return Integer.parseInt(
                Files.readString(base.resolve(CyclesProbe.PORTS_FILE)).split(" ")[index]);
    }

    private static void cyclesDoNotDisturb(Client.Transport transport, int port, String cycles)
            throws Exception {
        try (var load = Load.start(transport, port, SESSIONS, GAP, Format.JSON, Format.MSGPACK)) {
            for (int i = 0; i < CYCLES / CyclesProbe.CYCLES_AT_ONCE; i++) {
                load.awaitMessages(MESSAGES_BETWEEN_CYCLES);
                framework.call(cycles);
            }
            load.stopSending();
            await().until(() -> load.open() == 0 || !load.faults().isEmpty());

            assertThat(load.faults()).isEmpty();
            assertThat(load.open()).isZero();
            framework.call("noClassLoaderIsHeld");
        }
    }
}
