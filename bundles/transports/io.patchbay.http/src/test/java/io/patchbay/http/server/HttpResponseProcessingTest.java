package io.patchbay.http.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.patchbay.api.http.BodyWriter;
import io.patchbay.api.http.HttpResponse;
import io.patchbay.http.message.GzipCompressor;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.concurrent.CompletableFuture;
import java.util.zip.GZIPInputStream;

/** Tests the compression, default headers and limits that a listener applies to responses. */
class HttpResponseProcessingTest {
    private static final String REQUEST_SUFFIX = " HTTP/1.1\r\nhost: x\r\nconnection: close\r\n";

    private ListenerFixture fixture = new ListenerFixture();

    @AfterEach
    void close() {
        fixture.close();
    }

    private void configure(Object... settings) {
        fixture.close();
        fixture = new ListenerFixture(settings);
    }

    private void mount(HttpResponse response) {
        fixture.mount("/x", request -> CompletableFuture.completedStage(response));
    }

    private java.net.http.HttpResponse<byte[]> get() throws Exception {
        try (var client = HttpClient.newHttpClient()) {
            var request =
                    HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + fixture.port() + "/x"))
                            .header("accept-encoding", "br, gzip;q=0.5")
                            .build();
            return client.send(request, BodyHandlers.ofByteArray());
        }
    }

    private static String gunzip(byte[] body) throws IOException {
        try (var in = new GZIPInputStream(new java.io.ByteArrayInputStream(body))) {
            return new String(in.readAllBytes(), StandardCharsets.UTF_8);
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {1_000, 300_000})
    void compressesLargeTextResponses(int length) throws Exception {
        configure("compression.threshold", "1000B");
        mount(HttpResponse.of(200, "text/plain", "a".repeat(length)).withHeader("etag", "\"1\""));

        var response = get();

        assertThat(response.headers().firstValue("content-encoding")).contains("gzip");
        assertThat(response.headers().firstValue("vary")).contains("accept-encoding");
        assertThat(response.headers().firstValue("etag")).contains("W/\"1\"");
        assertThat(response.body()).hasSizeLessThan(length / 10);
        assertThat(gunzip(response.body())).isEqualTo("a".repeat(length));
    }

    @Test
    void compressesStreamedResponses() throws Exception {
        configure("compression.threshold", "1000B");
        var body = new BodyWriter(1000);
        body.write("one ".getBytes(StandardCharsets.UTF_8));
        body.write("two".getBytes(StandardCharsets.UTF_8));
        body.end();
        mount(HttpResponse.streamed(200, body).withHeader("content-type", "text/event-stream"));

        assertThat(gunzip(get().body())).isEqualTo("one two");
    }

    @Test
    void sendsStreamsUncompressedWhileAllCompressorsAreOpen() throws Exception {
        configure("compression.threshold", "1B");
        fixture.mount("/x", request -> CompletableFuture.completedStage(textStream()));
        var compressors = new ArrayList<GzipCompressor>();
        try {
            while (GzipCompressor.isCompressible(textStream(), 1)) {
                compressors.add(new GzipCompressor());
            }
            assertThat(get().body()).asString().isEqualTo("text");

            compressors.removeLast().close();
            assertThat(gunzip(get().body())).isEqualTo("text");
            assertThat(gunzip(get().body())).as("the compressor was released").isEqualTo("text");
        } finally {
            compressors.forEach(GzipCompressor::close);
        }
    }

    private static HttpResponse textStream() {
        var body = new BodyWriter(10);
        body.write("text".getBytes(StandardCharsets.UTF_8));
        body.end();
        return HttpResponse.streamed(200, body).withHeader("content-type", "text/plain");
    }

    @Test
    void closesConnectionAfter503OnlyWhileDescriptorsAreScarce() throws IOException {
        mount(HttpResponse.of(503));
        String request = "GET /x HTTP/1.1\r\nhost: x\r\n\r\n";
        var limiter = fixture.loops().connectionLimiter();
        try (RawHttpClient client = fixture.connect()) {
            assertThat(client.send(request).readHead()).doesNotContain("connection: close");

            String server = "a";
            for (int i = 0; i < 1_000_000 && !limiter.isCrowded(); i++) {
                server = limiter.tryAcquire(server) ? server : "server" + i;
            }
            assumeTrue(limiter.isCrowded(), "this process may open too many files");

            assertThat(client.send(request).readToEnd()).contains("connection: close");
        }
    }

    @ParameterizedTest
    @CsvSource({
        "image/png, 2000, x, x, 1000",
        "text/plain, 999, x, x, 1000",
        "text/plain, 2000, content-encoding, br, 1000",
        "text/plain, 2000, cache-control, no-transform, 1000",
        "text/plain, 2000, x, x, 0",
    })
    void doesNotCompressIneligibleResponses(
            String type, int length, String header, String value, int minBytes) throws Exception {
        configure("compression.threshold", minBytes + "B");
        mount(HttpResponse.of(200, type, "a".repeat(length)).withHeader(header, value));

        assertThat(get().body()).hasSize(length);
    }

    @Test
    void doesNotCompressUnlessClientAcceptsGzip() throws IOException {
        configure("compression.threshold", "10B");
        mount(HttpResponse.of(200, "text/plain", "a".repeat(100)));

        assertThat(fixture.exchange("GET /x" + REQUEST_SUFFIX + "\r\n")).endsWith("aaa");
        assertThat(
                        fixture.exchange(
                                "GET /x" + REQUEST_SUFFIX + "accept-encoding: gzip;q=0\r\n\r\n"))
                .endsWith("aaa")
                .contains("vary: accept-encoding");
    }

    @ParameterizedTest
    @CsvSource({";, false", "';;,GZIP ; q=0.01', true", "gzip; q=0.00, false", "gzipped, false"})
    void negotiatesUnusualAcceptEncoding(String value, boolean isCompressed) throws IOException {
        configure("compression.threshold", "10B");
        mount(HttpResponse.of(200, "text/plain", "a".repeat(100)));

        String response =
                fixture.exchange(
                        "GET /x" + REQUEST_SUFFIX + "accept-encoding: " + value + "\r\n\r\n");

        assertThat(response).startsWith("HTTP/1.1 200 ");
        assertThat(response.contains("content-encoding: gzip")).isEqualTo(isCompressed);
    }

    @Test
    void addsSecurityHeaders() throws IOException {
        configure("header.content.security.policy", "default-src 'self'");
        mount(HttpResponse.of(200).withHeader("x-frame-options", "DENY"));

        assertThat(fixture.exchange("GET /x" + REQUEST_SUFFIX + "\r\n"))
                .contains("x-content-type-options: nosniff\r\n", "x-frame-options: DENY\r\n")
                .contains("content-security-policy: default-src 'self'\r\n")
                .doesNotContain("SAMEORIGIN", "strict-transport");
        assertThat(fixture.exchange("GET /none" + REQUEST_SUFFIX + "\r\n"))
                .contains("x-frame-options: SAMEORIGIN\r\n");
    }

    @Test
    void countsRejectedRequests() throws IOException {
        configure("headers.max", 3);
        mount(HttpResponse.of(204));

        assertThat(fixture.exchange("GET /x" + REQUEST_SUFFIX + "a: 1\r\nb: 2\r\n\r\n"))
                .startsWith("HTTP/1.1 431 ");
        assertThat(fixture.exchange("GET /x" + REQUEST_SUFFIX + "a: 1\r\n\r\n"))
                .startsWith("HTTP/1.1 204 ");
        assertThat(
                        new MetricSnapshot(fixture.listener())
                                .get("patchbay_http_requests_rejected_total"))
                .isEqualTo(1);
    }
}
