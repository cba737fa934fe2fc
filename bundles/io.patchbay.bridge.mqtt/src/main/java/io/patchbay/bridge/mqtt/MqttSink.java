package io.patchbay.bridge.mqtt;

import io.patchbay.api.bridge.BridgeRecord;
import io.patchbay.api.bridge.OrderingBarrier;
import io.patchbay.api.bridge.SendResult;
import io.patchbay.api.bridge.Sink;
import io.patchbay.api.config.ConfigReader;

import org.jspecify.annotations.Nullable;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;

/**
 * Publishes the records of one mapping. To preserve order, a connection is discarded with all
 * in-flight records on its first retriable failure and replaced when the bridge retries.
 */
final class MqttSink implements Sink {
    private static final int CONNECT_TIMEOUT_S = 25;
    private static final MqttConnection.SessionOptions CLEAN_SESSION =
            new MqttConnection.SessionOptions(0, null);

    private final Supplier<MqttConnection> connectionFactory;
    private final int qos;
    private final boolean retain;
    private final @Nullable LoopbackHeaderCache headerCache;
    private final InFlightCounter inFlight = new InFlightCounter();
    private PublishSession session;

    /** A connection that is used until its first retriable failure. */
    private record PublishSession(MqttConnection connection, OrderingBarrier barrier) {
        SendResult handleFailure(BridgeRecord record, Throwable failure) {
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
            Supplier<MqttConnection> connectionFactory,
            ConfigReader options,
            @Nullable LoopbackHeaderCache headerCache)
            throws Exception {
        this.connectionFactory = connectionFactory;
        this.qos = options.getInt("qos", 1, 0, 2);
        this.retain = options.getBoolean("retain", false);
        this.headerCache = headerCache;
        this.session = connect();
    }

    private PublishSession connect() throws Exception {
        MqttConnection connection = connectionFactory.get();
        MqttErrorClassifier.await(connection.connect(CLEAN_SESSION), CONNECT_TIMEOUT_S);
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
                return CompletableFuture.completedStage(SendResult.retry("interrupted"));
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
        try {
            long effectiveQos = record.options().integer("qos", qos);
            if (effectiveQos < 0 || effectiveQos > 2) {
                throw new IllegalArgumentException(
                        "qos is " + effectiveQos + ", expected 0, 1 or 2");
            }
            MqttStringValidator.validate("topic", record.topic());
            if (headerCache != null) {
                headerCache.onSent(record);
            }
            return current.connection()
                    .publish(
                            record,
                            (int) effectiveQos,
                            retainOverride == null
                                    ? retain
                                    : Boolean.parseBoolean(retainOverride.toString()))
                    .handle(
                            (done, failure) ->
                                    failure == null
                                            ? SendResult.ACCEPTED
                                            : current.handleFailure(record, failure));
        } catch (IllegalArgumentException e) {
            return CompletableFuture.completedStage(current.handleFailure(record, e));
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
