package io.patchbay.bridge.mqtt;

import io.patchbay.api.bridge.BridgeConnector;
import io.patchbay.api.bridge.BrokerConnection;
import io.patchbay.api.bridge.SettingTypes;
import io.patchbay.api.config.ConfigReader;
import io.patchbay.api.outbound.ConnectionSettings;
import io.patchbay.api.outbound.Outbound;
import io.patchbay.api.outbound.OutboundClient;
import io.patchbay.bridge.mqtt.MqttLinkSettings.Identity;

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
    public SettingTypes settingTypes() {
        return new SettingTypes(MqttLinkSettings.class, SinkOptions.class, SourceOptions.class);
    }

    @Override
    public void validateSettings(ConfigReader settings) {
        settings.requireDurationUnit("keep_alive");
        outbound.validate(settings);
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
        options.requireDurationUnit("session_expiry");
        SourceOptions.of(options)
                .requireSupported(options, shards > 1, answersRequests && isMqtt3(settings));
    }

    @Override
    public Set<String> sinkClientIds(
            String link, ConfigReader settings, String mapping, ConfigReader options) {
        return Identity.of(settings)
                .qualifiedClientIds(link, ClientIdOption.read(options), mapping);
    }

    @Override
    public Set<String> sourceClientIds(
            String link, ConfigReader settings, String mapping, int shard, ConfigReader options) {
        return Identity.of(settings)
                .qualifiedClientIds(link, ClientIdOption.read(options), mapping + "-" + shard);
    }

    @Override
    public Optional<String> sourceStateId(
            String link, ConfigReader settings, String mapping, int shard, ConfigReader options) {
        return Optional.of(
                Identity.of(settings)
                        .clientId(link, ClientIdOption.read(options), mapping + "-" + shard));
    }

    @Override
    public String sourceAddress(ConfigReader settings, ConfigReader options) {
        return String.join(",", Identity.of(settings).addresses());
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
                Identity.of(formerSettings).addresses(), Identity.of(settings).addresses())) {
            return true;
        }
        try (OutboundClient formerClient = openClient(link, formerSettings);
                OutboundClient client = openClient(link, settings)) {
            var former =
                    MqttBrokerSettings.of(link, MqttLinkSettings.of(formerSettings), formerClient);
            return MqttBrokerConnection.sharesSessions(
                    former,
                    MqttBrokerSettings.of(link, MqttLinkSettings.of(settings), client),
                    unusedClientId(former));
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
            return new MqttBrokerConnection(
                    MqttBrokerSettings.of(name, MqttLinkSettings.of(settings), client));
        } catch (RuntimeException e) {
            client.close();
            throw e;
        }
    }

    @Override
    public String test(String name, ConfigReader settings) throws Exception {
        try (OutboundClient client = openClient(name, settings)) {
            var broker = MqttBrokerSettings.of(name, MqttLinkSettings.of(settings), client);
            MqttBrokerConnection.connectOnce(broker, unusedClientId(broker));
            return "the broker accepted an MQTT connection";
        }
    }

    private OutboundClient openClient(String name, ConfigReader settings) {
        return outbound.open("link " + name, ConnectionSettings.read(settings));
    }
}
