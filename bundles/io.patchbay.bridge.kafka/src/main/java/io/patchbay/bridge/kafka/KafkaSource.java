package io.patchbay.bridge.kafka;

import io.patchbay.api.bridge.BridgeRecord;
import io.patchbay.api.bridge.RecordHandler;
import io.patchbay.api.bridge.RecordHeader;
import io.patchbay.api.bridge.Source;
import io.patchbay.wamp.Dict;

import org.apache.kafka.clients.consumer.CloseOptions;
import org.apache.kafka.clients.consumer.Consumer;
import org.apache.kafka.clients.consumer.ConsumerRebalanceListener;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.header.Header;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;

/**
 * Consumes records for one mapping as a member of a consumer group, on a dedicated thread. Only
 * offsets of records that the handler has accepted are committed: every second, before partitions
 * are revoked, and on close.
 */
final class KafkaSource implements Source, Runnable, ConsumerRebalanceListener {
    private static final Logger LOG = LoggerFactory.getLogger(KafkaSource.class);
    private static final Duration POLL_TIMEOUT = Duration.ofMillis(100);
    private static final Duration CLOSE_TIMEOUT = Duration.ofSeconds(5);
    private static final long COMMIT_INTERVAL_NS = TimeUnit.SECONDS.toNanos(1);
    private static final long DRAIN_TIMEOUT_NS = TimeUnit.SECONDS.toNanos(5);
    private static final int ERROR_BACKOFF_MS = 1000;

    private final ConsumerSettings settings;
    private final Consumer<byte[], byte[]> consumer;
    private final RecordHandler handler;
    private final Map<TopicPartition, OffsetTracker> offsetTrackers = new HashMap<>();
    private final Thread thread;
    private long nextCommit;
    private boolean isPaused;
    private volatile long lag;
    private volatile String currentError = "";
    private volatile boolean isPauseRequested;
    private volatile boolean isClosed;

    KafkaSource(ConsumerSettings settings, RecordHandler handler) {
        this.settings = settings;
        this.consumer = settings.open();
        this.handler = handler;
        this.thread = Thread.ofPlatform().daemon().name("kafka-" + settings.name()).unstarted(this);
        thread.setContextClassLoader(KafkaSource.class.getClassLoader());
    }

    KafkaSource start() {
        consumer.subscribe(settings.topics(), this);
        thread.start();
        return this;
    }

    @Override
    public void pause() {
        isPauseRequested = true;
    }

    @Override
    public void resume() {
        isPauseRequested = false;
    }

    @Override
    public void run() {
        try {
            while (!isClosed) {
                pollOnce();
            }
            drainAndCommit(offsetTrackers.keySet());
        } finally {
            consumer.close(CloseOptions.timeout(CLOSE_TIMEOUT));
        }
    }

    private void pollOnce() {
        try {
            applyPause();
            for (ConsumerRecord<byte[], byte[]> record : consumer.poll(POLL_TIMEOUT)) {
                dispatch(record, handler::accept);
            }
            if (System.nanoTime() - nextCommit >= 0) {
                commit(offsetTrackers.keySet());
                lag = measureLag();
            }
            currentError = "";
        } catch (RuntimeException e) {
            if (e instanceof KafkaException failure && skipCorruptRecord(failure)) {
                return;
            }
            String cause = "failed to consume from Kafka: " + KafkaErrorClassifier.describe(e);
            if (!cause.equals(currentError)) {
                LOG.warn("Mapping {}: {}; retrying", settings.name(), cause);
            }
            currentError = cause;
            backOff();
        }
    }

    private long measureLag() {
        return consumer.assignment().stream()
                .mapToLong(partition -> consumer.currentLag(partition).orElse(0))
                .sum();
    }

    @Override
    public Optional<String> currentError() {
        return currentError.isEmpty() ? Optional.empty() : Optional.of(currentError);
    }

    @Override
    public long lag() {
        return lag;
    }

    /**
     * Dead-letters a corrupt record and seeks past it. Kafka identifies the partition only in the
     * exception message.
     *
     * @return whether the failure was caused by a corrupt record
     */
    private boolean skipCorruptRecord(KafkaException failure) {
        String message = String.valueOf(failure.getMessage());
        for (TopicPartition partition : consumer.assignment()) {
            if (settings.skipCorruptRecords()
                    && message.contains("fetching the next record from " + partition + ". ")) {
                long offset = consumer.position(partition);
                Throwable cause = failure.getCause() == null ? failure : failure.getCause();
                dispatch(
                        new ConsumerRecord<>(
                                partition.topic(), partition.partition(), offset, null, null),
                        record -> handler.deadLetter(record, String.valueOf(cause.getMessage())));
                consumer.seek(partition, offset + 1);
                return true;
            }
        }
        return false;
    }

    private void backOff() {
        try {
            Thread.sleep(ERROR_BACKOFF_MS);
        } catch (InterruptedException e) {
            isClosed = true;
        }
    }

    /** Applies a requested pause or resume. Partitions assigned later get the same state. */
    private void applyPause() {
        if (isPauseRequested != isPaused) {
            isPaused = isPauseRequested;
            if (isPaused) {
                consumer.pause(consumer.assignment());
            } else {
                consumer.resume(consumer.assignment());
            }
        }
    }

    private void dispatch(
            ConsumerRecord<byte[], byte[]> record,
            Function<BridgeRecord, CompletionStage<Void>> action) {
        var partition = new TopicPartition(record.topic(), record.partition());
        CompletableFuture<Void> done;
        try {
            done = action.apply(toBridgeRecord(record)).toCompletableFuture();
        } catch (RuntimeException e) {
            LOG.error(
                    "Mapping {}: failed to process offset {} of Kafka partition {}; no later offset"
                            + " is committed until the mapping restarts and consumes it again",
                    settings.name(),
                    record.offset(),
                    partition,
                    e);
            done = CompletableFuture.failedFuture(e);
        }
        offsetTrackers
                .computeIfAbsent(partition, key -> new OffsetTracker(record.offset()))
                .add(record.offset(), done);
    }

    private static BridgeRecord toBridgeRecord(ConsumerRecord<byte[], byte[]> record) {
        var headers = new ArrayList<RecordHeader>();
        String contentType = null;
        for (Header header : record.headers()) {
            headers.add(new RecordHeader(header.key(), header.value()));
            if (header.key().equals(ProducerSession.CONTENT_TYPE)) {
                contentType = headers.getLast().text();
            }
        }
        byte[] value = record.value();
        long partition = record.partition();
        long offset = record.offset();
        Map<String, Object> details =
                Map.of("partition", partition, "offset", offset, "deleted", value == null);
        return new BridgeRecord(
                record.topic() + "-" + partition + "-" + offset,
                record.topic(),
                record.key(),
                headers,
                value,
                contentType,
                record.timestamp(),
                Dict.of(details));
    }

    private void commit(Collection<TopicPartition> partitions) {
        nextCommit = System.nanoTime() + COMMIT_INTERVAL_NS;
        var offsets = new HashMap<TopicPartition, OffsetAndMetadata>();
        offsetTrackers.forEach(
                (partition, tracker) -> {
                    if (partitions.contains(partition) && tracker.needsCommit()) {
                        offsets.put(partition, new OffsetAndMetadata(tracker.committableOffset()));
                    }
                });
        if (!offsets.isEmpty()) {
            consumer.commitSync(offsets, CLOSE_TIMEOUT);
            offsets.forEach(this::markCommitted);
        }
    }

    private void markCommitted(TopicPartition partition, OffsetAndMetadata offset) {
        Objects.requireNonNull(offsetTrackers.get(partition)).markCommitted(offset.offset());
    }

    /** Waits for in-flight records and commits their offsets, to avoid redelivery. */
    private void drainAndCommit(Collection<TopicPartition> partitions) {
        long deadline = System.nanoTime() + DRAIN_TIMEOUT_NS;
        try {
            while (partitions.stream().anyMatch(this::hasPendingRecord)
                    && System.nanoTime() - deadline < 0) {
                Thread.sleep(1);
            }
            commit(partitions);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } catch (KafkaException e) {
            LOG.warn(
                    "Mapping {}: failed to commit Kafka offsets: {}; records may be redelivered",
                    settings.name(),
                    KafkaErrorClassifier.unwrap(e).getMessage());
        }
    }

    private boolean hasPendingRecord(TopicPartition partition) {
        OffsetTracker tracker = offsetTrackers.get(partition);
        return tracker != null && tracker.hasPendingRecord();
    }

    @Override
    public void onPartitionsAssigned(Collection<TopicPartition> partitions) {
        if (isPaused) {
            consumer.pause(partitions);
        }
    }

    @Override
    public void onPartitionsRevoked(Collection<TopicPartition> partitions) {
        drainAndCommit(partitions);
        onPartitionsLost(partitions);
    }

    @Override
    public void onPartitionsLost(Collection<TopicPartition> partitions) {
        partitions.forEach(offsetTrackers::remove);
    }

    @Override
    public void close() {
        isClosed = true;
        try {
            thread.join(DRAIN_TIMEOUT_NS / 1_000_000 + 2 * CLOSE_TIMEOUT.toMillis());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
