package io.patchbay.itests.hotdeploy;

import static io.patchbay.itests.distribution.RouterProcess.eventually;

import static org.assertj.core.api.Assertions.assertThat;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.nio.file.StandardCopyOption.ATOMIC_MOVE;

import io.patchbay.itests.client.Background;
import io.patchbay.itests.client.Caller;
import io.patchbay.itests.client.Client;
import io.patchbay.itests.client.Format;
import io.patchbay.itests.client.LoadGenerator;
import io.patchbay.itests.client.PluginJar;
import io.patchbay.itests.client.Wamp;
import io.patchbay.itests.client.WebSocketClientConnection;
import io.patchbay.itests.distribution.RouterProcess;
import io.patchbay.itests.distribution.WebhookServer;
import io.patchbay.json.Json;
import io.patchbay.testsupport.Ports;

import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Isolated;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.io.IOException;
import java.io.StringReader;
import java.io.UncheckedIOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Base64;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Properties;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;

/** Updates, removes and reinstalls the system bundles under load, and checks for leaks. */
@Isolated("its constant message rate would starve other tests")
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class SystemBundlesIT {
    private static final List<String> DEPLOYED =
            List.of("cluster", "bridge", "bridge.webhook", "gateway.rest", "gateway.outbound");
    private static final String TOPIC = "com.example.bridged";
    private static final String PASSWORD = "correct horse";
    private static final String BRIDGES =
            """
            {"links": [{"name": "hook", "connector": "http", "url": "%1$s"},
                       {"name": "counter", "connector": "counter"}],
             "mappings": [
               {"name": "out", "link": "hook", "match": {"realm": "realm1", "topic": "%2$s"},
                "action": {"topic": "events", "key": "{{event.args |> head}}",
                  "value": "{{event.args |> head}}", "options": {"encoding": "string"}}},
               {"name": "in", "link": "counter", "from": {"encoding": "string"},
                "action": {"type": "wamp_publish", "realm": "realm1", "topic": "%2$s"}}]}
            """;
    private static final String APIS =
            """
            {"id": "com.example.api", "realm_uri": "realm1", "versions": {"1": {"base_path": "/",
              "paths": {
                "/count": {"get": {"action": {"type": "wamp_call", "procedure": "wamp.session.count"}}},
                "/slow": {"get": {"action": {"type": "wamp_call", "procedure": "com.example.slow"}}}}}}}
            """;
    private static final String CONTRACTS =
            """
            {"id": "load", "realm": "realm1", "validation": "enforce", "entries": [
              {"kind": "procedure", "uri": "com.example.load.", "match_policy": "prefix",
               "args_schema": {"minItems": 1}}]}
            """;
    private static final String RPC_GATEWAY =
            """
            services.hook.base_url = %s
            services.hook.procedures.ping.uri = com.example.hook
            services.hook.procedures.ping.realm = realm1
            """;
    private static final String REALMS =
            """
            [{"uri": "realm1", "authmethods": ["anonymous", "trust"],
              "users": [{"username": "alice", "enabled": %s}, {"username": "bob"},
                {"username": "carol"}],
              "sources": [
                {"usernames": ["anonymous"], "authmethod": "anonymous", "cidr": "127.0.0.0/8"},
                {"usernames": "all", "authmethod": "trust", "cidr": "127.0.0.0/8"}],
              "grants": [{"roles": ["anonymous", "all"], "uri": "", "match": "prefix",
                "permissions": ["wamp.register", "wamp.unregister", "wamp.call",
                  "wamp.subscribe", "wamp.publish"]}]}]
            """;

    @TempDir private static Path base;
    private static final HttpClient HTTP = HttpClient.newHttpClient();
    private static WebhookServer webhook;
    private static ExamFramework framework;
    private static int clusterPort;

    private Properties state;

    @BeforeAll
    static void start() throws Exception {
        webhook = new WebhookServer();
        clusterPort = Ports.reserve();
        configure("admin-password", PASSWORD);
        configure("io.patchbay.security.cfg", "admin.password.file = etc/admin-password");
        configure("realms.json", REALMS.formatted(true));
        configure("io.patchbay.core.cfg", "hello.timeout = 1m");
        configure("io.patchbay.cluster.cfg", "node.name = n1\nport = " + clusterPort);
        configure("io.patchbay.gateway.outbound.cfg", RPC_GATEWAY.formatted(webhook.url()));
        configure("bridges.json", BRIDGES.formatted(webhook.url(), TOPIC));
        configure("apis.json", APIS);
        Path distribution = Path.of(System.getProperty("patchbay.distribution"));
        // The test removes these bundles by deleting their jars.
        configure(
                "features.properties",
                "cluster=false\nbridge=false\ngateway=false\ngateway-outbound=false");
        Path deploy = Files.createDirectories(base.resolve("deploy"));
        for (String bundle : DEPLOYED) {
            Files.copy(
                    PluginJar.shipped(distribution, "io.patchbay." + bundle),
                    deploy.resolve("io.patchbay." + bundle + ".jar"));
        }
        framework = new ExamFramework(distribution, base, SystemBundlesProbe.class);
        framework.call("registerConnector");
    }

    @AfterAll
    static void assertNoClassLoaderLeakAndStop() {
        try (ExamFramework running = framework;
                WebhookServer server = webhook;
                HTTP) {
            if (running != null) {
                running.call("assertNoClassLoaderLeak");
            }
        }
    }

    @BeforeEach
    void awaitReady() throws Exception {
        readState();
        eventually().until(() -> status("http-admin", "/ready") == 204);
    }

    @Test
    void updatesKeepSessionsAndAcknowledgedEvents() throws Exception {
        HttpRequest loadContracts =
                admin("/interfaces")
                        .header("content-type", "application/json")
                        .POST(HttpRequest.BodyPublishers.ofString(CONTRACTS))
                        .build();
        assertThat(HTTP.send(loadContracts, BodyHandlers.discarding()).statusCode()).isEqualTo(204);
        String bootId = bootId();
        try (var load = startLoad();
                var traffic = startTraffic()) {
            for (String bundle :
                    List.of(
                            "bridge",
                            "journal",
                            "eventlog",
                            "jwt",
                            "security",
                            "store",
                            "store.replication",
                            "cluster",
                            "gateway.rest",
                            "gateway.outbound",
                            "management.wamp",
                            "management.rest")) {
                traffic.awaitProgress();
                deploy("update", bundle);
                awaitReady();
            }
            assertNothingLost(traffic);
            assertThat(traffic.disconnects()).isZero();
            assertUnaffected(load);
        }
        assertThat(bootId()).as("a new ID makes other nodes publish testaments").isEqualTo(bootId);
        deploy("update", "contracts");
        awaitReady();
        try (Caller caller = join("bob")) {
            assertThat(caller.call("com.example.load.empty").error()).endsWith("invalid_argument");
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"core", "client"})
    void coreUpdateDrainsCallsAndLosesNoAcknowledgedEvent(String bundle) throws Exception {
        try (var traffic = startTraffic();
                Client client = join()) {
            traffic.awaitProgress();
            client.register("com.example.slow");
            client.request(Wamp.CALL, Map.of(), "com.example.slow");
            Object invocation = client.expect(Wamp.INVOCATION).get(1);

            CompletableFuture<Void> update = deployAsync("update", bundle);
            eventually()
                    .until(
                            () ->
                                    get("http-admin", "/ready")
                                            .join()
                                            .body()
                                            .contains("shutting down"));
            client.send(Wamp.YIELD, invocation, Map.of());

            client.expect(Wamp.RESULT);
            client.expectDisconnect();
            update.join();
            assertNothingLost(traffic);
            assertThat(traffic.disconnects()).isOne();
        }
    }

    @Test
    void gatewayUpdateCompletesRequestsInFlight() throws Exception {
        try (Client callee = join()) {
            callee.register("com.example.slow");
            var response = get("http-public", "/slow");
            Object invocation = callee.expect(Wamp.INVOCATION).get(1);

            CompletableFuture<Void> update = deployAsync("update", "gateway.rest");
            eventually().until(() -> status("http-public", "/count") == 503);
            callee.send(Wamp.YIELD, invocation, Map.of());

            assertThat(response.join().statusCode()).isEqualTo(204);
            update.join();
            assertThat(status("http-public", "/count")).isEqualTo(204);
        }
    }

    @Test
    void minimalRouterRunsWithoutClusterBridgeAndGateways() throws Exception {
        var optional = List.of("cluster", "bridge", "gateway.rest", "gateway.outbound");
        try (var load = startLoad();
                Client publisher = join()) {
            optional.forEach(bundle -> deploy("remove", bundle));

            eventually()
                    .until(
                            () -> {
                                publisher.request(Wamp.PUBLISH, Map.of("acknowledge", true), TOPIC);
                                return publisher.receive().getFirst().equals(Wamp.PUBLISHED);
                            });
            eventually().until(() -> status("http-public", "/count") == 404);
            assertUnaffected(load);
        }
        deploy("update", "store");
        deploy("update", "core");
        awaitReady();

        try (var load = startLoad()) {
            optional.forEach(bundle -> deploy("install", bundle));
            awaitReady();

            try (var traffic = startTraffic();
                    Caller caller = join("bob")) {
                assertNothingLost(traffic);
                awaitHook(caller);
            }
            assertUnaffected(load);
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"core", "store", "store.replication"})
    void isNotReadyWithout(String bundle) throws Exception {
        deploy("stop", bundle);
        assertThat(status("http-admin", "/ready")).isEqualTo(503);
        assertThat(status("http-admin", "/ping")).isEqualTo(204);

        deploy("update", bundle);
        awaitReady();

        // The shipped version takes over.
        deploy("remove", bundle);
        awaitReady();
        join("bob").close();
    }

    @Test
    void requestsWaitForSecurityAndRevocationsReachSurvivingSessions() throws Exception {
        try (Client anonymous = join();
                Caller alice = join("alice");
                Caller carol = join("carol")) {
            deploy("stop", "security");
            assertThat(status("http-admin", "/ready")).isEqualTo(503);
            anonymous.request(Wamp.REGISTER, Map.of(), "com.example.revoked");
            configure("realms.json", REALMS.formatted(false).replace("\"wamp.register\",", ""));

            deploy("update", "security");

            assertThat(anonymous.expect(Wamp.ERROR)).contains("wamp.error.not_authorized");
            assertThat(alice.awaitClosed()).isTrue();
            carol.result("wamp.session.count");

            HTTP.send(
                    admin("/realms/realm1/users/carol").DELETE().build(),
                    BodyHandlers.discarding());
            assertThat(carol.awaitClosed()).isTrue();
        } finally {
            configure("realms.json", REALMS.formatted(true));
            deploy("remove", "security");
        }
    }

    /** Runs last, because the node looks for its peer from then on. */
    @Test
    @Order(Integer.MAX_VALUE)
    void replacedBundlesRejoinTheCluster(@TempDir Path folder) throws Exception {
        try (RouterProcess peer =
                RouterProcess.in(folder)
                        .withEnv("PATCHBAY_NODE_NAME", "n2")
                        .withEnv("PATCHBAY_CLUSTER_SEEDS", "127.0.0.1:" + clusterPort)) {
            Files.writeString(peer.etc("realms.json"), "[]");
            peer.start();
            configure(
                    "io.patchbay.cluster.cfg",
                    "node.name = n1\nnodes.min = 2\nport = " + clusterPort);
            try (Caller remote = Caller.join(peer.port("rawsocket-default"), "realm1", "bob")) {
                try (var load = startLoad()) {
                    for (String bundle : List.of("cluster", "store")) {
                        deploy("update", bundle);
                        awaitReady();
                        awaitHook(remote);
                    }
                    assertUnaffected(load);
                }
                deploy("update", "core");
                awaitHook(remote);
            }
        }
    }

    /** The RPC gateway registers its procedures asynchronously. */
    private static void awaitHook(Caller caller) {
        eventually().untilAsserted(() -> caller.result("com.example.hook"));
    }

    private static void configure(String name, String content) throws IOException {
        Path file = Files.createDirectories(base.resolve("etc")).resolve(name);
        Files.move(Files.writeString(base.resolve("staged"), content), file, ATOMIC_MOVE);
    }

    private static void deploy(String operation, String bundle) {
        try {
            Files.writeString(
                    base.resolve(SystemBundlesProbe.COMMAND_FILE),
                    operation + " io.patchbay." + bundle);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        framework.call("runCommand");
    }

    private static CompletableFuture<Void> deployAsync(String operation, String bundle) {
        return CompletableFuture.runAsync(() -> deploy(operation, bundle), Background::start);
    }

    private void readState() throws IOException {
        framework.call("writeState");
        state = new Properties();
        state.load(new StringReader(Files.readString(base.resolve(SystemBundlesProbe.STATE_FILE))));
    }

    private int number(String key) {
        return Integer.parseInt(state.getProperty(key));
    }

    private Client join() throws IOException {
        return Client.overWebSocket(number("http-public"), Format.JSON);
    }

    private Caller join(String user) throws IOException {
        return Caller.join(
                WebSocketClientConnection.connect(number("http-public"), Format.JSON),
                "realm1",
                user);
    }

    private HttpRequest.Builder request(String listener, String path) {
        return HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + number(listener) + path));
    }

    private String bootId() throws Exception {
        byte[] info = HTTP.send(admin("/cluster").build(), BodyHandlers.ofByteArray()).body();
        return (String) Objects.requireNonNull(Caller.dict(Json.read(info)).get("boot_id"));
    }

    private HttpRequest.Builder admin(String path) {
        String credentials =
                Base64.getEncoder().encodeToString(("admin:" + PASSWORD).getBytes(UTF_8));
        return request("http-admin", path).header("authorization", "Basic " + credentials);
    }

    private CompletableFuture<HttpResponse<String>> get(String listener, String path) {
        return HTTP.sendAsync(request(listener, path).build(), BodyHandlers.ofString());
    }

    private int status(String listener, String path) {
        return get(listener, path).join().statusCode();
    }

    private LoadGenerator startLoad() throws IOException {
        return LoadGenerator.start(
                WebSocketClientConnection::connect,
                number("http-public"),
                20,
                Duration.ofMillis(5),
                Format.JSON);
    }

    private BackgroundTraffic startTraffic() {
        return new BackgroundTraffic()
                .publish(number("http-public"), TOPIC)
                .poll(request("http-admin", "/ping").build(), false)
                .poll(request("http-admin", "/metrics").build(), true)
                .poll(request("http-public", "/count").build(), true)
                .poll(admin("/bridges").build(), true);
    }

    private static void assertUnaffected(LoadGenerator load) throws InterruptedException {
        load.stopSending();
        eventually().until(() -> load.inFlight() == 0 || !load.errors().isEmpty());
        assertThat(load.errors()).isEmpty();
    }

    /** Asserts that both directions work, and that everything acknowledged reaches the webhook. */
    private void assertNothingLost(BackgroundTraffic traffic) throws IOException {
        traffic.awaitProgress();
        readState();
        int consumed = number(SystemBundlesProbe.ACKNOWLEDGED);
        var missing = new HashSet<>(traffic.acknowledged());
        IntStream.rangeClosed(0, consumed)
                .forEach(offset -> missing.add(CountingConnector.PREFIX + offset));
        eventually()
                .untilAsserted(
                        () -> {
                            webhook.bodies().forEach(missing::remove);
                            assertThat(missing).isEmpty();
                        });
        assertThat(traffic.errors()).isEmpty();
    }
}
