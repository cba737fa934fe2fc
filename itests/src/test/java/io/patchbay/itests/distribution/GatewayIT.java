package io.patchbay.itests.distribution;

import static io.patchbay.itests.distribution.AdminClient.ADMIN;
import static io.patchbay.itests.distribution.AdminClient.PASSWORD;

import static org.assertj.core.api.Assertions.assertThat;

import io.patchbay.itests.client.Background;
import io.patchbay.itests.client.Caller;
import io.patchbay.json.Json;
import io.patchbay.testsupport.Timeouts;
import io.swagger.v3.parser.OpenAPIV3Parser;
import io.swagger.v3.parser.core.models.SwaggerParseResult;

import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Base64;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.SubmissionPublisher;
import java.util.concurrent.TimeUnit;

/** Tests REST APIs served by the gateway and backed by a WAMP service. */
class GatewayIT implements GatewayForwardingCases {
    private static final Path EXAMPLE =
            Path.of(System.getProperty("patchbay.distribution"))
                    .resolve("docs/examples/gateway/workshop.json");

    @RegisterExtension
    private static final RouterProcess router =
            new RouterProcess().withEnv("PATCHBAY_ADMIN_PASSWORD", PASSWORD);

    private static AdminClient admin;
    private static WorkshopService workshop;
    private static GatewayUpstream upstream;
    private static HttpClient http;

    @BeforeAll
    static void start() throws Exception {
        admin = AdminClient.of(router);
        RouterProcess.eventually().until(() -> admin.send("GET", "/api_specs").statusCode() == 200);
        workshop = WorkshopService.open(router.port("rawsocket-default"), "realm1");
        http = HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
        admin.sendOk("POST", "/services/load_api_spec", Json.read(Files.readAllBytes(EXAMPLE)));
        upstream = new GatewayUpstream();
        admin.sendOk("POST", "/services/load_api_spec", GatewaySpecs.testSpec(upstream.url()));
        admin.sendOk("POST", "/services/load_api_spec", GatewaySpecs.limitsSpec());
    }

    @AfterAll
    static void stop() {
        if (upstream != null) {
            upstream.close();
        }
        if (workshop != null) {
            workshop.close();
        }
    }

    @Override
    public RouterProcess router() {
        return router;
    }

    private static HttpRequest.Builder request(String path) {
        return HttpRequest.newBuilder(
                URI.create("http://127.0.0.1:" + router.port("http-public") + path));
    }

    private static HttpResponse<String> send(HttpRequest.Builder request) throws Exception {
        return http.send(request.build(), BodyHandlers.ofString());
    }

    private static HttpResponse<String> get(String path) throws Exception {
        return send(request(path));
    }

    private static HttpResponse<String> post(String path, String type, String body)
            throws Exception {
        return send(request(path).header("content-type", type).POST(BodyPublishers.ofString(body)));
    }

    private static Object json(HttpResponse<String> response) throws Exception {
        return Json.read(response.body().getBytes(StandardCharsets.UTF_8));
    }

    @Test
    void mapsRequestsToCallsAndResultsToResponses() throws Exception {
        var created = post("/workshop/tools", "application/json", "{\"name\": \"saw\"}");
        assertThat(created.statusCode()).as(created.body()).isEqualTo(201);
        assertThat(created.headers().firstValue("location")).hasValue("/workshop/tools/saw");
        assertThat(json(created)).isEqualTo(Map.of("name", "saw", "shelf", "A"));

        var fetched = get("/workshop/v1.0/tools/saw");
        assertThat(fetched.statusCode()).isEqualTo(200);
        assertThat(fetched.headers().firstValue("content-type")).hasValue("application/json");
        assertThat(fetched.headers().allValues("access-control-allow-origin")).containsExactly("*");
        assertThat(json(fetched)).isEqualTo(Map.of("name", "saw", "shelf", "A"));
        assertThat(json(get("/workshop/tools/")).toString()).contains("saw");
    }

    @Test
    void mapsErrorsToConfiguredStatus() throws Exception {
        var missing = get("/workshop/tools/hammer");

        assertThat(missing.statusCode()).isEqualTo(404);
        assertThat(json(missing))
                .isEqualTo(
                        Map.of(
                                "code",
                                "com.example.error.not_found",
                                "message",
                                "there is no such tool"));
    }

    @Test
    void hidesTextOfCalleeExceptionAndExplainsRefusedAnonymousLogin() throws Exception {
        for (String realm : List.of("realm1", "master")) {
            String spec =
                    """
                {"id": "%1$s", "realm_uri": "%1$s", "versions": {"1": {"base_path": "/%1$s",
                  "paths": {"/tools/:name": {"get": {"action": {"type": "wamp_call",
                    "procedure": "com.example.tools.get", "args": ["{{request.bindings.name}}"]}}}}}}}
                """
                            .formatted(realm);
            admin.sendOk(
                    "POST",
                    "/services/load_api_spec",
                    Json.read(spec.getBytes(StandardCharsets.UTF_8)));
        }

        assertThat(get("/realm1/tools/none").body()).contains("there is no such tool");
        assertThat(json(get("/realm1/tools/crash")))
                .isEqualTo(
                        Map.of(
                                "status",
                                500,
                                "code",
                                "wamp.error.runtime_error",
                                "message",
                                "internal server error",
                                "description",
                                ""));
        assertThat(get("/master/tools/none").body())
                .contains("does not admit this client anonymously");
        admin.sendOk("DELETE", "/api_specs/realm1", null);
        admin.sendOk("DELETE", "/api_specs/master", null);
    }

    @Test
    void servesStaticActionWithoutCallee() throws Exception {
        assertThat(get("/workshop/hours").body())
                .isEqualTo("{\"monday\":\"9-17\",\"sunday\":null}");
    }

    @Test
    void listsAllowedMethods() throws Exception {
        var rejected = send(request("/workshop/hours").DELETE());
        assertThat(rejected.statusCode()).isEqualTo(405);
        assertThat(rejected.headers().firstValue("allow")).hasValue("GET,OPTIONS");

        var options = send(request("/workshop/tools").method("OPTIONS", BodyPublishers.noBody()));
        assertThat(options.statusCode()).isEqualTo(200);
        assertThat(options.headers().firstValue("access-control-allow-methods"))
                .hasValue("GET,OPTIONS,POST");
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '`',
            value = {
                "/tests/echo|application/json|{\"item\": [1]}|200",
                "/tests/echo|application/x-www-form-urlencoded|item=1+2|200",
                "/tests/echo|application/x-www-form-urlencoded|item=%FF|400",
                "/tests/echo|application/json|{\"item\": |400",
                "/tests/echo|application/json|{\"other\": 1}|400",
                "/tests/echo|application/json|[]|400",
                "/tests/echo|text/csv|a;b|415",
                "/tests/echo?name=a%0D%0Aset-cookie:b|application/json|{\"item\": 1}|400",
                "/tests/nothing|application/json|{}|404",
                "/tests/%FF|application/json|{}|400",
                "/tests/../tests/echo|application/json|{}|400"
            })
    void rejectsInvalidInputWithMatchingStatus(String path, String type, String body, int status)
            throws Exception {
        var response = post(path, type, body);

        assertThat(response.statusCode()).as(response.body()).isEqualTo(status);
        assertThat(response.headers().firstValue("set-cookie")).isEmpty();
        assertThat(response.body()).doesNotContain("Exception", "io.patchbay");
    }

    @Test
    void rejectsOversizedAndDeeplyNestedBodies() throws Exception {
        String deep = "{\"item\": " + "[".repeat(500) + "]".repeat(500) + "}";

        assertThat(post("/tests/echo", "application/json", deep).statusCode()).isEqualTo(400);
        assertThat(post("/tests/echo", "application/json", "1".repeat(2001)).statusCode())
                .isEqualTo(413);
    }

    @Test
    void headFallsBackToGetUnlessDefined() throws Exception {
        var explicit = send(request("/tests/head").method("HEAD", BodyPublishers.noBody()));
        assertThat(explicit.statusCode()).isEqualTo(200);
        assertThat(explicit.headers().firstValue("x-method")).hasValue("head");
        assertThat(get("/tests/head").headers().firstValue("x-method")).hasValue("get");

        var fallback = send(request("/tests/count").method("HEAD", BodyPublishers.noBody()));
        assertThat(fallback.statusCode()).isEqualTo(200);
        assertThat(fallback.headers().firstValue("content-length")).hasValue("1");
        assertThat(fallback.body()).isEmpty();
    }

    @Test
    void publishesEvents() throws Exception {
        try (Caller subscriber =
                Caller.join(router.port("rawsocket-default"), "realm1", "anonymous")) {
            subscriber.subscribe("com.example.news");

            var response = post("/tests/events", "application/json", "\"open\"");

            assertThat(response.statusCode()).isEqualTo(202);
            assertThat(Long.parseLong(response.body())).isPositive();
            assertThat(subscriber.event().args()).containsExactly("open");
        }
    }

    @Test
    void streamsProgressiveResultsWhenAccepted() throws Exception {
        var events = send(request("/tests/count").header("accept", "text/event-stream"));
        assertThat(events.headers().firstValue("content-type")).hasValue("text/event-stream");
        assertThat(events.body())
                .isEqualTo(
                        "event: part\n"
                                + "data: 1\n\n"
                                + "event: part\n"
                                + "data: 2\n\n"
                                + "event: result\n"
                                + "data: 3\n\n");

        var lines = send(request("/tests/count").header("accept", "application/x-ndjson"));
        assertThat(lines.body()).isEqualTo("1\n2\n3\n");
        assertThat(get("/tests/count").body()).isEqualTo("3");
    }

    @Test
    void cancelsCallWhenClientDisconnects() throws Exception {
        workshop.interrupted.clear();
        workshop.details.clear();
        try (HttpClient client = HttpClient.newHttpClient()) {
            CompletableFuture<HttpResponse<String>> response =
                    client.sendAsync(request("/tests/never").build(), BodyHandlers.ofString());
            RouterProcess.eventually().until(() -> !workshop.details.isEmpty());
            response.cancel(true);
            client.shutdownNow();
        }

        assertThat(workshop.interrupted.poll(Timeouts.WAIT_MILLIS, TimeUnit.MILLISECONDS))
                .isNotNull();
    }

    @Test
    void propagatesTraceContextAndRequestId() throws Exception {
        String parent = "00-0af7651916cd43dd8448eb211c80319c-b7ad6b7169203331-01";
        workshop.details.clear();

        var response =
                send(
                        request("/tests/count")
                                .header("traceparent", parent)
                                .header("x-request-id", "my-request"));

        assertThat(response.headers().firstValue("x-request-id")).hasValue("my-request");
        assertThat(response.headers().firstValue("deprecation")).hasValue("true");
        RouterProcess.eventually()
                .until(
                        () ->
                                workshop.details.stream()
                                        .anyMatch(
                                                details ->
                                                        parent.equals(details.get("_traceparent"))
                                                                && "my-request"
                                                                        .equals(
                                                                                details.get(
                                                                                        "_request_id"))));
    }

    @Test
    void securedPathRequiresAuthentication() throws Exception {
        var rejected = get("/tests/secret");

        assertThat(rejected.statusCode()).isEqualTo(401);
        assertThat(rejected.headers().firstValue("www-authenticate"))
                .hasValue("Basic realm=\"realm1\"");
    }

    @Test
    void securedMethodRequiresAuthentication() throws Exception {
        assertThat(get("/tests/guarded").statusCode()).isEqualTo(204);
        assertThat(send(request("/tests/guarded").DELETE()).statusCode()).isEqualTo(401);
    }

    @Test
    void forwardsRequestAndRelaysUpstreamResponse() throws Exception {
        var response =
                send(request("/tests/up/a%20b?q=1").header("authorization", "Bearer secret"));
        assertThat(response.statusCode()).isEqualTo(200);
        assertThat(response.headers().firstValue("x-from")).hasValue("upstream");
        assertThat(response.body()).isEqualTo("GET /there/a%20b?q=1 null ");

        assertThat(post("/tests/up/long", "application/json", "{\"a\":1}").body())
                .isEqualTo("POST /there/long null {\"a\":1}".repeat(10_000));
        assertThat(get("/tests/up/teapot").statusCode()).isEqualTo(418);
        assertThat(get("/tests/up/a%2F..%2F..%2Fb").statusCode()).isEqualTo(400);
        assertThat(get("/tests/items/1%2Fadmin").body()).startsWith("GET /items/1%2Fadmin ");
    }

    @Test
    void streamsRequestBodyUpstream() throws Exception {
        upstream.uploads.drainPermits();
        try (var body = new SubmissionPublisher<ByteBuffer>()) {
            HttpRequest request =
                    request("/tests/uploads")
                            .header("content-type", "application/octet-stream")
                            .POST(BodyPublishers.fromPublisher(body))
                            .build();
            CompletableFuture<HttpResponse<String>> response =
                    http.sendAsync(request, BodyHandlers.ofString());
            RouterProcess.eventually().until(body::hasSubscribers);

            body.submit(ByteBuffer.allocate(1000));
            assertThat(upstream.uploads.tryAcquire(Timeouts.WAIT_MILLIS, TimeUnit.MILLISECONDS))
                    .isTrue();
            for (int i = 0; i < 50; i++) {
                body.submit(ByteBuffer.allocate(100_000));
            }
            body.close();

            assertThat(response.get(Timeouts.WAIT_MILLIS, TimeUnit.MILLISECONDS).body())
                    .isEqualTo("5001000");
        }
        var fixedLength =
                send(
                        request("/tests/uploads")
                                .header("content-type", "application/octet-stream")
                                .POST(BodyPublishers.ofByteArray(new byte[2_000_000])));
        assertThat(fixedLength.body()).isEqualTo("2000000");
    }

    @Test
    void rateLimitsWithRetryAfter() throws Exception {
        assertThat(get("/limits/few").headers().firstValue("ratelimit").orElseThrow())
                .startsWith("\"default\";r=1;t=");
        assertThat(get("/limits/few").statusCode()).isEqualTo(200);

        var rejected = get("/limits/few");

        assertThat(rejected.statusCode()).isEqualTo(429);
        assertThat(rejected.headers().firstValue("ratelimit-policy"))
                .hasValue("\"default\";q=2;w=3600");
        assertThat(Long.parseLong(rejected.headers().firstValue("retry-after").orElseThrow()))
                .isBetween(1L, 1800L);
    }

    @Test
    void sharesCircuitBreakerAcrossOperationsOfUpstream() throws Exception {
        String spec =
                """
                {"id": "com.example.guarded", "realm_uri": "realm1",
                  "defaults": {"circuit_breaker": {"failures": 2, "pause_ms": 3600000}},
                  "versions": {"1": {"base_path": "/guarded", "paths": {
                    "/one/[...]": {"get": {"action": {"type": "forward", "host": "UPSTREAM",
                      "path": "/{{request.bindings.path}}"}}},
                    "/other/[...]": {"get": {"action": {"type": "forward", "host": "UPSTREAM",
                      "path": "/{{request.bindings.path}}"}}},
                    "/:procedure": {"get": {"action": {"type": "wamp_call",
                      "procedure": "com.example.{{request.bindings.procedure}}"}}}}}}}
                """
                        .replace("UPSTREAM", upstream.url());
        admin.sendOk("POST", "/api_specs", Json.read(spec.getBytes(StandardCharsets.UTF_8)));

        assertThat(get("/guarded/one/broken").statusCode()).isEqualTo(500);
        assertThat(get("/guarded/other/broken").statusCode()).isEqualTo(500);

        var shortCircuited = get("/guarded/one/broken");
        assertThat(shortCircuited.statusCode()).isEqualTo(503);
        assertThat(shortCircuited.headers().firstValue("retry-after")).isPresent();
        assertThat(get("/guarded/other/well").statusCode()).isEqualTo(503);
        for (int i = 0; i < 3; i++) {
            assertThat(get("/guarded/missing").statusCode()).isEqualTo(501);
        }
        assertThat(get("/guarded/tools").statusCode()).isEqualTo(204);
    }

    @Test
    void closesCircuitDuringLongProbeAndCountsItsCutOff() throws Exception {
        try (var server = new ServerSocket(0, 10, InetAddress.getLoopbackAddress())) {
            String spec =
                    """
                {"id": "probed", "realm_uri": "realm1",
                  "defaults": {"circuit_breaker": {"failures": 1, "pause_ms": 500}},
                  "versions": {"1": {"base_path": "/probed", "paths": {"/x": {"get": {"action":
                    {"type": "forward", "host": ["http://127.0.0.1:1", "UPSTREAM"]}}}}}}}
                """;
            String url = "http://127.0.0.1:" + server.getLocalPort();
            admin.sendOk(
                    "POST",
                    "/api_specs",
                    Json.read(spec.replace("UPSTREAM", url).getBytes(StandardCharsets.UTF_8)));
            HttpRequest download = request("/probed/x").header("x-request-id", "probed").build();
            var sockets = new CopyOnWriteArrayList<Socket>();
            Background.start(() -> failOnceAndThenStall(server, sockets));

            assertThat(http.send(download, BodyHandlers.discarding()).statusCode()).isEqualTo(500);
            assertThat(router.awaitLog("Upstream request failed", "probed"))
                    .contains("upstream=\"" + url + "\"", "returned this status");
            RouterProcess.eventually()
                    .until(
                            () ->
                                    http.send(download, BodyHandlers.ofInputStream()).statusCode()
                                            == 200);
            for (int i = 0; i < 3; i++) {
                assertThat(http.send(download, BodyHandlers.ofInputStream()).statusCode())
                        .isEqualTo(200);
            }

            for (Socket socket : sockets) {
                socket.close();
            }
            String counter = "patchbay_gateway_responses_total\\{api=\"probed\",status=\"%s\"}";
            RouterProcess.eventually()
                    .until(() -> router.metric(counter.formatted("aborted")) == 4);
            assertThat(router.metric(counter.formatted("2xx"))).isZero();
        }
    }

    private static void failOnceAndThenStall(ServerSocket server, List<Socket> sockets) {
        String response = "HTTP/1.1 500 Error\r\nconnection: close\r\ncontent-length: 0\r\n\r\n";
        try {
            while (true) {
                Socket socket = server.accept();
                sockets.add(socket);
                socket.getInputStream().read();
                socket.getOutputStream().write(response.getBytes(StandardCharsets.US_ASCII));
                response = "HTTP/1.1 200 OK\r\ncontent-length: 9\r\n\r\nhalf";
            }
        } catch (IOException e) {
            // The test has ended.
        }
    }

    @Test
    void cachesResponseAndRevalidatesEtag() throws Exception {
        var first = get("/limits/kept");
        String tag = first.headers().firstValue("etag").orElseThrow();

        assertThat(get("/limits/kept").body()).isEqualTo(first.body());
        assertThat(first.headers().firstValue("cache-control")).hasValue("public, max-age=3600");
        assertThat(get("/limits/kept").headers().firstValue("x-request-id"))
                .isNotEqualTo(first.headers().firstValue("x-request-id"));
        assertThat(first.headers().allValues("vary")).contains("origin");
        var notModified = send(request("/limits/kept").header("if-none-match", tag));
        assertThat(notModified.statusCode()).isEqualTo(304);
        assertThat(notModified.body()).isEmpty();

        var forwarded = send(request("/limits/kept").header("x-forwarded-for", "203.0.113.9"));
        assertThat(forwarded.statusCode())
                .as("a client that the realm's sources exclude")
                .isEqualTo(401);
    }

    @Test
    void validatesBodyAgainstSchema() throws Exception {
        var rejected = post("/limits/checked", "application/json", "{\"nam\": 1}");

        assertThat(rejected.statusCode()).isEqualTo(400);
        assertThat(rejected.headers().firstValue("content-type"))
                .hasValue("application/problem+json");
        assertThat(((Map<?, ?>) json(rejected)).get("errors").toString()).contains("name");
        assertThat(post("/limits/checked", "application/json", "{\"name\": 1}").statusCode())
                .isEqualTo(200);
        var deleted = send(request("/limits/checked").DELETE());
        assertThat(deleted.statusCode()).isEqualTo(200);
        assertThat(deleted.body()).isNotEmpty();
    }

    @Test
    void servesValidOpenApiDocument() throws Exception {
        for (String path : List.of("/workshop/openapi.json", "/limits/openapi.json")) {
            String document = get(path).body();

            SwaggerParseResult parsed = new OpenAPIV3Parser().readContents(document);

            assertThat(parsed.getMessages()).isEmpty();
            assertThat(parsed.getOpenAPI().getPaths()).isNotEmpty();
            assertThat(document).doesNotContain("x-wamp");
        }
    }

    @Test
    void responsesConformToOpenApiDocument() throws Exception {
        String server = "http://127.0.0.1:" + router.port("http-public");
        for (String path : List.of("/workshop/openapi.json", "/tests/openapi.json")) {
            var check = new OpenApiCheck(http, server, (Map<?, ?>) json(get(path)));

            assertThat(check.findViolations("/never")).isEmpty();
            assertThat(check.requestCount()).isGreaterThan(30);
        }
    }

    @Test
    void selectsVersionByWeightOrHeader() throws Exception {
        assertThat(get("/limits/version").body()).isEqualTo("100");
        assertThat(send(request("/limits/version").header("x-version", "1")).body()).isEqualTo("0");
    }

    @Test
    void rejectsOldPasswordAfterChange() throws Exception {
        Map<String, Object> joe = Map.of("username", "joe", "password", "first secret");
        Map<String, Object> source =
                Map.of("usernames", "all", "authmethod", "password", "cidr", "127.0.0.0/8");
        admin.sendOk(
                "POST",
                "/realms",
                Map.of(
                        "uri", "com.people",
                        "authmethods", List.of("password"),
                        "users", List.of(joe),
                        "sources", List.of(source)));
        admin.sendOk("POST", "/api_specs", GatewaySpecs.peopleSpec());

        var response = send(requestAs("joe:first secret"));
        assertThat(response.statusCode()).as(response.body()).isEqualTo(200);
        assertThat(response.body()).isEqualTo("\"joe\"");
        assertThat(send(requestAs("joe:second secret")).statusCode()).isEqualTo(401);

        admin.sendOk(
                "POST",
                "/realms/com.people/users/joe/change_password",
                Map.of("password", "second secret"));
        RouterProcess.eventually()
                .until(() -> send(requestAs("joe:first secret")).statusCode() == 401);
        assertThat(send(requestAs("joe:second secret")).statusCode()).isEqualTo(200);
    }

    private static HttpRequest.Builder requestAs(String user) {
        return request("/people/me").header("authorization", basic(user));
    }

    private static String basic(String user) {
        byte[] pair = user.getBytes(StandardCharsets.UTF_8);
        return "Basic " + Base64.getEncoder().encodeToString(pair);
    }

    @Test
    void servesBondySpecWithOAuthTokens() throws Exception {
        admin.sendOk(
                "POST",
                "/realms",
                Json.read(GatewaySpecs.MARKET_REALM.getBytes(StandardCharsets.UTF_8)));
        admin.sendOk(
                "POST",
                "/api_specs",
                Json.read(GatewaySpecs.MARKET.getBytes(StandardCharsets.UTF_8)));
        HttpRequest.Builder login =
                request("/oauth/token")
                        .header("authorization", basic("app:app secret"))
                        .header("content-type", "application/x-www-form-urlencoded")
                        .POST(
                                BodyPublishers.ofString(
                                        "grant_type=password&username=jane&password=long+secret"));
        try (WorkshopService market =
                WorkshopService.open(router.port("rawsocket-default"), "com.market")) {
            var tokenResponse = send(login);
            assertThat(tokenResponse.statusCode()).as(tokenResponse.body()).isEqualTo(200);
            String token = "Bearer " + ((Map<?, ?>) json(tokenResponse)).get("access_token");

            var created =
                    send(
                            request("/market/item")
                                    .header("authorization", token)
                                    .header("content-type", "application/json")
                                    .POST(
                                            BodyPublishers.ofString(
                                                    "{\"name\": \"saw\", \"shelf\": \"B\"}")));
            assertThat(created.statusCode()).as(created.body()).isEqualTo(200);
            var fetched = send(request("/v1.0/market/item/saw").header("authorization", token));
            assertThat(json(fetched)).isEqualTo(Map.of("name", "saw", "shelf", "B"));
            assertThat(fetched.headers().firstValue("access-control-max-age")).hasValue("86400");
            var missing = send(request("/market/item/hammer").header("authorization", token));
            assertThat(missing.statusCode()).isEqualTo(404);
            assertThat(missing.body()).contains("com.example.error.not_found");
            assertThat(get("/market/item/saw").statusCode()).isEqualTo(401);
            assertThat(market.details).isNotEmpty();
        }
    }

    @Test
    void servesRequestsDuringReload() throws Exception {
        var statuses = new ArrayList<Integer>();
        var load =
                CompletableFuture.runAsync(
                        () -> {
                            for (int i = 0; i < 10; i++) {
                                reload(i);
                            }
                        });
        while (!load.isDone()) {
            statuses.add(get("/reloaded").statusCode());
        }
        load.join();

        assertThat(statuses).isNotEmpty().containsOnly(200, 404);
        assertThat(
                        statuses.subList(
                                statuses.indexOf(200) < 0 ? 0 : statuses.indexOf(200),
                                statuses.size()))
                .doesNotContain(404);
        assertThat(get("/reloaded").body()).isEqualTo("9");
    }

    private static void reload(int number) {
        var spec = new LinkedHashMap<String, Object>();
        spec.put("id", "com.example.reloaded");
        spec.put("realm_uri", "realm1");
        Map<String, Object> operation =
                Map.of(
                        "action",
                        Map.of("type", "static"),
                        "response",
                        Map.of("on_result", Map.of("body", number)));
        spec.put(
                "versions",
                Map.of(
                        "1",
                        Map.of(
                                "base_path",
                                "/",
                                "paths",
                                Map.of("/reloaded", Map.of("get", operation)))));
        try {
            assertThat(admin.send("POST", "/api_specs", ADMIN, spec).statusCode()).isEqualTo(204);
        } catch (IOException | InterruptedException e) {
            throw new IllegalStateException(e);
        }
    }

    @Test
    void servesImportedOpenApiDocumentInYaml() throws Exception {
        String yaml =
                """
    openapi: 3.0.3
    info: {title: Shelves, version: '1'}
    servers: [{url: 'https://example.com/{base}', variables: {base: {default: shelves}}}]
    x-wamp-api: {id: com.example.shelves, realm_uri: realm1}
    paths:
      /hidden: {get: {responses: {200: {description: no}}}}
      /{id}.json:
        post:
          x-wamp-procedure: com.example.tools.add
          parameters:
            - {name: id, in: path, required: true, schema: {type: integer}}
          requestBody:
            content:
              application/x-www-form-urlencoded:
                schema: {properties: {size: {type: integer, minimum: 0, exclusiveMinimum: true}}}
      /echo/{ids}:
        post:
          x-wamp-operation:
            accepts: [multipart/form-data]
            request_schema: {properties: {size: {type: integer}}}
            parameters:
              - {name: ids, in: path, schema: {type: array, items: {type: integer}}}
              - {name: tag, in: query, required: true, schema: {type: array}}
              - {name: by, in: query, style: deepObject, schema: {properties: {x: {type: number}}}}
              - {name: X-Dry, in: header, schema: {type: boolean}}
              - {name: theme, in: cookie}
            action: {type: static}
            response:
              on_result:
                body: ['{{request.bindings.ids}}', '{{request.parameters}}', '{{request.body}}']
    """
                        + "# padding beyond the default body limit\n".repeat(30_000);
        String credentials =
                Base64.getEncoder().encodeToString(ADMIN.getBytes(StandardCharsets.UTF_8));
        var loaded =
                send(
                        HttpRequest.newBuilder(
                                        URI.create(
                                                "http://127.0.0.1:"
                                                        + router.port("http-admin")
                                                        + "/api_specs"))
                                .header("authorization", "Basic " + credentials)
                                .header("content-type", "application/yaml")
                                .POST(BodyPublishers.ofString(yaml)));
        assertThat(loaded.statusCode()).as(loaded.body()).isEqualTo(201);
        assertThat(loaded.body())
                .contains("/paths/~1hidden/get: not served", "responses is missing");

        String form = "application/x-www-form-urlencoded";
        assertThat(post("/shelves/x.json", form, "size=1").body())
                .contains("path parameter 'id' is invalid");
        assertThat(post("/shelves/7.json", form, "size=0").body()).contains("/size");
        String multipart = "multipart/form-data; boundary=b";
        String parts = "--b\r\nContent-Disposition: form-data; name=\"size\"\r\n\r\n3\r\n--b--\r\n";
        assertThat(post("/shelves/echo/1", multipart, parts).body())
                .contains("query parameter 'tag' is missing");
        var echoed =
                send(
                        request("/shelves/echo/1,2?tag=a&by%5Bx%5D=1.5")
                                .header("content-type", multipart)
                                .header("x-dry", "true")
                                .header("cookie", "theme=dark")
                                .POST(BodyPublishers.ofString(parts)));
        assertThat(echoed.body())
                .isEqualTo(
                        "[[1,2],{\"tag\":[\"a\"],\"by\":{\"x\":1.5},\"X-Dry\":true,\"theme\":\"dark\"},{\"size\":3}]");
        admin.sendOk("DELETE", "/api_specs/com.example.shelves");
    }

    @Test
    void requiresScopes() throws Exception {
        String realm =
                """
    {"uri": "com.scopes", "authmethods": ["password"],
     "groups": [{"name": "read", "groups": ["browse"]}, {"name": "browse"},
       {"name": "write", "groups": ["read"]}],
     "users": [{"username": "ann", "password": "long secret", "groups": ["read"]}],
     "sources": [{"usernames": "all", "authmethod": "password", "cidr": "127.0.0.0/8"}]}
    """;
        String spec =
                """
    {"id": "scopes", "realm_uri": "com.scopes", "versions": {"1": {"base_path": "/scopes",
     "paths": {
      "/inherited": {"security": {"type": "basic", "scopes": ["browse"]},
       "get": {"action": {"type": "static"}}},
      "/case": {"security": {"type": "basic", "scopes": ["Read"]},
       "get": {"action": {"type": "static"}}},
      "/alternatives": {"security": {"type": "basic", "scopes": [["write"], ["read"]]},
       "get": {"action": {"type": "static"}}},
      "/a": {
       "get": {"security": {"type": "basic", "scopes": ["read"]}, "action": {"type": "static"}},
       "delete": {"security": {"type": "basic", "scopes": ["read", "write"]},
         "action": {"type": "static"}}}}}}}
    """;
        admin.sendOk("POST", "/realms", Json.read(realm.getBytes(StandardCharsets.UTF_8)));
        admin.sendOk("POST", "/api_specs", Json.read(spec.getBytes(StandardCharsets.UTF_8)));
        String ann =
                "Basic "
                        + Base64.getEncoder()
                                .encodeToString("ann:long secret".getBytes(StandardCharsets.UTF_8));

        for (String path : List.of("a", "inherited", "case", "alternatives")) {
            assertThat(send(request("/scopes/" + path).header("authorization", ann)).statusCode())
                    .as(path)
                    .isEqualTo(204);
        }
        assertThat(send(request("/scopes/a").header("authorization", ann).DELETE()).statusCode())
                .isEqualTo(403);
    }
}
