package io.patchbay.net.outbound;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import static java.nio.charset.StandardCharsets.US_ASCII;

import io.patchbay.api.config.ConfigReader;
import io.patchbay.api.http.BodyWriter;
import io.patchbay.api.http.HttpResponse;
import io.patchbay.api.outbound.ClientRequest;
import io.patchbay.api.outbound.ConnectionSettings;
import io.patchbay.api.outbound.OutboundClient;
import io.patchbay.api.outbound.OutboundException;
import io.patchbay.api.outbound.OutboundException.Reason;
import io.patchbay.net.EventLoops;
import io.patchbay.testsupport.TestCertificate;
import io.patchbay.testsupport.Timeouts;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.URI;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Flow;
import java.util.concurrent.TimeUnit;

import javax.net.ssl.SSLSocket;

/** Stalls each side of an exchange at each stage, and checks which side is blamed. */
@Tag("slow")
class StalledExchangeTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(1);
    private static final String HEAD = "HTTP/1.1 200 OK\r\ncontent-length: %d\r\n\r\n";
    private static final int LARGE_BYTES = 1 << 20;

    @TempDir private Path base;
    private EventLoops loops;
    private OutboundService outbound;
    private OutboundClient client;
    private ServerSocket server;

    @BeforeEach
    void start() throws IOException {
        loops = new EventLoops(Map.of("io.threads", "1"));
        outbound = new OutboundService(loops, base);
        client = outbound.open("test", ConnectionSettings.DEFAULTS);
        server = new ServerSocket(0, 10, InetAddress.getLoopbackAddress());
    }

    @AfterEach
    void stop() throws IOException {
        server.close();
        client.close();
        outbound.close();
        loops.close();
    }

    private ClientRequest post(byte[] body) {
        URI uri = URI.create("http://127.0.0.1:" + server.getLocalPort());
        return ClientRequest.of("POST", uri, Map.of(), body)
                .withTimeouts(Duration.ofMinutes(1), TIMEOUT);
    }

    /** A server that never reads stalls a large body within the request. */
    @ParameterizedTest
    @CsvSource({
        "1, false, 0", "1, true, 0", "8000000, false, 0", "8000000, true, 0",
        "1, false, 10", "1, true, 10", "1, false, 40", "1, true, 40",
        "1, false, 42", "1, true, 42", "8000000, true, 42"
    })
    void blamesSilentServer(int requestBytes, boolean isStreamed, int responseBytes)
            throws IOException {
        var body = new BodyWriter(requestBytes);
        body.write(new byte[requestBytes]);
        body.end();
        var response =
                client.stream(
                        isStreamed
                                ? post(new byte[0]).withStream(body, -1)
                                : post(new byte[requestBytes]));

        try (Socket socket = server.accept()) {
            socket.getOutputStream()
                    .write((HEAD.formatted(100) + "body").getBytes(US_ASCII), 0, responseBytes);

            assertThat(reasonOf(response)).isEqualTo(Reason.TIMEOUT);
        }
    }

    /** Only an orderly close ends a body that has no length (RFC 9112, section 8). */
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void tellsResetFromEndOfBodyWithoutLength(boolean isReset) throws IOException {
        var response = client.stream(post(new byte[0]));

        try (Socket socket = server.accept()) {
            socket.getOutputStream().write("HTTP/1.1 200 OK\r\n\r\nbody".getBytes(US_ASCII));
            response.join();
            if (isReset) {
                socket.setSoLinger(true, 0);
            } else {
                socket.shutdownOutput();
                assertThat(read(response.join()).join()).isEqualTo(4);
                return;
            }
        }

        assertThat(reasonOf(response)).isEqualTo(Reason.CLOSED);
    }

    @Test
    void waitsForSlowUpload() throws IOException {
        var body = new BodyWriter(10);
        body.write(new byte[1]);
        var response = client.stream(post(new byte[0]).withStream(body, -1));

        try (Socket socket = server.accept()) {
            outlastTimeout();
            body.end();
            socket.getOutputStream().write(HEAD.formatted(0).getBytes(US_ASCII));

            assertThat(read(response.join()).join()).isZero();
        }
    }

    @Test
    void blamesUploadThatStallsDuringTheResponse() throws IOException {
        var response = client.stream(post(new byte[0]).withStream(new BodyWriter(0), -1));

        try (Socket socket = server.accept()) {
            socket.getOutputStream().write(HEAD.formatted(1).getBytes(US_ASCII));

            assertThat(reasonOf(response)).isEqualTo(Reason.REQUEST_BODY);
        }
    }

    /** The server closes its side while most of the smaller response is still in the socket. */
    @ParameterizedTest
    @CsvSource({"40000", "" + LARGE_BYTES})
    void waitsForSlowDownload(int bytes) throws IOException {
        var response = client.stream(post(new byte[0]));

        try (Socket socket = server.accept()) {
            CompletableFuture<Void> sent =
                    CompletableFuture.runAsync(
                            () -> respond(socket, bytes), Thread::startVirtualThread);
            HttpResponse head = response.join();
            outlastTimeout();

            assertThat(read(head).join()).isEqualTo(bytes);
            sent.join();
        }
    }

    /**
     * The server ends its output while the client pauses. If it has not read the upload, TLS cannot
     * close the channel at once. The event loop must neither poll nor wait for that.
     */
    @ParameterizedTest
    @ValueSource(ints = {0, 8_000_000})
    void staysIdleAfterTlsServerHasClosedDuringSlowDownload(int requestBytes) throws Exception {
        var certificate = TestCertificate.create(base, "server");
        var settings =
                ConnectionSettings.read(ConfigReader.of(Map.of("tls_ca_file", "server.crt")));
        URI uri = URI.create("https://localhost:" + server.getLocalPort());
        try (OutboundClient secure = outbound.open("tls", settings)) {
            var response =
                    secure.stream(
                            ClientRequest.of("POST", uri, Map.of(), new byte[requestBytes])
                                    .withTimeouts(Duration.ofMinutes(1), Duration.ofMinutes(1)));
            try (Socket socket = server.accept()) {
                var tls =
                        (SSLSocket)
                                certificate
                                        .trusting(certificate)
                                        .getSocketFactory()
                                        .createSocket(socket, null, false);
                tls.getOutputStream()
                        .write((HEAD.formatted(60_000) + "x".repeat(60_000)).getBytes(US_ASCII));
                HttpResponse head = response.join();
                socket.shutdownOutput();
                long idleNanos = loopCpuNanos();
                outlastTimeout();
                outlastTimeout();
                assertThat(loopCpuNanos() - idleNanos).isLessThan(TIMEOUT.toNanos() / 2);

                assertThat(read(head).join()).isEqualTo(60_000);
                assertThat(loopCpuNanos()).as("the event loop still runs tasks").isPositive();
            }
        }
    }

    private long loopCpuNanos() throws Exception {
        return loops.workers()
                .submit(ManagementFactory.getThreadMXBean()::getCurrentThreadCpuTime)
                .get(Timeouts.WAIT_MILLIS, TimeUnit.MILLISECONDS);
    }

    private static void respond(Socket socket, int bytes) {
        try {
            socket.getOutputStream()
                    .write((HEAD.formatted(bytes) + "x".repeat(bytes)).getBytes(US_ASCII));
            socket.shutdownOutput();
        } catch (IOException e) {
            throw new AssertionError(e);
        }
    }

    /** Waits until a later request, which nobody accepts, has timed out. */
    private void outlastTimeout() {
        assertThat(reasonOf(client.stream(post(new byte[0])))).isEqualTo(Reason.TIMEOUT);
    }

    private static Reason reasonOf(CompletableFuture<HttpResponse> response) {
        return OutboundException.of(catchThrowable(() -> read(response.join()).join())).reason();
    }

    private static CompletableFuture<Integer> read(HttpResponse response) {
        var length = new CompletableFuture<Integer>();
        response.stream()
                .orElseThrow()
                .subscribe(
                        new Flow.Subscriber<ByteBuffer>() {
                            private Flow.Subscription subscription;
                            private int bytes;

                            @Override
                            public void onSubscribe(Flow.Subscription newSubscription) {
                                subscription = newSubscription;
                                subscription.request(1);
                            }

                            @Override
                            public void onNext(ByteBuffer chunk) {
                                bytes += chunk.remaining();
                                subscription.request(1);
                            }

                            @Override
                            public void onError(Throwable failure) {
                                length.completeExceptionally(failure);
                            }

                            @Override
                            public void onComplete() {
                                length.complete(bytes);
                            }
                        });
        return length;
    }
}
