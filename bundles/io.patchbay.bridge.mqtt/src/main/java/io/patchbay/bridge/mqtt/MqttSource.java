package io.patchbay.bridge.mqtt;

import io.patchbay.api.bridge.BridgeRecord;
import io.patchbay.api.bridge.RecordHandler;
import io.patchbay.api.bridge.RecordHeader;
import io.patchbay.api.bridge.Source;
import io.patchbay.api.config.ConfigReader;
import io.patchbay.wamp.Dict;

import org.eclipse.paho.client.mqttv3.MqttTopic;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Consumes messages for one mapping in a persistent MQTT session. A message is acknowledged only
 * after the handler has accepted it, which propagates back-pressure to the broker.
 */
final class MqttSource implements Source, MqttListener {
    private static final Logger LOG = LoggerFactory.getLogger(MqttSource.class);
    private static final String SHARED_SUBSCRIPTION_PREFIX = "$share/";

    private final String mapping;
    private final RecordHandler handler;
    private final Options options;

    /** The filters without the shared subscription prefix, for matching incoming topics. */
    private final List<String> topicFilters;

    private final @Nullable LoopbackHeaderCache headerCache;
    private final InFlightCounter inFlight = new InFlightCounter();
    private final AtomicLong receivedCount = new AtomicLong();
    private final AtomicLong dropped = new AtomicLong();
    private final String id = Long.toString(System.currentTimeMillis(), Character.MAX_RADIX);
    private @Nullable ReconnectingConnection connection;
    private volatile boolean isEstablished;
    private volatile boolean isPaused;
    private volatile boolean isClosed;

    /**
     * Creates a source.
     *
     * @param headerCache the header cache for MQTT 3.1.1, or {@code null} for MQTT 5
     */
    MqttSource(
            String mapping,
            Options options,
            RecordHandler handler,
            @Nullable LoopbackHeaderCache headerCache) {
        this.mapping = mapping;
        this.options = options;
        this.handler = handler;
        this.headerCache = headerCache;
        this.topicFilters = options.topics.stream().map(MqttSource::stripSharePrefix).toList();
        if (headerCache != null) {
            options.topics.forEach(headerCache::addFilter);
        }
    }

    /** The {@code from} section of a mapping. */
    record Options(List<String> topics, String group, int qos, Duration sessionExpiry) {
        static Options of(ConfigReader options) {
            List<String> topics = options.getStringList("topics");
            if (topics.isEmpty()) {
                throw options.invalid("topics", "one or more topic filters such as sensors/#");
            }
            return new Options(
                    topics,
                    options.getString("group", ""),
                    options.getInt("qos", 1, 0, 2),
                    options.getDuration("session_expiry", Duration.ofDays(1)));
        }

        /** Returns the filters to subscribe to, which are shared if a group is set. */
        List<String> filters() {
            String prefix = group.isEmpty() ? "" : SHARED_SUBSCRIPTION_PREFIX + group + "/";
            return topics.stream().map(topic -> prefix + topic).toList();
        }
    }

    /**
     * Connects and subscribes, blocking until the broker has acknowledged both.
     *
     * @param name the session name, which is appended to the client ID
     */
    void start(MqttBrokerSettings broker, String name, TopicFilterTracker subscriptions)
            throws Exception {
        var session = new MqttSessionOptions(options.sessionExpiry.toSeconds(), null);
        var opened = new ReconnectingConnection(broker, name, session, this);
        connection = opened;
        try {
            MqttErrorClassifier.await(opened.connect());
            isEstablished = true;
            MqttErrorClassifier.await(opened.subscribe(options.filters(), options.qos));
            String sessionKey = broker.uri() + " " + broker.clientId(name);
            List<String> obsoleteFilters = subscriptions.replace(sessionKey, options.filters());
            if (!obsoleteFilters.isEmpty()) {
                MqttErrorClassifier.await(opened.unsubscribe(obsoleteFilters));
            }
        } catch (Exception e) {
            isClosed = true;
            opened.disconnect();
            throw e;
        }
    }

    @Override
    public void onMessage(InboundMessage message) {
        if (isClosed) {
            return;
        }
        if (isFromObsoleteFilter(message.topic())) {
            message.acknowledge().run();
            return;
        }
        if (isPaused && message.qos() == 0) {
            dropped.incrementAndGet();
            return;
        }
        inFlight.increment();
        handler.accept(toRecord(message)).whenComplete((done, failure) -> settle(message, failure));
    }

    private void settle(InboundMessage message, @Nullable Throwable failure) {
        if (failure == null) {
            message.acknowledge().run();
        } else if (message.qos() == 0) {
            dropped.incrementAndGet();
        }
        inFlight.decrement();
    }

    /**
     * Returns whether the topic matches no current filter, which means that it belongs to a
     * subscription from before a mapping update.
     */
    private boolean isFromObsoleteFilter(String topic) {
        for (String filter : topicFilters) {
            // Broker-specific filters such as $queue/... cannot be matched locally.
            if (filter.startsWith("$") || MqttTopic.isMatched(filter, topic)) {
                return false;
            }
        }
        return true;
    }

    private static String stripSharePrefix(String filter) {
        return filter.startsWith(SHARED_SUBSCRIPTION_PREFIX)
                ? filter.substring(filter.indexOf('/', SHARED_SUBSCRIPTION_PREFIX.length()) + 1)
                : filter;
    }

    private BridgeRecord toRecord(InboundMessage message) {
        List<RecordHeader> headers =
                headerCache == null
                        ? message.properties()
                        : headerCache.takeHeaders(message.topic(), message.payload());
        return new BridgeRecord(
                mapping + "-" + id + "-" + receivedCount.incrementAndGet(),
                message.topic(),
                null,
                headers,
                message.payload(),
                message.contentType(),
                System.currentTimeMillis(),
                Dict.of(Map.of("retain", message.retain(), "qos", (long) message.qos())));
    }

    @Override
    public void onConnected() {
        if (isEstablished) {
            LOG.info("Mapping {}: reconnected to the MQTT broker", mapping);
        }
    }

    @Override
    public void onConnectionLost(Throwable cause) {
        if (isEstablished && !isClosed) {
            LOG.warn(
                    "Mapping {}: lost the connection to the MQTT broker: {}; reconnecting",
                    mapping,
                    MqttErrorClassifier.describe(cause));
        }
    }

    @Override
    public void pause() {
        isPaused = true;
    }

    @Override
    public void resume() {
        isPaused = false;
        logDropped();
    }

    private void logDropped() {
        long droppedCount = dropped.getAndSet(0);
        if (droppedCount > 0) {
            LOG.warn(
                    "Mapping {}: dropped {} QoS 0 messages while paused by back-pressure",
                    mapping,
                    droppedCount);
        }
    }

    @Override
    public void close() {
        isClosed = true;
        inFlight.awaitIdle();
        logDropped();
        if (connection != null) {
            connection.disconnect().toCompletableFuture().join();
        }
    }
}
