package io.patchbay.bridge.mqtt;

import io.patchbay.api.bridge.BrokerConnection;
import io.patchbay.api.bridge.RecordHandler;
import io.patchbay.api.bridge.Sink;
import io.patchbay.api.bridge.Source;
import io.patchbay.api.config.ConfigReader;
import io.patchbay.wamp.Uri;

import org.jspecify.annotations.Nullable;

import java.security.SecureRandom;
import java.util.Optional;

/**
 * A link to an MQTT broker. Each mapping has its own MQTT connection, so mappings do not block each
 * other. An additional connection monitors the broker's availability and registers the router's
 * will message.
 */
final class MqttBrokerConnection implements BrokerConnection, MqttListener {
    private final MqttBrokerSettings broker;
    private final TopicFilterTracker subscriptions;
    private final ReconnectingConnection monitorConnection;

    /** The header cache for MQTT 3.1.1, or {@code null} for MQTT 5. */
    private final @Nullable LoopbackHeaderCache headerCache;

    private volatile Optional<String> currentError = Optional.of("not connected yet");

    MqttBrokerConnection(
            MqttBrokerSettings broker,
            MqttSessionOptions.@Nullable Will will,
            TopicFilterTracker subscriptions) {
        this.broker = broker;
        this.subscriptions = subscriptions;
        this.headerCache = broker.isMqtt5() ? null : new LoopbackHeaderCache();
        // All nodes open the same link, and a broker allows only one connection per client ID.
        String name = "watch-" + Long.toString(new SecureRandom().nextLong(Long.MAX_VALUE), 36);
        var session = new MqttSessionOptions(0, will);
        this.monitorConnection = new ReconnectingConnection(broker, name, session, this);
        monitorConnection.connect();
    }

    @Override
    public Sink sink(String mapping, ConfigReader options) throws Exception {
        return new MqttSink(broker, mapping, MqttSink.Options.of(options), headerCache);
    }

    @Override
    public Source source(String mapping, int shard, ConfigReader options, RecordHandler handler)
            throws Exception {
        var parsed = MqttSource.Options.of(options);
        if (shard > 0 && parsed.group().isEmpty()) {
            throw options.invalid(
                    "group", "a shared subscription name when the mapping has multiple shards");
        }
        var source = new MqttSource(mapping, parsed, handler, headerCache);
        source.start(broker, mapping + "-" + shard, subscriptions);
        return source;
    }

    @Override
    public String topicOf(Uri uri) {
        return TopicMapper.toTopic(uri);
    }

    @Override
    public Uri uriOf(String topic) {
        return TopicMapper.toUri(topic);
    }

    @Override
    public Optional<String> currentError() {
        return currentError;
    }

    @Override
    public void onConnected() {
        currentError = Optional.empty();
    }

    @Override
    public void onConnectionLost(Throwable cause) {
        currentError = Optional.of(MqttErrorClassifier.describe(cause));
    }

    @Override
    public void close() {
        monitorConnection.disconnect();
    }
}
