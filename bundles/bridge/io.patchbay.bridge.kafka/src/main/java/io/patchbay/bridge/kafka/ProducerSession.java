package io.patchbay.bridge.kafka;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.patchbay.api.bridge.BridgeRecord;
import io.patchbay.api.bridge.SendResult;

import org.apache.kafka.clients.producer.Producer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.TimeoutException;
import org.apache.kafka.common.header.Header;
import org.jspecify.annotations.Nullable;

import java.time.Duration;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicReference;

/**
 * A Kafka producer that sinks share until it fails, its buffered records must be discarded, or
 * another producer needs its memory. Thread-safe.
 */
class ProducerSession {
    private static final Duration CLOSE_TIMEOUT = Duration.ofSeconds(5);

    /** The most that a record needs in a batch besides its key, value and headers. */
    private static final int RECORD_OVERHEAD_BYTES = 32;

    // What a producer keeps for good once it has used a topic: metadata, sequence numbers and
    // metrics.
    private static final long TOPIC_BYTES = 6 << 10;
    private static final long PARTITION_BYTES = 600;

    private static final SendResult.Failure INTERRUPTED =
            SendResult.interrupted("the Kafka broker has found another record invalid");

    /** The content type header name that Kafka tools recognize. */
    static final String CONTENT_TYPE = "content-type";

    /** Cleared at the end, because idle sinks still refer to the session. */
    private volatile @Nullable Producer<byte[], byte[]> producer;

    final PendingRecords pending;
    private final AtomicReference<SendResult.@Nullable Failure> abortCause =
            new AtomicReference<>();
    private final Map<TopicPartition, SendResult.Failure> discardCauses = new ConcurrentHashMap<>();
    private final Set<String> knownTopics = ConcurrentHashMap.newKeySet();

    /** The senders that are in a batch. */
    private final Set<Sender> senders = ConcurrentHashMap.newKeySet();

    private final long reservedBytes;
    private volatile long lastUseNanos = System.nanoTime();
    private volatile boolean isRetired;

    private long metadataBytes;

    /** A user of the producer. Called on any thread. */
    interface Sender {
        /** Reports a result, before a thread that waits for room continues. */
        void onResult(BridgeRecord record, SendResult result);

        /** Returns the failure for a record that would overtake a failed one, if it would. */
        @Nullable SendResult failIfOvertaking(BridgeRecord record);

        /** See {@link io.patchbay.api.bridge.Sink#requireAtMostOnce}. */
        boolean isAtMostOnce();

        /** Reports that a record of this sender has ended the session. */
        void onDisruption();
    }

    /** Takes over a reservation of {@link ClientMemory#PRODUCERS}. */
    ProducerSession(Producer<byte[], byte[]> producer, PendingRecords pending, long reservedBytes) {
        this.producer = producer;
        this.pending = pending;
        this.reservedBytes = reservedBytes;
    }

    protected final Producer<byte[], byte[]> producer() {
        Producer<byte[], byte[]> current = producer;
        if (current == null) {
            throw new IllegalStateException("the Kafka producer is closed");
        }
        return current;
    }

    /** Starts a batch, unless the session is ending. */
    final boolean tryEnter(Sender sender) {
        senders.add(sender);
        if (isRetired) {
            leave(sender);
            return false;
        }
        lastUseNanos = System.nanoTime();
        return true;
    }

    final void leave(Sender sender) {
        senders.remove(sender);
    }

    /** Returns whether the session is ending or has ended. */
    final boolean isRetired() {
        return isRetired;
    }

    final long lastUseNanos() {
        return lastUseNanos;
    }

    /** Waits until all records of the sender have a result, and returns whether they do. */
    final boolean awaitResults(Sender sender, Duration timeout) throws InterruptedException {
        return pending.await(() -> pending.olderThan(sender, Duration.ZERO).isEmpty(), timeout);
    }

    /** Returns why the session has ended, or {@code null} if it is usable. */
    final SendResult.@Nullable Failure abortCause() {
        return abortCause.get();
    }

    /**
     * Returns the number of partitions. Throws a {@link TimeoutException} if it is not known yet.
     */
    final int partitionCount(String topic) {
        int count = producer().partitionsFor(topic).size();
        if (!knownTopics.contains(topic)) {
            chargeTopic(topic, TOPIC_BYTES + count * PARTITION_BYTES);
        }
        return count;
    }

    private synchronized void chargeTopic(String topic, long bytes) {
        if (producer != null && knownTopics.add(topic)) {
            metadataBytes += bytes;
            ClientMemory.PRODUCERS.adjust(bytes);
        }
    }

    /** Returns whether the producer must be replaced to make it forget its topics. */
    final synchronized boolean hasTooManyTopics() {
        return metadataBytes > reservedBytes / 4 && ClientMemory.PRODUCERS.excess() > 0;
    }

    /**
     * Sends a record.
     *
     * @throws TimeoutException if the producer lacks the metadata or buffer space to take the
     *     record
     */
    CompletionStage<SendResult> send(Sender sender, BridgeRecord record, TopicPartition partition) {
        ProducerRecord<byte[], byte[]> message = toProducerRecord(record, partition.partition());
        PendingRecords.Ticket ticket = pending.add(sender, partition, record.key(), size(message));
        // After the ticket, so that a concurrent failure either sees this record or is seen here.
        SendResult earlier = sender.failIfOvertaking(record);
        if (earlier != null) {
            pending.remove(ticket, false);
            return CompletableFuture.completedStage(earlier);
        }
        var future = new CompletableFuture<SendResult>();
        Thread caller = Thread.currentThread();
        try {
            producer()
                    .send(
                            message,
                            (metadata, failure) -> {
                                if (failure instanceof TimeoutException
                                        && Thread.currentThread().equals(caller)) {
                                    future.completeExceptionally(failure);
                                    return;
                                }
                                SendResult result;
                                if (failure == null) {
                                    result = SendResult.ACCEPTED;
                                } else if (mayInterrupt()
                                        && KafkaErrorClassifier.isCausedByOtherRecord(failure)) {
                                    result = interrupt(sender, record, ticket);
                                } else {
                                    result = toFailure(sender, partition, failure);
                                }
                                sender.onResult(record, result);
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

    /**
     * Fails a valid record whose batch the broker has refused. The producer would continue with the
     * next batch, so it must be closed if that may have a record with the same key. An at-most-once
     * record is given up instead, because closing leaves the outcome of all others unknown.
     */
    private SendResult interrupt(Sender sender, BridgeRecord record, PendingRecords.Ticket ticket) {
        sender.onResult(record, INTERRUPTED); // holds back the records that have no ticket yet
        if (abortCause() != null || !pending.hasOtherWithKey(ticket)) {
            return INTERRUPTED;
        }
        if (sender.isAtMostOnce()) {
            return SendResult.unavailable(
                    "topic " + record.topic() + ": the record was in a batch with an invalid one");
        }
        sender.onDisruption();
        abort(INTERRUPTED);
        return INTERRUPTED;
    }

    /** Returns whether the producer can continue after a failed batch. Thread-safe. */
    protected boolean mayInterrupt() {
        return true;
    }

    private SendResult toFailure(Sender sender, TopicPartition partition, Exception exception) {
        SendResult.Failure failure = KafkaErrorClassifier.classify(partition.topic(), exception);
        if (failure.isRefused()) {
            return failure;
        }
        if (failure.kind() == SendResult.Kind.INVALID) {
            return mayReject() ? failure : SendResult.unavailable(failure.cause());
        }
        SendResult.Failure earlier = abortCause();
        if (earlier == null) {
            sender.onDisruption();
        }
        abort(failure.cause());
        return earlier == null ? failure : discardCauses.getOrDefault(partition, earlier);
    }

    /** Returns whether a permanent failure can be attributed to the current record. Thread-safe. */
    protected boolean mayReject() {
        return true;
    }

    /** Closes the producer, so that no buffered record overtakes a failed one. Thread-safe. */
    final void abort(String cause) {
        abort(SendResult.unavailable(cause));
    }

    private void abort(SendResult.Failure cause) {
        isRetired = true;
        if (abortCause.compareAndSet(null, cause)) {
            try {
                producer().close(Duration.ZERO);
            } finally {
                release();
            }
        }
    }

    private synchronized void release() {
        producer = null;
        knownTopics.clear();
        ClientMemory.PRODUCERS.adjust(-reservedBytes - metadataBytes);
    }

    /**
     * Closes the producer, which is the only way to fail the records of stuck partitions. First
     * waits up to five seconds for the other senders and partitions, whose records would otherwise
     * be sent twice. Those senders continue with a new producer meanwhile.
     *
     * @param cause the failure of any other record that remains
     */
    final void retire(Map<TopicPartition, SendResult.Failure> stuck, String cause) {
        isRetired = true;
        discardCauses.putAll(stuck);
        var hopeless = new HashSet<>(discardCauses.keySet());
        hopeless.removeIf(partition -> partition.partition() < 0); // may include healthy partitions
        try {
            pending.await(
                    () -> abortCause() != null || (senders.isEmpty() && pending.hasOnly(hopeless)),
                    CLOSE_TIMEOUT);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } finally {
            abort(cause);
        }
    }

    /** Marks the end of a batch. */
    void flush() {}
}
