package io.patchbay.testkit;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.lang.reflect.Proxy;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

/** Tests the extension with a script in place of the router. */
class TestRouterTest {
    /** Behaves as the variable {@code MODE} says. */
    private static final String SCRIPT =
            """
            #!/bin/sh
            if [ "$1" = bundle ]; then
                # The plug-in is still starting at the first request.
                mkdir "$PATCHBAY_BASE/asked" 2>/dev/null && STATE=deploying
                printf 'acme\\t1.0.0\\t%s\\tdeploy/acme.jar\\tthe reason\\n' "$STATE"
                exit
            fi
            [ "$1" = run ] || { echo "unknown command" >&2; exit 2; }
            echo "http-public listens on 127.0.0.1:4711 (tcp)"
            [ "$MODE" = exit ] && exit 1
            mkdir -p "$PATCHBAY_BASE/data"
            echo "websocket ws://127.0.0.1:4711/ws" >"$PATCHBAY_BASE/data/endpoints"
            [ "$MODE" = unready ] || : >"$PATCHBAY_BASE/data/ready"
            exec sleep 600
            """;

    @TempDir private Path home;

    @BeforeEach
    void install() throws IOException {
        Path script = Files.createDirectory(home.resolve("bin")).resolve("patchbay");
        Files.writeString(script, SCRIPT);
        Files.setPosixFilePermissions(script, PosixFilePermissions.fromString("rwx------"));
        Path defaults = Files.createDirectories(home.resolve("sdk/etc"));
        Files.writeString(defaults.resolve("features.properties"), "# kafka = false");
        Files.writeString(home.resolve("acme.jar"), "");
    }

    private TestRouter router() {
        return new TestRouter().withHome(home);
    }

    private static ExtensionContext context(String id, Throwable failure) {
        Map<String, Object> results =
                Map.of("getUniqueId", id, "getExecutionException", Optional.ofNullable(failure));
        return (ExtensionContext)
                Proxy.newProxyInstance(
                        ExtensionContext.class.getClassLoader(),
                        new Class<?>[] {ExtensionContext.class},
                        (proxy, method, arguments) -> results.get(method.getName()));
    }

    @Test
    void findsInstallationByPropertyBeforeEnvironment() {
        Map<String, String> property = Map.of("patchbay.home", home.toString());
        Map<String, String> wrong = Map.of("PATCHBAY_HOME", home.resolve("bin").toString());

        assertThat(Installation.find(property, wrong).home()).isEqualTo(home);
        assertThat(Installation.find(Map.of(), Map.of("PATCHBAY_HOME", home.toString())).home())
                .isEqualTo(home);
        assertThatThrownBy(() -> Installation.find(Map.of(), wrong))
                .hasMessageContainingAll("PATCHBAY_HOME = " + home, "bin/patchbay is missing");
        assertThatThrownBy(() -> Installation.find(Map.of(), Map.of()))
                .hasMessageContainingAll("patchbay.home", "PATCHBAY_HOME");
    }

    @Test
    void ignoresConfigurationAndPluginsOfInstallation() throws IOException {
        Files.writeString(Files.createDirectory(home.resolve("etc")).resolve("bridges.json"), "");
        Files.writeString(Files.createDirectory(home.resolve("deploy")).resolve("old.jar"), "");

        try (var router = router().withFeature("kafka", false).withFeature("kafka", true)) {
            assertThat(router.etc("bridges.json")).doesNotExist();
            assertThat(router.base().resolve("deploy")).isEmptyDirectory();
            assertThat(Files.readAllLines(router.etc("features.properties")))
                    .filteredOn(line -> line.startsWith("kafka"))
                    .containsExactly("kafka = true");
        }
    }

    @Test
    void runsUntilLastUserHasEndedAndStartsAfreshForNext() throws IOException {
        TestRouter router = router().withConfig("tls/key.pem", "key");
        router.beforeAll(context("class", null));
        ProcessHandle first = router.handle();
        Path base = router.base();

        router.beforeEach(context("test", null));
        router.afterEach(context("test", null));
        router.afterEach(context("test whose setup failed earlier", null));
        assertThat(first.isAlive()).isTrue();
        assertThat(router.webSocketUrl()).hasToString("ws://127.0.0.1:4711/ws");
        assertThat(router.httpUrl()).hasToString("http://127.0.0.1:4711/");

        router.afterAll(context("class", null));
        assertThat(first.isAlive()).isFalse();
        assertThat(base).doesNotExist();

        router.beforeEach(context("other test", null));
        assertThat(router.etc("tls/key.pem")).hasContent("key");
        router.afterEach(context("other test", null));
        assertThat(router.isRunning()).isFalse();
    }

    @Test
    void attachesLogToFailedTest() throws IOException {
        TestRouter router = router();
        var failure = new AssertionError();

        router.beforeEach(context("test", null));
        router.afterEach(context("test", failure));

        assertThat(failure.getSuppressed()[0]).hasMessageContaining("listens on");
    }

    @Test
    void showsLogAndCleansUpWhenRouterExits() {
        TestRouter router = router().withEnv("MODE", "exit");
        Path base = router.base();

        assertThatThrownBy(router::start).hasMessageContainingAll("code 1", "listens on");
        assertThat(base).doesNotExist();
    }

    @Test
    void killsRestartedRouterThatIsNotReadyInTime() throws IOException {
        try (TestRouter router = router().start()) {
            router.kill();
            router.withEnv("MODE", "unready").withTimeout(Duration.ofMillis(200));

            assertThatThrownBy(router::start).hasMessageContaining("did not start within 200 ms");
            assertThat(router.isRunning()).isFalse();
        }
    }

    @Test
    void failsForRejectedPluginWhetherOrNotRouterIsReady() {
        for (String mode : new String[] {"ready", "unready"}) {
            TestRouter router =
                    router().withPlugin(home.resolve("acme.jar"))
                            .withEnv("MODE", mode)
                            .withEnv("STATE", "rejected");

            assertThatThrownBy(router::start)
                    .hasMessageContaining("deploy/acme.jar is rejected: the reason");
            assertThat(router.isRunning()).isFalse();
        }
    }

    @Test
    void waitsForPluginThatStartsAfterRouterIsReady() throws IOException {
        try (TestRouter router = router().withPlugin(home.resolve("acme.jar"))) {
            assertThat(router.withEnv("STATE", "active").start().isRunning()).isTrue();
        }
    }

    @Test
    void namesMissingFile() {
        assertThatThrownBy(router().withPlugin(Path.of("absent.jar"))::start)
                .hasMessageContaining(Path.of("absent.jar").toAbsolutePath().toString());
    }

    @Test
    void showsErrorsOfFailedCommand() {
        try (TestRouter router = router()) {
            assertThatThrownBy(() -> router.run("nonsense"))
                    .hasMessageContainingAll("'patchbay nonsense'", "code 2", "unknown command");
        }
    }

    /** Starts a router, prints its process ID and waits to be killed. */
    static final class Owner {
        public static void main(String[] arguments) throws Exception {
            TestRouter router = new TestRouter().withBase(Path.of(arguments[0])).start();
            System.out.println(router.handle().pid());
            router.exitCode();
        }
    }

    @Test
    void routerEndsWhenTestJvmIsKilled() throws Exception {
        Process jvm =
                new ProcessBuilder(
                                System.getProperty("java.home") + "/bin/java",
                                "-cp",
                                System.getProperty("java.class.path"),
                                "-Dpatchbay.home=" + home,
                                Owner.class.getName(),
                                home.resolve("base").toString())
                        .start();
        try {
            long pid = Long.parseLong(jvm.inputReader().readLine());
            ProcessHandle router = ProcessHandle.of(pid).orElseThrow();

            jvm.destroyForcibly();

            // Unlike isAlive, this also works in a container whose first process reaps no orphans.
            long deadline = System.nanoTime() + TimeUnit.MINUTES.toNanos(1);
            while (router.info().command().isPresent()) {
                assertThat(deadline - System.nanoTime()).as("time left").isPositive();
                TimeUnit.MILLISECONDS.sleep(20);
            }
        } finally {
            jvm.destroyForcibly();
        }
    }
}
