package io.patchbay.itests.distribution;

import static org.assertj.core.api.Assertions.assertThat;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.patchbay.itests.client.Client;
import io.patchbay.itests.client.Format;
import io.patchbay.json.Json;

import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

import java.io.IOException;
import java.net.Socket;
import java.net.SocketException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Base64;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Clients without credentials cannot exhaust a small heap with default settings. */
@Tag("load")
class UnauthenticatedMemoryIT {
    private static final String RAW = "rawsocket-default";
    private static final String HTTP = "http-public";
    private static final String SHED = "patchbay_unauthenticated_shed_total";
    private static final String RAW_HANDSHAKE = "\177\361\0\0";
    private static final String JSON = "application/json";
    private static final String MANY_MAPS = "[" + "{\"\":0},".repeat(600_000) + "0]";
    private static final String API =
            """
            {"id": "%2$s", "realm_uri": "%1$s", "defaults": {"security": {"type": "%2$s"}},
              "versions": {"1": {"base_path": "/%2$s", "paths": {"/x": {"get": {
                "action": {"type": "static", "body": "ok"},
                "response": {"on_result": {"body": "%3$s"}}}, "post": {
                "accepts": ["application/json", "application/x-www-form-urlencoded"],
                "action": {"type": "static", "body": "ok"},
                "response": {"on_result": {"body": "{{request.body_length}}"}}}}}}}}
            """;

    @RegisterExtension
    private static final RouterProcess router =
            new RouterProcess("-Xmx96m").withEnv("PATCHBAY_ADMIN_PASSWORD", AdminClient.PASSWORD);

    private static HttpClient http;

    private final List<Socket> sockets = new ArrayList<>();

    @BeforeAll
    static void start() throws Exception {
        http = HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
        AdminClient admin = AdminClient.of(router);
        RouterProcess.eventually().until(() -> admin.send("GET", "/api_specs").statusCode() == 200);
        String response = "x".repeat(60_000);
        for (String api :
                List.of(
                        API.formatted("realm1", "none", response),
                        API.formatted("com.leapsight.bondy", "basic", response))) {
            admin.sendOk("POST", "/services/load_api_spec", Json.read(api.getBytes(ISO_8859_1)));
        }
    }

    @AfterAll
    static void stop() {
        http.close();
    }

    @AfterEach
    void releasesTheMemory() throws IOException {
        for (Socket socket : sockets) {
            socket.close();
        }
        RouterProcess.eventually()
                .until(() -> router.metric("patchbay_unauthenticated_bytes") < 300_000);
    }

    static Stream<Arguments> floods() {
        String partialFrame = int32(131_000) + " ".repeat(130_000);
        String upgrade =
                "GET /ws HTTP/1.1\r\nhost: h\r\nupgrade: websocket\r\nconnection: upgrade\r\nsec-websocket-version: 13\r\nsec-websocket-protocol: wamp.2.json\r\nsec-websocket-key: AAAAAAAAAAAAAAAAAAAAAA==\r\n\r\n";
        String fragment = "\376\377\0\0\0\0\0" + " ".repeat(0xff00);
        String session =
                frame("[1,\"realm1\",{\"roles\":{\"caller\":{}}}]")
                        + frame("[6,{},\"wamp.close.normal\"]");
        String post = " HTTP/1.1\r\nhost: h\r\ncontent-length: 1000000\r\n\r\n";
        return Stream.of(
                Arguments.of("partial frames", RAW, 300, RAW_HANDSHAKE + partialFrame),
                Arguments.of("after GOODBYE", RAW, 300, RAW_HANDSHAKE + session + partialFrame),
                Arguments.of("decoded HELLO", RAW, 150, RAW_HANDSHAKE + frame(largeHello())),
                Arguments.of("fragments", HTTP, 300, upgrade + "\1" + fragment + "\0" + fragment),
                Arguments.of("decoded query", HTTP, 200, "POST /none/x?" + form(1500) + post),
                Arguments.of(
                        "admin bodies",
                        "http-admin",
                        100,
                        "POST /realms" + post + " ".repeat(900_000)),
                Arguments.of("HTTP/2 streams", HTTP, 100, http2Streams(false)),
                Arguments.of("unread responses", HTTP, 30, http2Streams(true)));
    }

    @ParameterizedTest(name = "{0}")
    @MethodSource("floods")
    void shedsAFloodAndStillAcceptsLogins(String name, String listener, int count, String input)
            throws Exception {
        double before = router.metric(SHED);
        int port = router.port(listener);
        try (Client established = join()) {
            for (int i = 0; i < count; i++) {
                send(port, input);
            }
            RouterProcess.eventually().until(() -> router.metric(SHED) > before);
            established.assertSelfCall();
            // New connections can be shed too until the router has read the whole flood.
            RouterProcess.eventually().untilAsserted(() -> join().close());
            RouterProcess.eventually()
                    .until(
                            () ->
                                    post("/basic/x", AdminClient.ADMIN, JSON, "{}").statusCode()
                                            == 200);
        }
    }

    @Test
    void shedsLongPollHandshakes() throws Exception {
        double before = router.metric(SHED);
        var paths = new ArrayList<String>();
        for (int i = 0; i < 100; i++) {
            paths.add(openLongPoll());
            post(paths.getLast() + "/send", "", JSON, largeHello());
        }
        assertThat(router.metric(SHED)).isGreaterThan(before);
        paths.add(openLongPoll());
        assertThat(post(paths.getLast() + "/send", "", JSON, " ".repeat(140_000)).statusCode())
                .isEqualTo(413);
        for (String path : paths) {
            post(path + "/close", "", JSON, "");
        }
    }

    @Test
    void authenticatesBeforeParsing() throws Exception {
        assertThat(post("/basic/x", "", JSON, MANY_MAPS).statusCode()).isEqualTo(401);
        assertThat(post("/basic/x", "nobody:wrong", JSON, "{").statusCode()).isEqualTo(401);
        assertThat(
                        AdminClient.of(router)
                                .send("POST", "/realms", "nobody:wrong", List.of())
                                .statusCode())
                .isEqualTo(401);
    }

    @Test
    void rejectsBeforeTheRequestIsComplete() throws Exception {
        assertThat(status("POST /basic/x HTTP/1.1\r\nhost: h\r\ncontent-length: 9000000\r\n\r\n"))
                .isEqualTo("HTTP/1.1 401");
        assertThat(status("GET / HTTP/1.1\r\n" + "a:\r\n".repeat(200))).isEqualTo("HTTP/1.1 431");
    }

    @Test
    void limitsTheDecodedBody() throws Exception {
        // Without credentials the status is 503 if the shared budget is exhausted first.
        assertThat(post("/none/x", "", JSON, MANY_MAPS).statusCode()).isIn(413, 503);
        assertThat(post("/basic/x", AdminClient.ADMIN, JSON, MANY_MAPS).statusCode())
                .isEqualTo(413);
        assertThat(
                        post("/none/x", "", "application/x-www-form-urlencoded", form(300_000))
                                .statusCode())
                .isIn(413, 503);
    }

    /** With its copy and the room to decode it, the body exceeds the unauthenticated budget. */
    @Test
    void doesNotChargeAuthenticatedBodies() throws Exception {
        assertThat(post("/basic/x", AdminClient.ADMIN, JSON, " ".repeat(6_000_000) + "0").body())
                .isEqualTo("6000001");
    }

    @Test
    void limitsTheDecodedArgumentsOfMetaProcedures() throws Exception {
        try (Client client = join()) {
            client.request(
                    48, Map.of(), "wamp.session.count", Collections.nCopies(200_000, Map.of()));
            assertThat(client.expect(8)).contains("wamp.error.payload_size_exceeded");
        }
    }

    private static Client join() throws IOException {
        return Client.overRawSocket(router.port(RAW), Format.JSON);
    }

    private static String openLongPoll() throws Exception {
        var opened = post("/wamp/longpoll/open", "", JSON, "{\"protocols\":[\"wamp.2.json\"]}");
        return "/wamp/longpoll/" + AdminClient.expectObject(200, opened).get("transport");
    }

    private static HttpResponse<String> post(String path, String user, String type, String body)
            throws Exception {
        var request =
                HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + router.port(HTTP) + path))
                        .header("content-type", type)
                        .POST(HttpRequest.BodyPublishers.ofString(body));
        if (!user.isEmpty()) {
            request.header(
                    "authorization",
                    "Basic " + Base64.getEncoder().encodeToString(user.getBytes(ISO_8859_1)));
        }
        return http.send(request.build(), HttpResponse.BodyHandlers.ofString());
    }

    private String status(String request) throws IOException {
        return new String(
                send(router.port(HTTP), request).getInputStream().readNBytes(12), ISO_8859_1);
    }

    private Socket send(int port, String input) throws IOException {
        var socket = new Socket("127.0.0.1", port);
        sockets.add(socket);
        try {
            socket.getOutputStream().write(input.getBytes(ISO_8859_1));
        } catch (SocketException shed) {
            socket.close();
        }
        return socket;
    }

    private static String largeHello() {
        return "[1,\"com.leapsight.bondy\",{\"roles\":{\"caller\":{}},\"authid\":\"admin\",\"authmethods\":[\"password\"],\"x\":["
                + "{\"\":0},".repeat(850)
                + "0]}]";
    }

    /** Returns the preface and 100 requests: complete GETs, or POSTs whose bodies never arrive. */
    private static String http2Streams(boolean get) {
        var input = new StringBuilder("PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n\0\0\0\4\0\0\0\0\0");
        String headers = (get ? "\202" : "\203") + "\206\4\7/none/x\1\1h";
        for (int stream = 1; stream < 200; stream += 2) {
            input.append(int32(headers.length() << 8 | 1))
                    .append(get ? '\5' : '\4')
                    .append(int32(stream))
                    .append(headers);
        }
        return input.toString();
    }

    private static String form(int fields) {
        return String.join("&", IntStream.range(0, fields).mapToObj(Integer::toString).toList());
    }

    private static String frame(String message) {
        return int32(message.length()) + message;
    }

    private static String int32(int value) {
        return new String(ByteBuffer.allocate(4).putInt(value).array(), ISO_8859_1);
    }
}
