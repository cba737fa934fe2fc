package io.patchbay.http.server;

import static io.patchbay.testsupport.Timeouts.await;

import static org.assertj.core.api.Assertions.assertThat;

import io.patchbay.api.http.HttpRequest;
import io.patchbay.api.http.HttpResponse;
import io.patchbay.testsupport.Timeouts;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;

class HttpProtocolTest {
    private static final String CLOSE = "host: x\r\nconnection: close\r\n\r\n";

    private ListenerFixture fixture = new ListenerFixture();

    @AfterEach
    void close() {
        fixture.close();
    }

    private void configure(Object... settings) {
        fixture.close();
        fixture = new ListenerFixture(settings);
    }

    @Test
    void sendsRouteResponse() throws IOException {
        fixture.mountEcho("/echo");

        String response = fixture.exchange("GET /echo?a=1&b=2&a=3%20x HTTP/1.1\r\n" + CLOSE);

        assertThat(response)
                .startsWith("HTTP/1.1 200 OK\r\n")
                .contains("content-type: text/plain\r\n", "content-length: ", "date: ")
                .contains("x-content-type-options: nosniff\r\n", "connection: close\r\n")
                .endsWith("\r\n\r\nGET /echo {a=[1, 3 x], b=[2]} ");
    }

    @Test
    void passesCompleteRequestToRoute() throws Exception {
        var received = new CompletableFuture<HttpRequest>();
        fixture.mount(
                "/deep/*",
                request -> {
                    received.complete(request);
                    return CompletableFuture.completedStage(HttpResponse.of(204));
                });

        String response =
                fixture.exchange(
                        "POST /deep/a%2Bb/c HTTP/1.1\r\nX-Twice: 1\r\nx-TWICE: 2\r\n"
                                + "content-length: 5\r\nhost: x\r\nconnection: close\r\n\r\nhello");

        HttpRequest request = received.get(Timeouts.WAIT_MILLIS, TimeUnit.MILLISECONDS);
        assertThat(response).startsWith("HTTP/1.1 204 ").doesNotContain("content-length");
        assertThat(request.method()).isEqualTo("POST");
        assertThat(request.path()).isEqualTo("/deep/a+b/c");
        assertThat(request.headers()).containsEntry("x-twice", List.of("1", "2"));
        assertThat(request.body()).asString().isEqualTo("hello");
        assertThat(request.connection().remote().toString()).contains("127.0.0.1");
    }

    @Test
    void handlesHeadAsGetWithoutBody() throws IOException {
        fixture.mountEcho("/echo");

        try (RawHttpClient client = fixture.connect()) {
            String head = client.send("HEAD /echo HTTP/1.1\r\nhost: x\r\n\r\n").readHead();
            String get = client.send("GET /echo HTTP/1.1\r\n" + CLOSE).readToEnd();

            assertThat(head).startsWith("HTTP/1.1 200").contains("content-length: 13\r\n");
            assertThat(get).startsWith("HTTP/1.1 200").contains("content-length: 13\r\n");
        }
    }

    @Test
    void servesSequentialRequestsOnOneConnection() throws IOException {
        fixture.mountEcho("/echo");

        try (RawHttpClient client = fixture.connect()) {
            for (int i = 0; i < 100; i++) {
                client.send(
                        "POST /echo HTTP/1.1\r\nhost: x\r\ncontent-length: 3\r\n\r\n" + (100 + i));

                assertThat(client.readResponse()).endsWith("POST /echo {} " + (100 + i));
            }
        }
    }

    @Test
    void preservesResponseOrderForPipelinedRequests() throws Exception {
        var promises = new LinkedBlockingQueue<CompletableFuture<HttpResponse>>();
        fixture.mount(
                "/later",
                request -> {
                    var promise = new CompletableFuture<HttpResponse>();
                    promises.add(promise);
                    return promise;
                });
        fixture.mountEcho("/now");

        try (RawHttpClient client = fixture.connect()) {
            client.send(
                    "GET /later HTTP/1.1\r\nhost: x\r\n\r\nGET /now?2 HTTP/1.1\r\nhost: x\r\n\r\n"
                            + "GET /now?3 HTTP/1.1\r\nhost: x\r\n\r\n");
            CompletableFuture<HttpResponse> first = take(promises);
            first.completeAsync(() -> HttpResponse.of(200, "text/plain", "first"));

            assertThat(client.readResponse()).endsWith("first");
            assertThat(client.readResponse()).endsWith("GET /now {2=[]} ");
            assertThat(client.readResponse()).endsWith("GET /now {3=[]} ");
        }
    }

    @Test
    @Tag("slow")
    void handlesManyPipelinedRequestsWithoutStackOverflow() throws IOException {
        fixture.mountEcho("/e");
        int requests = 5_000;

        try (RawHttpClient client = fixture.connect()) {
            Thread.ofVirtual()
                    .start(
                            () -> {
                                try {
                                    client.send(
                                            "GET /e HTTP/1.1\r\nhost: x\r\n\r\n".repeat(requests));
                                } catch (IOException e) {
                                    throw new java.io.UncheckedIOException(e);
                                }
                            });
            for (int i = 0; i < requests; i++) {
                assertThat(client.readResponse()).endsWith("GET /e {} ");
            }
        }
    }

    @Test
    void letsTheEventLoopPollBetweenSlowPipelinedRequests() throws IOException {
        int requests = 80;
        var order = new CopyOnWriteArrayList<String>();
        fixture.mount(
                "/s",
                request -> {
                    if (order.size() == 1) {
                        request.exchange()
                                .loop()
                                .orElseThrow()
                                .schedule(() -> order.add("timer"), Duration.ZERO);
                    }
                    order.add("request");
                    long start = System.nanoTime();
                    while (System.nanoTime() - start < 5_000_000) {
                        Thread.onSpinWait();
                    }
                    return CompletableFuture.completedFuture(
                            HttpResponse.of(200, "text/plain", "ok"));
                });

        try (RawHttpClient client = fixture.connect()) {
            client.send("GET /s HTTP/1.1\r\nhost: x\r\n\r\n".repeat(requests));
            for (int i = 0; i < requests; i++) {
                assertThat(client.readResponse()).endsWith("ok");
            }
        }

        assertThat(order.indexOf("timer")).isBetween(1, requests / 2);
    }

    @Test
    void acceptsRequestSentByteByByte() throws IOException {
        fixture.mountEcho("/echo");

        try (RawHttpClient client = fixture.connect()) {
            String request =
                    "POST /echo HTTP/1.1\r\ntransfer-encoding: chunked\r\n"
                            + "host: x\r\n\r\n3\r\nabc\r\n2\r\nde\r\n0\r\n\r\n";
            for (char c : request.toCharArray()) {
                client.send(String.valueOf(c));
            }

            assertThat(client.readResponse()).endsWith("POST /echo {} abcde");
        }
    }

    @Test
    void sends100ContinueWhenExpected() throws IOException {
        fixture.mountEcho("/echo");

        try (RawHttpClient client = fixture.connect()) {
            client.send(
                    "POST /echo HTTP/1.1\r\nhost: x\r\nexpect: 100-continue\r\n"
                            + "content-length: 2\r\n\r\n");
            assertThat(client.readHead()).startsWith("HTTP/1.1 100 Continue");
            client.send("hi");

            assertThat(client.readResponse()).endsWith("POST /echo {} hi");
        }
    }

    @ParameterizedTest
    @CsvSource({
        "GET /none HTTP/1.1, 404",
        "TRACE /echo HTTP/1.1, 405",
        "CONNECT example.com:80 HTTP/1.1, 405",
        "GET echo HTTP/1.1, 400",
        "GET * HTTP/1.1, 400",
        "GET /%zz HTTP/1.1, 400",
        "GET /a/../echo HTTP/1.1, 400",
        "GET /a/%2e%2e/echo HTTP/1.1, 400",
        "GET /a/..;x/echo HTTP/1.1, 400",
        "GET /a/%2e%2e%5cecho HTTP/1.1, 400",
        "GET /a/%2e/echo HTTP/1.1, 400",
        "GET /echo#part HTTP/1.1, 400",
        "GET /echo?a=%ff HTTP/1.1, 400",
        "GET /echo?a=\u00e9 HTTP/1.1, 400",
        "GET http://user@x/echo HTTP/1.1, 400",
        "GET http://x:99999/echo HTTP/1.1, 400",
        "GET /echo%00 HTTP/1.1, 400",
        "GET /echo%ff HTTP/1.1, 400",
        "GET /echo HTTP/2.0, 505",
        "GET /echo HTTP/9.9, 505",
        "GET /echo, 400",
        "GET /echo FTP/1.1, 400",
        "G@T /echo HTTP/1.1, 400",
    })
    void rejectsInvalidRequestLines(String line, int status) throws IOException {
        fixture.mountEcho("/echo");

        assertThat(fixture.exchange(line + "\r\n" + CLOSE)).startsWith("HTTP/1.1 " + status + " ");
    }

    @ParameterizedTest
    @ValueSource(strings = {"\u000b", "\f", "\r", "\t", "\0", "\u007f"})
    void rejectsControlCharactersInRequestLine(String control) throws IOException {
        fixture.mountEcho("/echo");

        for (String line :
                List.of("GET /echo" + control + "HTTP/1.1", "GET" + control + "/echo HTTP/1.1")) {
            assertThat(fixture.exchange(line + "\r\n" + CLOSE)).startsWith("HTTP/1.1 400 ");
        }
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "host: x\r\nhost: y\r\n",
                "x: no host\r\n",
                "host: \r\n",
                "host: x/y\r\n",
                "host: user@x\r\n",
                "host: x y\r\n",
                "host: x:port\r\n",
                "host: x, y\r\n",
                "host: x\r\na: b\r\n c: d\r\n",
                "host: x\r\n\tc: d\r\n",
                "host: x\r\ncontent-length: 3\r\ntransfer-encoding: chunked\r\n",
                "host: x\r\ncontent-length: 3\r\ncontent-length: 4\r\n",
                "host: x\r\ncontent-length: 3, 4\r\n",
                "host: x\r\ncontent-length: +3\r\n",
                "host: x\r\ncontent-length: -3\r\n",
                "host: x\r\ncontent-length: abc\r\n",
                "host: x\r\ncontent-length: 99999999999999999999\r\n",
                "host: x\r\ntransfer-encoding: gzip, chunked\r\n",
                "host: x\r\ntransfer-encoding: chunked, identity\r\n",
                "host: x\r\ntransfer-encoding: xchunked\r\n",
                "host: x\r\ntransfer-encoding: chunked\r\ntransfer-encoding: chunked\r\n",
                "host: x\r\nna me: y\r\n",
                "host: x\r\nname : y\r\n",
                "host: x\r\nname: y\rz\r\n",
                "host: x\r\nname: y\0z\r\n",
                "host: x\r\n: y\r\n",
            })
    void rejectsInvalidHeaders(String headers) throws IOException {
        fixture.mountEcho("/echo");

        String response = fixture.exchange("POST /echo HTTP/1.1\r\n" + headers + "\r\n");

        assertThat(response).startsWith("HTTP/1.1 400 ").contains("connection: close");
    }

    @Test
    void rejectsMalformedChunk() throws IOException {
        fixture.mountEcho("/echo");

        String response =
                fixture.exchange(
                        "POST /echo HTTP/1.1\r\nhost: x\r\ntransfer-encoding: chunked\r\n\r\n"
                                + "zz\r\nabc\r\n0\r\n\r\n");

        assertThat(response).startsWith("HTTP/1.1 400 ");
    }

    @Test
    void rejectsFoldedHeaderSplitAcrossReads() throws IOException {
        fixture.mountEcho("/echo");

        try (RawHttpClient client = fixture.connect()) {
            client.send("POST /echo HTTP/1.1\r\nhost: x\r\ncontent-length: 4\r\n\r\n\n  \n");
            assertThat(client.readResponse()).endsWith("POST /echo {} \n  \n");
            String folded = "GET /echo HTTP/1.1\r\nhost: x\r\na: b\r\n ";
            for (char c : folded.toCharArray()) {
                client.send(String.valueOf(c));
            }

            assertThat(client.readToEnd()).startsWith("HTTP/1.1 400 ");
        }
    }

    @Test
    void rejectsOversizedRequestLineHeadersAndBody() throws IOException {
        configure("url.limit", "200B", "header.limit", "300B", "body.limit", "10B");
        fixture.mountEcho("/echo");
        String post = "POST /echo HTTP/1.1\r\nhost: x\r\n";

        String url = fixture.exchange("GET /" + "a".repeat(300) + " HTTP/1.1\r\n" + CLOSE);
        String header =
                fixture.exchange("GET /echo HTTP/1.1\r\na: " + "a".repeat(400) + "\r\n" + CLOSE);
        String body = fixture.exchange(post + "content-length: 11\r\n\r\nhello world");
        String chunks =
                fixture.exchange(
                        post
                                + "transfer-encoding: chunked\r\n\r\n"
                                + "8\r\n12345678\r\n8\r\n12345678\r\n0\r\n\r\n");

        assertThat(url).startsWith("HTTP/1.1 414 ").contains("application/problem+json");
        assertThat(header).startsWith("HTTP/1.1 431 ");
        assertThat(body).startsWith("HTTP/1.1 413 ").contains("connection: close");
        assertThat(chunks).startsWith("HTTP/1.1 413 ");
    }

    @Test
    void enforcesSharedBodyMemoryLimit() throws Exception {
        configure("body.memory.limit", "1000B");
        fixture.mountEcho("/echo");
        String post = "POST /echo HTTP/1.1\r\nhost: x\r\ncontent-length: 800\r\n\r\n";

        try (RawHttpClient first = fixture.connect();
                RawHttpClient second = fixture.connect()) {
            first.send(post + "a".repeat(799));
            await().until(() -> metric("patchbay_http_body_memory_bytes") >= 799);
            second.send(post + "b".repeat(800));

            assertThat(second.readToEnd()).startsWith("HTTP/1.1 503 ");
            assertThat(first.send("a").readResponse()).endsWith("aaa");
            await().until(() -> metric("patchbay_http_body_memory_bytes") == 0);
        }
    }

    @Test
    void keepsConnectionAfter404UnlessBodyIsLarge() throws IOException {
        fixture.mountEcho("/echo");

        try (RawHttpClient client = fixture.connect()) {
            client.send("GET /none HTTP/1.1\r\nhost: x\r\n\r\n");
            assertThat(client.readResponse()).startsWith("HTTP/1.1 404 ");
            client.send("GET /echo HTTP/1.1\r\nhost: x\r\n\r\n");
            assertThat(client.readResponse()).startsWith("HTTP/1.1 200 ");
            client.send("POST /none HTTP/1.1\r\nhost: x\r\ncontent-length: 100000\r\n\r\n");
            assertThat(client.readToEnd()).startsWith("HTTP/1.1 404 ").contains("close");
        }
    }

    @Test
    void acceptsHttp10AndAbsoluteForm() throws IOException {
        fixture.mountEcho("/echo");

        assertThat(fixture.exchange("GET /echo HTTP/1.0\r\n\r\n")).contains("GET /echo {} ");
        assertThat(fixture.exchange("GET http://other/echo HTTP/1.1\r\n" + CLOSE))
                .contains("GET /echo {} ");
    }

    @Test
    void timesOutSlowRequests() throws IOException {
        configure("request.timeout", "100ms");
        fixture.mountEcho("/echo");

        try (RawHttpClient silent = fixture.connect();
                RawHttpClient inHead = fixture.connect();
                RawHttpClient inBody = fixture.connect()) {
            inHead.send("GET /echo HT");
            inBody.send("POST /echo HTTP/1.1\r\nhost: x\r\ncontent-length: 10\r\n\r\n123");

            assertThat(inHead.readToEnd()).startsWith("HTTP/1.1 408 ").contains("close");
            assertThat(inBody.readToEnd()).startsWith("HTTP/1.1 408 ");
            assertThat(silent.readToEnd()).isEmpty();
            assertThat(metric("patchbay_http_timeouts_total")).isEqualTo(2);
        }
    }

    @Test
    @Timeout(30) // without the setting, the default would have the same effect later
    void closesIdleConnections() throws IOException {
        configure("idle.timeout", "100ms");
        fixture.mountEcho("/echo");

        try (RawHttpClient client = fixture.connect()) {
            client.send("GET /echo HTTP/1.1\r\nhost: x\r\n\r\n");

            assertThat(client.readResponse()).startsWith("HTTP/1.1 200 ");
            assertThat(client.readToEnd()).isEmpty();
        }
    }

    @Test
    @Timeout(30) // without the setting, the default would have the same effect later
    void respondsWith503WhenRouteTimesOut() throws Exception {
        configure("response.timeout", "100ms");
        var promise = new CompletableFuture<HttpResponse>();
        fixture.mount("/never", request -> promise);

        String response = fixture.exchange("GET /never HTTP/1.1\r\nhost: x\r\n\r\n");
        promise.complete(HttpResponse.of(200));

        assertThat(response).startsWith("HTTP/1.1 503 ").contains("connection: close");
    }

    @Test
    void respondsWith500WithoutDetailsWhenRouteFails() throws IOException {
        fixture.mount(
                "/throws",
                request -> {
                    throw new IllegalStateException("secret");
                });
        fixture.mount(
                "/fails", r -> CompletableFuture.failedStage(new IllegalStateException("secret")));
        fixture.mount("/null", r -> CompletableFuture.completedStage(null));
        fixture.mount("/odd", r -> CompletableFuture.completedStage(HttpResponse.of(99)));
        fixture.mount(
                "/split",
                r ->
                        CompletableFuture.completedStage(
                                HttpResponse.of(200).withHeader("a", "b\r\nc: d")));

        for (String path : List.of("/throws", "/fails", "/null", "/odd", "/split")) {
            String response = fixture.exchange("GET " + path + " HTTP/1.1\r\n" + CLOSE);

            assertThat(response).as(path).startsWith("HTTP/1.1 500 ").doesNotContain("secret");
        }
    }

    @Test
    void pausesReadingWhileClientDoesNotRead() throws Exception {
        configure("response.timeout", "1m");
        var handledPaths = new LinkedBlockingQueue<String>();
        byte[] big = new byte[256 * 1024];
        fixture.mount(
                "/big",
                request -> {
                    handledPaths.add(request.path());
                    return CompletableFuture.completedStage(HttpResponse.of(200, big));
                });

        try (RawHttpClient client = fixture.connect()) {
            client.send("GET /big HTTP/1.1\r\nhost: x\r\n\r\n".repeat(200));
            await().during(300, TimeUnit.MILLISECONDS).until(() -> handledPaths.size() < 150);

            for (int i = 0; i < 200; i++) {
                client.readResponse();
            }
            assertThat(handledPaths).hasSize(200);
        }
    }

    @Test
    void respondsWith503OverConnectionLimit() throws IOException {
        configure("connections.max", 1);
        fixture.mountEcho("/echo");

        try (RawHttpClient first = fixture.connect()) {
            first.send("GET /echo HTTP/1.1\r\nhost: x\r\n\r\n");
            assertThat(first.readResponse()).startsWith("HTTP/1.1 200 ");

            assertThat(fixture.exchange("GET /echo HTTP/1.1\r\nhost: x\r\n\r\n"))
                    .startsWith("HTTP/1.1 503 ");
        }
    }

    private static <T> T take(BlockingQueue<T> queue) throws InterruptedException {
        T element = queue.poll(Timeouts.WAIT_MILLIS, TimeUnit.MILLISECONDS);
        assertThat(element).isNotNull();
        return element;
    }

    private double metric(String name) {
        return new MetricSnapshot(fixture.listener()).get(name);
    }
}
