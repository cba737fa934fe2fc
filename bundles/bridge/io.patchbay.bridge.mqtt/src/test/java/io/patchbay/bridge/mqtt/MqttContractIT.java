package io.patchbay.bridge.mqtt;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.patchbay.api.bridge.BridgeConnector;
import io.patchbay.api.bridge.Source;
import io.patchbay.api.config.ConfigReader;
import io.patchbay.itests.brokers.MqttBroker;
import io.patchbay.itests.brokers.TcpProxy;
import io.patchbay.net.outbound.OutboundService;
import io.patchbay.testkit.BidirectionalConnectorContract;
import io.patchbay.testkit.RecordingRecordHandler;
import io.patchbay.testsupport.TestCertificate;

import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Runs the connector contract with MQTT 5 against one broker. */
class MqttContractIT extends BidirectionalConnectorContract {
    private static MqttBroker broker;
    private static TcpProxy proxy;
    private static boolean isMosquitto;

    @BeforeAll
    static void startBroker(@TempDir Path directory) throws Exception {
        var identity = TestCertificate.create(directory, "localhost");
        MqttBroker.Kind kind = MqttBroker.availableKinds().getLast();
        broker = MqttBroker.start(kind, directory, identity.certificate(), identity.key());
        isMosquitto = kind == MqttBroker.Kind.MOSQUITTO;
        if (isMosquitto) {
            broker.enableAccessControl();
        }
        proxy = new TcpProxy(broker.port());
    }

    @AfterAll
    static void stopBroker() {
        proxy.close();
        broker.close();
    }

    @Override
    protected BridgeConnector connector() {
        return new MqttConnector(OutboundService.standalone());
    }

    @Override
    protected Map<String, Object> settings() {
        return Map.of("endpoint", "127.0.0.1:" + proxy.port());
    }

    @Override
    protected Map<String, Object> invalidSettings() {
        return Map.of("endpoint", "nowhere");
    }

    @Override
    protected Map<String, Object> unavailableSettings() throws IOException {
        var blocked = closeAfterTest(new TcpProxy(broker.port()));
        blocked.block();
        return Map.of("endpoint", "127.0.0.1:" + blocked.port());
    }

    @Override
    protected Optional<Map<String, Object>> settingsForPort(int port) {
        return Optional.of(Map.of("endpoint", "127.0.0.1:" + port));
    }

    @Override
    protected Map<String, Object> sourceOptions(String topic) {
        return Map.of("topics", topic);
    }

    @Override
    protected Optional<Map<String, Object>> sourceOptions(String first, String second) {
        return Optional.of(Map.of("topics", List.of(first, second)));
    }

    @Override
    protected Optional<byte[]> rejectedPayload() {
        return isMosquitto
                ? Optional.of(new byte[MqttBroker.MOSQUITTO_MAX_PACKET_BYTES])
                : Optional.empty();
    }

    @Override
    protected Optional<AutoCloseable> inject(Fault fault, String topic) throws Exception {
        return switch (fault) {
            case TOPIC_REFUSED -> isMosquitto ? Optional.of(broker.deny(topic)) : Optional.empty();
            case TOPIC_ABSENT -> Optional.empty();
            case BROKER_ABSENT -> {
                proxy.block();
                yield Optional.of(proxy::unblock);
            }
            case BROKER_SLOW -> {
                proxy.pause();
                yield Optional.of(proxy::resume);
            }
        };
    }

    /** A broker refuses only new subscriptions. */
    @Override
    protected boolean reportsLostTopics() {
        return false;
    }

    @Test
    void reportsRefusedFilterWithMqtt3() throws Exception {
        assumeTrue(isMosquitto, "Mosquitto is not installed");
        closeAfterTest(broker.deny("denied"));
        var handler = new RecordingRecordHandler(true);
        Source source =
                closeAfterTest(
                        open(Map.of("endpoint", "127.0.0.1:" + broker.port(), "version", "3.1.1"))
                                .source(
                                        "in",
                                        0,
                                        ConfigReader.of(Map.of("topics", "denied, allowed")),
                                        handler));

        broker.publish("allowed", "message");

        handler.awaitPayload("message");
        assertThat(source.partialError()).get().asString().contains("subscribe to denied");
        assertThat(source.maxWaitingRecords()).isEqualTo(10);
    }
}
