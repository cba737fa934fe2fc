package io.patchbay.bridge.mqtt;

import static io.patchbay.testsupport.Timeouts.await;

import static org.assertj.core.api.Assertions.assertThat;

import io.patchbay.api.bridge.BridgeRecord;
import io.patchbay.api.bridge.BrokerConnection;
import io.patchbay.api.bridge.SendResult;
import io.patchbay.api.bridge.Sink;
import io.patchbay.api.bridge.Source;
import io.patchbay.api.config.ConfigReader;
import io.patchbay.net.outbound.OutboundService;
import io.patchbay.testkit.RecordingRecordHandler;
import io.patchbay.testsupport.Timeouts;
import io.patchbay.wamp.Dict;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.io.DataInputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;

/** Tests MQTT 5 packets and failures that the real brokers of the other tests do not produce. */
@Tag("slow")
class MisbehavingBrokerTest {
    private static final HexFormat HEX = HexFormat.of();

    private final ServerSocket server = new ServerSocket(0, 50, InetAddress.getLoopbackAddress());
    private final List<String> acknowledgements = new CopyOnWriteArrayList<>();
    private volatile String afterSubscribe = "";
    private volatile String afterPublish = "";
    private volatile String subscribeReason = "01";
    private volatile boolean ignoresSubscribe;
    private volatile Socket subscriber;

    MisbehavingBrokerTest() throws IOException {
        Thread.ofVirtual().start(this::accept);
    }

    @AfterEach
    void stop() throws IOException {
        server.close();
    }

    @Test
    void reportsErrorUntilNewSessionHasSubscribed() throws Exception {
        var options = ConfigReader.of(Map.of("topics", "#"));
        try (BrokerConnection connection = connect();
                Source source =
                        connection.source("in", 0, options, new RecordingRecordHandler(true))) {
            ignoresSubscribe = true;
            subscriber.close();
            await().untilAsserted(
                            () -> assertThat(source.currentError()).contains("not subscribed yet"));

            ignoresSubscribe = false;
            subscriber.close();
            await().until(() -> source.currentError().isEmpty());
        }
    }

    @Test
    void acknowledgesEveryMessageThatPahoCannotDecode() throws Exception {
        afterSubscribe =
                "3207 0001 0a 0001 00 41" // a line feed as the topic
                        + "3207 0001 ff 0002 00 42" // invalid UTF-8
                        + "3208 0001 61 0003 017f 43" // an unknown property
                        + "3407 0001 61 0004 00 44"; // QoS 2
        var handler = new RecordingRecordHandler(true);
        try (BrokerConnection connection = connect();
                Source ignored =
                        connection.source(
                                "in", 0, ConfigReader.of(Map.of("topics", "#")), handler)) {
            await().until(() -> acknowledgements.size() == 4);
        }

        assertThat(acknowledgements).containsExactly("40:1", "40:2", "40:3", "50:4");
        assertThat(handler.records).extracting(BridgeRecord::topic).containsExactly("\n", "a");
        assertThat(handler.deadLetterCauses)
                .satisfiesExactly(
                        cause -> assertThat(cause).isEqualTo("the topic is not valid UTF-8"),
                        cause -> assertThat(cause).contains("properties are malformed"));
    }

    @Test
    void retriesRefusedFilterWithoutReconnecting() throws Exception {
        subscribeReason = "87";
        var options = ConfigReader.of(Map.of("topics", "a/#", "in_flight_max", 32));
        try (BrokerConnection connection = connect();
                Source source =
                        connection.source("in", 0, options, new RecordingRecordHandler(true))) {
            assertThat(source.currentError()).get().asString().contains("a/#");
            assertThat(source.maxWaitingRecords()).isEqualTo(16);

            subscribeReason = "01";

            await().until(() -> source.currentError().isEmpty());
        }
    }

    @Test
    void retriesWhenBrokerAnswersPingsButNeverAcknowledges() throws Exception {
        try (BrokerConnection connection = connect();
                Sink sink = connection.sink("out", ConfigReader.of(Map.of()))) {
            assertThat(send(sink))
                    .isEqualTo(
                            SendResult.unavailable(
                                    "timed out waiting for acknowledgements from the MQTT broker"));
        }
    }

    @Test
    void keepsRetryingWhenBrokerDisconnectsBecauseItIsBusy() throws Exception {
        afterPublish = "e002 8900";
        try (BrokerConnection connection = connect();
                Sink sink = connection.sink("out", ConfigReader.of(Map.of()))) {
            for (int attempt = 0; attempt < 3; attempt++) {
                assertThat(send(sink))
                        .hasFieldOrPropertyWithValue("kind", SendResult.Kind.UNAVAILABLE);
            }
        }
    }

    @ParameterizedTest
    @CsvSource({
        "ws, 5, '', timed out",
        "ws, 3.1.1, 1503 0300 020250, not HTTP",
        "tcp, 5, 1503 0300 020250, not MQTT",
        "tcp, 3.1.1, 4854 5450, not MQTT",
        "ws, 5, 485454502f312e3120323030204f4b0d0a613a620d0a0d0a, did not upgrade" // 200 without a
        // length
    })
    void reportsAnswerThatIsNoValidConnack(
            String scheme, String version, String answer, String hint) throws Exception {
        try (var other = new ServerSocket(0, 50, InetAddress.getLoopbackAddress())) {
            Thread.ofVirtual().start(() -> answerAll(other, HEX.parseHex(answer.replace(" ", ""))));
            String endpoint =
                    (scheme.equals("ws") ? "ws://" : "") + "127.0.0.1:" + other.getLocalPort();
            var settings =
                    ConfigReader.of(
                            Map.of(
                                    "endpoint",
                                    endpoint,
                                    "version",
                                    version,
                                    "timeout",
                                    answer.isEmpty() ? "200ms" : "20s"));

            try (BrokerConnection connection =
                    new MqttConnector(OutboundService.standalone()).open("test", settings)) {
                await().untilAsserted(
                                () ->
                                        assertThat(connection.currentError())
                                                .get()
                                                .asString()
                                                .contains(hint));
            }
        }
    }

    private static void answerAll(ServerSocket listener, byte[] answer) {
        while (!listener.isClosed()) {
            try (Socket client = listener.accept()) {
                client.getInputStream().read(new byte[4096]);
                client.getOutputStream().write(answer);
                if (answer.length > 0) {
                    client.shutdownOutput();
                }
                client.getInputStream().readAllBytes();
            } catch (IOException e) {
                // The client or the test has ended.
            }
        }
    }

    private static SendResult send(Sink sink) throws Exception {
        var result =
                sink.send(
                        new BridgeRecord(
                                "id", "a", null, List.of(), new byte[1], null, 0, Dict.EMPTY));
        sink.flush();
        return result.toCompletableFuture().get(Timeouts.WAIT_MILLIS, TimeUnit.MILLISECONDS);
    }

    private BrokerConnection connect() throws Exception {
        String endpoint = "127.0.0.1:" + server.getLocalPort();
        // The keep-alive also sets the acknowledgement timeout.
        return new MqttConnector(OutboundService.standalone())
                .open(
                        "test",
                        ConfigReader.of(
                                Map.of(
                                        "endpoint",
                                        endpoint,
                                        "monitor",
                                        false,
                                        "keep_alive",
                                        afterPublish.isEmpty() && afterSubscribe.isEmpty()
                                                ? "1s"
                                                : "30s")));
    }

    private void accept() {
        try {
            while (true) {
                Socket client = server.accept();
                Thread.ofVirtual().start(() -> serve(client));
            }
        } catch (IOException closed) {
            // The test has ended.
        }
    }

    /** Answers packets of less than 128 bytes. */
    private void serve(Socket client) {
        try (client) {
            var input = new DataInputStream(client.getInputStream());
            while (true) {
                int type = input.readUnsignedByte() & 0xF0;
                byte[] body = input.readNBytes(input.readUnsignedByte());
                if (type == 0x80) {
                    subscriber = client;
                    if (ignoresSubscribe) {
                        continue;
                    }
                }
                String answer =
                        switch (type) {
                            case 0x10 -> "2006 0000 03 21ffff"; // Receive Maximum 65535
                            case 0x30 -> afterPublish;
                            case 0x80 ->
                                    "9004"
                                            + HEX.formatHex(body, 0, 2)
                                            + "00"
                                            + subscribeReason
                                            + afterSubscribe;
                            case 0xC0 -> "d000";
                            default -> "";
                        };
                if (type == 0x40 || type == 0x50) {
                    acknowledgements.add("%x:%d".formatted(type, body[1]));
                }
                client.getOutputStream().write(HEX.parseHex(answer.replace(" ", "")));
            }
        } catch (IOException closed) {
            // The client has disconnected.
        }
    }
}
