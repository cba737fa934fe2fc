package io.patchbay.bridge.mqtt;

import io.patchbay.api.bridge.Intake;
import io.patchbay.api.bridge.Options;
import io.patchbay.api.bridge.Parcel;
import io.patchbay.api.bridge.Source;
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
 * Receives for one mapping, in a session that the broker keeps while the router is away. A message
 * is acknowledged once the intake has it, so that the broker holds back when the router does.
 */
final class MqttSource implements Source, Connection.Listener {
    private static final Logger LOG = LoggerFactory.getLogger(MqttSource.class);
    private static final int ANSWER_MAX_S = 25;
    private static final String SHARED = "$share/";

    private final String mapping;
    private final Intake intake;
    private final List<String> filters;

    /** What the topics of messages look like that come by these. */
    private final List<String> unshared;

    private final int qos;
    private final long expiryS;
    private final @Nullable Echoes echoes;
    private final Unfinished unfinished = new Unfinished();
    private final AtomicLong arrivals = new AtomicLong();
    private final AtomicLong dropped = new AtomicLong();
    private final String id = Long.toString(System.currentTimeMillis(), Character.MAX_RADIX);
    private @Nullable Connection connection;
    private volatile boolean isEstablished;
    private volatile boolean isPaused;
    private volatile boolean isClosed;

    /**
     * @param echoes null where messages carry headers
     */
    MqttSource(String mapping, int shard, Options options, Intake intake, @Nullable Echoes echoes) {
        this.mapping = mapping;
        this.intake = intake;
        this.echoes = echoes;
        List<String> topics = options.texts("topics");
        if (topics.isEmpty()) {
            throw options.invalid("topics", "one or more filters like sensors/#");
        }
        String group = options.text("group", "");
        if (shard > 0 && group.isEmpty()) {
            throw options.invalid("group", "a name, by which the shards share what comes");
        }
        this.filters =
                group.isEmpty()
                        ? topics
                        : topics.stream().map(topic -> SHARED + group + "/" + topic).toList();
        this.unshared = topics.stream().map(MqttSource::unshared).toList();
        this.qos = options.integer("qos", 1, 0, 2);
        this.expiryS = options.duration("session_expiry", Duration.ofDays(1)).toSeconds();
        if (echoes != null) {
            topics.forEach(echoes::expect);
        }
    }

    /**
     * Returns once the broker has agreed.
     *
     * @param session its name among the subscriptions
     */
    void start(Connection fresh, Subscriptions subscriptions, String session) throws Exception {
        connection = fresh;
        try {
            Failures.await(fresh.connect(new Connection.Session(expiryS, null)), ANSWER_MAX_S);
            isEstablished = true;
            Failures.await(fresh.subscribe(filters, qos), ANSWER_MAX_S);
            List<String> outdated = subscriptions.replace(session, filters);
            if (!outdated.isEmpty()) {
                Failures.await(fresh.unsubscribe(outdated), ANSWER_MAX_S);
            }
        } catch (Exception e) {
            isClosed = true;
            fresh.disconnect();
            throw e;
        }
    }

    @Override
    public void arrived(Connection.Arrival arrival) {
        if (isClosed) {
            return;
        }
        if (isOutdated(arrival.topic())) {
            arrival.acknowledge().run();
            return;
        }
        if (isPaused && arrival.qos() == 0) {
            dropped.incrementAndGet();
            return;
        }
        unfinished.begin();
        intake.take(parcel(arrival))
                .whenComplete(
                        (taken, failure) -> {
                            if (failure == null) {
                                arrival.acknowledge().run();
                            } else if (arrival.qos() == 0) {
                                dropped.incrementAndGet();
                            }
                            unfinished.done();
                        });
    }

    /** Whether the broker still has it for what the mapping asked for before it was changed. */
    private boolean isOutdated(String topic) {
        for (String filter : unshared) {
            // Some brokers have filters of their own, like $queue/…
            if (filter.startsWith("$") || MqttTopic.isMatched(filter, topic)) {
                return false;
            }
        }
        return true;
    }

    private static String unshared(String filter) {
        return filter.startsWith(SHARED)
                ? filter.substring(filter.indexOf('/', SHARED.length()) + 1)
                : filter;
    }

    private Parcel parcel(Connection.Arrival arrival) {
        Map<String, String> headers =
                echoes == null
                        ? arrival.properties()
                        : echoes.headers(arrival.topic(), arrival.payload());
        return new Parcel(
                mapping + "-" + id + "-" + arrivals.incrementAndGet(),
                arrival.topic(),
                null,
                headers,
                arrival.payload(),
                arrival.contentType(),
                System.currentTimeMillis(),
                Dict.of(Map.of("retain", arrival.retain(), "qos", (long) arrival.qos())));
    }

    @Override
    public void connected() {
        if (isEstablished) {
            LOG.info("{} receives from its broker again", mapping);
        }
    }

    @Override
    public boolean lost(Throwable cause) {
        if (isEstablished && !isClosed) {
            LOG.warn("{} has lost its broker: {}", mapping, Failures.words(cause));
        }
        return isEstablished && !isClosed;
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
        long lost = dropped.getAndSet(0);
        if (lost > 0) {
            LOG.warn("{} dropped {} messages of QoS 0 while the router was busy", mapping, lost);
        }
    }

    @Override
    public void close() {
        isClosed = true;
        unfinished.settle();
        logDropped();
        if (connection != null) {
            connection.disconnect().toCompletableFuture().join();
        }
    }
}
