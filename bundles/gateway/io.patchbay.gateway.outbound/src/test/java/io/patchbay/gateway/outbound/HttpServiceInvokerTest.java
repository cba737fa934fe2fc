package io.patchbay.gateway.outbound;

import static io.patchbay.testsupport.Timeouts.await;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.patchbay.api.config.ConfigReader;
import io.patchbay.api.session.LocalSession.CallHandler;
import io.patchbay.api.session.WampException;
import io.patchbay.net.outbound.OutboundService;
import io.patchbay.support.memory.NodeMemory;
import io.patchbay.support.memory.RealmMemory;
import io.patchbay.support.spec.UnknownKeyPolicy;
import io.patchbay.testsupport.Timeouts;
import io.patchbay.wamp.Dict;
import io.patchbay.wamp.Payload;
import io.patchbay.wamp.Uri;
import io.patchbay.wamp.WampError;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

class HttpServiceInvokerTest {
    private static final String COMPLETE_RESPONSE = "HTTP/1.1 200 OK\r\nContent-Length: 0\r\n\r\n";
    private static final String STALLED_RESPONSE =
            "HTTP/1.1 200 OK\r\nContent-Length: 9\r\n\r\nhalf";

    private static final String CUT_OFF_RESPONSE = STALLED_RESPONSE + "!";

    private final List<HttpServiceInvoker> invokers = new ArrayList<>();
    private final BlockingQueue<String> requests = new LinkedBlockingQueue<>();
    private final BlockingQueue<Socket> closedByClient = new LinkedBlockingQueue<>();
    private volatile String response = COMPLETE_RESPONSE;
    private String method = "get";
    private ServerSocket server;

    @BeforeEach
    void startServer() throws IOException {
        server = new ServerSocket(0, 0, InetAddress.getLoopbackAddress());
        Thread.startVirtualThread(this::accept);
    }

    @AfterEach
    void stopServer() throws IOException {
        server.close();
        invokers.forEach(HttpServiceInvoker::close);
    }

    private void accept() {
        try {
            while (true) {
                Socket client = server.accept();
                Thread.startVirtualThread(() -> handleConnection(client));
            }
        } catch (IOException e) {
            // the server socket was closed
        }
    }

    /** Responds to each request until the client closes the connection. */
    private void handleConnection(Socket client) {
        try (client) {
            var in = new BufferedReader(new InputStreamReader(client.getInputStream(), ISO_8859_1));
            var head = new StringBuilder();
            for (String line = in.readLine(); line != null; line = in.readLine()) {
                head.append(line).append('\n');
                if (line.isEmpty()) {
                    Matcher length = Pattern.compile("content-length: (\\d+)").matcher(head);
                    for (int n = length.find() ? Integer.parseInt(length.group(1)) : 0;
                            n > 0;
                            n--) {
                        head.append((char) in.read());
                    }
                    requests.add(head.toString());
                    head.setLength(0);
                    client.getOutputStream().write(response.getBytes(ISO_8859_1));
                    if (response.equals(CUT_OFF_RESPONSE)) {
                        client.shutdownOutput();
                    }
                }
            }
        } catch (IOException e) {
            // a reset also counts as a close by the client
        }
        closedByClient.add(client);
    }

    private String url() {
        return "http://127.0.0.1:" + server.getLocalPort();
    }

    private CallHandler procedure(Map<String, Object> settings) {
        var spec = new HashMap<>(settings);
        spec.put("base_url", url());
        var procedure = Map.of("realm", "com.acme", "uri", "com.thing.get", "method", method);
        spec.put("procedures", Map.of("get", procedure));
        var service = ServiceDefinition.read(ConfigReader.of(spec), UnknownKeyPolicy.REJECT);
        invokers.add(new HttpServiceInvoker(OutboundService.standalone(), "things", service));
        return invokers.getLast().handler(service.spec().procedures().get("get"));
    }

    private static Payload call(CallHandler procedure, Map<String, Object> kwargs) {
        return procedure
                .onCall(Dict.EMPTY, Payload.of(List.of(), kwargs))
                .toCompletableFuture()
                .orTimeout(Timeouts.WAIT_MILLIS, TimeUnit.MILLISECONDS)
                .join();
    }

    private static WampException callExpectingFailure(
            CallHandler procedure, Map<String, Object> kwargs) {
        try {
            throw new AssertionError("expected a failure but got: " + call(procedure, kwargs));
        } catch (CompletionException e) {
            return (WampException) e.getCause();
        } catch (WampException e) {
            return e;
        }
    }

    @Test
    void rejectsMisspelledKeyButNotUnsupportedBondyKey() {
        assertThatThrownBy(() -> procedure(Map.of("auth", Map.of("aply", Map.of()))))
                .hasMessageContainingAll("/auth/aply", "apply");
        assertThat(procedure(Map.of("timeout", "1d", "pool", Map.of("idle_timeout", "5m"))))
                .isNotNull();
    }

    @ParameterizedTest
    @ValueSource(longs = {60, 99999999999999L})
    void reusesTokenOfAnyLifetime(long seconds) {
        String token = "{\"access_token\":\"abc\",\"expires_in\":" + seconds + "}";
        response = "HTTP/1.1 200 OK\r\nContent-Length: " + token.length() + "\r\n\r\n" + token;
        var fetch = Map.of("url", url() + "/token", "body_encoding", "none");
        CallHandler procedure = procedure(Map.of("auth", Map.of("fetch", fetch)));

        call(procedure, Map.of());
        call(procedure, Map.of());

        assertThat(requests).hasSize(3).last().asString().contains("Bearer abc");
    }

    @Test
    @Tag("slow")
    void showsServerErrorUntilTheNextSuccess() {
        CallHandler procedure = procedure(Map.of());
        response = "HTTP/1.1 500 Error\r\nContent-Length: 0\r\n\r\n";
        callExpectingFailure(procedure, Map.of());
        assertThat(invokers.getLast().error()).hasValue("HTTP status 500");

        response = COMPLETE_RESPONSE;
        call(procedure, Map.of());
        assertThat(invokers.getLast().error()).isEmpty();
    }

    @Test
    void reportsCloseWithinTheBody() {
        response = CUT_OFF_RESPONSE;

        WampException failure = callExpectingFailure(procedure(Map.of("retries", 0)), Map.of());

        assertThat(failure.text()).contains("closed the connection");
    }

    @Test
    @Tag("slow")
    void timesOutStalledResponse() throws InterruptedException {
        CallHandler procedure = procedure(Map.of("timeout", "3s", "pool", Map.of("size", 1)));
        response = STALLED_RESPONSE;

        assertThat(callExpectingFailure(procedure, Map.of()).error()).isEqualTo(WampError.TIMEOUT);

        assertThat(closedByClient.take()).isNotNull();
        response = COMPLETE_RESPONSE;
        assertThat(call(procedure, Map.of()).kwargs()).containsEntry("status", 200);
    }

    @Test
    void closesConnectionWhenCallIsCanceled() throws InterruptedException {
        CallHandler procedure = procedure(Map.of("pool", Map.of("size", 1)));
        response = STALLED_RESPONSE;
        CompletableFuture<Payload> canceled =
                procedure.onCall(Dict.EMPTY, Payload.EMPTY).toCompletableFuture();
        requests.take();

        canceled.cancel(false);

        assertThat(closedByClient.take()).isNotNull();
        response = COMPLETE_RESPONSE;
        assertThat(call(procedure, Map.of()).kwargs()).containsEntry("status", 200);
    }

    @Test
    void abortsOversizedResponseWithoutRetry() throws InterruptedException {
        response = "HTTP/1.1 200 OK\r\nContent-Length: 30000000\r\n\r\n" + "x".repeat(25_000_001);

        WampException failure = callExpectingFailure(procedure(Map.of()), Map.of());

        assertThat(failure.error()).isEqualTo(Uri.of("bondy.error.bad_gateway"));
        assertThat(failure.payload().args())
                .containsExactly("the response body exceeds 25000000 bytes");
        assertThat(closedByClient.take()).isNotNull();
        assertThat(requests).as("the request is not retried").hasSize(1);
    }

    @Test
    void refusesResponseThatExceedsTheRealmsMemoryAndReleasesIt() {
        long limit = NodeMemory.SHARED.limit();
        RealmMemory realm = NodeMemory.SHARED.realm(Uri.of("com.acme"));
        CallHandler procedure = procedure(Map.of());
        NodeMemory.SHARED.setLimit(8 << 20);
        try {
            for (String body :
                    List.of(
                            "\"" + "x".repeat(2_000_000) + "\"",
                            "[" + "{},".repeat(50_000) + "0]")) {
                response =
                        "HTTP/1.1 200 OK\r\nContent-Type: application/json\r\nContent-Length: "
                                + body.length()
                                + "\r\n\r\n"
                                + body;
                assertThat(callExpectingFailure(procedure, Map.of()).error())
                        .isEqualTo(WampError.UNAVAILABLE);
            }
            assertThat(requests).as("the requests are not retried").hasSize(2);

            response = COMPLETE_RESPONSE;
            assertThat(call(procedure, Map.of()).kwargs()).containsEntry("status", 200);
            await().until(() -> realm.used() == 0);
        } finally {
            NodeMemory.SHARED.setLimit(limit);
        }
    }

    @Test
    void exposesResponseHeadersButNotTheRoutersCookies() {
        response =
                "HTTP/1.1 201 Created\r\nLocation: /7\r\nLink: <a>\r\nLink: <b>\r\nSet-Cookie: s=1\r\n"
                        + "Keep-Alive: 5\r\nContent-Type: image/png\r\nContent-Length: 2\r\n\r\n\u0089P";

        var anonymous = call(procedure(Map.of()), Map.of()).kwargs();
        var withKey = call(procedure(Map.of("headers", Map.of("x-key", "k"))), Map.of()).kwargs();

        assertThat(anonymous.get("body")).isEqualTo(new byte[] {(byte) 0x89, 'P'});
        assertThat(anonymous.get("headers")).asString().contains("set-cookie=[s=1]");
        assertThat(withKey.get("headers"))
                .isEqualTo(
                        Map.of(
                                "location", "/7",
                                "link", "<a>, <b>",
                                "content-type", "image/png",
                                "content-length", "2"));
    }

    @Test
    void encodesBodyForTheCallersContentType() throws InterruptedException {
        method = "post";
        CallHandler procedure = procedure(Map.of());
        BiConsumer<String, Map<String, Object>> post =
                (type, fields) -> {
                    var kwargs = new HashMap<>(fields);
                    kwargs.put("_headers", Map.of("Content-Type", type));
                    call(procedure, kwargs);
                };

        post.accept("application/merge-patch+json", Map.of("a", 1));
        post.accept("application/x-www-form-urlencoded", Map.of("a", "&"));
        post.accept("text/plain; charset=iso-8859-1", Map.of("_body", "\u00fc"));
        call(procedure, Map.of("_body", new byte[] {-1, 0}, "a", 1));

        assertThat(requests.take()).contains("merge-patch+json").endsWith("\n{\"a\":1}");
        assertThat(requests.take()).endsWith("\na=%26");
        assertThat(requests.take()).endsWith("\n\u00fc");
        assertThat(requests.take()).contains("/?a=1 ", "octet-stream").endsWith("\n\u00ff\0");
    }

    @Test
    void callerCannotReplaceCredential() throws InterruptedException {
        var inHeader = Map.of("apply", Map.of("name", "x-key", "format", "k"));
        var inQuery = Map.of("apply", Map.of("placement", "query_param", "name", "key"));
        var fixed = Map.of("x-tenant", "t");

        call(
                procedure(Map.of("auth", inHeader, "headers", fixed)),
                Map.of("_headers", Map.of("X_Key", "forged", "X_Tenant", "forged")));
        WampException failure =
                callExpectingFailure(procedure(Map.of("auth", inQuery)), Map.of("key", "forged"));

        assertThat(requests.take()).contains("x-key: k", "x-tenant: t").doesNotContain("forged");
        assertThat(failure.error()).isEqualTo(WampError.INVALID_ARGUMENT);
    }

    @Test
    void hidesCredentialThatResponseHeadersRepeat() {
        var inQuery = Map.of("apply", Map.of("placement", "query_param", "name", "key"));
        response = "HTTP/1.1 204 OK\r\nLink: </?key=k&p=2>; rel=next, </?p=9&key=k>\r\n\r\n";

        Payload result = call(procedure(Map.of("auth", inQuery)), Map.of());

        assertThat(result.kwargs().get("headers"))
                .isEqualTo(Map.of("link", "</?key=***&p=2>; rel=next, </?p=9&key=***>"));
    }

    @Test
    void rejectsSecretReferenceInUrl() {
        assertThatThrownBy(() -> procedure(Map.of("prefix", "/?code=$[secret:a]")))
                .hasMessageContaining("no secret reference");
    }

    @Test
    void omitsNullParametersAndHeaders() throws InterruptedException {
        var kwargs = new HashMap<String, Object>();
        kwargs.put("none", null);
        kwargs.put("some", Arrays.asList("a", null, "b"));
        kwargs.put("_headers", Collections.singletonMap("x-none", null));

        call(procedure(Map.of()), kwargs);

        assertThat(requests.take()).startsWith("GET /?some=a&some=b HTTP").doesNotContain("x-none");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "Connection",
                "Content-Length",
                "Host",
                "Keep-Alive",
                "Proxy-Authorization",
                "Proxy-Connection",
                "TE",
                "Trailer",
                "Transfer-Encoding",
                "Upgrade"
            })
    void rejectsRestrictedHeaders(String header) {
        Map<String, Object> kwargs = Map.of("_headers", Map.of(header, "chunked"));

        assertThat(callExpectingFailure(procedure(Map.of()), kwargs).error())
                .isEqualTo(WampError.INVALID_ARGUMENT);
        assertThat(requests).isEmpty();
    }

    @Test
    @Tag("slow")
    void refusesFieldsWhoseNameIsRepeatedTooOften() {
        CallHandler procedure = procedure(Map.of());
        Map<String, Object> fields = Map.of("n".repeat(1 << 20), Collections.nCopies(10_000, 1L));

        assertThat(callExpectingFailure(procedure, fields).text()).contains("memory");
        assertThat(callExpectingFailure(procedure, Map.of("_headers", fields)).text())
                .contains("memory");
        assertThat(requests).isEmpty();
    }
}
