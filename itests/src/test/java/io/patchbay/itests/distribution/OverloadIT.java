package io.patchbay.itests.distribution;

import static org.assertj.core.api.Assertions.assertThat;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.patchbay.itests.client.Client;
import io.patchbay.itests.client.Format;
import io.patchbay.itests.client.PluginJar;
import io.patchbay.itests.client.Wamp;
import io.patchbay.json.Json;

import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Map;
import java.util.Random;

/**
 * Overloads other realms of a router with a 256 MiB heap and default settings, while the clients of
 * {@code realm1}, the health check and the admin API must be served. The profile {@code overload}
 * adds a ten-minute mix of all scenarios.
 */
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class OverloadIT {

    private static final String MIX_SECONDS = "overload.mix.seconds";
    private static final String USED = "patchbay_memory_bytes";
    private static final int CONCURRENT_FLOODS = 5;
    private static final long SLACK_BYTES = 300_000;

    /** Caches, pools and hash tables that have grown stay in the heap. */
    private static final long HEAP_SLACK_BYTES = 32 << 20;

    private static final String REALM =
            """
            {"uri": "%s", "authmethods": ["anonymous", "password"], %s
             "users": [{"username": "%s", "password": "%s"}],
             "sources": [{"usernames": ["anonymous"], "authmethod": "anonymous", "cidr": "127.0.0.0/8"},
                         {"usernames": "all", "authmethod": "password", "cidr": "127.0.0.0/8"}],
             "grants": [{"roles": ["anonymous"], "uri": "", "match": "prefix", "permissions":
                         ["wamp.register", "wamp.call", "wamp.subscribe", "wamp.publish"]}]}
            """;
    private static final String HISTORY =
            """
            "history": [{"uri": "h0.t"}, {"uri": "h1.t"}, {"uri": "h2.t"}, {"uri": "h3.t"}],
            """;
    private static final String ECHO_API =
            """
            {"id": "overload", "realm_uri": "noisy", "defaults": {"security": {"type": "basic"}},
             "versions": {"1": {"base_path": "/overload", "paths": {"/x": {"post": {
               "action": {"type": "static", "body": "ok"},
               "response": {"on_result": {"body": "{{request.body}}"}}}}}}}}
            """;

    @TempDir private static Path folder;

    private static RouterProcess router;
    private static AdminClient admin;
    private static Client sender;
    private static Client receiver;
    private static double baseline;
    private static long heapBaseline;

    @BeforeAll
    static void start() throws Exception {
        router =
                RouterProcess.in(folder, "-Xmx256m")
                        .withEnv("PATCHBAY_ADMIN_PASSWORD", AdminClient.PASSWORD)
                        .start();
        admin = AdminClient.of(router);
        RouterProcess.eventually().until(() -> admin.send("GET", "/api_specs").statusCode() == 200);
        createRealm("noisy", "");
        createRealm("stored", HISTORY);
        createRealm("authorized", "\"dynamic_authorizer\": \"authorize\",");
        admin.sendOk("POST", "/services/load_api_spec", Json.read(ECHO_API.getBytes(UTF_8)));
        sender = Client.overWebSocket(router.port("http-public"), Format.JSON);
        receiver = Client.overRawSocket(router.port("rawsocket-default"), Format.JSON);
        receiver.register("echo");
        receiver.subscribe("topic");
        assertOthersAreServed(10);
        baseline = router.metric(USED);
        heapBaseline = liveHeapBytes();
    }

    private static void createRealm(String uri, String settings) throws Exception {
        String realm =
                REALM.formatted(uri, settings, OverloadScenario.USER, OverloadScenario.PASSWORD);
        admin.sendOk("POST", "/realms", Json.read(realm.getBytes(UTF_8)));
    }

    @AfterAll
    static void stop() {
        router.close();
    }

    @Order(1)
    @ParameterizedTest
    @EnumSource
    void servesOtherRealmsAndReleasesTheMemory(OverloadScenario scenario) throws Exception {
        double before = refusalsAndDisconnects();
        try (Flood flood = scenario.start(router)) {
            // The history evicts instead of refusing; it must absorb more than the heap holds.
            RouterProcess.eventually()
                    .until(
                            () -> {
                                assertOthersAreServed(1000);
                                return refusalsAndDisconnects() >= before + 5
                                        || flood.sentBytes() > 300_000_000;
                            });
            assertOthersAreServed(100_000);
            assertOthersAreServed(2_000_000);
        }
        awaitBaseline();
    }

    @Order(2)
    @Test
    @EnabledIfSystemProperty(named = MIX_SECONDS, matches = "\\d+")
    void servesOtherRealmsDuringAMixOfAllScenarios() throws Exception {
        long end = System.nanoTime() + Duration.ofSeconds(Long.getLong(MIX_SECONDS)).toNanos();
        var random = new Random(1);
        var floods = new ArrayDeque<Flood>();
        OverloadScenario[] scenarios = OverloadScenario.values();
        try {
            while (System.nanoTime() - end < 0) {
                floods.add(scenarios[random.nextInt(scenarios.length)].start(router));
                if (floods.size() > CONCURRENT_FLOODS) {
                    floods.remove().close();
                }
                for (int i = 0; i < 10; i++) {
                    assertOthersAreServed(i == 0 ? 2_000_000 : 10_000 * i);
                }
            }
        } finally {
            for (Flood flood : floods) {
                flood.close();
            }
        }
        awaitBaseline();
    }

    @Order(3)
    @Test
    void logsTheActionsAndReturnsToTheHeapBaseline() throws Exception {
        assertThat(router.log())
                .containsPattern("Memory budget of realm noisy .* of session \\d+")
                .doesNotContain("OutOfMemoryError", "OutOfDirectMemoryError");
        long stored = (long) storedBytes();
        RouterProcess.eventually()
                .until(() -> liveHeapBytes() < heapBaseline + stored + HEAP_SLACK_BYTES);
    }

    @Order(4)
    @Test
    void replacingTheCoreReleasesItsCharges() throws Exception {
        try (var flood = new Flood(router, "stored")) {
            Flood.Peer peer = flood.join();
            peer.discardInput().send(10_000, id -> "[32," + id + ",{},\"s." + id + "\"]");
            peer.send(100, id -> "[16," + id + ",{},\"h0.t\",[\"" + "x".repeat(60_000) + "\"]]");
            RouterProcess.eventually().until(() -> storedBytes() > 10 * SLACK_BYTES);

            String core = "io.patchbay.core";
            Path jar =
                    Files.write(
                            folder.resolve("core.jar"),
                            PluginJar.withVersion(router.shipped(core), "0.1.99"));
            Files.move(jar, router.deployed(core));
            RouterProcess.eventually()
                    .ignoreExceptions()
                    .until(
                            () ->
                                    router.get("/metrics").body().contains("0.1.99")
                                            && router.get("/ready").statusCode() == 204);

            RouterProcess.eventually().until(() -> router.metric(USED) < baseline + SLACK_BYTES);
        }
    }

    private static void assertOthersAreServed(int bytes) throws Exception {
        List<String> arguments = List.of("x".repeat(bytes));
        sender.request(Wamp.PUBLISH, Map.of(), "topic", arguments);
        assertThat(receiver.expect(Wamp.EVENT).getLast()).isEqualTo(arguments);
        sender.request(Wamp.CALL, Map.of(), "echo", arguments);
        receiver.send(Wamp.YIELD, receiver.expect(Wamp.INVOCATION).get(1), Map.of(), arguments);
        assertThat(sender.expect(Wamp.RESULT).getLast()).isEqualTo(arguments);
        try (Client newcomer =
                Client.overRawSocket(router.port("rawsocket-default"), Format.JSON)) {
            newcomer.subscribe("other");
        }
        assertThat(router.get("/ready").statusCode()).isEqualTo(204);
        assertThat(admin.send("GET", "/realms/realm1").statusCode()).isEqualTo(200);
    }

    /** Retained events and the history outlast their publishers, by design. */
    private static void awaitBaseline() {
        RouterProcess.eventually()
                .until(() -> router.metric(USED) - storedBytes() < baseline + SLACK_BYTES);
    }

    private static double storedBytes() throws Exception {
        return router.metric("patchbay_realm_memory_bytes\\{realm=\"stored\"}");
    }

    private static double refusalsAndDisconnects() throws Exception {
        return router.metric("patchbay_memory_actions_total\\{action=\"(refuse|disconnect)\"}");
    }

    /** Returns the size of the objects that survive a full collection. */
    private static long liveHeapBytes() throws IOException {
        String jcmd = Path.of(System.getProperty("java.home"), "bin", "jcmd").toString();
        Process process =
                new ProcessBuilder(jcmd, Long.toString(router.handle().pid()), "GC.class_histogram")
                        .start();
        String histogram = new String(process.getInputStream().readAllBytes(), UTF_8).strip();
        return Long.parseLong(histogram.substring(histogram.lastIndexOf(' ') + 1));
    }
}
