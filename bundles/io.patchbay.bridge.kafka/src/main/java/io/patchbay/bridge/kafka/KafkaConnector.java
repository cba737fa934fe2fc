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
    public void validateSettings(ConfigReader settings) {
        settings.getSection("topics").asMap();
        if (settings.has(CLIENTS)) {
            ConfigReader clients = settings.getSection(CLIENTS);
            clients.asMap()
                    .keySet()
                    .forEach(client -> KafkaCluster.validate(clients.getSection(client)));
        } else {
            KafkaCluster.validate(settings);
        }
    }

    @Override
    public void validateSinkOptions(ConfigReader options) {
        options.findString("client_id");
        new ProducerSettings("", options, Map.of());
        PartitionSelector.of(options);
    }

    @Override
    public void validateSourceOptions(ConfigReader options) {
        options.findString("client_id");
        ConsumerSettings.of("", 0, options, Map.of());
    }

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
