package io.patchbay.http;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.patchbay.api.http.BodyWriter;
import io.patchbay.api.http.HttpIntake;
import io.patchbay.api.http.HttpRequest;
import io.patchbay.api.http.HttpResponse;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Flow;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;

/** Bodies that come and go piece by piece. */
@Timeout(90)
class HttpStreamTest {
    private static final String GET = "GET /s HTTP/1.1\r\nhost: x\r\n\r\n";
    private static final int BIG = 8 * 1024 * 1024;
    private static final int PIECE = 64 * 1024;

    private final ListenerKit kit = new ListenerKit();

    @AfterEach
    void close() {
        kit.close();
    }

    private static CompletionStage<HttpResponse> done(HttpResponse response) {
        return CompletableFuture.completedStage(response);
    }

    private static byte[] bytes(String text) {
        return text.getBytes(StandardCharsets.UTF_8);
    }

    @Test
    void piecesArriveAsTheyAreWritten() throws IOException {
        var body = new BodyWriter(100);
        kit.mount("/s", request -> done(HttpResponse.streamed(200, body)));
        kit.mountEcho("/echo");

        try (RawHttp client = kit.connect()) {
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
    void aClientThatDoesNotReadStopsTheWriter() throws IOException {
        var body = new BodyWriter(PIECE);
        kit.mount("/s", request -> done(HttpResponse.streamed(200, body)));
        var pieces = new AtomicInteger();

        try (RawHttp client = kit.connect()) {
            client.send("GET /s HTTP/1.0\r\n\r\n").readHead();
            // What the operating system takes has an end, and then the writer has no room.
            await().during(1, TimeUnit.SECONDS)
                    .atMost(60, TimeUnit.SECONDS)
                    .until(() -> !writes(body, pieces));
            body.end();

            assertThat(client.readToEnd()).hasSize(pieces.get() * PIECE);
        }
    }

    @Test
    void progressWithinALargeResponseIsReported() throws Exception {
        int length = 48 << 20;
        var asked = new CompletableFuture<HttpRequest>();
        kit.mount(
                "/s",
                request -> {
                    asked.complete(request);
                    return done(HttpResponse.of(200, "application/octet-stream", new byte[length]));
                });

        try (RawHttp client = kit.connect()) {
            client.send("GET /s HTTP/1.0\r\n\r\n").readHead();
            var exchange = asked.get().exchange();
            client.read(100_000);
            await().until(() -> exchange.writtenBytes() > 0);
            assertThat(exchange.writtenBytes()).isLessThan(length);
            client.read(length - 100_000);
            await().until(() -> exchange.writtenBytes() == length);
        }
    }

    private static boolean writes(BodyWriter body, AtomicInteger pieces) {
        boolean isWritten = body.write(new byte[PIECE]);
        if (isWritten) {
            pieces.incrementAndGet();
        }
        return isWritten;
    }

    @Test
    void aClientThatLeavesIsNoticed() throws Exception {
        var answering = new CompletableFuture<HttpRequest>();
        var left = new CompletableFuture<Void>();
        kit.mount(
                "/s",
                request -> {
                    request.exchange().onGone(() -> left.complete(null));
                    answering.complete(request);
                    return new CompletableFuture<>();
                });

        try (RawHttp client = kit.connect()) {
            client.send(GET);
            answering.get(30, TimeUnit.SECONDS);
            assertThat(left).isNotDone();
        }

        left.get(30, TimeUnit.SECONDS);
        var late = new CompletableFuture<Void>();
        answering.get().exchange().onGone(() -> late.complete(null));
        late.get(30, TimeUnit.SECONDS);
    }

    @Test
    void aClientThatLeavesEndsTheStream() throws Exception {
        var body = new BodyWriter(100);
        var left = new CompletableFuture<Void>();
        kit.mount(
                "/s",
                request -> {
                    request.exchange().onGone(() -> left.complete(null));
                    return done(HttpResponse.streamed(200, body));
                });

        try (RawHttp client = kit.connect()) {
            client.send(GET).readHead();
        }

        left.get(30, TimeUnit.SECONDS);
        await().until(() -> !body.write(bytes("x")));
    }

    @Test
    void whoHasItsAnswerIsNotGone() throws IOException {
        var left = new CompletableFuture<Void>();
        var seen = new CompletableFuture<HttpRequest>();
        kit.mount(
                "/s",
                request -> {
                    request.exchange().onGone(() -> left.complete(null));
                    seen.complete(request);
                    return done(HttpResponse.of(204));
                });

        assertThat(kit.exchange("GET /s HTTP/1.0\r\n\r\n")).startsWith("HTTP/1.1 204 ");

        seen.join().exchange().onGone(() -> left.complete(null));
        await().until(() -> new Figures(kit.listener()).get("patchbay_http_connections") == 0);
        assertThat(left).isNotDone();
    }

    /** What a proxy does: neither side is held whole, nor bound by the limits of the listener. */
    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aBodyCanBeReadWhileItComes(boolean withLength) throws Exception {
        kit.mountIntake(
                "/s",
                head ->
                        HttpIntake.streamed(
                                        r -> done(HttpResponse.streamed(200, r.exchange().body())))
                                .withBodyLimit(BIG));
        byte[] bytes = new byte[BIG];
        new Random(1).nextBytes(bytes);
        String sent = new String(bytes, StandardCharsets.ISO_8859_1);
        String body =
                withLength
                        ? "content-length: " + BIG + "\r\n\r\n" + sent
                        : "transfer-encoding: chunked\r\n\r\n"
                                + Integer.toHexString(BIG)
                                + "\r\n"
                                + sent
                                + "\r\n0\r\n\r\n";

        try (RawHttp client = kit.connect()) {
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
            sending.get(60, TimeUnit.SECONDS);
            assertThat(new Figures(kit.listener()).get("patchbay_http_bodies_bytes")).isZero();
        }
    }

    @Test
    void aRouteMayRefuseWithoutReading() throws IOException {
        kit.mountIntake("/s", head -> HttpIntake.streamed(request -> done(HttpResponse.of(401))));
        String post = "POST /s HTTP/1.1\r\nhost: x\r\ncontent-length: ";

        try (RawHttp client = kit.connect()) {
            assertThat(client.send(post + "5\r\n\r\n").readHead()).startsWith("HTTP/1.1 401 ");
            assertThat(client.send("hello" + post + "0\r\n\r\n").readHead())
                    .startsWith("HTTP/1.1 401 ");
            assertThat(client.send(post + "1000000\r\n\r\n").readToEnd())
                    .startsWith("HTTP/1.1 401 ")
                    .contains("connection: close");
        }
    }

    /** A proxy whose request breaks off could only say that its upstream is to blame. */
    @Test
    void aBodyThatIsWrongIsRefusedWhateverItsReaderSays() throws Exception {
        kit.mountIntake(
                "/s",
                head ->
                        HttpIntake.streamed(
                                request -> {
                                    var answer = new CompletableFuture<HttpResponse>();
                                    request.exchange().body().subscribe(new Whole(answer));
                                    return answer.exceptionally(failure -> HttpResponse.of(502));
                                }));

        try (RawHttp client = kit.connect()) {
            client.send("POST /s HTTP/1.1\r\nhost: x\r\ntransfer-encoding: chunked\r\n\r\n");
            client.send("2\r\nab\r\n").send("xyz\r\n");

            assertThat(client.readToEnd()).startsWith("HTTP/1.1 400 ");
        }
    }

    @Test
    void aClientThatWaitsIsInvitedWhenItsBodyIsRead() throws Exception {
        var asked = new CompletableFuture<HttpRequest>();
        var answer = new CompletableFuture<HttpResponse>();
        kit.mountIntake(
                "/s",
                head ->
                        HttpIntake.streamed(
                                request -> {
                                    asked.complete(request);
                                    return answer;
                                }));

        try (RawHttp client = kit.connect()) {
            client.send(
                    "POST /s HTTP/1.1\r\nhost: x\r\nexpect: 100-continue\r\n"
                            + "content-length: 2\r\n\r\n");
            var whole = new Whole(answer);
            asked.get(30, TimeUnit.SECONDS).exchange().body().subscribe(whole);

            assertThat(client.readHead()).startsWith("HTTP/1.1 100 ");
            assertThat(client.send("hi").readResponse()).endsWith("hi");
        }
    }

    /** Answers with what it has read. */
    private static final class Whole implements Flow.Subscriber<ByteBuffer> {
        private final StringBuilder text = new StringBuilder();
        private final CompletableFuture<HttpResponse> answer;

        Whole(CompletableFuture<HttpResponse> answer) {
            this.answer = answer;
        }

        @Override
        public void onSubscribe(Flow.Subscription subscription) {
            subscription.request(Long.MAX_VALUE);
        }

        @Override
        public void onNext(ByteBuffer piece) {
            text.append(StandardCharsets.UTF_8.decode(piece));
        }

        @Override
        public void onError(Throwable why) {
            answer.completeExceptionally(why);
        }

        @Override
        public void onComplete() {
            answer.complete(HttpResponse.of(200, "text/plain", text.toString()));
        }
    }

    @Test
    void aRouteSetsItsOwnLimits() throws IOException {
        kit.mountIntake(
                "/whole",
                head ->
                        HttpIntake.whole(r -> done(HttpResponse.of(200, r.body())))
                                .withBodyLimit(3_000_000));
        kit.mountIntake(
                "/small",
                head ->
                        HttpIntake.streamed(
                                        r -> done(HttpResponse.streamed(200, r.exchange().body())))
                                .withBodyLimit(2));
        String post = " HTTP/1.1\r\nhost: x\r\nconnection: close\r\n";

        String whole =
                kit.exchange(
                        "POST /whole"
                                + post
                                + "content-length: 2000000\r\n\r\n"
                                + "a".repeat(2_000_000));
        String told = kit.exchange("POST /small" + post + "content-length: 3\r\n\r\nabc");
        String found =
                kit.exchange(
                        "POST /small"
                                + post
                                + "transfer-encoding: chunked\r\n\r\n3\r\nabc\r\n0\r\n\r\n");

        assertThat(whole).startsWith("HTTP/1.1 200 ").endsWith("aaa").hasSizeGreaterThan(2_000_000);
        assertThat(told).startsWith("HTTP/1.1 413 ");
        assertThat(found).doesNotContain("abc").doesNotContain("0\r\n\r\n");
    }

    @Test
    void aStreamThatFailsDoesNotLookWhole() throws IOException {
        kit.mount(
                "/s",
                request -> {
                    var body = new BodyWriter(100);
                    body.write(bytes("half"));
                    body.fail(new IOException("secret"));
                    return done(HttpResponse.streamed(200, body));
                });

        String answer = kit.exchange(GET);

        assertThat(answer).endsWith("4\r\nhalf\r\n").doesNotContain("secret");
        assertThat(new Figures(kit.listener()).get("patchbay_http_broken_responses_total"))
                .isEqualTo(1);
    }

    @ParameterizedTest
    @ValueSource(ints = {3, 5})
    void aPromisedLengthIsKept(int promised) throws IOException {
        kit.mount(
                "/s",
                request -> {
                    var body = new BodyWriter(100);
                    body.write(bytes("four"));
                    body.end();
                    return done(
                            HttpResponse.streamed(200, body)
                                    .with("content-length", String.valueOf(promised)));
                });

        String answer = kit.exchange(GET);

        assertThat(answer)
                .contains("content-length: " + promised + "\r\n")
                .doesNotContain("chunked");
        assertThat(answer.substring(answer.indexOf("\r\n\r\n") + 4)).hasSizeLessThan(promised);
    }

    @Test
    void headCancelsTheStream() throws IOException {
        var body = new BodyWriter(100);
        kit.mount("/s", r -> done(HttpResponse.streamed(200, body).with("content-length", "1000")));

        try (RawHttp client = kit.connect()) {
            String head = client.send("HEAD /s HTTP/1.1\r\nhost: x\r\n\r\n").readHead();
            String next = client.send("HEAD /none HTTP/1.1\r\nhost: x\r\n\r\n").readHead();

            assertThat(head).startsWith("HTTP/1.1 200 ").contains("content-length: 1000\r\n");
            assertThat(next).startsWith("HTTP/1.1 404 ");
            assertThat(body.write(bytes("x"))).isFalse();
        }
    }
}
