package io.patchbay.bridge.mqtt;

import io.patchbay.api.bridge.BridgeConnector;
import io.patchbay.itests.brokers.MqttBroker;
import io.patchbay.itests.brokers.TcpProxy;
import io.patchbay.net.outbound.OutboundService;
import io.patchbay.testkit.BidirectionalConnectorContract;
import io.patchbay.testsupport.TestCertificate;

import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;

/** Runs the connector contract with MQTT 5 against one broker. */
class MqttContractIT extends BidirectionalConnectorContract {
    private static MqttBroker broker;

    @BeforeAll
    static void startBroker(@TempDir Path directory) throws Exception {
        var identity = TestCertificate.create(directory, "localhost");
        MqttBroker.Kind kind = MqttBroker.availableKinds().getLast();
        broker = MqttBroker.start(kind, directory, identity.certificate(), identity.key());
    }

    @AfterAll
    static void stopBroker() {
        broker.close();
    }

    @Override
    protected BridgeConnector connector() {
        return new MqttConnector(OutboundService.standalone());
    }

    @Override
    protected Map<String, Object> settings() {
        return Map.of("endpoint", "127.0.0.1:" + broker.port());
    }

    @Override
    protected Map<String, Object> invalidSettings() {
        return Map.of("endpoint", "nowhere");
    }

    @Override
    protected Map<String, Object> unavailableSettings() throws IOException {
        var proxy = closeAfterTest(new TcpProxy(broker.port()));
        proxy.block();
        return Map.of("endpoint", "127.0.0.1:" + proxy.port());
    }

    @Override
    protected Optional<Map<String, Object>> settingsForPort(int port) {
        return Optional.of(Map.of("endpoint", "127.0.0.1:" + port));
    }

    @Override
    protected Map<String, Object> sourceOptions(String topic) {
        return Map.of("topics", topic);
    }
}
