package io.patchbay.bridge.mqtt;

import io.patchbay.api.bridge.BridgeConnector;
import io.patchbay.api.bridge.BrokerConnection;
import io.patchbay.api.config.ConfigReader;
import io.patchbay.api.outbound.ConnectionSettings;
import io.patchbay.api.outbound.Outbound;
import io.patchbay.api.outbound.OutboundClient;

import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;

import java.security.SecureRandom;
import java.util.Collections;
import java.util.Optional;
import java.util.Set;

/** Bridge connector for MQTT 5 and MQTT 3.1.1. */
@Component(property = BridgeConnector.NAME + "=mqtt")
public final class MqttConnector implements BridgeConnector {
    private final Outbound outbound;

    @Activate
    public MqttConnector(@Reference Outbound outbound) {
        this.outbound = outbound;
    }

    @Override
    public Set<String> secretSettings() {
        return Set.of("password", ConnectionSettings.HEADERS, "client_secret");
    }

    @Override
    public void validateSettings(ConfigReader settings) {
        settings.requireDurationUnit("keep_alive");
        try (OutboundClient client = outbound.open("link", outbound.validate(settings))) {
            MqttBrokerSettings.of("", settings, client);
        }
    }

    @Override
    public void validateSinkOptions(ConfigReader options) {
        SinkOptions.of(options);
    }

    @Override
    public void validateSourceOptions(ConfigReader options) {
        options.requireDurationUnit("session_expiry");
        SourceOptions.of(options);
    }

    @Override
    public void validateSink(ConfigReader settings, ConfigReader options) {
        if (isMqtt3(settings)) {
            SinkOptions.rejectMqtt5Options(options);
        }
    }

    @Override
    public void validateSource(
            ConfigReader settings, ConfigReader options, int shards, boolean answersRequests) {
        SourceOptions.of(options)
                .requireSupported(options, shards > 1, answersRequests && isMqtt3(settings));
    }

    @Override
    public Set<String> sinkClientIds(
            String link, ConfigReader settings, String mapping, ConfigReader options) {
        return MqttBrokerSettings.qualifiedClientIds(
                link, settings, MqttStringValidator.readClientId(options), mapping);
    }

    @Override
    public Set<String> sourceClientIds(
            String link, ConfigReader settings, String mapping, int shard, ConfigReader options) {
        return MqttBrokerSettings.qualifiedClientIds(
                link, settings, MqttStringValidator.readClientId(options), mapping + "-" + shard);
    }

    @Override
    public Optional<String> sourceStateId(
            String link, ConfigReader settings, String mapping, int shard, ConfigReader options) {
        return Optional.of(
                MqttBrokerSettings.clientId(
                        link,
                        settings,
                        MqttStringValidator.readClientId(options),
                        mapping + "-" + shard));
    }

    @Override
    public String sourceAddress(ConfigReader settings, ConfigReader options) {
        return String.join(",", MqttBrokerSettings.addresses(settings));
    }

    @Override
    public boolean isSameBroker(
            String link,
            ConfigReader formerSettings,
            ConfigReader formerOptions,
            ConfigReader settings,
            ConfigReader options)
            throws Exception {
        if (!Collections.disjoint(
                MqttBrokerSettings.addresses(formerSettings),
                MqttBrokerSettings.addresses(settings))) {
            return true;
        }
        try (OutboundClient formerClient = openClient(link, formerSettings);
                OutboundClient client = openClient(link, settings)) {
            var former = MqttBrokerSettings.of(link, formerSettings, formerClient);
            return MqttBrokerConnection.sharesSessions(
                    former, MqttBrokerSettings.of(link, settings, client), unusedClientId(former));
        }
    }

    /** A client ID that is in use would disconnect its owner. */
    private static String unusedClientId(MqttBrokerSettings broker) {
        return broker.clientId(
                null, "test-" + Long.toString(new SecureRandom().nextLong(Long.MAX_VALUE), 36));
    }

    /** Does not validate the setting, which may be a reference to an unavailable secret. */
    private static boolean isMqtt3(ConfigReader settings) {
        return "3.1.1".equals(settings.value("version"));
    }

    @Override
    public void validateTopic(ConfigReader topic) {
        String name = topic.asString();
        if (!TopicFilters.isValidName(name) || !MqttStringValidator.isValid(name)) {
            throw topic.invalid("a topic name without wildcards or control characters");
        }
    }

    @Override
    public BrokerConnection open(String name, ConfigReader settings) throws Exception {
        OutboundClient client = openClient(name, settings);
        try {
            return new MqttBrokerConnection(MqttBrokerSettings.of(name, settings, client));
        } catch (RuntimeException e) {
            client.close();
            throw e;
        }
    }

    @Override
    public String test(String name, ConfigReader settings) throws Exception {
        try (OutboundClient client = openClient(name, settings)) {
            var broker = MqttBrokerSettings.of(name, settings, client);
            MqttBrokerConnection.connectOnce(broker, unusedClientId(broker));
            return "the broker accepted an MQTT connection";
        }
    }

    private OutboundClient openClient(String name, ConfigReader settings) {
        return outbound.open("link " + name, ConnectionSettings.read(settings));
    }
}
