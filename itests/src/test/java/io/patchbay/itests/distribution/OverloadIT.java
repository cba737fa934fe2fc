package io.patchbay.itests.distribution;

import static org.assertj.core.api.Assertions.assertThat;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;

import io.patchbay.itests.client.Client;
import io.patchbay.itests.client.Format;
import io.patchbay.itests.client.PluginJar;
import io.patchbay.itests.client.Wamp;
import io.patchbay.json.Json;

import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.Callable;
import java.util.concurrent.Executors;

/**
 * Overloads other realms of a router with a 256 MiB heap and default settings, while the clients of
 * {@code realm1}, the health check and the admin API must be served. The profile {@code overload}
 * adds the {@link FixedLimitScenario}s and a ten-minute mix of all scenarios.
 *
 * <p>{@code -Doverload.peer=cluster} or {@code relay} adds a second router and spreads the load
 * over both, so that it crosses the link. The traffic of {@code realm1} crosses a cluster link too.
 * {@code indirect} adds two nodes that reach each other only through the first.
 */
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
@Tag("load")
class OverloadIT {

    private static final String MIX_SECONDS = "overload.mix.seconds";
    private static final String PEER = System.getProperty("overload.peer", "");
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
             "grants": [{"roles": ["anonymous", "all"], "uri": "", "match": "prefix", "permissions":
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

    private static final String RPC_GATEWAY =
            """
            services.files.base_url = http://127.0.0.1:%d
            services.files.procedures.get.uri = download
            services.files.procedures.get.realm = noisy
            """;
    private static final String RELAY =
            """
            relay.core = on
            relay.core.endpoint = 127.0.0.1:%d
            relay.core.realm.noisy.uri = noisy
            relay.core.realm.noisy.procedure.slow = slow. prefix both
            relay.core.realm.noisy.procedure.pending = p. prefix both
            relay.core.realm.noisy.topic.slow = slow exact both
            relay.core.realm.noisy.topic.large = large exact both
            """;
    private static final List<RouterProcess> ROUTERS = new ArrayList<>();

    @TempDir private static Path folder;

    private static RouterProcess router;
    private static HttpServer upstream;
    private static AdminClient admin;
    private static FixedLimitFixture fixture;
    private static Client sender;
    private static Client receiver;
    private static double baseline;
    private static long heapBaseline;

    @BeforeAll
    static void start() throws Exception {
        upstream = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        upstream.setExecutor(Executors.newVirtualThreadPerTaskExecutor());
        upstream.createContext("/", OverloadIT::sendLargeResponse);
        upstream.start();
        router = startRouter("n1", "");
        admin = AdminClient.of(router);
        createRealmsAndApi(admin);
        switch (PEER) {
            case "cluster" -> startRouter("n2", "127.0.0.1:" + router.port("cluster"));
            case "indirect" -> {
                startRouter("n2", "127.0.0.1:" + router.port("cluster"));
                startRouter("n3", "127.0.0.1:" + router.port("cluster"));
            }
            case "relay" -> startRelay();
            default -> assertThat(PEER).isEmpty();
        }
        if (Long.getLong(MIX_SECONDS) != null) {
            fixture = new FixedLimitFixture(folder.resolve("brokers"), ROUTERS, admin);
        }
        RouterProcess origin = PEER.equals("relay") ? router : ROUTERS.getLast();
        sender = Client.overWebSocket(origin.port("http-public"), Format.JSON);
        receiver = Client.overRawSocket(router.port("rawsocket-default"), Format.JSON);
        receiver.register("echo");
        receiver.subscribe("topic");
        RouterProcess.eventually()
                .until(
                        () -> {
                            sender.request(
                                    Wamp.CALL,
                                    Map.of(),
                                    "wamp.subscription.lookup",
                                    List.of("topic"));
                            return sender.expect(Wamp.RESULT).toString().matches(".*\\[\\d+]]");
                        });
        assertOthersAreServed(10);
        baseline = router.metric(USED);
        heapBaseline = router.liveHeapBytes();
    }

    private static RouterProcess startRouter(String name, String seeds) throws IOException {
        RouterProcess started =
                RouterProcess.in(folder.resolve(name), "-Xmx256m")
                        .withEnv("PATCHBAY_NODE_NAME", name)
                        .withEnv("PATCHBAY_CLUSTER_SEEDS", seeds)
                        .withEnv("PATCHBAY_ADMIN_PASSWORD", AdminClient.PASSWORD);
        if (PEER.equals("indirect") && !seeds.isEmpty()) {
            started.withEnv("PATCHBAY_CLUSTER_ADDRESS", "127.0.0.1:1");
        }
        Files.writeString(
                started.etc("io.patchbay.gateway.outbound.cfg"),
                RPC_GATEWAY.formatted(upstream.getAddress().getPort()));
        ROUTERS.add(started);
        return started.start();
    }

    private static void startRelay() throws Exception {
        RouterProcess edge = startRouter("edge", "");
        createRealmsAndApi(AdminClient.of(edge));
        Files.writeString(
                edge.etc("io.patchbay.relay.cfg"),
                RELAY.formatted(router.port("rawsocket-default")));
        edge.awaitLog("Relay core (noisy) is connected");
    }

    private static void sendLargeResponse(HttpExchange exchange) throws IOException {
        try (exchange) {
            byte[] part = "x".repeat(100_000).getBytes(UTF_8);
            exchange.sendResponseHeaders(200, 200L * part.length);
            for (int i = 0; i < 200; i++) {
                exchange.getResponseBody().write(part);
            }
        }
    }

    private static void createRealmsAndApi(AdminClient admin) throws Exception {
        RouterProcess.eventually().until(() -> admin.send("GET", "/api_specs").statusCode() == 200);
        createRealm(admin, "noisy", "");
        createRealm(admin, "stored", HISTORY);
        createRealm(admin, "authorized", "\"dynamic_authorizer\": \"authorize\",");
        admin.sendOk("POST", "/services/load_api_spec", Json.read(ECHO_API.getBytes(UTF_8)));
    }

    static void createRealm(AdminClient admin, String uri, String settings) throws Exception {
        String realm =
                REALM.formatted(uri, settings, OverloadScenario.USER, OverloadScenario.PASSWORD);
        admin.sendOk("POST", "/realms", Json.read(realm.getBytes(UTF_8)));
    }

    @AfterAll
    static void stop() throws IOException {
        try (FixedLimitFixture brokers = fixture) {
            ROUTERS.forEach(RouterProcess::close);
            upstream.stop(0);
        }
    }

    @Order(1)
    @ParameterizedTest
    @EnumSource
    void servesOtherRealmsAndReleasesTheMemory(OverloadScenario scenario) throws Exception {
        double before = refusalsAndDisconnects();
        try (Flood flood = scenario.start(ROUTERS)) {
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
    @ParameterizedTest
    @EnumSource
    @EnabledIfSystemProperty(named = MIX_SECONDS, matches = "\\d+")
    void servesOtherRealmsBeyondAFixedLimit(FixedLimitScenario scenario) throws Exception {
        try (Flood flood = scenario.start(fixture)) {
            RouterProcess.eventually()
                    .atMost(Duration.ofMinutes(5))
                    .until(
                            () -> {
                                assertOthersAreServed(1000);
                                return flood.rounds();
                            },
                            rounds -> rounds >= scenario.rounds);
            assertOthersAreServed(100_000);
            assertOthersAreServed(2_000_000);
        }
        awaitBaseline();
    }

    @Order(3)
    @Test
    @EnabledIfSystemProperty(named = MIX_SECONDS, matches = "\\d+")
    void servesOtherRealmsDuringAMixOfAllScenarios() throws Exception {
        long end = System.nanoTime() + Duration.ofSeconds(Long.getLong(MIX_SECONDS)).toNanos();
        var random = new Random(1);
        var floods = new ArrayDeque<Flood>();
        var idle = new ArrayList<Callable<Flood>>();
        for (OverloadScenario scenario : OverloadScenario.values()) {
            idle.add(() -> scenario.start(ROUTERS));
        }
        for (FixedLimitScenario scenario : FixedLimitScenario.values()) {
            idle.add(() -> scenario.start(fixture));
        }
        try {
            while (System.nanoTime() - end < 0) {
                Callable<Flood> scenario = idle.remove(random.nextInt(idle.size()));
                floods.add(scenario.call());
                floods.getLast().onClose(() -> idle.add(scenario));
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

    @Order(4)
    @Test
    void logsTheActionsAndReturnsToTheHeapBaseline() throws Exception {
        assertThat(router.log()).containsPattern("Memory budget of realm noisy .* of session \\d+");
        assertThat(ROUTERS)
                .allSatisfy(
                        each ->
                                assertThat(each.log())
                                        .doesNotContain(
                                                "OutOfMemoryError", "OutOfDirectMemoryError"));
        long stored = (long) storedBytes();
        RouterProcess.eventually()
                .untilAsserted(
                        () -> {
                            String histogram = router.liveHeapHistogram();
                            assertThat(RouterProcess.totalBytes(histogram))
                                    .as(() -> histogram.substring(0, 3000))
                                    .isLessThan(heapBaseline + stored + HEAP_SLACK_BYTES);
                        });
    }

    @Order(5)
    @Test
    void replacingTheCoreReleasesItsCharges() throws Exception {
        try (var flood = new Flood(List.of(router), "stored")) {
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
        for (RouterProcess each : ROUTERS) {
            assertThat(each.get("/ready").statusCode()).isEqualTo(204);
        }
        assertThat(admin.send("GET", "/realms/realm1").statusCode()).isEqualTo(200);
    }

    /** Retained events and the history outlast their publishers, by design. */
    private static void awaitBaseline() {
        RouterProcess.eventually()
                .until(() -> router.metric(USED) - storedBytes() < baseline + SLACK_BYTES);
    }

    private static double storedBytes() throws Exception {
        return router.metric("patchbay_realm_memory_bytes\\{realm=\"(stored|durable)\"}");
    }

    private static double refusalsAndDisconnects() throws Exception {
        double sum = 0;
        for (RouterProcess each : ROUTERS) {
            sum += each.metric("patchbay_memory_actions_total\\{action=\"(refuse|disconnect)\"}");
        }
        return sum;
    }
}
