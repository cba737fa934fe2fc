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
final class MqttBrokerConnection implements BrokerConnection, MqttConnection.Listener {
    private final MqttBrokerSettings broker;
    private final TopicFilterTracker subscriptions;
    private final MqttConnection monitorConnection;
    private final LoopbackHeaderCache headerCache = new LoopbackHeaderCache();
    private volatile Optional<String> currentError = Optional.of("not connected yet");
    private volatile boolean isClosed;

    MqttBrokerConnection(
            MqttBrokerSettings broker,
            MqttConnection.@Nullable Will will,
            TopicFilterTracker subscriptions) {
        this.broker = broker;
        this.subscriptions = subscriptions;
        // All nodes open the same link, and a broker allows only one connection per client ID.
        String name = "watch-" + Long.toString(new SecureRandom().nextLong(Long.MAX_VALUE), 36);
        this.monitorConnection = MqttConnection.of(broker, name, this);
        monitorConnection.connect(new MqttConnection.SessionOptions(0, will));
    }

    @Override
    public Sink sink(String mapping, ConfigReader options) throws Exception {
        return new MqttSink(
                () -> MqttConnection.of(broker, mapping, MqttConnection.Listener.NONE),
                options,
                broker.isMqtt5() ? null : headerCache);
    }

    @Override
    public Source source(String mapping, int shard, ConfigReader options, RecordHandler handler)
            throws Exception {
        var source =
                new MqttSource(
                        mapping, shard, options, handler, broker.isMqtt5() ? null : headerCache);
        String session = mapping + "-" + shard;
        source.start(
                MqttConnection.of(broker, session, source),
                subscriptions,
                broker.uri() + " " + broker.clientId(session));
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
    public void onMessage(MqttConnection.InboundMessage message) {
        // The monitor connection has no subscriptions.
    }

    @Override
    public void onConnected() {
        currentError = Optional.empty();
    }

    @Override
    public boolean onConnectionLost(Throwable cause) {
        currentError = Optional.of(MqttErrorClassifier.describe(cause));
        return !isClosed;
    }

    @Override
    public void close() {
        isClosed = true;
        monitorConnection.disconnect();
    }
}
