package io.patchbay.itests.distribution;

import static io.patchbay.itests.distribution.RouterProcess.eventually;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assumptions.assumeThat;

import io.patchbay.itests.client.Client;
import io.patchbay.itests.client.Format;
import io.patchbay.itests.client.Wamp;

import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.net.ConnectException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/** Tests startup and shutdown of the router. */
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class LifecycleIT {
    private static final String PROCEDURE = "com.example.slow";

    /** For the tests that need a running router with the default configuration. */
    private static RouterProcess shared;

    private static Path classLoadLog;

    @TempDir private Path folder;

    @BeforeAll
    static void start(@TempDir Path sharedFolder) throws IOException {
        classLoadLog = sharedFolder.resolve("classes.txt");
        shared = RouterProcess.in(sharedFolder, "-Xlog:class+load:file=" + classLoadLog);
        shared.start();
    }

    @AfterAll
    static void stop() {
        shared.close();
    }

    /** Runs last, because it stops the shared router. */
    @Test
    @Order(Integer.MAX_VALUE)
    void drainsCallsBeforeShutdown() throws Exception {
        int port = shared.port("rawsocket-default");
        try (var callee = Client.overRawSocket(port, Format.MSGPACK);
                var caller = Client.overRawSocket(port, Format.JSON)) {
            callee.register(PROCEDURE);
            caller.request(Wamp.CALL, Map.of(), PROCEDURE);
            Object invocation = callee.expect(Wamp.INVOCATION).get(1);

            shared.terminate();
            shared.awaitLog("1 calls in flight");
            assertThatThrownBy(() -> Client.overRawSocket(port, Format.JSON))
                    .isInstanceOf(ConnectException.class);
            callee.send(Wamp.YIELD, invocation, Map.of(), List.of("done"));

            assertThat(caller.expect(Wamp.RESULT).get(3)).isEqualTo(List.of("done"));
            caller.expectDisconnect();
            callee.expectDisconnect();
        }
        assertThat(shared.exitCode()).isZero();
        assertThat(shared.log()).doesNotContain("ERROR");
    }

    @Test
    void unresponsiveClientsDoNotBlockShutdown() throws Exception {
        try (var router = RouterProcess.in(folder)) {
            Files.writeString(
                    router.etc("io.patchbay.core.cfg"),
                    "shutdown.grace = 500ms\ngoodbye.timeout = 500ms\nshutdown.goodbye = true\n");
            router.start();
            int port = router.port("rawsocket-default");
            try (var unresponsive = Client.overRawSocket(port, Format.MSGPACK);
                    var caller = Client.overRawSocket(port, Format.JSON)) {
                unresponsive.register(PROCEDURE);
                caller.request(Wamp.CALL, Map.of(), PROCEDURE);
                unresponsive.expect(Wamp.INVOCATION);

                router.terminate();

                assertThat(router.exitCode()).isZero();
                List<Object> message = caller.receive();
                if ((long) message.get(0) == Wamp.ERROR) {
                    // The ERROR caused by the callee's departure may arrive before GOODBYE.
                    message = caller.receive();
                }
                assertThat(message.get(0)).isEqualTo(Wamp.GOODBYE);
                assertThat(message.get(2)).isEqualTo(Wamp.SYSTEM_SHUTDOWN);
            }
        }
    }

    @Test
    void shutsDownGracefullyWhilePeerIsFrozen() throws Exception {
        try (var frozen = node("n1", "").start();
                var router = node("n2", "127.0.0.1:" + frozen.port("cluster")).start();
                var callee = Client.overRawSocket(frozen.port("rawsocket-default"), Format.JSON);
                var caller = Client.overRawSocket(router.port("rawsocket-default"), Format.JSON)) {
            callee.register(PROCEDURE);
            eventually().until(() -> isRegistered(caller));
            caller.request(Wamp.CALL, Map.of(), PROCEDURE);
            callee.expect(Wamp.INVOCATION);
            String pid = Long.toString(frozen.handle().pid());
            new ProcessBuilder("kill", "-STOP", pid).start().waitFor();

            router.terminate();

            assertThat(router.exitCode()).isZero();
            assertThat(router.log()).contains("1 calls in flight").doesNotContain("ERROR");
        }
    }

    private RouterProcess node(String name, String seeds) throws IOException {
        return RouterProcess.in(folder.resolve(name))
                .withEnv("PATCHBAY_NODE_NAME", name)
                .withEnv("PATCHBAY_CLUSTER_SEEDS", seeds);
    }

    private static boolean isRegistered(Client client) throws IOException {
        client.request(Wamp.CALL, Map.of(), "wamp.registration.match", List.of(PROCEDURE));
        return !((List<?>) client.expect(Wamp.RESULT).get(3)).contains(null);
    }

    @Test
    void restartsAfterKill() throws Exception {
        Client.overRawSocket(shared.port("rawsocket-default"), Format.JSON).close();
        shared.kill();
        assertThat(run(shared, "status", 1)).contains("did not shut down cleanly");

        shared.start();

        try (var client = Client.overRawSocket(shared.port("rawsocket-default"), Format.JSON)) {
            client.assertSelfCall();
        }
        shared.awaitLog("Store of ", " records loaded");
        assertThat(shared.base().resolve("data/store/store.db")).exists();
        assertThat(shared.metric("patchbay_store_file_bytes")).isPositive();
        assertThat(shared.log()).doesNotContain("ERROR");
        assertThat(run(shared, "status", 0)).contains("is running as process");
        assertThat(run(shared, "run", 1)).contains("in use by process " + shared.handle().pid());
    }

    @Test
    void scriptStartsAndStopsDaemon() throws Exception {
        try (var router = RouterProcess.in(folder)) {
            try {
                assertThat(run(router, "start", 0))
                        .contains("is running as process", "ws://127.0.0.1:");
                assertThat(run(router, "status", 0)).contains("is running as process");
            } finally {
                assertThat(run(router, "stop", 0)).contains("stopped");
            }
            assertThat(run(router, "status", 3)).contains("is not running");
        }
    }

    @Test
    @Tag("extended")
    void startScriptTimesOutWhenRouterIsNotReady() throws Exception {
        try (var router = RouterProcess.in(folder)) {
            Files.writeString(
                    router.etc("io.patchbay.deployer.cfg"), "authorizers.required = acme.absent\n");
            ProcessBuilder start = router.script("start");
            start.environment().put("PATCHBAY_START_TIMEOUT_S", "1");
            Path console = router.base().resolve("log/console.log");
            try {
                assertThat(run(router, start, 1)).contains("is running but not ready after 1 s");
                eventually()
                        .untilAsserted(
                                () ->
                                        assertThat(console)
                                                .content()
                                                .contains("is not ready: ", "acme.absent"));
                assertThat(run(router, "status", 0)).contains("is starting");
                assertThat(router.base().resolve("data/ready")).doesNotExist();
            } finally {
                assertThat(run(router, "stop", 0)).contains("stopped");
            }
        }
    }

    @Test
    void failsToStartWithInvalidLauncherSetting() throws Exception {
        try (var router = RouterProcess.in(folder)) {
            Files.writeString(router.etc("patchbay.properties"), "drain.timeout = long\n");

            assertThat(run(router, "run", 1))
                    .contains("patchbay.properties", "drain.timeout", "long", "a duration");
        }
    }

    @Test
    void exitsWhenPortIsInUse() throws Exception {
        try (var occupied = new ServerSocket(0, 1, InetAddress.getLoopbackAddress());
                var router = RouterProcess.in(folder)) {
            String port = Integer.toString(occupied.getLocalPort());
            router.withEnv("PATCHBAY_PUBLIC_PORT", port);
            try {
                assertThat(run(router, "start", 1))
                        .containsPattern(
                                "failed to start: .*port = " + port + ".*address already in use");
            } finally {
                assertThat(run(router, "stop", 0)).contains("is not running");
            }
        }
    }

    @Test
    void explainsUnusableBaseDirectoryInOneLine() throws Exception {
        try (var router = RouterProcess.in(folder)) {
            Files.writeString(router.base().resolve("log"), "not a directory");

            assertThat(run(router, "run", 1).lines())
                    .singleElement()
                    .asString()
                    .contains("PATCHBAY_BASE");
        }
    }

    /** Runs first, because each further JVM replaces the log of loaded classes. */
    @Test
    @Order(1)
    void usesAotCacheAtStartup() throws Exception {
        assumeThat(Runtime.version().feature()).isGreaterThanOrEqualTo(25);
        Path lib = Path.of(System.getProperty("patchbay.distribution"), "lib");
        try (Stream<Path> files = Files.walk(lib)) {
            for (Path file : files.filter(each -> !each.toString().endsWith(".aot")).toList()) {
                Files.copy(file, folder.resolve("lib").resolve(lib.relativize(file)));
            }
        }
        ProcessBuilder otherHome = shared.script("version");
        otherHome.environment().put("PATCHBAY_HOME", folder.toString());
        assertThat(run(shared, otherHome, 0)).contains("no AOT cache");
        // The build has already created the AOT cache of the distribution.
        assertThat(run(shared, "version", 0)).contains("AOT cache available");

        assertThat(classLoadLog)
                .content()
                .containsPattern("io.patchbay.core.Router source: shared objects file");
    }

    /** Runs the script, asserts its exit code and returns its output. */
    private static String run(RouterProcess router, String command, int exitCode)
            throws IOException, InterruptedException {
        return run(router, router.script(command), exitCode);
    }

    private static String run(RouterProcess router, ProcessBuilder script, int exitCode)
            throws IOException, InterruptedException {
        Path output = Files.createTempFile(router.base(), "output", ".txt");
        Process process = script.redirectOutput(output.toFile()).start();
        eventually().until(() -> !process.isAlive());
        String text = Files.readString(output, StandardCharsets.UTF_8);
        assertThat(process.exitValue()).as(text).isEqualTo(exitCode);
        return text;
    }
}
