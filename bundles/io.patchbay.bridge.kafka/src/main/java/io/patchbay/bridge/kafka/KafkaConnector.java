package io.patchbay.bridge.kafka;

import io.patchbay.api.bridge.BridgeConnector;
import io.patchbay.api.bridge.BrokerConnection;
import io.patchbay.api.config.ConfigReader;

import org.osgi.service.component.annotations.Component;

import java.util.LinkedHashMap;
import java.util.Map;

/** Bridge connector for Apache Kafka, based on the official Java client. */
@Component(property = BridgeConnector.NAME + "=kafka")
public final class KafkaConnector implements BridgeConnector {
    private static final String CLIENTS = "clients";

    @Override
    public BrokerConnection open(String name, ConfigReader settings) {
        var clusters = new LinkedHashMap<String, KafkaCluster>();
        Map<String, Object> topics = settings.getSection("topics").asMap();
        try {
            if (settings.has(CLIENTS)) {
                ConfigReader clients = settings.getSection(CLIENTS);
                for (String client : Map.copyOf(clients.asMap()).keySet()) {
                    String id = name + "-" + client;
                    clusters.put(client, new KafkaCluster(id, clients.getSection(client)));
                }
            } else {
                clusters.put(
                        KafkaBrokerConnection.DEFAULT_CLIENT_ID, new KafkaCluster(name, settings));
            }
        } catch (RuntimeException e) {
            clusters.values().forEach(KafkaCluster::close);
            throw e;
        }
        return new KafkaBrokerConnection(clusters, topics);
    }
}
