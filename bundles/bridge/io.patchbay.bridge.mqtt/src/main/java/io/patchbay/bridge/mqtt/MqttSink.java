package io.patchbay.bridge.mqtt;

import io.patchbay.api.bridge.BridgeRecord;
import io.patchbay.api.bridge.OrderingBarrier;
import io.patchbay.api.bridge.SendResult;
import io.patchbay.api.bridge.Sink;
import io.patchbay.support.concurrent.InFlightCounter;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Function;

/**
 * Publishes the records of one mapping. To preserve order, a connection is discarded with all
 * in-flight records on its first retriable failure and replaced for the next batch.
 *
 * <p>A broker may refuse a message by closing the connection, which is the only way in MQTT 3.1.1.
 * A record that was in flight on several lost connections is therefore sent alone. It is invalid if
 * the broker repeatedly accepts the connection and then closes it on that record.
 */
final class MqttSink implements Sink {
    private static final Duration DRAIN_TIMEOUT = Duration.ofSeconds(5);
    private static final int FAILURES_BEFORE_ISOLATION = 2;
    private static final int ISOLATED_ATTEMPTS = 3;

    /**
     * Bounds the failure counts of records that the bridge has dropped instead of retrying them.
     */
    private static final int MAX_TRACKED_RECORDS = 10 * PahoConnection.MAX_IN_FLIGHT;

    private final ConnectionOpener opener;
    private final Function<BridgeRecord, OutboundMessage> converter;
    private final @Nullable LoopbackPathCache pathCache;
    private final InFlightCounter inFlight = new InFlightCounter();

    /** The number of connections lost with a record in flight, by record ID. */
    private final Map<String, Integer> failureCounts = new ConcurrentHashMap<>();

    private final OrderingBarrier barrier = new OrderingBarrier();
    private PublishSession session;
    private boolean isInBatch;

    /** A connection that is used until its first retriable failure. */
    private record PublishSession(
            PahoConnection connection, AtomicReference<SendResult.@Nullable Failure> failure) {}

    /**
     * Blocks until connected to the broker.
     *
     * @param pathCache the cache for MQTT 3.1.1, or {@code null} for MQTT 5
     */
    MqttSink(ConnectionOpener opener, SinkOptions options, @Nullable LoopbackPathCache pathCache)
            throws IOException, InterruptedException {
        this.opener = opener;
        this.converter = options.converter(opener.broker().isMqtt5());
        this.pathCache = pathCache;
        this.session = connect();
    }

    private PublishSession connect() throws IOException, InterruptedException {
        CompletableFuture<PahoConnection> opened = opener.open();
        try {
            return new PublishSession(MqttErrorClassifier.await(opened), new AtomicReference<>());
        } catch (IOException | InterruptedException e) {
            opened.cancel(false);
            opened.thenAccept(PahoConnection::disconnect);
            throw e;
        }
    }

    /** Replaces the connection. On failure, the rest of the batch fails. */
    private void reconnect() throws InterruptedException {
        try {
            session = connect();
        } catch (IOException e) {
            session.failure().set(SendResult.unavailable(String.valueOf(e.getMessage())));
        }
    }

    @Override
    public CompletionStage<SendResult> send(BridgeRecord record) {
        // Before reconnecting, which can take longer than the barrier holds a key between batches.
        SendResult earlierFailure = barrier.failIfTripped(record);
        if (earlierFailure != null) {
            return CompletableFuture.completedStage(earlierFailure);
        }
        try {
            // Some brokers close the connection after they have refused a message.
            if (!isInBatch
                    && (session.failure().get() != null
                            || session.connection().closed().toCompletableFuture().isDone())) {
                inFlight.await(DRAIN_TIMEOUT);
                reconnect();
            }
            isInBatch = true;
            boolean isAlone = mustSendAlone(record) && drain();
            earlierFailure = session.failure().get();
            if (earlierFailure == null) {
                earlierFailure = barrier.failIfTripped(record);
            }
            if (earlierFailure != null) {
                return CompletableFuture.completedStage(barrier.onResult(record, earlierFailure));
            }
            if (isAlone) {
                return CompletableFuture.completedStage(sendAlone(record));
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return CompletableFuture.completedStage(onCompleted(session, record, e));
        }
        PublishSession current = session;
        inFlight.increment();
        return publish(record)
                .handle((done, failure) -> onCompleted(current, record, failure))
                .whenComplete((result, failure) -> inFlight.decrement());
    }

    private boolean mustSendAlone(BridgeRecord record) {
        return !failureCounts.isEmpty()
                && failureCounts.getOrDefault(record.id(), 0) >= FAILURES_BEFORE_ISOLATION;
    }

    /** Waits for the records in flight and returns whether all have completed. */
    private boolean drain() {
        session.connection().flush();
        return inFlight.await(DRAIN_TIMEOUT) == 0;
    }

    private SendResult sendAlone(BridgeRecord record) throws InterruptedException {
        for (int attempt = 0; attempt < ISOLATED_ATTEMPTS; attempt++) {
            CompletionStage<Void> sent = publish(record);
            session.connection().flush();
            Throwable failure = MqttErrorClassifier.awaitFailure(sent);
            if (failure == null || !session.connection().mayBeRefusal(failure)) {
                return onCompleted(session, record, failure);
            }
            session.connection().disconnect();
            reconnect();
            SendResult unreachable = session.failure().get();
            if (unreachable != null) {
                return barrier.onResult(record, unreachable);
            }
        }
        failureCounts.remove(record.id());
        return SendResult.invalid(
                "the MQTT broker closes the connection whenever it receives this message; it may"
                        + " exceed a limit of the broker or lack permission");
    }

    private CompletionStage<Void> publish(BridgeRecord record) {
        OutboundMessage message;
        try {
            message = converter.apply(record);
        } catch (RuntimeException e) {
            return CompletableFuture.failedStage(e);
        }
        LoopbackPathCache cache = pathCache;
        if (cache == null) {
            return session.connection().publish(message);
        }
        List<LoopbackPathCache.Entry> expected =
                cache.onSend(
                        message.topic(),
                        message.payload(),
                        record.lastHeader(LoopbackPathCache.PATH_HEADER));
        return session.connection()
                .publish(message)
                .whenComplete(
                        (done, failure) -> {
                            // After other failures, the broker may have received the message.
                            if (failure != null
                                    && MqttErrorClassifier.isDeclined(
                                            MqttErrorClassifier.classify(
                                                    record.topic(), failure))) {
                                expected.forEach(cache::remove);
                            }
                        });
    }

    private SendResult onCompleted(
            PublishSession used, BridgeRecord record, @Nullable Throwable failure) {
        SendResult result =
                failure == null
                        ? SendResult.ACCEPTED
                        : MqttErrorClassifier.classify(record.topic(), failure);
        barrier.onResult(record, result);
        if (result instanceof SendResult.Failure failed
                && !MqttErrorClassifier.isDeclined(failed)) {
            if (failureCounts.size() >= MAX_TRACKED_RECORDS) {
                failureCounts.clear();
            }
            failureCounts.merge(record.id(), 1, Integer::sum);
            if (used.failure().compareAndSet(null, SendResult.unavailable(failed.cause()))) {
                used.connection().disconnect();
            }
        } else if (!failureCounts.isEmpty()) {
            failureCounts.remove(record.id());
        }
        return result;
    }

    /** Without a monitor connection, only the sink can tell that the broker is unavailable. */
    @Override
    public Optional<String> checkHealth() {
        boolean wasLostWhileIdle =
                failureCounts.isEmpty()
                        && session.connection().closed().toCompletableFuture().isDone();
        if (wasLostWhileIdle && !opener.broker().hasMonitor()) {
            try {
                session = connect();
            } catch (IOException e) {
                return Optional.of(String.valueOf(e.getMessage()));
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
            }
        }
        return Optional.empty();
    }

    @Override
    public void flush() {
        session.connection().flush();
        isInBatch = false;
        barrier.endBatch();
    }

    @Override
    public boolean supportsPipelining() {
        return true;
    }

    @Override
    public void close() {
        inFlight.await(DRAIN_TIMEOUT);
        session.connection().disconnect();
    }
}
