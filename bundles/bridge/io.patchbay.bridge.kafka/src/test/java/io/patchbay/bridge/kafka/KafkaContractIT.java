package io.patchbay.bridge.kafka;

import io.patchbay.api.bridge.BridgeConnector;
import io.patchbay.net.outbound.OutboundService;
import io.patchbay.testkit.BidirectionalConnectorContract;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.util.Map;
import java.util.Optional;

class KafkaContractIT extends BidirectionalConnectorContract {
    @Override
    protected BridgeConnector connector() {
        return new KafkaConnector(OutboundService.standalone());
    }

    @Override
    protected Map<String, Object> settings() {
        return Map.of("endpoints", KafkaFixture.BROKER.plainEndpoint());
    }

    @Override
    protected Map<String, Object> invalidSettings() {
        return Map.of("endpoints", KafkaFixture.BROKER.plainEndpoint(), "sasl", "unknown");
    }

    @Override
    protected Map<String, Object> unavailableSettings() throws IOException {
        Socket notListening = closeAfterTest(new Socket());
        notListening.bind(new InetSocketAddress("127.0.0.1", 0));
        return Map.of("endpoints", "127.0.0.1:" + notListening.getLocalPort());
    }

    @Override
    protected String newTopic() throws Exception {
        return KafkaFixture.createTopic(1);
    }

    @Override
    protected Optional<Map<String, Object>> settingsForPort(int port) {
        return Optional.of(Map.of("endpoints", "127.0.0.1:" + port));
    }

    @Override
    protected Map<String, Object> sourceOptions(String topic) {
        return Map.of("topics", topic);
    }
}
