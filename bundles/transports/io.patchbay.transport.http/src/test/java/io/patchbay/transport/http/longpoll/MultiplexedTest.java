package io.patchbay.transport.http.longpoll;

import static org.assertj.core.api.Assertions.assertThat;

import static java.nio.charset.StandardCharsets.US_ASCII;

import io.patchbay.api.metrics.MetricSource.Sink;
import io.patchbay.testkit.RecordingAcceptor;
import io.patchbay.testkit.RecordingConnectionHandler;
import io.patchbay.testkit.StubSerializer;
import io.patchbay.testsupport.TestCertificate;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.net.InetSocketAddress;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;

/** Tests multiple WAMP connections over one HTTP/2 connection. */
@Tag("slow")
class MultiplexedTest {
    private static final int SESSIONS = 20;

    private final RecordingAcceptor router = new RecordingAcceptor(StubSerializer.JSON);

    @Test
    void isolatesSessionsOnSharedHttp2Connection(@TempDir Path directory) throws Exception {
        TestCertificate server = TestCertificate.create(directory, "server");
        Map<String, Object> tls =
                Map.of(
                        "tls.certificate.file", server.certificate().toString(),
                        "tls.key.file", server.key().toString());
        try (var fixture = new LongPollTestServer(tls, router, "poll.timeout", "1m");
                HttpClient client =
                        HttpClient.newBuilder().sslContext(server.trusting(server)).build()) {
            int port = ((InetSocketAddress) fixture.address()).getPort();
            String base = "https://localhost:" + port + LongPollClient.PATH;
            var peers = new ArrayList<RecordingConnectionHandler>();
            var polls = new ArrayList<CompletableFuture<HttpResponse<String>>>();
            for (int i = 0; i < SESSIONS; i++) {
                String opened =
                        post(client, base + "/open", "{\"protocols\":[\"wamp.2.json\"]}")
                                .join()
                                .body();
                String id = opened.replaceAll(".*\"transport\":\"([^\"]+)\".*", "$1");
                peers.add(router.nextHandler());
                polls.add(post(client, base + "/" + id + "/receive", ""));
            }
            for (int i = SESSIONS - 1; i >= 0; i--) {
                peers.get(i).send(("[" + i + "]").getBytes(US_ASCII));
            }

            for (int i = 0; i < SESSIONS; i++) {
                HttpResponse<String> answer = polls.get(i).join();
                assertThat(answer.version()).isEqualTo(HttpClient.Version.HTTP_2);
                assertThat(answer.body()).isEqualTo("[" + i + "]");
            }
            assertThat(connections(fixture)).isEqualTo(1);
        }
    }

    private static CompletableFuture<HttpResponse<String>> post(
            HttpClient client, String uri, String body) {
        HttpRequest request =
                HttpRequest.newBuilder(URI.create(uri)).POST(BodyPublishers.ofString(body)).build();
        return client.sendAsync(request, BodyHandlers.ofString());
    }

    private static double connections(LongPollTestServer fixture) {
        var gauges = new HashMap<String, Double>();
        fixture.listener()
                .collect(
                        new Sink() {
                            @Override
                            public void counter(
                                    String name, String help, double value, String... labels) {}

                            @Override
                            public void gauge(
                                    String name, String help, double value, String... labels) {
                                gauges.put(name, value);
                            }
                        });
        return gauges.getOrDefault("patchbay_http_connections", 0.0);
    }
}
