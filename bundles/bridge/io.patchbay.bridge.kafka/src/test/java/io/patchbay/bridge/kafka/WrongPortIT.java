package io.patchbay.bridge.kafka;

import static io.patchbay.testsupport.Timeouts.await;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.sun.net.httpserver.HttpServer;

import io.patchbay.api.bridge.BrokerConnection;
import io.patchbay.api.bridge.Source;
import io.patchbay.api.config.ConfigReader;
import io.patchbay.net.outbound.OutboundService;
import io.patchbay.testkit.RecordingRecordHandler;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/** Tests each kind of Kafka client against a port whose answer is not a Kafka response. */
class WrongPortIT {
    private final ServerSocket server = new ServerSocket(0, 50, InetAddress.getLoopbackAddress());
    private final Map<String, Object> settings =
            new HashMap<>(Map.of("endpoints", "127.0.0.1:" + server.getLocalPort()));

    WrongPortIT() throws IOException {}

    @AfterEach
    void stop() throws IOException {
        server.close();
    }

    @ParameterizedTest
    @CsvSource({
        "15030300020250, none, answered with TLS",
        "15030300020250, plain, answered with TLS",
        "485454502f312e31, none, answered with HTTP",
        "5353482d322e30, scram-sha-256, answered with SSH",
        "20020001, none, answered with MQTT",
        "7fffffff, plain, a response of 2147483647 bytes",
        "80000000, none, a response of 2147483648 bytes"
    })
    void everyClientRejectsTheAnswerWithHint(String answer, String sasl, String hint)
            throws IOException {
        answerWith(answer);
        if (!sasl.equals("none")) {
            settings.putAll(Map.of("sasl", sasl, "username", "joe", "password", "secret"));
        }
        Map<String, Object> config = KafkaClientSettings.of("test", ConfigReader.of(settings));

        try (BrokerConnection connection = connect()) {
            awaitError(connection::currentError, hint);
        }

        ResponseLimit limit = ResponseLimit.forMetadata();
        ProducerSession producer =
                new ProducerSettings("out", SinkOptions.of(ConfigReader.of(Map.of())), config)
                        .tryOpen(limit);
        try {
            awaitError(limit::recentError, hint);
        } finally {
            producer.abort("closed");
        }

        var consumer = ConsumerSettings.of("in", 0, ConfigReader.of(Map.of("topics", "a")), config);
        try (Source source =
                new KafkaSource(
                                consumer,
                                new TopicMonitor(
                                        consumer, List.of(), topics -> new CompletableFuture<>()),
                                Map.of(),
                                new RecordingRecordHandler(true))
                        .start()) {
            awaitError(source::currentError, hint);
        }
    }

    @Test
    void reportsPlaintextAnswerToTlsHandshake() {
        answerWith("485454502f312e31");
        settings.put("tls", true);

        try (BrokerConnection connection = connect()) {
            awaitError(connection::currentError, "a Kafka listener with TLS");
        }
    }

    @Test
    void limitsResponseOfTokenEndpoint() throws IOException {
        var endpoint = HttpServer.create(new InetSocketAddress(server.getInetAddress(), 0), 0);
        endpoint.createContext(
                "/",
                exchange -> {
                    try (exchange) {
                        exchange.sendResponseHeaders(200, 0);
                        exchange.getResponseBody().write(new byte[1 << 20]);
                    }
                });
        endpoint.start();
        String url = "http://127.0.0.1:" + endpoint.getAddress().getPort();
        settings.put(
                "oauth", Map.of("token_url", url, "client_id", "joe", "client_secret", "secret"));

        try {
            assertThatThrownBy(this::connect).hasMessageContaining("exceeds 262144 bytes");
        } finally {
            endpoint.stop(0);
        }
    }

    private BrokerConnection connect() {
        return new KafkaConnector(OutboundService.standalone())
                .open("test", ConfigReader.of(settings));
    }

    private static void awaitError(Supplier<Optional<String>> error, String hint) {
        await().untilAsserted(() -> assertThat(error.get()).get().asString().contains(hint));
    }

    private void answerWith(String hex) {
        Thread.ofVirtual()
                .start(
                        () -> {
                            while (!server.isClosed()) {
                                try (Socket client = server.accept()) {
                                    client.getInputStream().read(new byte[16_384]);
                                    client.getOutputStream().write(HexFormat.of().parseHex(hex));
                                } catch (IOException e) {
                                    // The client or the test has ended.
                                }
                            }
                        });
    }
}
