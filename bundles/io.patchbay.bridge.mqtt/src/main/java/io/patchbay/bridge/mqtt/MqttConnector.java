package io.patchbay.bridge.mqtt;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.patchbay.api.bridge.BridgeConnector;
import io.patchbay.api.bridge.BrokerConnection;
import io.patchbay.api.config.ConfigReader;

import org.jspecify.annotations.Nullable;
import org.osgi.service.component.annotations.Component;

import java.util.Set;

/** Bridge connector for MQTT 5 and MQTT 3.1.1. */
@Component(property = BridgeConnector.NAME + "=mqtt")
public final class MqttConnector implements BridgeConnector {
    private final TopicFilterTracker subscriptions = new TopicFilterTracker();

    @Override
    public Set<String> secretSettings() {
        return Set.of("password");
    }

    @Override
    public void validateSettings(ConfigReader settings) {
        settings.requireDurationUnit("keep_alive");
        MqttBrokerSettings.of("", settings);
        readWill(settings);
    }

    @Override
    public void validateSinkOptions(ConfigReader options) {
        MqttSink.Options.of(options);
    }

    @Override
    public void validateSourceOptions(ConfigReader options) {
        options.requireDurationUnit("session_expiry");
        MqttSource.Options.of(options);
    }

    @Override
    public BrokerConnection open(String name, ConfigReader settings) throws Exception {
        return new MqttBrokerConnection(
                MqttBrokerSettings.of(name, settings), readWill(settings), subscriptions);
    }

    /**
     * Reads the will message, which the broker publishes if the router disconnects unexpectedly.
     */
    private static MqttSessionOptions.@Nullable Will readWill(ConfigReader settings) {
        ConfigReader will = settings.getSection("will");
        return will.has("topic")
                ? new MqttSessionOptions.Will(
                        will.getString("topic"),
                        will.getString("payload", "").getBytes(UTF_8),
                        will.getInt("qos", 1, 0, 2),
                        will.getBoolean("retain", false))
                : null;
    }
}
