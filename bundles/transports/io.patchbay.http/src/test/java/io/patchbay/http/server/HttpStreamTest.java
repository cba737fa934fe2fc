package io.patchbay.http.server;

import static io.patchbay.testsupport.Timeouts.await;

import static org.assertj.core.api.Assertions.assertThat;

import io.patchbay.api.http.BodyWriter;
import io.patchbay.api.http.HttpRequest;
import io.patchbay.api.http.HttpResponse;
import io.patchbay.api.http.RequestHandling;
import io.patchbay.testsupport.Timeouts;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Flow;
import java.util.concurrent.SubmissionPublisher;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;

/** Tests streamed request and response bodies. */
class HttpStreamTest {
    private static final String GET = "GET /s HTTP/1.1\r\nhost: x\r\n\r\n";
    private static final int LARGE_BODY_BYTES = 8 * 1024 * 1024;
    private static final int CHUNK_BYTES = 64 * 1024;

    private final ListenerFixture fixture = new ListenerFixture();

    @AfterEach
    void close() {
        fixture.close();
    }

    private static CompletionStage<HttpResponse> completed(HttpResponse response) {
        return CompletableFuture.completedStage(response);
    }

    private static byte[] bytes(String text) {
        return text.getBytes(StandardCharsets.UTF_8);
    }

    @Test
    void sendsChunksAsTheyAreWritten() throws IOException {
        var body = new BodyWriter(100);
        fixture.mount("/s", request -> completed(HttpResponse.streamed(200, body)));
        fixture.mountEcho("/echo");

        try (RawHttpClient client = fixture.connect()) {
            assertThat(client.send(GET).readHead())
                    .startsWith("HTTP/1.1 200 ")
                    .contains("transfer-encoding: chunked");
            body.write(bytes("one"));
            assertThat(client.read(8)).asString().isEqualTo("3\r\none\r\n");
            body.write(bytes("three"));
            assertThat(client.read(10)).asString().isEqualTo("5\r\nthree\r\n");
            body.end();
            assertThat(client.read(5)).asString().isEqualTo("0\r\n\r\n");

            client.send("GET /echo HTTP/1.1\r\nhost: x\r\n\r\n");
            assertThat(client.readResponse()).endsWith("GET /echo {} ");
        }
    }

    @Test
    @Tag("slow")
    void appliesBackPressureWhenClientDoesNotRead() throws IOException {
        var body = new BodyWriter(CHUNK_BYTES);
        fixture.mount("/s", request -> completed(HttpResponse.streamed(200, body)));
        var chunks = new AtomicInteger();

        try (RawHttpClient client = fixture.connect()) {
            client.send("GET /s HTTP/1.0\r\n\r\n").readHead();
            // Once the socket buffers are full, the writer rejects further chunks.
            await().during(1, TimeUnit.SECONDS).until(() -> !tryWrite(body, chunks));
            body.end();

            assertThat(client.readToEnd()).hasSize(chunks.get() * CHUNK_BYTES);
        }
    }

    @Test
    void progressWithinALargeResponseIsReported() throws Exception {
        int length = 48 << 20;
        var received = new CompletableFuture<HttpRequest>();
        fixture.mount(
                "/s",
                request -> {
                    received.complete(request);
                    return completed(
                            HttpResponse.of(200, "application/octet-stream", new byte[length]));
                });

        try (RawHttpClient client = fixture.connect()) {
            client.send("GET /s HTTP/1.0\r\n\r\n").readHead();
            var exchange = received.get().exchange();
            client.read(100_000);
            await().until(() -> exchange.writtenBytes() > 0);
            assertThat(exchange.writtenBytes()).isLessThan(length);
            client.read(length - 100_000);
            await().until(() -> exchange.writtenBytes() == length);
        }
    }

    private static boolean tryWrite(BodyWriter body, AtomicInteger chunks) {
        boolean isWritten = body.write(new byte[CHUNK_BYTES]);
        if (isWritten) {
            chunks.incrementAndGet();
        }
        return isWritten;
    }

    @Test
    void runsAbortCallbackOnDisconnect() throws Exception {
        var received = new CompletableFuture<HttpRequest>();
        var aborted = new CompletableFuture<Void>();
        fixture.mount(
                "/s",
                request -> {
                    request.exchange().onAbort(() -> aborted.complete(null));
                    received.complete(request);
                    return new CompletableFuture<>();
                });

        try (RawHttpClient client = fixture.connect()) {
            client.send(GET);
            received.get(Timeouts.WAIT_MILLIS, TimeUnit.MILLISECONDS);
            assertThat(aborted).isNotDone();
        }

        aborted.get(Timeouts.WAIT_MILLIS, TimeUnit.MILLISECONDS);
        var lateCallback = new CompletableFuture<Void>();
        received.get().exchange().onAbort(() -> lateCallback.complete(null));
        lateCallback.get(Timeouts.WAIT_MILLIS, TimeUnit.MILLISECONDS);
    }

    @Test
    void cancelsResponseStreamOnDisconnect() throws Exception {
        var body = new BodyWriter(100);
        var aborted = new CompletableFuture<Void>();
        fixture.mount(
                "/s",
                request -> {
                    request.exchange().onAbort(() -> aborted.complete(null));
                    return completed(HttpResponse.streamed(200, body));
                });

        try (RawHttpClient client = fixture.connect()) {
            client.send(GET).readHead();
        }

        aborted.get(Timeouts.WAIT_MILLIS, TimeUnit.MILLISECONDS);
        await().until(() -> !body.write(bytes("x")));
    }

    @Test
    void skipsAbortCallbackAfterCompleteResponse() throws IOException {
        var aborted = new CompletableFuture<Void>();
        var received = new CompletableFuture<HttpRequest>();
        fixture.mount(
                "/s",
                request -> {
                    request.exchange().onAbort(() -> aborted.complete(null));
                    received.complete(request);
                    return completed(HttpResponse.of(204));
                });

        assertThat(fixture.exchange("GET /s HTTP/1.0\r\n\r\n")).startsWith("HTTP/1.1 204 ");

        received.join().exchange().onAbort(() -> aborted.complete(null));
        await().until(
                        () ->
                                new MetricSnapshot(fixture.listener())
                                                .get("patchbay_http_connections")
                                        == 0);
        assertThat(aborted).isNotDone();
    }

    /** As in a proxy, neither body is aggregated or subject to the listener's body limits. */
    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void streamsRequestBodyAsItArrives(boolean withLength) throws Exception {
        fixture.mountWithHandling(
                "/s",
                head ->
                        RequestHandling.streamed(
                                        r ->
                                                completed(
                                                        HttpResponse.streamed(
                                                                200, r.exchange().body())))
                                .withBodyLimit(LARGE_BODY_BYTES));
        byte[] bytes = new byte[LARGE_BODY_BYTES];
        new Random(1).nextBytes(bytes);
        String sent = new String(bytes, StandardCharsets.ISO_8859_1);
        String body =
                withLength
                        ? "content-length: " + LARGE_BODY_BYTES + "\r\n\r\n" + sent
                        : "transfer-encoding: chunked\r\n\r\n"
                                + Integer.toHexString(LARGE_BODY_BYTES)
                                + "\r\n"
                                + sent
                                + "\r\n0\r\n\r\n";

        try (RawHttpClient client = fixture.connect()) {
            var sending =
                    CompletableFuture.runAsync(
                            () -> {
                                try {
                                    client.send("POST /s HTTP/1.1\r\nhost: x\r\n" + body);
                                } catch (IOException e) {
                                    throw new UncheckedIOException(e);
                                }
                            });
            assertThat(client.readHead()).startsWith("HTTP/1.1 200 ");

            assertThat(client.readChunks()).isEqualTo(bytes);
            sending.get(Timeouts.WAIT_MILLIS, TimeUnit.MILLISECONDS);
            assertThat(
                            new MetricSnapshot(fixture.listener())
                                    .get("patchbay_http_body_memory_bytes"))
                    .isZero();
        }
    }

    @Test
    void allowsRouteToRejectWithoutReadingBody() throws IOException {
        fixture.mountWithHandling(
                "/s", head -> RequestHandling.streamed(request -> completed(HttpResponse.of(401))));
        String post = "POST /s HTTP/1.1\r\nhost: x\r\ncontent-length: ";

        try (RawHttpClient client = fixture.connect()) {
            assertThat(client.send(post + "5\r\n\r\n").readHead()).startsWith("HTTP/1.1 401 ");
            assertThat(client.send("hello" + post + "0\r\n\r\n").readHead())
                    .startsWith("HTTP/1.1 401 ");
            assertThat(client.send(post + "1000000\r\n\r\n").readToEnd())
                    .startsWith("HTTP/1.1 401 ")
                    .contains("connection: close");
        }
    }

    /** A proxy route would otherwise report the malformed request as an upstream failure. */
    @Test
    void rejectsMalformedBodyRegardlessOfRouteResponse() throws Exception {
        fixture.mountWithHandling(
                "/s",
                head ->
                        RequestHandling.streamed(
                                request -> {
                                    var response = new CompletableFuture<HttpResponse>();
                                    request.exchange()
                                            .body()
                                            .subscribe(new EchoSubscriber(response));
                                    return response.exceptionally(failure -> HttpResponse.of(502));
                                }));

        try (RawHttpClient client = fixture.connect()) {
            client.send("POST /s HTTP/1.1\r\nhost: x\r\ntransfer-encoding: chunked\r\n\r\n");
            client.send("2\r\nab\r\n").send("xyz\r\n");

            assertThat(client.readToEnd()).startsWith("HTTP/1.1 400 ");
        }
    }

    @Test
    void sends100ContinueWhenBodyIsRequested() throws Exception {
        var received = new CompletableFuture<HttpRequest>();
        var response = new CompletableFuture<HttpResponse>();
        fixture.mountWithHandling(
                "/s",
                head ->
                        RequestHandling.streamed(
                                request -> {
                                    received.complete(request);
                                    return response;
                                }));

        try (RawHttpClient client = fixture.connect()) {
            client.send(
                    "POST /s HTTP/1.1\r\nhost: x\r\nexpect: 100-continue\r\n"
                            + "content-length: 2\r\n\r\n");
            var subscriber = new EchoSubscriber(response);
            received.get(Timeouts.WAIT_MILLIS, TimeUnit.MILLISECONDS)
                    .exchange()
                    .body()
                    .subscribe(subscriber);

            assertThat(client.readHead()).startsWith("HTTP/1.1 100 ");
            assertThat(client.send("hi").readResponse()).endsWith("hi");
        }
    }

    /** A subscriber that responds with the body it received. */
    private static final class EchoSubscriber implements Flow.Subscriber<ByteBuffer> {
        private final StringBuilder text = new StringBuilder();
        private final CompletableFuture<HttpResponse> response;

        EchoSubscriber(CompletableFuture<HttpResponse> response) {
            this.response = response;
        }

        @Override
        public void onSubscribe(Flow.Subscription subscription) {
            subscription.request(Long.MAX_VALUE);
        }

        @Override
        public void onNext(ByteBuffer chunk) {
            text.append(StandardCharsets.UTF_8.decode(chunk));
        }

        @Override
        public void onError(Throwable cause) {
            response.completeExceptionally(cause);
        }

        @Override
        public void onComplete() {
            response.complete(HttpResponse.of(200, "text/plain", text.toString()));
        }
    }

    @Test
    void appliesRouteSpecificBodyLimits() throws IOException {
        fixture.mountWithHandling(
                "/whole",
                head ->
                        RequestHandling.aggregated(r -> completed(HttpResponse.of(200, r.body())))
                                .withBodyLimit(3_000_000));
        fixture.mountWithHandling(
                "/small",
                head ->
                        RequestHandling.streamed(
                                        r ->
                                                completed(
                                                        HttpResponse.streamed(
                                                                200, r.exchange().body())))
                                .withBodyLimit(2));
        String post = " HTTP/1.1\r\nhost: x\r\nconnection: close\r\n";

        String aggregated =
                fixture.exchange(
                        "POST /whole"
                                + post
                                + "content-length: 2000000\r\n\r\n"
                                + "a".repeat(2_000_000));
        String withLength = fixture.exchange("POST /small" + post + "content-length: 3\r\n\r\nabc");
        String chunked =
                fixture.exchange(
                        "POST /small"
                                + post
                                + "transfer-encoding: chunked\r\n\r\n3\r\nabc\r\n0\r\n\r\n");

        assertThat(aggregated)
                .startsWith("HTTP/1.1 200 ")
                .endsWith("aaa")
                .hasSizeGreaterThan(2_000_000);
        assertThat(withLength).startsWith("HTTP/1.1 413 ");
        assertThat(chunked).doesNotContain("abc").doesNotContain("0\r\n\r\n");
    }

    @Test
    void omitsFinalChunkWhenStreamFails() throws IOException {
        fixture.mount(
                "/s",
                request -> {
                    var body = new BodyWriter(100);
                    body.write(bytes("half"));
                    body.fail(new IOException("secret"));
                    return completed(HttpResponse.streamed(200, body));
                });

        String response = fixture.exchange(GET);

        assertThat(response).endsWith("4\r\nhalf\r\n").doesNotContain("secret");
        assertOnlyResponseWasAborted();
    }

    @Test
    void countsResponseThatTheClientAbandons() throws IOException {
        fixture.mount("/s", request -> completed(HttpResponse.streamed(200, new BodyWriter(1))));

        try (RawHttpClient client = fixture.connect()) {
            client.send(GET).readHead();
        }

        await().untilAsserted(this::assertOnlyResponseWasAborted);
    }

    private void assertOnlyResponseWasAborted() {
        var metrics = new MetricSnapshot(fixture.listener());
        assertThat(metrics.get("patchbay_http_responses_aborted_total")).isEqualTo(1);
        assertThat(metrics.get("patchbay_http_responses_total")).isZero();
    }

    /** Each client has a connection of its own, as browsers do, and does not read its download. */
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    @Tag("slow")
    void refusesDownloadsBeforeTheirConnectionsFillTheBudget(boolean isHttp2) throws IOException {

        var clients = new ArrayList<RawHttpClient>();
        try (var small = ListenerFixture.withBudget("1MiB")) {
            small.mount(
                    "/s",
                    request -> completed(HttpResponse.streamed(200, new SubmissionPublisher<>())));
            do {
                clients.add(small.connect());
            } while (startDownload(clients.getLast(), isHttp2) && clients.size() < 100);

            // The downloads have yet to fill their output buffers.
            long outputBytes = 12 * 1024L * (clients.size() - 1);
            assertThat(clients).hasSizeBetween(10, 99);
            assertThat(small.loops().unauthenticatedBudget().used() + outputBytes)
                    .isLessThan(1 << 20);
            assertThat(
                            new MetricSnapshot(small.listener())
                                    .get("patchbay_http_responses_aborted_total"))
                    .isZero();
            try (RawHttpClient client = small.connect()) {
                assertThat(client.send(GET.replace("GET", "POST")).readHead())
                        .as("a request that has had its effect")
                        .startsWith("HTTP/1.1 200 ");
            }
        } finally {
            for (RawHttpClient client : clients) {
                client.close();
            }
        }
    }

    private static boolean startDownload(RawHttpClient client, boolean isHttp2) throws IOException {
        if (!isHttp2) {
            return client.send(GET).readHead().startsWith("HTTP/1.1 200 ");
        }
        String settings = "\0\0\0\4\0\0\0\0\0";
        String headers = "\0\0\11\1\5\0\0\0\1" + "\202\206\4\2/s\1\1x";
        client.send("PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n" + settings + headers);
        while (true) {
            int lengthAndType = ByteBuffer.wrap(client.read(9)).getInt();
            byte[] payload = client.read(lengthAndType >> 8);
            if ((byte) lengthAndType == 1) {
                return payload[0] == (byte) 0x88; // status 200 in the static table of RFC 7541
            }
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {3, 5})
    void abortsResponseOnContentLengthMismatch(int declaredLength) throws IOException {
        fixture.mount(
                "/s",
                request -> {
                    var body = new BodyWriter(100);
                    body.write(bytes("four"));
                    body.end();
                    return completed(
                            HttpResponse.streamed(200, body)
                                    .withHeader("content-length", String.valueOf(declaredLength)));
                });

        String response = fixture.exchange(GET);

        assertThat(response)
                .contains("content-length: " + declaredLength + "\r\n")
                .doesNotContain("chunked");
        assertThat(response.substring(response.indexOf("\r\n\r\n") + 4))
                .hasSizeLessThan(declaredLength);
    }

    @Test
    void cancelsResponseStreamForHeadRequest() throws IOException {
        var body = new BodyWriter(100);
        fixture.mount(
                "/s",
                r ->
                        completed(
                                HttpResponse.streamed(200, body)
                                        .withHeader("content-length", "1000")));

        try (RawHttpClient client = fixture.connect()) {
            String head = client.send("HEAD /s HTTP/1.1\r\nhost: x\r\n\r\n").readHead();
            String next = client.send("HEAD /none HTTP/1.1\r\nhost: x\r\n\r\n").readHead();

            assertThat(head).startsWith("HTTP/1.1 200 ").contains("content-length: 1000\r\n");
            assertThat(next).startsWith("HTTP/1.1 404 ");
            assertThat(body.write(bytes("x"))).isFalse();
        }
    }
}
