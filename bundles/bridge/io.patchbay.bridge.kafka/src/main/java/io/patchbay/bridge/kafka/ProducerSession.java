package io.patchbay.bridge.kafka;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.patchbay.api.bridge.BridgeRecord;
import io.patchbay.api.bridge.SendResult;

import org.apache.kafka.clients.producer.Producer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.Metric;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.TimeoutException;
import org.apache.kafka.common.header.Header;
import org.jspecify.annotations.Nullable;

import java.time.Duration;
import java.util.HashSet;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BiConsumer;

/** A Kafka producer that is used until it fails or its buffered records must be discarded. */
class ProducerSession {
    private static final Duration CLOSE_TIMEOUT = Duration.ofSeconds(5);

    /** The most that a record needs in a batch besides its key, value and headers. */
    private static final int RECORD_OVERHEAD_BYTES = 32;

    /** The content type header name that Kafka tools recognize. */
    static final String CONTENT_TYPE = "content-type";

    protected final Producer<byte[], byte[]> producer;
    final PendingRecords pending;
    private final BiConsumer<BridgeRecord, SendResult> listener;
    private final AtomicReference<SendResult.@Nullable Failure> abortCause =
            new AtomicReference<>();

    private final ClientMemory memory = new ClientMemory();
    private final Metric totalBytes;
    private final Metric availableBytes;
    private volatile Map<TopicPartition, SendResult.Failure> discardCauses = Map.of();

    /** The listener learns of each result of the producer before a waiting sender continues. */
    ProducerSession(
            Producer<byte[], byte[]> producer,
            PendingRecords pending,
            BiConsumer<BridgeRecord, SendResult> listener) {
        this.pending = pending;
        this.listener = listener;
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

    /** Returns why the session has ended, or {@code null} if it is usable. */
    final SendResult.@Nullable Failure abortCause() {
        return abortCause.get();
    }

    /**
     * Returns the number of partitions. Throws a {@link TimeoutException} if it is not known yet.
     */
    final int partitionCount(String topic) {
        return producer.partitionsFor(topic).size();
    }

    /**
     * Sends a record. Must be called on the mapping's thread.
     *
     * @throws TimeoutException if the producer lacks the metadata or buffer space to take the
     *     record
     */
    CompletionStage<SendResult> send(BridgeRecord record, TopicPartition partition) {
        ProducerRecord<byte[], byte[]> message = toProducerRecord(record, partition.partition());
        PendingRecords.Ticket ticket = pending.add(partition, size(message));
        var future = new CompletableFuture<SendResult>();
        Thread caller = Thread.currentThread();
        try {
            producer.send(
                    message,
                    (metadata, failure) -> {
                        if (failure instanceof TimeoutException
                                && Thread.currentThread().equals(caller)) {
                            future.completeExceptionally(failure);
                            return;
                        }
                        SendResult result =
                                failure == null
                                        ? SendResult.ACCEPTED
                                        : toFailure(partition, failure);
                        listener.accept(record, result);
                        future.complete(result);
                        pending.remove(ticket, failure == null);
                    });
            if (future.isCompletedExceptionally()) {
                throw (TimeoutException) future.exceptionNow();
            }
        } catch (RuntimeException e) {
            pending.remove(ticket, false);
            throw e;
        }
        return future;
    }

    private static long size(ProducerRecord<byte[], byte[]> message) {
        long bytes = RECORD_OVERHEAD_BYTES + length(message.key()) + length(message.value());
        for (Header header : message.headers()) {
            bytes += header.key().length() + length(header.value());
        }
        return bytes;
    }

    private static long length(byte @Nullable [] bytes) {
        return bytes == null ? 0 : bytes.length;
    }

    private static ProducerRecord<byte[], byte[]> toProducerRecord(
            BridgeRecord record, int partition) {
        var result =
                new ProducerRecord<>(
                        record.topic(),
                        partition < 0 ? null : partition,
                        record.timestamp(),
                        record.key(),
                        record.payload());
        record.headers().forEach(header -> result.headers().add(header.name(), header.value()));
        String type = record.contentType();
        if (type != null && record.lastHeader(CONTENT_TYPE) == null) {
            result.headers().add(CONTENT_TYPE, type.getBytes(UTF_8));
        }
        return result;
    }

    private SendResult toFailure(TopicPartition partition, Exception exception) {
        SendResult.Failure failure = KafkaErrorClassifier.classify(partition.topic(), exception);
        if (failure.kind() == SendResult.Kind.REFUSED) {
            return failure;
        }
        if (failure.kind() == SendResult.Kind.REJECTED) {
            return mayReject() ? failure : SendResult.unavailable(failure.cause());
        }
        SendResult.Failure earlier = abortCause();
        abort(failure.cause());
        return earlier == null ? failure : discardCauses.getOrDefault(partition, earlier);
    }

    /** Returns whether a permanent failure can be attributed to the current record. Thread-safe. */
    protected boolean mayReject() {
        return true;
    }

    /** Closes the producer, so that no buffered record overtakes a failed one. Thread-safe. */
    final void abort(String cause) {
        if (abortCause.compareAndSet(null, SendResult.unavailable(cause))) {
            producer.close(Duration.ZERO);
        }
    }

    /**
     * Fails the records of some partitions, which requires closing the producer. First waits for
     * the other partitions, whose records would otherwise be sent twice.
     */
    final void discard(Map<TopicPartition, SendResult.Failure> causes) throws InterruptedException {
        var stuck = new HashSet<>(causes.keySet());
        stuck.removeIf(partition -> partition.partition() < 0); // may include healthy partitions
        pending.awaitAllExcept(stuck, CLOSE_TIMEOUT);
        discardCauses = causes;
        abort(causes.values().iterator().next().cause());
    }

    /** Marks the end of a batch. */
    void flush() {}

    /** Closes the producer, waiting up to five seconds for in-flight records. */
    void close() {
        memory.set(0);
        producer.close(CLOSE_TIMEOUT);
    }
}
