package io.patchbay.bridge.mqtt;

import io.patchbay.api.bridge.BrokerConnection;
import io.patchbay.api.bridge.RecordHandler;
import io.patchbay.api.bridge.Sink;
import io.patchbay.api.bridge.Source;
import io.patchbay.api.config.ConfigReader;
import io.patchbay.support.mqtt.TopicMapper;
import io.patchbay.wamp.Uri;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.security.SecureRandom;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/**
 * A link to an MQTT broker. Each mapping has its own MQTT connection, so mappings do not block each
 * other. An optional additional connection monitors the broker's availability and registers the
 * router's will message.
 */
final class MqttBrokerConnection implements BrokerConnection {
    private static final Logger LOG = LoggerFactory.getLogger(MqttBrokerConnection.class);
    private static final long PROBE_EXPIRY_SECONDS = 300;

    private final MqttBrokerSettings broker;
    private final @Nullable ReconnectingConnection monitor;

    /** The cache for MQTT 3.1.1, or {@code null} for MQTT 5. */
    private final @Nullable LoopbackPathCache pathCache;

    MqttBrokerConnection(MqttBrokerSettings broker) {
        this.broker = broker;
        this.pathCache = broker.isMqtt5() ? null : new LoopbackPathCache();
        this.monitor = broker.hasMonitor() ? startMonitor(broker) : null;
    }

    private static ReconnectingConnection startMonitor(MqttBrokerSettings broker) {
        // All nodes open the same link, and a broker allows only one connection per client ID.
        String name = "watch-" + Long.toString(new SecureRandom().nextLong(Long.MAX_VALUE), 36);
        var session = MqttSessionOptions.clean(broker.clientId(null, name), broker.will());
        var connection =
                new ReconnectingConnection(
                        new ConnectionOpener(broker, session, MqttListener.NONE),
                        MqttBrokerConnection::publishBirth,
                        cause -> {});
        connection.connect();
        return connection;
    }

    /** A refusal does not end the connection, which would make the broker publish the will. */
    private static CompletionStage<?> publishBirth(PahoConnection connection) {
        OutboundMessage birth = connection.broker.birth();
        if (birth == null) {
            return CompletableFuture.completedStage(null);
        }
        CompletionStage<Void> published = connection.publish(birth);
        connection.flush();
        return published.exceptionallyCompose(
                failure -> {
                    LOG.warn(
                            "Failed to publish the MQTT birth message to {}: {}; retrying on the next connection",
                            birth.topic(),
                            MqttErrorClassifier.describe(failure));
                    return CompletableFuture.completedStage(null);
                });
    }

    @Override
    public Sink sink(String mapping, ConfigReader options) throws Exception {
        var parsed = SinkOptions.of(options);
        if (!broker.isMqtt5()) {
            SinkOptions.rejectMqtt5Options(options);
        }
        var session =
                MqttSessionOptions.clean(
                        broker.clientId(parsed.clientId().exact().orElse(null), mapping), null);
        return new MqttSink(
                new ConnectionOpener(broker, session, MqttListener.NONE), parsed, pathCache);
    }

    @Override
    public Source source(String mapping, int shard, ConfigReader options, RecordHandler handler)
            throws Exception {
        return resumeSource(mapping, shard, options, options, handler);
    }

    @Override
    public Source resumeSource(
            String mapping,
            int shard,
            ConfigReader options,
            ConfigReader previous,
            RecordHandler handler)
            throws Exception {
        var parsed = SourceOptions.of(options);
        parsed.requireSupported(options, shard > 0, handler.answersRequests() && !broker.isMqtt5());
        var source = new MqttSource(mapping, parsed, handler, pathCache);
        source.start(
                broker,
                session(mapping, shard, parsed, handler),
                SourceOptions.of(previous).filters());
        return source;
    }

    @Override
    public Optional<Source> drain(
            String mapping, int shard, ConfigReader options, RecordHandler handler)
            throws Exception {
        var parsed = SourceOptions.of(options);
        if (parsed.sessionExpiry().toSeconds() == 0) {
            return Optional.empty();
        }
        var source = new MqttSource(mapping, parsed, handler, pathCache);
        source.startDraining(broker, session(mapping, shard, parsed, handler));
        return Optional.of(source);
    }

    /** Connects with a clean session, which replaces the persistent one and ends at once. */
    @Override
    public void release(String mapping, int shard, ConfigReader options) throws Exception {
        connectOnce(broker, clientId(mapping, shard, SourceOptions.of(options)));
    }

    /** Connects with a clean session and no will, and disconnects. Blocks. */
    static void connectOnce(MqttBrokerSettings broker, String clientId)
            throws IOException, InterruptedException {
        connectOnce(broker, MqttSessionOptions.clean(clientId, null));
    }

    /**
     * Returns whether a session that is created at one broker may be visible at the other, because
     * MQTT has no ID for a broker. Blocks.
     */
    static boolean sharesSessions(
            MqttBrokerSettings first, MqttBrokerSettings second, String clientId)
            throws IOException, InterruptedException {
        var probe = new MqttSessionOptions(clientId, PROBE_EXPIRY_SECONDS, null, false, 0);
        connectOnce(first, probe);
        try {
            boolean isShared = connectOnce(second, probe);
            connectOnce(second, clientId);
            // The absence proves nothing unless the first broker has kept the session.
            return isShared || !connectOnce(first, probe);
        } finally {
            connectOnce(first, clientId);
        }
    }

    /** Returns whether the session was present. */
    private static boolean connectOnce(MqttBrokerSettings broker, MqttSessionOptions session)
            throws IOException, InterruptedException {
        var opening = new ConnectionOpener(broker, session, MqttListener.NONE).open();
        try {
            PahoConnection connection = MqttErrorClassifier.await(opening);
            boolean isPresent = connection.isSessionPresent();
            MqttErrorClassifier.await(connection.disconnect());
            return isPresent;
        } finally {
            opening.cancel(false);
        }
    }

    private MqttSessionOptions session(
            String mapping, int shard, SourceOptions options, RecordHandler handler) {
        return new MqttSessionOptions(
                clientId(mapping, shard, options),
                options.sessionExpiry().toSeconds(),
                null,
                handler.mirrorsRetained(),
                options.maxMessageBytes());
    }

    private String clientId(String mapping, int shard, SourceOptions options) {
        return broker.clientId(options.clientId().exact().orElse(null), mapping + "-" + shard);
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
        return monitor == null ? Optional.empty() : monitor.currentError();
    }

    @Override
    public void close() {
        if (monitor != null) {
            monitor.disconnect();
        }
        broker.client().close();
    }
}
