package io.patchbay.bridge.kafka;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.patchbay.api.bridge.BridgeRecord;
import io.patchbay.api.bridge.OrderingBarrier;
import io.patchbay.api.bridge.SendResult;
import io.patchbay.api.bridge.Sink;

import org.apache.kafka.clients.producer.Producer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.Metric;
import org.apache.kafka.common.errors.TopicAuthorizationException;
import org.jspecify.annotations.Nullable;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/** A Kafka producer that is used until its first retriable failure and then replaced. */
class ProducerSession {
    private static final Duration CLOSE_TIMEOUT = Duration.ofSeconds(5);

    /** The content type header name that Kafka tools recognize. */
    static final String CONTENT_TYPE = "content-type";

    protected final Producer<byte[], byte[]> producer;
    private final OrderingBarrier barrier = new OrderingBarrier();

    private final ClientMemory memory = new ClientMemory();
    private final Metric totalBytes;
    private final Metric availableBytes;
    private volatile boolean isTopicFixed;

    ProducerSession(Producer<byte[], byte[]> producer) {
        this.producer = producer;
        this.totalBytes = metric(producer, "buffer-total-bytes");
        this.availableBytes = metric(producer, "buffer-available-bytes");
    }

    private static Metric metric(Producer<?, ?> producer, String name) {
        return producer.metrics().values().stream()
                .filter(metric -> metric.metricName().name().equals(name))
                .findAny()
                .orElseThrow();
    }

    /** Charges the highest use of the buffer so far, because the producer pools its batches. */
    final void chargeMemory() {
        long used =
                ((Number) totalBytes.metricValue()).longValue()
                        - ((Number) availableBytes.metricValue()).longValue();
        memory.set(Math.max(memory.bytes(), used));
    }

    /** Sets whether a missing permission for a topic is retried; see {@link Sink#useFixedTopic}. */
    final void setTopicFixed(boolean isFixed) {
        isTopicFixed = isFixed;
    }

    /**
     * Returns whether the record is a retry of one that failed in this session, which requires a
     * new session.
     */
    final boolean needsReplacement(BridgeRecord record) {
        return barrier.hasFailed(record);
    }

    /** Sends a record. Must be called on the mapping's thread. */
    CompletionStage<SendResult> send(BridgeRecord record, PartitionSelector partitionSelector) {
        SendResult earlierFailure = barrier.failIfTripped(record);
        if (earlierFailure != null) {
            return CompletableFuture.completedStage(earlierFailure);
        }
        var future = new CompletableFuture<SendResult>();
        try {
            producer.send(
                    toProducerRecord(record, partitionSelector),
                    (metadata, failure) -> future.complete(toResult(record, failure)));
        } catch (IllegalArgumentException e) {
            future.complete(SendResult.rejected(String.valueOf(e.getMessage())));
        } catch (KafkaException | IllegalStateException e) {
            // The producer failed on a different record, so this one can be retried.
            var retry = new SendResult.Retry(KafkaErrorClassifier.describe(e));
            abort(record, retry);
            future.complete(retry);
        }
        return future;
    }

    private ProducerRecord<byte[], byte[]> toProducerRecord(
            BridgeRecord record, PartitionSelector selector) {
        String topic = record.topic();
        Integer partition = selector.select(record, () -> producer.partitionsFor(topic).size());

        var result =
                new ProducerRecord<>(
                        topic, partition, record.timestamp(), record.key(), record.payload());
        record.headers().forEach(header -> result.headers().add(header.name(), header.value()));
        String type = record.contentType();
        if (type != null && record.lastHeader(CONTENT_TYPE) == null) {
            result.headers().add(CONTENT_TYPE, type.getBytes(UTF_8));
        }
        return result;
    }

    private SendResult toResult(BridgeRecord record, @Nullable Exception failure) {
        if (failure == null) {
            return SendResult.ACCEPTED;
        }
        SendResult result = KafkaErrorClassifier.classify(failure);
        boolean isMappingAtFault =
                isTopicFixed
                        && KafkaErrorClassifier.unwrap(failure)
                                instanceof TopicAuthorizationException;
        if (result instanceof SendResult.Rejected rejected && (isMappingAtFault || !mayReject())) {
            result = new SendResult.Retry(rejected.cause());
        }
        if (result instanceof SendResult.Retry retry) {
            abort(record, retry);
        }
        return result;
    }

    /** Returns whether a permanent failure can be attributed to the current record. Thread-safe. */
    protected boolean mayReject() {
        return true;
    }

    /**
     * Trips the ordering barrier and closes the producer, which also fails all its unsent records.
     * Thread-safe.
     */
    protected final void abort(BridgeRecord record, SendResult.Retry retry) {
        if (barrier.trip(record, retry)) {
            producer.close(Duration.ZERO);
        }
    }

    /** Marks the end of a batch. */
    void flush() {}

    /** Closes the producer, waiting up to five seconds for in-flight records. */
    void close() {
        memory.set(0);
        producer.close(CLOSE_TIMEOUT);
    }
}
