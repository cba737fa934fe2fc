package io.patchbay.bridge.kafka;

import io.patchbay.api.bridge.BridgeConnector;
import io.patchbay.api.bridge.BrokerConnection;
import io.patchbay.api.bridge.SettingTypes;
import io.patchbay.api.config.ConfigException;
import io.patchbay.api.config.ConfigReader;
import io.patchbay.api.config.SettingsBinder;
import io.patchbay.api.outbound.Outbound;
import io.patchbay.bridge.kafka.KafkaLinkSettings.Cluster;

import org.apache.kafka.common.internals.Topic;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Deactivate;
import org.osgi.service.component.annotations.Reference;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;

/** Bridge connector for Apache Kafka, based on the official Java client. */
@Component(property = BridgeConnector.NAME + "=kafka")
public final class KafkaConnector implements BridgeConnector {
    private static final String CLIENTS = "clients";

    private final Outbound outbound;

    @Activate
    public KafkaConnector(@Reference Outbound outbound) {
        this.outbound = outbound;
    }

    @Activate
    void activate() {
        SaslProviders.restore();
    }

    @Deactivate
    void deactivate() {
        SaslProviders.remove();
    }

    @Override
    public SettingTypes settingTypes() {
        return new SettingTypes(KafkaLinkSettings.class, SinkOptions.class, SourceOptions.class);
    }

    @Override
    public void validateSettings(ConfigReader settings) {
        if (settings.has(CLIENTS)) {
            settings.rejectUnknownKeys(Set.of(CLIENTS, "topics"));
        }
        for (ConfigReader client : clientSettings(settings).values()) {
            outbound.validate(client);
            KafkaClusterClient.validate(client);
        }
    }

    /** Returns the settings of each cluster by client ID. */
    private static Map<String, ConfigReader> clientSettings(ConfigReader settings) {
        if (!settings.has(CLIENTS)) {
            return Map.of(ClusterOption.DEFAULT, settings);
        }
        ConfigReader clients = settings.getSection(CLIENTS);
        return clients.asMap().keySet().stream()
                .collect(Collectors.toMap(id -> id, clients::getSection));
    }

    @Override
    public void validateSink(ConfigReader settings, ConfigReader options) {
        SinkOptions.of(options); // accepts the options of Bondy that are ignored
    }

    @Override
    public void validateSource(
            ConfigReader settings, ConfigReader options, int shards, boolean answersRequests) {
        if (answersRequests) {
            throw options.error("cannot receive requests: Kafka does not support replies");
        }
        ConfigReader client = clientSettings(settings).get(ClusterOption.read(options));
        if (client != null) {
            ConsumerSettings.validateProperties(client.getSection("properties"));
        }
    }

    @Override
    public Optional<String> sourceStateId(
            String link, ConfigReader settings, String mapping, int shard, ConfigReader options) {
        return Optional.of("consumer group " + SourceOptions.of(options).groupOf(mapping));
    }

    @Override
    public String sourceAddress(ConfigReader settings, ConfigReader options) {
        return String.join(
                ",", new TreeSet<>(Cluster.of(selectClient(settings, options)).endpoints()));
    }

    private static ConfigReader selectClient(ConfigReader settings, ConfigReader options) {
        return ClusterOption.select(clientSettings(settings), options);
    }

    /** A stored link may not have been validated. It is retried, as its library may be missing. */
    private static void requireValidProperties(ConfigReader settings) {
        Cluster cluster = Cluster.of(settings);
        try {
            ClientProperties.validate(cluster, settings);
        } catch (ConfigException e) {
            throw new IllegalStateException(e.getMessage());
        }
    }

    @Override
    public void validateTopic(ConfigReader topic) {
        if (!Topic.isValid(topic.asString())) {
            throw topic.invalid(SourceOptions.TOPIC_NAME);
        }
    }

    @Override
    public String test(String name, ConfigReader settings) throws Exception {
        var results = new ArrayList<String>();
        for (ConfigReader client : clientSettings(settings).values()) {
            try (var cluster = new KafkaClusterClient(name, client, outbound)) {
                results.add("Kafka cluster " + cluster.clusterId() + " answered");
            }
        }
        return String.join(", ", results);
    }

    @Override
    public BrokerConnection open(String name, ConfigReader settings) {
        Map<String, Object> topics =
                SettingsBinder.bind(KafkaLinkSettings.class, settings).topics();
        clientSettings(settings).values().forEach(KafkaConnector::requireValidProperties);
        var clusters = new LinkedHashMap<String, KafkaClusterClient>();
        try {
            for (Map.Entry<String, ConfigReader> client : clientSettings(settings).entrySet()) {
                String id = settings.has(CLIENTS) ? name + "-" + client.getKey() : name;
                clusters.put(
                        client.getKey(), new KafkaClusterClient(id, client.getValue(), outbound));
            }
        } catch (RuntimeException e) {
            clusters.values().forEach(KafkaClusterClient::close);
            throw e;
        }
        return new KafkaClusterClients(clusters, topics);
    }
}
