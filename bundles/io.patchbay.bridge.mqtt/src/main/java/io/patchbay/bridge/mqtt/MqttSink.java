package io.patchbay.bridge.mqtt;

import io.patchbay.api.bridge.BridgeRecord;
import io.patchbay.api.bridge.OrderingBarrier;
import io.patchbay.api.bridge.SendResult;
import io.patchbay.api.bridge.Sink;
import io.patchbay.api.config.ConfigReader;

import org.jspecify.annotations.Nullable;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/**
 * Publishes the records of one mapping. To preserve order, a connection is discarded with all
 * in-flight records on its first retriable failure and replaced when the bridge retries.
 */
final class MqttSink implements Sink {

    private final MqttBrokerSettings broker;
    private final String mapping;
    private final Options defaults;
    private final @Nullable LoopbackHeaderCache headerCache;
    private final InFlightCounter inFlight = new InFlightCounter();
    private PublishSession session;

    /** The options of an outbound mapping. */
    record Options(int qos, boolean retain) {
        static Options of(ConfigReader options) {
            return new Options(options.getInt("qos", 1, 0, 2), options.getBoolean("retain", false));
        }
    }

    /** A connection that is used until its first retriable failure. */
    private record PublishSession(PahoConnection connection, OrderingBarrier barrier) {
        SendResult onCompleted(BridgeRecord record, @Nullable Throwable failure) {
            if (failure == null) {
                return SendResult.ACCEPTED;
            }
            SendResult result = MqttErrorClassifier.classify(failure);
            if (result instanceof SendResult.Retry retry && barrier.trip(record, retry)) {
                connection.disconnect();
            }
            return result;
        }

        /**
         * Returns a session with a tripped barrier, so that later records fail until this one is
         * retried.
         */
        PublishSession withConnectFailure(BridgeRecord record, String cause) {
            var tripped = new OrderingBarrier();
            tripped.trip(record, new SendResult.Retry(cause));
            return new PublishSession(connection, tripped);
        }
    }

    /**
     * Blocks until connected to the broker.
     *
     * @param headerCache the header cache for MQTT 3.1.1, or {@code null} for MQTT 5
     */
    MqttSink(
            MqttBrokerSettings broker,
            String mapping,
            Options defaults,
            @Nullable LoopbackHeaderCache headerCache)
            throws Exception {
        this.broker = broker;
        this.mapping = mapping;
        this.defaults = defaults;
        this.headerCache = headerCache;
        this.session = connect();
    }

    private PublishSession connect() throws Exception {
        // Failed sends reveal a lost connection.
        var connection = PahoConnection.of(broker, mapping, cause -> {});
        MqttErrorClassifier.await(connection.connect(new MqttSessionOptions(0, null)));
        return new PublishSession(connection, new OrderingBarrier());
    }

    @Override
    public CompletionStage<SendResult> send(BridgeRecord record) {
        if (session.barrier().wasRejected(record)) {
            inFlight.awaitIdle();
        }
        inFlight.increment();
        return deliver(record).whenComplete((result, failure) -> inFlight.decrement());
    }

    private CompletionStage<SendResult> deliver(BridgeRecord record) {
        if (session.barrier().wasRejected(record)) {
            try {
                session = connect();
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                return CompletableFuture.completedStage(
                        SendResult.retry("interrupted while connecting to the MQTT broker"));
            } catch (Exception e) {
                session = session.withConnectFailure(record, MqttErrorClassifier.describe(e));
            }
        }
        SendResult rejection = session.barrier().rejectIfTripped(record);
        return rejection == null
                ? publish(record, session)
                : CompletableFuture.completedStage(rejection);
    }

    /**
     * Publishes a record. Its evaluated {@code qos} and {@code retain} options override the
     * constant ones.
     */
    private CompletionStage<SendResult> publish(BridgeRecord record, PublishSession current) {
        Object retainOverride = record.options().get("retain");
        boolean retain =
                retainOverride == null
                        ? defaults.retain
                        : Boolean.parseBoolean(retainOverride.toString());
        try {
            long qos = record.options().integer("qos", defaults.qos);
            if (qos < 0 || qos > 2) {
                throw new IllegalArgumentException("qos is " + qos + ", expected 0, 1 or 2");
            }
            MqttStringValidator.validate("topic", record.topic());
            if (headerCache != null) {
                headerCache.onSent(record);
            }
            CompletionStage<Void> sent = current.connection().publish(record, (int) qos, retain);
            return sent.handle((done, failure) -> current.onCompleted(record, failure));
        } catch (IllegalArgumentException e) {
            return CompletableFuture.completedStage(current.onCompleted(record, e));
        }
    }

    @Override
    public void flush() {
        session.connection().flush();
    }

    @Override
    public boolean supportsPipelining() {
        return true;
    }

    @Override
    public void close() {
        inFlight.awaitIdle();
        session.connection().disconnect();
    }
}
