package io.patchbay.bridge.mqtt;

import io.patchbay.api.bridge.BridgeRecord;
import io.patchbay.api.bridge.SendResult;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Publishes the replies of a source on the connection of their request. It has a thread and a
 * bounded queue, because publishing blocks while the send window is full. Thread-safe.
 */
final class ReplySender implements AutoCloseable {
    /** The size of the queued and unacknowledged replies at which further ones are refused. */
    private static final int MAX_PENDING_BYTES = 8 << 20;

    /** The estimated heap size of a reply without its variable parts. */
    private static final int REPLY_BYTES = 1024;

    /** Mosquitto closes the connection on deeper topics, and the requester chooses this one. */
    private static final int MAX_TOPIC_SEPARATORS = 200;

    private final ExecutorService executor =
            Executors.newSingleThreadExecutor(
                    Thread.ofVirtual().name("patchbay-mqtt-reply").factory());
    private final AtomicLong pendingBytes = new AtomicLong();

    CompletionStage<SendResult> send(
            PahoConnection connection, InboundMessage request, BridgeRecord reply) {
        if (reply.topic().chars().filter(c -> c == '/').count() > MAX_TOPIC_SEPARATORS) {
            return CompletableFuture.completedStage(
                    SendResult.invalid("the response topic has too many levels"));
        }
        var properties =
                new PublishProperties(
                        reply.headers(),
                        reply.contentType(),
                        null,
                        null,
                        request.properties().correlationData());
        var message =
                new OutboundMessage(
                        reply.topic(),
                        reply.payloadOrEmpty(),
                        Math.min(request.qos(), 1),
                        false,
                        properties);
        int size = REPLY_BYTES + request.size() + message.payload().length;
        CompletionStage<SendResult> result =
                pendingBytes.getAndAdd(size) < MAX_PENDING_BYTES
                        ? enqueue(connection, message)
                        : CompletableFuture.completedStage(
                                SendResult.unavailable("the reply queue is full"));
        return result.whenComplete((outcome, failure) -> pendingBytes.addAndGet(-size));
    }

    private CompletionStage<SendResult> enqueue(
            PahoConnection connection, OutboundMessage message) {
        try {
            return CompletableFuture.completedFuture(message)
                    .thenComposeAsync(
                            next -> {
                                CompletionStage<Void> sent = connection.publish(next);
                                connection.flush();
                                return sent;
                            },
                            executor)
                    .handle(
                            (done, failure) ->
                                    failure == null
                                            ? SendResult.ACCEPTED
                                            : MqttErrorClassifier.classify(
                                                    message.topic(), failure));
        } catch (RejectedExecutionException e) {
            return CompletableFuture.completedStage(
                    SendResult.unavailable("the mapping has stopped"));
        }
    }

    @Override
    public void close() {
        executor.shutdown();
    }
}
