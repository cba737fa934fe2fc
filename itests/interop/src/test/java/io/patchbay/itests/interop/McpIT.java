package io.patchbay.itests.interop;

import static io.patchbay.testsupport.Timeouts.await;

import static org.assertj.core.api.Assertions.assertThat;

import io.patchbay.testkit.TestRouter;

import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.TimeUnit;

/** Runs the official MCP client and conformance suite against an AutobahnPython callee. */
class McpIT {
    private static final Duration TIMEOUT = Duration.ofMinutes(3);
    private static final Path RESOURCES = Path.of("src/test/resources/mcp").toAbsolutePath();

    @RegisterExtension
    static final TestRouter ROUTER =
            new TestRouter()
                    .withHome(Path.of(System.getProperty("patchbay.distribution")))
                    .withRealms(RESOURCES.resolve("realms.json"))
                    .withFeature("mcp", true)
                    .withConfig(
                            "io.patchbay.identity.endpoints-shop.cfg",
                            "realm = com.example.shop\nbase.path = /auth");

    @TempDir private static Path folder;
    private static Process callee;
    private static String node;
    private static String origin;

    @BeforeAll
    static void start() throws Exception {
        node = Runtimes.node();
        String python = Runtimes.python();
        origin = "http://127.0.0.1:" + ROUTER.port("http-public");
        ROUTER.withConfig(
                "io.patchbay.mcp-shop.cfg",
                """
                realm = com.example.shop
                url = %1$s/mcp
                authorization.servers = %1$s/auth
                user.sessions.max = 100
                """
                        .formatted(origin));
        ROUTER.withPlugin(DiscountInterceptor.writeBundle(folder.resolve("discount.jar")));
        ROUTER.run("contract", "load", RESOURCES.resolve("contracts.json").toString());

        Path log = folder.resolve("callee.log");
        callee =
                new ProcessBuilder(
                                python,
                                "src/test/python/mcp_callee.py",
                                ROUTER.webSocketUrl().toString())
                        .redirectErrorStream(true)
                        .redirectOutput(log.toFile())
                        .start();
        await().atMost(TIMEOUT).untilAsserted(() -> assertThat(log).content().contains("ready"));
        await().atMost(TIMEOUT).until(() -> status("/mcp") == 401);
        await().atMost(TIMEOUT)
                .until(() -> ROUTER.log().contains("Installed bundle acme.discount"));
    }

    @AfterAll
    static void stop() {
        if (callee != null) {
            callee.destroyForcibly();
        }
    }

    private static int status(String path) throws Exception {
        try (HttpClient http = HttpClient.newHttpClient()) {
            HttpRequest request = HttpRequest.newBuilder(URI.create(origin + path)).build();
            return http.send(request, HttpResponse.BodyHandlers.discarding()).statusCode();
        }
    }

    private static String run(ProcessBuilder builder) throws Exception {
        Path log = Files.createTempFile(folder, "output", ".txt");
        Process process = builder.redirectErrorStream(true).redirectOutput(log.toFile()).start();
        try {
            boolean hasExited = process.waitFor(TIMEOUT.toSeconds(), TimeUnit.SECONDS);
            String output = Files.readString(log);
            assertThat(hasExited && process.exitValue() == 0).as("%s", output).isTrue();
            return output;
        } finally {

            process.destroyForcibly();
        }
    }

    @Test
    @Tag("extended")
    void passesConformanceSuiteForAnnouncedCapabilities() throws Exception {
        String output =
                run(new ProcessBuilder(node, "src/test/js/mcp-conformance.mjs", origin + "/mcp"));

        assertThat(output).contains("tools-call-with-progress: 1 passed, 0 failed");
        assertThat(ROUTER.log()).doesNotContain(" ERROR ");
    }

    @ParameterizedTest
    @ValueSource(strings = {"tools", "resources", "access", "jwt"})
    void servesOfficialClient(String scenario) throws Exception {
        String etc = ROUTER.base().resolve("etc").toString();

        run(new ProcessBuilder(node, "src/test/js/mcp-client.mjs", origin + "/mcp", etc, scenario));
    }
}
