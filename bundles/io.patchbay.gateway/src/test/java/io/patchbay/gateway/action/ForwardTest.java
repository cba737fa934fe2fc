package io.patchbay.gateway.action;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.patchbay.api.gateway.ActionRequest;
import io.patchbay.api.gateway.Outcome;
import io.patchbay.api.http.HttpExchange;
import io.patchbay.api.http.HttpRequest;
import io.patchbay.api.http.HttpResponse;
import io.patchbay.api.http.TargetUri;
import io.patchbay.api.transport.ConnectionInfo;
import io.patchbay.http.ClientRequest;
import io.patchbay.wamp.Dict;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Flow;
import java.util.concurrent.SubmissionPublisher;
import java.util.concurrent.TimeUnit;

class ForwardTest {
    private static final Map<String, List<String>> HEADERS =
            Map.of(
                    "accept", List.of("text/html"),
                    "accept-encoding", List.of("gzip", "br"),
                    "if-match", List.of("\"1\""),
                    "if-none-match", List.of("\"2\""),
                    "range", List.of("bytes=0-9"));

    private final SubmissionPublisher<ByteBuffer> body = new SubmissionPublisher<>();
    private final List<ClientRequest> sent = new ArrayList<>();
    private final Client client = new Client();

    /** One that may leave. */
    private static final class Client implements HttpExchange {
        private final List<Runnable> tasks = new ArrayList<>();

        @Override
        public Flow.Publisher<ByteBuffer> body() {
            return HttpExchange.NONE.body();
        }

        @Override
        public void onGone(Runnable task) {
            tasks.add(task);
        }

        void leave() {
            List.copyOf(tasks).forEach(Runnable::run);
        }
    }

    /** To a server that has sent the head of its answer. */
    private CompletableFuture<Outcome> forward(int status, boolean isShaped, long timeout) {
        var forward =
                new Forward(
                        List.of(),
                        request -> {
                            sent.add(request);
                            return CompletableFuture.completedFuture(
                                    HttpResponse.streamed(status, body));
                        });
        var http =
                new HttpRequest(
                        "GET",
                        new TargetUri("http", "localhost", 80, "/", ""),
                        "/",
                        Map.of(),
                        HEADERS,
                        new byte[0],
                        new ConnectionInfo(
                                "http", "test", new InetSocketAddress(0), false, List.of()),
                        client);
        Map<String, Object> action =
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
        // whoever asks does not matter to the other server: there is no session
        var request =
                new ActionRequest(
                        action,
                        http,
                        null,
                        isShaped,
                        Dict.EMPTY,
                        Optional.empty(),
                        Optional::empty);
        return forward.perform(request).toCompletableFuture();
    }

    @Test
    void aBodyThatDoesNotComeInTimeIsGivenUp() throws Exception {
        Outcome outcome = forward(200, true, 20).get(30, TimeUnit.SECONDS);

        assertThat(((Outcome.Failed) outcome).error()).containsEntry("status_code", 504L);
        await().until(() -> !body.hasSubscribers());
    }

    @Test
    void aBodyThatNobodyWaitsForIsGivenUp() throws Exception {
        CompletableFuture<Outcome> outcome = forward(200, true, 60_000);
        await().until(body::hasSubscribers);

        client.leave();

        assertThat(outcome.get(30, TimeUnit.SECONDS)).isInstanceOf(Outcome.Failed.class);
        await().until(() -> !body.hasSubscribers());
    }

    @Test
    void howTheClientWantsAnAnswerIsNoMatterOfOneThatIsRead() {
        forward(200, true, 60_000);
        forward(200, false, 60_000);

        assertThat(sent.getFirst().headers())
                .containsKeys("accept", "if-match", "range")
                .doesNotContainKeys("accept-encoding", "if-none-match");
        assertThat(sent.getLast().headers()).containsKeys("accept-encoding", "if-none-match");
    }

    @ParameterizedTest
    @ValueSource(ints = {199, 600, 700})
    void aStatusThatHttpDoesNotHaveIsAFaultOfTheServer(int status) throws Exception {
        Outcome outcome = forward(status, false, 60_000).get(30, TimeUnit.SECONDS);

        assertThat(((Outcome.Failed) outcome).error()).containsEntry("status_code", 502L);
        await().until(() -> !body.hasSubscribers());
    }
}
