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

import java.util.Map;
import java.util.Optional;
import java.util.TreeSet;

/** Bridge connector for Apache Kafka, based on the official Java client. */
@Component(property = BridgeConnector.NAME + "=kafka")
public final class KafkaConnector implements BridgeConnector {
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
        outbound.validate(settings);
        KafkaClusterClient.validate(settings);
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
        ConsumerSettings.validateProperties(settings.getSection("properties"));
    }

    @Override
    public Optional<String> sourceStateId(
            String link, ConfigReader settings, String mapping, int shard, ConfigReader options) {
        return Optional.of("consumer group " + SourceOptions.of(options).groupOf(mapping));
    }

    @Override
    public String sourceAddress(ConfigReader settings, ConfigReader options) {
        return String.join(",", new TreeSet<>(Cluster.of(settings).endpoints()));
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
        try (var cluster = new KafkaClusterClient(name, settings, outbound)) {
            return "Kafka cluster " + cluster.clusterId() + " answered";
        }
    }

    @Override
    public BrokerConnection open(String name, ConfigReader settings) {
        Map<String, Object> topics =
                SettingsBinder.bind(KafkaLinkSettings.class, settings).topics();
        requireValidProperties(settings);
        return new KafkaConnection(new KafkaClusterClient(name, settings, outbound), topics);
    }
}
