package io.patchbay.itests.distribution;

import static io.patchbay.itests.distribution.AdminClient.ADMIN;
import static io.patchbay.itests.distribution.AdminClient.PASSWORD;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;

import io.patchbay.itests.client.Caller;
import io.patchbay.json.Json;
import io.swagger.v3.parser.OpenAPIV3Parser;
import io.swagger.v3.parser.core.models.SwaggerParseResult;

import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.InetSocketAddress;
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
import java.util.Arrays;
import java.util.Base64;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.FutureTask;
import java.util.concurrent.Semaphore;
import java.util.concurrent.SubmissionPublisher;
import java.util.concurrent.TimeUnit;

/** Tests REST APIs served by the gateway and backed by a WAMP service. */
class GatewayIT {
    private static final Path EXAMPLE =
            Path.of(System.getProperty("patchbay.distribution"))
                    .resolve("docs/examples/gateway/workshop.json");

    private static final String MARKET_REALM =
            """
            {"uri": "com.market", "authmethods": ["anonymous", "password", "oauth2"],
              "groups": [{"name": "api_clients"}, {"name": "resource_owners"}],
              "users": [
                {"username": "app", "password": "app secret", "groups": ["api_clients"]},
                {"username": "jane", "password": "long secret", "groups": ["resource_owners"]}],
              "sources": [
                {"usernames": ["anonymous"], "authmethod": "anonymous", "cidr": "127.0.0.0/8"},
                {"usernames": "all", "authmethod": "password", "cidr": "127.0.0.0/8"},
                {"usernames": "all", "authmethod": "oauth2", "cidr": "127.0.0.0/8"}],
              "grants": [
                {"roles": ["anonymous"], "permissions": ["wamp.register"], "uri": "*"},
                {"roles": ["resource_owners"], "permissions": ["wamp.call"], "uri": "*"}]}
            """;

    /** A specification that defines nearly everything, including security, through variables. */
    private static final String MARKET =
            """
            {"id": "com.market", "name": "Market", "host": "_", "realm_uri": "com.market",
              "meta": {},
              "variables": {
                "tokens": {"type": "oauth2", "flow": "resource_owner_password_credentials",
                  "token_path": "/oauth/token", "revoke_token_path": "/oauth/revoke",
                  "schemes": "{{variables.schemes}}"},
                "schemes": ["http"],
                "site": {"access-control-allow-origin": "*", "access-control-max-age": "86400"},
                "refusal": "{{action.error.kwargs |> put(code, {{action.error.error_uri}})}}"},
              "defaults": {"retries": 0, "timeout": 15000, "connect_timeout": 5000,
                "schemes": "{{variables.schemes}}", "security": "{{variables.tokens}}",
                "headers": "{{variables.site}}"},
              "status_codes": {"com.example.error.not_found": 404},
              "versions": {"1.0.0": {
                "base_path": "/[v1.0]", "languages": ["en"],
                "variables": {"host": "http://localhost:8080"}, "defaults": {"timeout": 20000},
                "paths": {
                  "/market/item": {
                    "is_collection": false,
                    "options": {"action": {},
                      "response": {"on_error": {"body": ""}, "on_result": {"body": ""}}},
                    "post": {
                      "action": {"type": "wamp_call", "procedure": "com.example.tools.add",
                        "options": {}, "kwargs": {},
                        "args": ["{{request.body |> get(name)}}", "{{request.body |> get(shelf)}}"]},
                      "response": {"on_result": {"body": "{{action.result.args |> head}}"}}}},
                  "/market/item/:name": {
                    "get": {
                      "action": {"type": "wamp_call", "procedure": "com.example.tools.get",
                        "options": {}, "kwargs": {}, "args": ["{{request.bindings.name}}"]},
                      "response": {
                        "on_error": {
                          "status_code":
                            "{{status_codes |> get({{action.error.error_uri}}, 500) |> integer}}",
                          "body": "{{variables.refusal}}"},
                        "on_result": {"body": "{{action.result.args |> head}}"}}}}}}}}
            """;

    @RegisterExtension
    private static final RouterProcess router =
            new RouterProcess().withEnv("PATCHBAY_ADMIN_PASSWORD", PASSWORD);

    private static AdminClient admin;
    private static WorkshopService workshop;
    private static HttpServer upstream;
    private static HttpClient http;

    /** Released once for each upload that starts arriving upstream. */
    private static final Semaphore uploads = new Semaphore(0);

    @BeforeAll
    static void start() throws Exception {
        admin = AdminClient.of(router);
        RouterProcess.eventually().until(() -> admin.send("GET", "/api_specs").statusCode() == 200);
        workshop = WorkshopService.open(router.port("rawsocket-default"), "realm1");
        http = HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
        admin.sendOk("POST", "/services/load_api_spec", Json.read(Files.readAllBytes(EXAMPLE)));
        upstream = HttpServer.create(new InetSocketAddress("127.0.0.1", 0), 0);
        upstream.createContext("/", GatewayIT::echo);
        upstream.createContext("/uploads", GatewayIT::countUpload);
        upstream.start();
        admin.sendOk("POST", "/services/load_api_spec", testSpec());
        admin.sendOk("POST", "/services/load_api_spec", limitsSpec());
    }

    /** Returns an API for the features that the example does not cover. */
    private static Map<String, Object> testSpec() {
        return Map.of(
                "id", "com.example.tests",
                "realm_uri", "realm1",
                "versions",
                        Map.of(
                                "1",
                                Map.of(
                                        "base_path",
                                        "/tests",
                                        "is_deprecated",
                                        true,
                                        "paths",
                                        Map.of(
                                                "/count", callPath("com.example.count"),
                                                "/never", callPath("com.example.never"),
                                                "/echo", echoPath(),
                                                "/head", headPath(),
                                                "/events", publishPath(),
                                                "/secret", securedPath(),
                                                "/guarded", securedDeletePath(),
                                                "/uploads", uploadPath(),
                                                "/items/:id",
                                                        forwardPath(
                                                                "/items/{{request.bindings.id}}"),
                                                "/up/[...]",
                                                        forwardPath(
                                                                "/there/{{request.bindings.path}}")))));
    }

    private static Map<String, Object> uploadPath() {
        String host = "http://127.0.0.1:" + upstream.getAddress().getPort();
        Map<String, Object> action = Map.of("type", "forward", "host", host, "path", "/uploads");
        return Map.of(
                "accepts", List.of("application/octet-stream"), "post", Map.of("action", action));
    }

    private static Map<String, Object> forwardPath(String path) {
        Map<String, Object> operation =
                Map.of(
                        "action",
                        Map.of(
                                "type",
                                "forward",
                                "host",
                                "http://127.0.0.1:" + upstream.getAddress().getPort(),
                                "encoded_slashes",
                                true,
                                "path",
                                path));
        return Map.of("get", operation, "post", operation);
    }

    /** Responds with the method, URI, authorization header and body of the request. */
    private static void echo(HttpExchange exchange) throws IOException {
        String echoed =
                exchange.getRequestMethod()
                        + " "
                        + exchange.getRequestURI()
                        + " "
                        + exchange.getRequestHeaders().getFirst("authorization")
                        + " "
                        + new String(
                                exchange.getRequestBody().readAllBytes(), StandardCharsets.UTF_8);
        byte[] body =
                echoed.repeat(echoed.contains("long") ? 10_000 : 1)
                        .getBytes(StandardCharsets.UTF_8);
        exchange.getResponseHeaders().add("content-type", "text/plain");
        exchange.getResponseHeaders().add("x-from", "upstream");
        exchange.sendResponseHeaders(status(echoed), 0);
        try (var out = exchange.getResponseBody()) {
            out.write(body);
        }
    }

    /** Signals the first byte of the request body and responds with its total length. */
    private static void countUpload(HttpExchange exchange) throws IOException {
        InputStream body = exchange.getRequestBody();
        int first = body.read() < 0 ? 0 : 1;
        uploads.release();
        long length = first + body.transferTo(OutputStream.nullOutputStream());
        byte[] responseBody = Long.toString(length).getBytes(StandardCharsets.UTF_8);
        exchange.sendResponseHeaders(200, responseBody.length);
        try (var out = exchange.getResponseBody()) {
            out.write(responseBody);
        }
    }

    private static int status(String echoed) {
        return echoed.contains("teapot") ? 418 : echoed.contains("broken") ? 500 : 200;
    }

    /** Returns an API whose paths each apply a traffic or validation policy. */
    private static Map<String, Object> limitsSpec() {
        Map<String, Object> get =
                Map.of(
                        "action",
                        Map.of("type", "static"),
                        "response",
                        Map.of("on_result", Map.of("body", "{{request.id}}")));
        Map<String, Object> schema = Map.of("type", "object", "required", List.of("name"));
        return Map.of(
                "id",
                "com.example.limits",
                "realm_uri",
                "realm1",
                "versions",
                Map.of(
                        "1",
                        version("/limits", 0, get, schema),
                        "2",
                        version("/limits", 100, get, schema)));
    }

    private static Map<String, Object> version(
            String base, int weight, Map<String, Object> get, Map<String, Object> schema) {
        Map<String, Object> rate = Map.of("requests", 2, "window_s", 3600, "by", "user");
        Map<String, Object> versionOperation =
                Map.of(
                        "action",
                        Map.of("type", "static"),
                        "response",
                        Map.of("on_result", Map.of("body", weight)));
        return Map.of(
                "base_path",
                base,
                "traffic",
                Map.of("weight", weight, "header", "x-version"),
                "paths",
                Map.of(
                        "/few", Map.of("rate_limit", rate, "get", get),
                        "/kept",
                                Map.of(
                                        "cache", Map.of("max_age", 3600),
                                        "cors", Map.of("origins", List.of("https://example.com")),
                                        "get", get),
                        "/checked", Map.of("request_schema", schema, "post", get, "delete", get),
                        "/version", Map.of("get", versionOperation)));
    }

    private static Map<String, Object> callPath(String procedure) {
        return Map.of("get", operation(Map.of("type", "wamp_call", "procedure", procedure)));
    }

    private static Map<String, Object> operation(Map<String, Object> action) {
        return Map.of(
                "action",
                action,
                "response",
                Map.of("on_result", Map.of("body", "{{action.result.args |> head}}")));
    }

    private static Map<String, Object> echoPath() {
        return Map.of(
                "accepts",
                List.of("application/json", "application/x-www-form-urlencoded"),
                "post",
                Map.of(
                        "body_max_bytes",
                        2000,
                        "action",
                        Map.of("type", "static"),
                        "response",
                        Map.of(
                                "on_result",
                                Map.of(
                                        "headers",
                                        Map.of(
                                                "x-name",
                                                "{{request.query_params |> get(name, no)}}"),
                                        "body",
                                        "{{request.body.item}}"))));
    }

    private static Map<String, Object> headPath() {
        Map<String, Object> headers = Map.of("x-method", "{{request.method}}");
        Map<String, Object> operation =
                Map.of(
                        "action",
                        Map.of("type", "static"),
                        "response",
                        Map.of("on_result", Map.of("headers", headers, "body", "long")));
        return Map.of("get", operation, "head", operation);
    }

    private static Map<String, Object> publishPath() {
        return Map.of(
                "post",
                Map.of(
                        "action",
                        Map.of(
                                "type", "wamp_publish",
                                "topic", "com.example.news",
                                "args", List.of("{{request.body}}")),
                        "response",
                        Map.of(
                                "on_result",
                                Map.of(
                                        "status_code",
                                        202,
                                        "body",
                                        "{{action.result.publication_id}}"))));
    }

    private static Map<String, Object> securedPath() {
        return Map.of(
                "security",
                Map.of("type", "basic"),
                "get",
                operation(Map.of("type", "wamp_call", "procedure", "com.example.tools")));
    }

    /** Returns a path that requires authentication only for DELETE. */
    private static Map<String, Object> securedDeletePath() {
        Map<String, Object> action = Map.of("type", "static");
        return Map.of(
                "get",
                Map.of("action", action),
                "delete",
                Map.of("security", Map.of("type", "basic"), "action", action));
    }

    @AfterAll
    static void stop() {
        if (upstream != null) {
            upstream.stop(0);
        }
        if (workshop != null) {
            workshop.close();
        }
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

        assertThat(workshop.interrupted.poll(30, TimeUnit.SECONDS)).isNotNull();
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
        uploads.drainPermits();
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
            assertThat(uploads.tryAcquire(60, TimeUnit.SECONDS)).isTrue();
            for (int i = 0; i < 50; i++) {
                body.submit(ByteBuffer.allocate(100_000));
            }
            body.close();

            assertThat(response.get(60, TimeUnit.SECONDS).body()).isEqualTo("5001000");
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
                        .replace("UPSTREAM", "http://127.0.0.1:" + upstream.getAddress().getPort());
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
        admin.sendOk("POST", "/api_specs", peopleSpec());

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

    private static Map<String, Object> peopleSpec() {
        Map<String, Object> get =
                Map.of(
                        "action",
                        Map.of("type", "static"),
                        "response",
                        Map.of("on_result", Map.of("body", "{{security.authid}}")));
        return Map.of(
                "id",
                "com.example.people",
                "realm_uri",
                "com.people",
                "defaults",
                Map.of("security", Map.of("type", "basic")),
                "versions",
                Map.of(
                        "1",
                        Map.of(
                                "base_path",
                                "/people",
                                "paths",
                                Map.of("/me", Map.of("get", get)))));
    }

    @Test
    void servesBondySpecWithOAuthTokens() throws Exception {
        admin.sendOk("POST", "/realms", Json.read(MARKET_REALM.getBytes(StandardCharsets.UTF_8)));
        admin.sendOk("POST", "/api_specs", Json.read(MARKET.getBytes(StandardCharsets.UTF_8)));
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

    /** Loads an API that forwards to the given server, after another one that is down. */
    private static void loadProxy(String name, String realm, ForwardingCheck server)
            throws Exception {
        String spec =
                """
    {"id": "NAME", "realm_uri": "REALM",
     "defaults": {"accepts": ["*/*"], "provides": ["*/*"]},
     "variables": {"host": ["http://127.0.0.1:1", "http://127.0.0.1:PORT"]},
     "versions": {"1": {"base_path": "/NAME", "paths": {
       "/plain/[...]": {"cors": {"origins": ["https://app.test"]},
         "get": {"action": {"type": "forward", "host": "{{variables.host}}"}},
         "delete": {"action": {"type": "forward", "host": "{{variables.host}}"}},
         "post": {"action": {"type": "forward", "host": "{{variables.host}}"}}},
       "/plain/private/[...]": {"security": {"type": "basic"}, "concurrency": 1,
         "get": {"action": {"type": "forward", "host": "{{variables.host}}"}}},
       "/search/:id": {"get": {"action": {"type": "forward", "host": "{{variables.host}}",
         "path": "/find", "query_string":
           "id={{request.bindings.id}}&q={{request.query_params.q}}&{{request.query_string}}"}}},
       "/shaped/[...]": {"post": {
         "action": {"type": "forward", "host": "{{variables.host}}",
           "path": "/NAME/shaped/{{request.bindings.path}}"},
         "response": {"on_result": {"status_code": 200, "body": "{{action.result.body}}",
           "headers": "{{action.result.headers}}"}}}}}}}}
    """
                        .replace("NAME", name)
                        .replace("REALM", realm)
                        .replace("PORT", "" + server.port());
        admin.sendOk("POST", "/api_specs", Json.read(spec.getBytes(StandardCharsets.UTF_8)));
    }

    /** Returns the request that the upstream server received and the client's response. */
    private static List<ForwardingCheck.Message> exchange(
            ForwardingCheck server, int port, String request, List<String> headers, String body)
            throws IOException {
        try (Socket socket = ForwardingCheck.send(port, request, headers, body)) {
            ForwardingCheck.Message response = ForwardingCheck.read(socket.getInputStream());
            return Arrays.asList(server.requests.poll(), response);
        }
    }

    @Test
    void encodesRequestValuesInUpstreamQuery() throws Exception {
        try (var server = new ForwardingCheck()) {
            loadProxy("query", "realm1", server);
            String request = "GET /query/search/a&b?q=%2B%26x%3D1";

            var messages = exchange(server, router.port("http-public"), request, List.of(), "");

            assertThat(messages.getFirst().startLine())
                    .contains("/find?id=a%26b&q=%2B%26x%3D1&q=%2B%26x%3D1");
        }
    }

    @Test
    void forwardedMessagesEqualDirectOnes() throws Exception {
        List<String> targets =
                List.of(
                        "a",
                        "dir/",
                        "a?",
                        "a//b//",
                        "a%2Fb",
                        "%C3%BC%20+;v=1",
                        "a?x=1&x=2&y&z=%26+&l[]=1");
        String binary = "\u0089PNG\u00ff\u00fe\u0000\r\n";
        Map<List<String>, String> bodies =
                Map.of(
                        List.of("content-type: image/png", "accept: image/png"),
                        binary.repeat(10_000),
                        List.of("content-type: application/json", "content-encoding: gzip"),
                        "\u001f\u008b" + binary,
                        List.of("content-type: application/msgpack"),
                        "\u0007",
                        List.of("content-type: text/plain; charset=iso-8859-1"),
                        "gr\u00fc\u00df",
                        List.of("content-type: application/x-www-form-urlencoded"),
                        "a=1&a=2&b=%FC",
                        List.of("content-type: text/plain", "x-tag: b", "x-tag: a, c", "x-empty:"),
                        "text");
        try (var server = new ForwardingCheck()) {
            loadProxy("same", "realm1", server);
            for (String route : List.of("POST /same/plain/", "POST /same/shaped/")) {
                for (String target : targets) {
                    for (var body : bodies.entrySet()) {
                        assertForwardedUnchanged(
                                server, route + target, body.getKey(), body.getValue());
                    }
                }
            }
            for (String method : List.of("GET", "POST", "DELETE")) {
                for (String status : List.of("302 Found", "404 Not Found", "502 Bad Gateway")) {
                    assertForwardedUnchanged(
                            server,
                            method + " /same/plain/",
                            List.of("x-status: " + status, "content-type: image/png"),
                            binary);
                }
            }
        }
    }

    private static void assertForwardedUnchanged(
            ForwardingCheck server, String request, List<String> headers, String body)
            throws IOException {
        assertThat(exchange(server, router.port("http-public"), request, headers, body))
                .as("%s with %s", request, headers)
                .isEqualTo(exchange(server, server.port(), request, headers, body));
    }

    private static List<String> handshake(String... additional) {
        var headers =
                new ArrayList<>(
                        List.of(
                                "connection: Upgrade",
                                "upgrade: websocket",
                                "sec-websocket-version: 13",
                                "sec-websocket-key: dGhlIHNhbXBsZSBub25jZQ==",
                                "sec-websocket-protocol: chat"));
        headers.addAll(List.of(additional));
        return headers;
    }

    @Test
    void tunnelsWebSocketInBothDirections() throws Exception {
        try (var server = new ForwardingCheck()) {
            loadProxy("tunnel", "realm1", server);
            int port = router.port("http-public");
            String request = "GET /tunnel/plain/chat?room=1";
            assertThat(exchange(server, port, request, handshake(), ""))
                    .isEqualTo(exchange(server, server.port(), request, handshake(), ""));

            try (Socket socket = ForwardingCheck.send(port, request, handshake(), "")) {
                InputStream in = socket.getInputStream();
                assertThat(ForwardingCheck.read(in).startLine()).contains("101");
                assertThat(in.readNBytes(4))
                        .asString(StandardCharsets.ISO_8859_1)
                        .isEqualTo(ForwardingCheck.GREETING);
                var sent = new byte[8 << 20];
                new Random(1).nextBytes(sent);
                var received = new FutureTask<>(() -> in.readNBytes(sent.length));
                Thread.startVirtualThread(received);
                socket.getOutputStream().write(sent);
                assertThat(Arrays.mismatch(received.get(), sent)).isEqualTo(-1);
            }
        }
    }

    private static String handshakeStatus(String path, String... headers) throws IOException {
        try (Socket socket =
                ForwardingCheck.send(
                        router.port("http-public"), "GET " + path, handshake(headers), "")) {
            return ForwardingCheck.read(socket.getInputStream()).startLine().split(" ")[1];
        }
    }

    @Test
    void authorizesAndLimitsWebSocketTunnels() throws Exception {
        String realm =
                """
    {"uri": "com.tunnels", "authmethods": ["password"],
     "users": [{"username": "ann", "password": "long secret"}],
     "sources": [{"usernames": "all", "authmethod": "password", "cidr": "127.0.0.0/8"}]}
    """;
        admin.sendOk("POST", "/realms", Json.read(realm.getBytes(StandardCharsets.UTF_8)));
        String ann =
                "authorization: Basic "
                        + Base64.getEncoder()
                                .encodeToString("ann:long secret".getBytes(StandardCharsets.UTF_8));
        String path = "/locked/plain/private/chat";
        try (var server = new ForwardingCheck()) {
            loadProxy("locked", "com.tunnels", server);
            assertThat(handshakeStatus(path)).isEqualTo("401");
            assertThat(handshakeStatus("/locked/plain/private%2Fchat")).isEqualTo("400");
            assertThat(handshakeStatus(path, ann, "origin: https://other.test")).isEqualTo("403");
            assertThat(server.requests).isEmpty();

            try (Socket socket =
                    ForwardingCheck.send(
                            router.port("http-public"),
                            "GET " + path,
                            handshake(ann, "origin: http://localhost"),
                            "")) {
                assertThat(ForwardingCheck.read(socket.getInputStream()).startLine())
                        .contains("101");
                assertThat(router.metric("patchbay_realm_memory_bytes\\{realm=\"com.tunnels\"}"))
                        .as("the charge includes the upstream connection")
                        .isGreaterThan(32 * 1024);
                assertThat(handshakeStatus(path, ann))
                        .as("beyond the concurrency limit")
                        .isEqualTo("503");

                admin.sendOk("DELETE", "/realms/com.tunnels/users/ann", null);
                assertThat(socket.getInputStream().readAllBytes())
                        .hasSize(ForwardingCheck.GREETING.length());
            }
            RouterProcess.eventually().until(() -> handshakeStatus(path, ann).equals("401"));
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
