package io.patchbay.itests.distribution;

import static org.assertj.core.api.Assertions.assertThat;

import io.patchbay.itests.client.Background;
import io.patchbay.json.Json;

import org.junit.jupiter.api.Test;

import java.io.IOException;
import java.io.InputStream;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.FutureTask;

/**
 * Tests that the gateway forwards HTTP messages and WebSocket connections unchanged. These tests
 * run as part of {@link GatewayIT}, which saves the start of another router.
 */
interface GatewayForwardingCases {
    RouterProcess router();

    /** Loads an API that forwards to the given server, after another one that is down. */
    private void loadProxy(String name, String realm, ForwardingCheck server) throws Exception {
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
        AdminClient.of(router())
                .sendOk("POST", "/api_specs", Json.read(spec.getBytes(StandardCharsets.UTF_8)));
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
    default void encodesRequestValuesInUpstreamQuery() throws Exception {
        try (var server = new ForwardingCheck()) {
            loadProxy("query", "realm1", server);
            String request = "GET /query/search/a&b?q=%2B%26x%3D1";

            var messages = exchange(server, router().port("http-public"), request, List.of(), "");

            assertThat(messages.getFirst().startLine())
                    .contains("/find?id=a%26b&q=%2B%26x%3D1&q=%2B%26x%3D1");
        }
    }

    @Test
    default void forwardedMessagesEqualDirectOnes() throws Exception {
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

    private void assertForwardedUnchanged(
            ForwardingCheck server, String request, List<String> headers, String body)
            throws IOException {
        assertThat(exchange(server, router().port("http-public"), request, headers, body))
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
    default void tunnelsWebSocketInBothDirections() throws Exception {
        try (var server = new ForwardingCheck()) {
            loadProxy("tunnel", "realm1", server);
            int port = router().port("http-public");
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
                Background.start(received);
                socket.getOutputStream().write(sent);
                assertThat(Arrays.mismatch(received.get(), sent)).isEqualTo(-1);
            }
        }
    }

    private String handshakeStatus(String path, String... headers) throws IOException {
        try (Socket socket =
                ForwardingCheck.send(
                        router().port("http-public"), "GET " + path, handshake(headers), "")) {
            return ForwardingCheck.read(socket.getInputStream()).startLine().split(" ")[1];
        }
    }

    @Test
    default void authorizesAndLimitsWebSocketTunnels() throws Exception {
        String realm =
                """
    {"uri": "com.tunnels", "authmethods": ["password"],
     "users": [{"username": "ann", "password": "long secret"}],
     "sources": [{"usernames": "all", "authmethod": "password", "cidr": "127.0.0.0/8"}]}
    """;
        AdminClient.of(router())
                .sendOk("POST", "/realms", Json.read(realm.getBytes(StandardCharsets.UTF_8)));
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
                            router().port("http-public"),
                            "GET " + path,
                            handshake(ann, "origin: http://localhost"),
                            "")) {
                assertThat(ForwardingCheck.read(socket.getInputStream()).startLine())
                        .contains("101");
                assertThat(router().metric("patchbay_realm_memory_bytes\\{realm=\"com.tunnels\"}"))
                        .as("the charge includes the upstream connection")
                        .isGreaterThan(32 * 1024);
                assertThat(handshakeStatus(path, ann))
                        .as("beyond the concurrency limit")
                        .isEqualTo("503");

                AdminClient.of(router()).sendOk("DELETE", "/realms/com.tunnels/users/ann", null);
                assertThat(socket.getInputStream().readAllBytes())
                        .hasSize(ForwardingCheck.GREETING.length());
            }
            RouterProcess.eventually().until(() -> handshakeStatus(path, ann).equals("401"));
        }
    }
}
