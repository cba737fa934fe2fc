package io.patchbay.gateway.rest.action;

import static io.patchbay.testsupport.Timeouts.await;

import static org.assertj.core.api.Assertions.assertThat;

import io.patchbay.api.gateway.ActionRequest;
import io.patchbay.api.gateway.ActionResult;
import io.patchbay.api.http.HttpExchange;
import io.patchbay.api.http.HttpRequest;
import io.patchbay.api.http.HttpResponse;
import io.patchbay.api.http.TargetUri;
import io.patchbay.api.outbound.ClientRequest;
import io.patchbay.api.outbound.ConnectionSettings;
import io.patchbay.api.outbound.OutboundException;
import io.patchbay.api.outbound.OutboundException.Reason;
import io.patchbay.api.transport.ConnectionInfo;
import io.patchbay.testsupport.Timeouts;
import io.patchbay.wamp.Dict;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Flow;
import java.util.concurrent.SubmissionPublisher;
import java.util.concurrent.TimeUnit;

class ForwardActionTest {
    private static final Map<String, List<String>> HEADERS =
            Map.of(
                    "accept", List.of("text/html"),
                    "accept-encoding", List.of("gzip", "br"),
                    "if-match", List.of("\"1\""),
                    "if-none-match", List.of("\"2\""),
                    "range", List.of("bytes=0-9"));

    private final SubmissionPublisher<ByteBuffer> body = new SubmissionPublisher<>();
    private final List<ClientRequest> sent = new ArrayList<>();
    private final AbortableExchange client = new AbortableExchange();
    private TargetUri target = new TargetUri("http", "localhost", 80, "/", "");

    private final Map<String, Object> fields = new HashMap<>();
    private final Map<String, OutboundException> failures = new HashMap<>();
    private final UpstreamHealth health = new UpstreamHealth();
    private final ForwardAction forward =
            new ForwardAction(List.of(), health, (key, it) -> respond(it));
    private int status;

    private CompletableFuture<HttpResponse> respond(ClientRequest request) {
        sent.add(request);
        OutboundException failure = failures.get(request.uri().getHost());
        String location = request.uri().resolve("/next").toString();
        return failure == null
                ? CompletableFuture.completedFuture(
                        HttpResponse.streamed(status, body).withHeader("location", location))
                : CompletableFuture.failedFuture(failure);
    }

    private List<String> contactedHosts() {
        return sent.stream().map(request -> request.uri().getHost()).toList();
    }

    /** An exchange that can simulate a client disconnect. */
    private static final class AbortableExchange implements HttpExchange {
        private final List<Runnable> abortCallbacks = new ArrayList<>();
        private long reservedBytes;

        @Override
        public Flow.Publisher<ByteBuffer> body() {
            return HttpExchange.NONE.body();
        }

        @Override
        public void onAbort(Runnable task) {
            abortCallbacks.add(task);
        }

        void abort() {
            List.copyOf(abortCallbacks).forEach(Runnable::run);
        }

        @Override
        public boolean reserveMemory(long bytes) {
            reservedBytes += bytes;
            return true;
        }
    }

    /** Forwards a request to a stub upstream that has sent only its response headers. */
    private CompletableFuture<ActionResult> forward(
            int status, boolean hasResponseTemplate, long timeout) {
        this.status = status;
        var http =
                new HttpRequest(
                        "GET",
                        target,
                        "/",
                        Map.of(),
                        HEADERS,
                        new byte[0],
                        new ConnectionInfo(
                                "http", "test", new InetSocketAddress(0), false, List.of()),
                        client);
        Map<String, Object> defaults =
                Map.of(
                        "http_method", "get",
                        "host", "http://up",
                        "path", "/",
                        "query_string", "",
                        "timeout", timeout,
                        "headers",
                                Map.of(
                                        "accept", "text/html",
                                        "accept-encoding", "gzip, br",
                                        "if-match", "\"1\"",
                                        "if-none-match", "\"2\"",
                                        "range", "bytes=5-9"));
        var action = new HashMap<>(defaults);
        action.put("client", new UpstreamClients.Key("test", ConnectionSettings.DEFAULTS));
        action.putAll(fields);
        // The forward action does not use the session.
        var request =
                new ActionRequest(
                        action,
                        http,
                        null,
                        hasResponseTemplate,
                        Dict.EMPTY,
                        Optional.empty(),
                        Optional::empty);
        return forward.perform(request).toCompletableFuture();
    }

    @ParameterizedTest
    @CsvSource({
        "post, UNREACHABLE, true, 0, a b",
        "post, CONNECT_TIMEOUT, true, 0, a b",
        "post, CLOSED, false, 3, a",
        "post, TIMEOUT, false, 3, a",
        "get, CLOSED, false, 0, a b",
        "get, TIMEOUT, false, 0, a",
        "get, TIMEOUT, false, 1, a b",
        "get, CREDENTIALS, true, 1, a"
    })
    void triesNextServerOnlyIfThatIsSafe(
            String method, Reason reason, boolean isUnsent, long retries, String expected) {
        fields.put("host", List.of("http://a", "http://b"));
        fields.putAll(Map.of("http_method", method, "retries", retries, "retry_timeout", 600_000L));
        failures.put("a", new OutboundException(reason, "failed", null, isUnsent));

        forward(200, false, 600_000).join();

        assertThat(contactedHosts()).containsExactly(expected.split(" "));
    }

    @Test
    void triesEachServerOnceIfAllAreDown() {
        fields.put("host", List.of("http://a", "http://b"));
        var refused = new OutboundException(Reason.UNREACHABLE, "a:80 refused", null, true);
        failures.putAll(Map.of("a", refused, "b", refused));

        var first = (ActionResult.Failed) forward(200, false, 600_000).join();
        forward(200, false, 600_000).join();

        assertThat(first.error()).containsEntry("status_code", 502L);
        assertThat(first.error().toString()).doesNotContain("a:80");
        assertThat(contactedHosts()).containsExactly("a", "b", "a", "b");
    }

    @ParameterizedTest
    @CsvSource({"200, up", "404, up", "500, failing", "503, failing"})
    void showsServerAsFailingAfterAnyServerError(int status, String state) {
        try (health) {
            health.retain(Set.of("http://up"));
            body.close();

            forward(status, true, 3_600_000).join();

            assertThat(health.status("http://up")).containsEntry("state", state);
        }
    }

    @Test
    void chargesDownloadForItsTlsConnection() {
        forward(200, false, 3_600_000).join();
        assertThat(client.reservedBytes).isZero();

        fields.put("host", "https://up");
        forward(200, false, 3_600_000).join();
        assertThat(client.reservedBytes).isPositive();
    }

    @Test
    void preservesHostAndRewritesRedirect() {
        target = new TargetUri("https", "api.example", 8443, "/", "");
        fields.put("preserve_host", true);

        var result = (ActionResult.DirectResponse) forward(301, false, 3_600_000).join();

        assertThat(sent.getFirst().headers()).containsEntry("host", List.of("api.example:8443"));
        assertThat(result.response().headers())
                .containsEntry("location", List.of("https://api.example:8443/next"));
    }

    @Test
    void cancelsUpstreamBodyOnTimeout() throws Exception {
        ActionResult result =
                forward(200, true, 20).get(Timeouts.WAIT_MILLIS, TimeUnit.MILLISECONDS);

        assertThat(((ActionResult.Failed) result).error()).containsEntry("status_code", 504L);
        await().until(() -> !body.hasSubscribers());
    }

    @Test
    void cancelsUpstreamBodyOnClientDisconnect() throws Exception {
        CompletableFuture<ActionResult> result = forward(200, true, 3_600_000);
        await().until(body::hasSubscribers);

        client.abort();

        assertThat(result.get(Timeouts.WAIT_MILLIS, TimeUnit.MILLISECONDS))
                .isInstanceOf(ActionResult.Failed.class);
        await().until(() -> !body.hasSubscribers());
    }

    @Test
    void dropsClientRepresentationHeadersOnlyWithResponseTemplate() {
        forward(200, true, 3_600_000);
        forward(200, false, 3_600_000);

        assertThat(sent.getFirst().headers())
                .containsKeys("accept", "if-match", "range")
                .doesNotContainKeys("accept-encoding", "if-none-match");
        assertThat(sent.getLast().headers()).containsKeys("accept-encoding", "if-none-match");
    }

    @ParameterizedTest
    @CsvSource({"80, localhost", "8080, localhost:8080"})
    void forwardsThePortThatTheClientAddressed(int port, String host) {
        target = new TargetUri("http", "localhost", port, "/", "");

        forward(200, false, 3_600_000);

        assertThat(sent.getFirst().headers())
                .containsEntry("x-forwarded-host", List.of(host))
                .containsEntry("x-forwarded-port", List.of(Integer.toString(port)));
    }

    @ParameterizedTest
    @ValueSource(ints = {199, 600, 700})
    void returns502ForInvalidUpstreamStatus(int status) throws Exception {
        ActionResult result =
                forward(status, false, 3_600_000).get(Timeouts.WAIT_MILLIS, TimeUnit.MILLISECONDS);

        assertThat(((ActionResult.Failed) result).error()).containsEntry("status_code", 502L);
        await().until(() -> !body.hasSubscribers());
    }
}
