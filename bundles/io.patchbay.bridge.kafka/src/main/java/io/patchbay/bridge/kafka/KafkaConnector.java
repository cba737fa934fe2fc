package io.patchbay.bridge.kafka;

import io.patchbay.api.bridge.BridgeConnector;
import io.patchbay.api.bridge.BrokerConnection;
import io.patchbay.api.config.ConfigException;
import io.patchbay.api.config.ConfigReader;
import io.patchbay.api.outbound.Outbound;

import org.apache.kafka.common.config.SaslConfigs;
import org.apache.kafka.common.config.SslConfigs;
import org.apache.kafka.common.internals.Topic;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Deactivate;
import org.osgi.service.component.annotations.Reference;

import java.util.ArrayList;
import java.util.Collections;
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
    private static final String TOPIC_NAME = "up to 249 letters, digits and . _ - per topic name";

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
    public Set<String> secretSettings() {
        return Set.of(
                "password",
                "client_secret",
                SslConfigs.SSL_KEYSTORE_KEY_CONFIG,
                SslConfigs.SSL_KEYSTORE_PASSWORD_CONFIG,
                SslConfigs.SSL_KEY_PASSWORD_CONFIG,
                SslConfigs.SSL_TRUSTSTORE_PASSWORD_CONFIG,
                SaslConfigs.SASL_JAAS_CONFIG,
                SaslConfigs.SASL_OAUTHBEARER_CLIENT_CREDENTIALS_CLIENT_SECRET,
                SaslConfigs.SASL_OAUTHBEARER_ASSERTION_PRIVATE_KEY_PASSPHRASE);
    }

    @Override
    public void validateSettings(ConfigReader settings) {
        settings.getSection("topics").asMap();
        for (ConfigReader client : clientSettings(settings).values()) {
            outbound.validate(client);
            KafkaClusterClient.validate(client);
        }
    }

    /** Returns the settings of each cluster by client ID. */
    private static Map<String, ConfigReader> clientSettings(ConfigReader settings) {
        if (!settings.has(CLIENTS)) {
            return Map.of(KafkaClusterClients.DEFAULT_CLIENT_ID, settings);
        }
        ConfigReader clients = settings.getSection(CLIENTS);
        return clients.asMap().keySet().stream()
                .collect(Collectors.toMap(id -> id, clients::getSection));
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
        ConsumerSettings consumer = ConsumerSettings.of("", 0, options, Map.of());
        if (!consumer.topics().stream().allMatch(Topic::isValid)) {
            throw options.invalid("topics", TOPIC_NAME);
        }
        if (consumer.group().isBlank()) {
            throw options.invalid("group", "a non-empty name");
        }
    }

    @Override
    public void validateSource(
            ConfigReader settings, ConfigReader options, int shards, boolean answersRequests) {
        if (answersRequests) {
            throw options.error("cannot receive requests: Kafka does not support replies");
        }
        String clientId = options.getString("client_id", KafkaClusterClients.DEFAULT_CLIENT_ID);
        ConfigReader client = clientSettings(settings).get(clientId);
        if (client != null) {
            ConsumerSettings.validateProperties(client.getSection("properties"));
        }
    }

    @Override
    public Optional<String> sourceStateId(
            String link, ConfigReader settings, String mapping, int shard, ConfigReader options) {
        return Optional.of("consumer group " + ConsumerSettings.group(mapping, options));
    }

    @Override
    public String sourceAddress(ConfigReader settings, ConfigReader options) {
        return String.join(
                ",", new TreeSet<>(KafkaClientSettings.endpoints(selectClient(settings, options))));
    }

    @Override
    public boolean isSameBroker(
            String link,
            ConfigReader formerSettings,
            ConfigReader formerOptions,
            ConfigReader settings,
            ConfigReader options)
            throws Exception {
        ConfigReader former = selectClient(formerSettings, formerOptions);
        ConfigReader current = selectClient(settings, options);
        if (!Collections.disjoint(
                KafkaClientSettings.endpoints(former), KafkaClientSettings.endpoints(current))) {
            return true;
        }
        try (var first = new KafkaClusterClient(link, former, outbound);
                var second = new KafkaClusterClient(link, current, outbound)) {
            return first.isSameCluster(second);
        }
    }

    private static ConfigReader selectClient(ConfigReader settings, ConfigReader options) {
        Map<String, ConfigReader> clients = clientSettings(settings);
        ConfigReader client =
                clients.get(options.getString("client_id", KafkaClusterClients.DEFAULT_CLIENT_ID));
        if (client == null) {
            throw options.invalid("client_id", "one of " + clients.keySet());
        }
        return client;
    }

    /** A stored link may not have been validated. It is retried, as its library may be missing. */
    private static void requireValidProperties(ConfigReader settings) {
        try {
            ClientProperties.validate(settings);
        } catch (ConfigException e) {
            throw new IllegalStateException(e.getMessage());
        }
    }

    @Override
    public void validateTopic(ConfigReader topic) {
        if (!Topic.isValid(topic.asString())) {
            throw topic.invalid(TOPIC_NAME);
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
        clientSettings(settings).values().forEach(KafkaConnector::requireValidProperties);
        var clusters = new LinkedHashMap<String, KafkaClusterClient>();
        Map<String, Object> topics = settings.getSection("topics").asMap();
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
