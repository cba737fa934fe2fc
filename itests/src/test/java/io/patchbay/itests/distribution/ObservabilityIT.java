package io.patchbay.itests.distribution;

import static io.patchbay.itests.distribution.RouterProcess.eventually;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.sun.net.httpserver.Headers;
import com.sun.net.httpserver.HttpServer;

import io.patchbay.itests.brokers.Prerequisite;
import io.patchbay.itests.client.Caller;
import io.patchbay.itests.client.Client;
import io.patchbay.itests.client.Format;
import io.patchbay.itests.client.RawSocketClientConnection;
import io.patchbay.itests.client.Wamp;
import io.patchbay.itests.distribution.OtlpCollector.ExportedSpan;
import io.patchbay.json.Json;
import io.patchbay.reference.MetricsReference;

import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.FutureTask;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Tests traces, logs, the dashboard and the alert rules on a cluster of two nodes. */
class ObservabilityIT {
    private static final Path EXAMPLES = Path.of("../distribution/docs/examples");
    private static final String TRACE = "0af7651916cd43dd8448eb211c80319c";
    private static final String CLIENT_SPAN = "b7ad6b7169203331";
    private static final String API =
            """
            [{"id": "shop", "realm_uri": "realm1", "versions": {"1": {"base_path": "/", "paths": {
              "/items/:id": {"get": {"action": {"type": "wamp_call", "procedure": "shop.item"}}},
              "/up": {"get": {"action": {"type": "forward", "host": "%1$s", "headers": {}}}},
              "/private": {"security": {"type": "basic"}, "get": {"action": {"type": "static"},
                "response": {"on_result": {"body": "secret"}}}},
              "/broken": {"get": {"action": {"type": "forward", "host": "%1$s"}}}}}}}]
            """;
    private static final String BRIDGE =
            """
            {"links": [{"name": "hooks", "connector": "http", "url": "%s"}],
             "mappings": [{"name": "orders", "link": "hooks",
               "match": {"realm": "realm1", "topic": "shop.order"}, "action": {"topic": "orders"}}]}
            """;

    @TempDir private static Path folder;
    private static final HttpClient http = HttpClient.newHttpClient();

    /** The headers of the latest request that reached the upstream server, by path. */
    private static final Map<String, Headers> upstreamHeaders = new ConcurrentHashMap<>();

    private static HttpServer upstream;
    private static OtlpCollector collector;
    private static RouterProcess n1;
    private static RouterProcess n2;
    private static PrometheusProcess prometheus;

    @BeforeAll
    static void start() throws Exception {
        collector = new OtlpCollector();
        upstream = HttpServer.create(new InetSocketAddress("127.0.0.1", 0), 0);
        upstream.createContext(
                "/",
                exchange -> {
                    upstreamHeaders.put(
                            exchange.getRequestURI().getPath(), exchange.getRequestHeaders());
                    exchange.getResponseHeaders().add("x-request-id", "from-upstream");
                    exchange.sendResponseHeaders(204, -1);
                    exchange.close();
                });
        upstream.createContext("/broken", exchange -> exchange.close());
        upstream.start();
        String url = "http://127.0.0.1:" + upstream.getAddress().getPort();
        n1 = node("n1");
        Files.writeString(n1.etc("apis.json"), API.formatted(url));
        Files.writeString(n1.etc("bridges.json"), BRIDGE.formatted(url));
        Files.writeString(n1.etc("logging.properties"), "level.io.patchbay.access = INFO");
        n1.start();
        n2 = node("n2").withEnv("PATCHBAY_CLUSTER_SEEDS", "127.0.0.1:" + n1.port("cluster"));
        n2.start();
        if (Files.isExecutable(PrometheusProcess.EXECUTABLE)) {
            prometheus =
                    new PrometheusProcess(
                            folder, EXAMPLES.resolve("prometheus-alerts.yml"), n1, n2);
        }
        eventually().until(() -> n2.metric("patchbay_cluster_nodes") == 2);
    }

    private static RouterProcess node(String name) throws IOException {
        RouterProcess router =
                RouterProcess.in(folder.resolve(name)).withEnv("PATCHBAY_NODE_NAME", name);
        collector.attach(router);
        return router;
    }

    @AfterAll
    static void stop() throws Exception {
        for (AutoCloseable resource : Arrays.asList(prometheus, n2, n1, collector)) {
            if (resource != null) {
                resource.close();
            }
        }
        upstream.stop(0);
    }

    @Test
    void oneTraceFollowsRequestToCalleeOnAnotherNode() throws Exception {
        try (Client callee = join(n2)) {
            callee.register("shop.item");
            var answered =
                    new FutureTask<>(
                            () -> {
                                List<Object> received = callee.expect(Wamp.INVOCATION);
                                callee.send(Wamp.YIELD, received.get(1), Map.of());
                                return received;
                            });
            Thread.ofPlatform().daemon().start(answered);

            // Requests fail until the registration has reached the gateway's node.
            String parent = "00-" + TRACE + "-" + CLIENT_SPAN + "-01";
            eventually().until(() -> get("/items/7", "traceparent", parent).statusCode() < 300);

            List<Object> invocation = answered.get();
            ExportedSpan remote = spanOf(Caller.dict(invocation.get(3)).get("_traceparent"));
            ExportedSpan local = collector.awaitSpan(remote.parent());
            ExportedSpan gateway = collector.awaitSpan(local.parent());
            assertThat(List.of(gateway, local, remote))
                    .extracting(
                            ExportedSpan::trace,
                            ExportedSpan::name,
                            span -> span.attributes().get("patchbay.node"))
                    .containsExactly(
                            tuple(TRACE, "GET /items/:id", "n1"),
                            tuple(TRACE, "call shop.item", "n1"),
                            tuple(TRACE, "call shop.item", "n2"));
            assertThat(gateway.parent()).isEqualTo(CLIENT_SPAN);
            assertThat(n1.get("/metrics").body())
                    .contains("method=\"GET\",route=\"/items/:id\"")
                    .doesNotContain("/items/7");
        }
    }

    @Test
    void reportsOnlyDocumentedMetrics() throws Exception {
        String reference = Files.readString(Path.of("../distribution/docs/reference/metrics.md"));
        assertThat(MetricsReference.rows(n1.get("/metrics").body()))
                .isNotEmpty()
                .filteredOn(row -> !reference.contains(row))
                .as("metrics that reference/metrics.md lacks")
                .isEmpty();
    }

    @Test
    void requestIdAndTraceReachUpstreamAndAccessLog() throws Exception {
        List<String> ids = get("/up").headers().allValues("x-request-id");

        Headers headers = upstreamHeaders.get("/up");
        assertThat(ids).hasSize(1).isEqualTo(headers.get("x-request-id"));
        assertThat(spanOf(headers.getFirst("traceparent")).attributes())
                .containsEntry("patchbay.request_id", ids.getFirst());
        eventually()
                .untilAsserted(
                        () ->
                                assertThat(n1.base().resolve("log/access.log"))
                                        .content()
                                        .containsPattern(
                                                ids.getFirst()
                                                        + ".*address=\"127.0.0.1\".*path=\"/up\" status=\"204\""));
    }

    @Test
    void logsUpstreamFailureWithRequestIdAndCause() throws Exception {
        HttpResponse<String> response = get("/broken", "x-request-id", "incident-1");

        assertThat(response.statusCode()).isEqualTo(502);
        assertThat(response.body()).doesNotContain("Exception");
        assertThat(n1.awaitLog("Upstream request failed", "incident-1"))
                .contains(
                        "api=\"shop\"",
                        "route=\"/broken\"",
                        "address=\"127.0.0.1\"",
                        "the server closed the connection");
    }

    @Test
    void logsMalformedCredentialsOfGatewayAndAdminClients() throws Exception {
        assertThat(get("/private", "authorization", "Basic ???").statusCode()).isEqualTo(401);
        AdminClient.expect(401, AdminClient.of(n1).send("GET", "/realms", "not-a-ticket", null));

        n1.awaitLog("Login failed", "realm=\"realm1\"", "malformed");
        n1.awaitLog("Login failed", "listener=\"http-admin\"", "malformed");
    }

    @Test
    void accessLogOmitsConnectionIdOfLongPollClient() throws Exception {
        URI open = publicUri("/wamp/longpoll/open");
        var request =
                HttpRequest.newBuilder(open)
                        .POST(BodyPublishers.ofString("{\"protocols\": [\"wamp.2.json\"]}"));
        Object id =
                AdminClient.expectObject(200, http.send(request.build(), BodyHandlers.ofString()))
                        .get("transport");

        http.send(
                request.uri(open.resolve(id + "/close")).POST(BodyPublishers.noBody()).build(),
                BodyHandlers.discarding());

        eventually()
                .untilAsserted(
                        () ->
                                assertThat(n1.base().resolve("log/access.log"))
                                        .content()
                                        .contains("/close\"")
                                        .doesNotContain(id.toString()));
    }

    @Test
    void dashboardAndAlertRulesWorkWithPrometheus() throws Exception {
        assumeTrue(prometheus != null, Prerequisite.PROMETHEUS::reportMissing);
        get("/broken");
        try (Client client = join(n1)) {
            client.request(Wamp.CALL, Map.of(), "wamp.session.kill");
            client.expect(Wamp.ERROR);
        }
        try (Client stranger =
                Client.wrap(
                        RawSocketClientConnection.connect(
                                n1.port("rawsocket-default"), Format.JSON),
                        Format.JSON)) {
            stranger.send(Wamp.HELLO, "no.such.realm", Map.of("roles", Map.of("caller", Map.of())));
            stranger.expect(Wamp.ABORT);
        }

        List<String> queries = dashboardQueries();
        assertThat(queries).hasSizeGreaterThan(20);
        for (String query : queries) {
            eventually()
                    .untilAsserted(
                            () -> assertThat(prometheus.query(query)).as(query).isNotEmpty());
        }
        eventually()
                .untilAsserted(
                        () ->
                                assertThat(alertRules())
                                        .isNotEmpty()
                                        .allSatisfy(
                                                rule ->
                                                        assertThat(rule)
                                                                .containsEntry("health", "ok")));
        for (Map<String, Object> rule : alertRules()) {
            Matcher selectors =
                    Pattern.compile("(up|patchbay_\\w+|process_\\w+)(\\{.*?})?")
                            .matcher(rule.get("query").toString());
            while (selectors.find()) {
                String selector = selectors.group();
                // This series exists only during a problem.
                if (!selector.startsWith("patchbay_problem_info{")) {
                    eventually()
                            .untilAsserted(
                                    () ->
                                            assertThat(prometheus.query(selector))
                                                    .as(selector)
                                                    .isNotEmpty());
                }
            }
        }
    }

    private static List<Map<String, Object>> alertRules() throws Exception {
        return children(prometheus.get("rules"), "groups")
                .flatMap(group -> children(group, "rules"))
                .toList();
    }

    private static List<String> dashboardQueries() throws Exception {
        Object dashboard =
                Json.read(Files.readAllBytes(EXAMPLES.resolve("grafana-dashboard.json")));
        return children(Caller.dict(dashboard), "panels")
                .flatMap(panel -> children(panel, "targets"))
                .map(target -> target.get("expr").toString())
                .map(query -> query.replace("$__rate_interval", "5m").replaceAll("[$]\\w+", ".*"))
                .toList();
    }

    private static Stream<Map<String, Object>> children(Map<String, Object> parent, String key) {
        return Caller.list(parent.getOrDefault(key, List.of())).stream().map(Caller::dict);
    }

    private static ExportedSpan spanOf(Object traceparent) {
        return collector.awaitSpan(traceparent.toString().split("-")[2]);
    }

    private static Client join(RouterProcess router) throws IOException {
        return Client.overRawSocket(router.port("rawsocket-default"), Format.JSON);
    }

    private static URI publicUri(String path) {
        return URI.create("http://127.0.0.1:" + n1.port("http-public") + path);
    }

    private static HttpResponse<String> get(String path, String... headers) throws Exception {
        var request = HttpRequest.newBuilder(publicUri(path));
        return http.send(
                (headers.length == 0 ? request : request.headers(headers)).build(),
                BodyHandlers.ofString());
    }
}
