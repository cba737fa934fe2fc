package io.patchbay.bridge.mqtt;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.patchbay.api.bridge.BridgeRecord;
import io.patchbay.api.bridge.BrokerConnection;
import io.patchbay.api.config.ConfigException;
import io.patchbay.api.config.ConfigReader;
import io.patchbay.net.outbound.OutboundService;
import io.patchbay.testsupport.TestPeer;
import io.patchbay.testsupport.Timeouts;
import io.patchbay.wamp.Dict;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

class MqttSettingsTest {
    private final MqttConnector connector = new MqttConnector(OutboundService.standalone());

    @ParameterizedTest
    @CsvSource(
            delimiter = ';',
            textBlock =
                    """
                    a:1; false; [mqtt://a:1]
                    a:1, [::1]:2; true; [mqtts://a:1, mqtts://[::1]:2]
                    mqtts://a, ws://b/mqtt?token=x, wss://c; false; [mqtts://a:8883, ws://b:80, wss://c:443]
                    """)
    void parsesEndpoints(String endpoint, boolean tls, String expected) {
        var settings = ConfigReader.of(Map.of("endpoint", endpoint, "tls", tls));

        assertThat(MqttLinkSettings.of(settings).endpoints()).hasToString(expected);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = ';',
            textBlock =
                    """
                    link; endpoint; http://a:1
                    link; endpoint; a:1/path
                    link; endpoint; a:70000
                    link; endpoint; wss://user:hunter2@a/mqtt
                    link; tls; true
                    link; keep_alive; 1d
                    link; proxy; a:1
                    link; packet_bytes_max; 1GiB
                    from; topics; a/#/b
                    from; topics; a+
                    from; group; a/b
                    from; client_id; ''
                    sink; message_expiry; soon
                    sink; message_expiry; -1
                    sink; response_topic; a/+
                    """)
    void rejectsInvalidSettingWithoutConnecting(String section, String key, String value) {
        var values = new HashMap<String, Object>(Map.of("endpoint", "ws://a", "topics", "a"));
        values.put(key, value);
        ConfigReader reader = ConfigReader.of(values);

        assertThatThrownBy(
                        () -> {
                            switch (section) {
                                case "link" -> MqttLinkSettings.of(reader);
                                case "from" -> SourceOptions.of(reader);
                                default -> SinkOptions.of(reader);
                            }
                        })
                .isInstanceOf(ConfigException.class)
                .hasMessageContaining(key.equals("tls") ? "because TLS is configured" : key)
                .hasMessageNotContaining("hunter2");
    }

    @Test
    void rejectsHostHeader() {
        var settings =
                ConfigReader.of(Map.of("endpoint", "ws://a", "headers", Map.of("Host", "b")));

        assertThatThrownBy(() -> MqttLinkSettings.of(settings))
                .hasMessageContaining("no Host header");
    }

    @Test
    void sendsOAuthTokenAsPassword() throws Exception {
        try (TestPeer issuer = TestPeer.http();
                var broker = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            issuer.respond(request -> TestPeer.response(200, "{\"access_token\": \"t0ken\"}"));
            Map<String, Object> settings =
                    Map.of(
                            "endpoint",
                            "localhost:" + broker.getLocalPort(),
                            "username",
                            "joe",
                            "oauth",
                            Map.of("token_url", issuer.url(), "client_id", "a"));
            broker.setSoTimeout(Timeouts.WAIT_MILLIS);

            try (BrokerConnection ignored = connector.open("link", ConfigReader.of(settings));
                    Socket client = broker.accept()) {
                int length = client.getInputStream().readNBytes(2)[1];
                assertThat(client.getInputStream().readNBytes(length)).asString().endsWith("t0ken");
            }
        }
    }

    @Test
    void rejectsMappingThatTheLinkCannotRun() {
        ConfigReader mqtt3 = ConfigReader.of(Map.of("version", "3.1.1"));
        ConfigReader mqtt5 = ConfigReader.of(Map.of());
        ConfigReader from = ConfigReader.of(Map.of("topics", "a/#"));
        ConfigReader expiry = ConfigReader.of(Map.of("message_expiry", "5s"));

        connector.validateSink(mqtt5, expiry);
        connector.validateSource(mqtt5, from, 1, true);
        connector.validateSource(mqtt3, from, 1, false);
        assertThatThrownBy(() -> connector.validateSink(mqtt3, expiry))
                .hasMessageContaining("MQTT 5");
        assertThatThrownBy(() -> connector.validateSource(mqtt3, from, 1, true))
                .hasMessageContaining("MQTT 5");
        assertThatThrownBy(() -> connector.validateSource(mqtt5, from, 2, false))
                .hasMessageContaining("/group");
        assertThatThrownBy(() -> connector.validateTopic(from.get("topics")))
                .hasMessageContaining("without wildcards");
    }

    @Test
    void reportsClientIdsOfEveryEndpoint() {
        var failover = ConfigReader.of(Map.of("endpoint", "A:1, [::1]:1883"));
        var local = ConfigReader.of(Map.of("endpoint", "mqtt://localhost"));
        var generated = ConfigReader.of(Map.of("topics", "a"));
        var exact = ConfigReader.of(Map.of("client_id", "patchbay-link-in-0"));

        assertThat(connector.sourceClientIds("link", failover, "in", 0, generated))
                .hasSize(2)
                .containsAll(connector.sinkClientIds("other", local, "out", exact));
        assertThat(connector.sourceClientIds("link", local, "in", 1, generated))
                .doesNotContainAnyElementsOf(connector.sinkClientIds("link", local, "out", exact));
    }

    @ParameterizedTest
    @CsvSource({"retain,yes", "qos,3", "message_expiry,soon", "response_topic,+", "client_id,a"})
    void rejectsInvalidEvaluatedOption(String key, String value) {
        assertThatThrownBy(() -> convert(Dict.of(key, value)))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining(key);
    }

    @Test
    void combinesConstantAndEvaluatedOptions() {
        OutboundMessage message = convert(Dict.of("retain", "on").with("correlation_data", "a"));

        assertThat(message.qos()).isEqualTo(2);
        assertThat(message.retain()).isTrue();
        assertThat(message.properties().expirySeconds()).isEqualTo(60);
        assertThat(message.properties().correlationData()).containsExactly('a');
    }

    private static OutboundMessage convert(Dict evaluated) {
        var record =
                new BridgeRecord("1", "t", null, List.of(), null, null, Long.MAX_VALUE, evaluated);
        return SinkOptions.of(ConfigReader.of(Map.of("qos", 2, "message_expiry", "1m")))
                .converter(true)
                .apply(record);
    }
}
