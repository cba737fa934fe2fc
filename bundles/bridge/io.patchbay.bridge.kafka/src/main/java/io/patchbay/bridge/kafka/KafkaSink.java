package io.patchbay.bridge.kafka;

import io.patchbay.api.bridge.BridgeRecord;
import io.patchbay.api.bridge.OrderingBarrier;
import io.patchbay.api.bridge.SendResult;
import io.patchbay.api.bridge.Sink;

import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.InvalidTopicException;
import org.apache.kafka.common.errors.TimeoutException;
import org.apache.kafka.common.errors.TopicAuthorizationException;
import org.jspecify.annotations.Nullable;

import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;

/**
 * Sends the records of one mapping to Kafka.
 *
 * <p>All partitions share one producer, which would block on a missing topic and fill its buffer
 * with the records of a partition without a leader. The sink therefore fails such records itself.
 * If the producer already has some, the sink replaces it.
 */
final class KafkaSink implements Sink {
    private static final long CHECK_INTERVAL_NS = TimeUnit.SECONDS.toNanos(1);
    private static final int MAX_SUSPECT_TOPICS = 10_000;

    private final ProducerSettings settings;
    private final PartitionSelector partitionSelector;
    private final KafkaClusterClient cluster;
    private final TopicCache topics;
    private final OrderingBarrier barrier = new OrderingBarrier();

    /** The topics for which the producer has been refused during this batch. */
    private final Map<String, SendResult> refusals = new ConcurrentHashMap<>();

    /** The topics that the producer could not create or write to at its last attempt. */
    private final Set<String> suspectTopics = ConcurrentHashMap.newKeySet();

    private ProducerSession session;
    private long nextCheck = System.nanoTime();
    private boolean isInBatch;

    /** Creates the sink and its first producer. */
    KafkaSink(
            ProducerSettings settings,
            PartitionSelector partitionSelector,
            KafkaClusterClient cluster) {
        this.settings = settings;
        this.partitionSelector = partitionSelector;
        this.cluster = cluster;
        this.topics = new TopicCache(cluster);
        this.session = settings.open(cluster.responseLimit(), this::onResult);
    }

    @Override
    public CompletionStage<SendResult> send(BridgeRecord record) {
        SendResult earlier = barrier.failIfTripped(record);
        if (earlier != null) {
            return fail(record, earlier);
        }
        try {
            if (!isInBatch) {
                startBatch();
            }
            return sendWhenReady(record);
        } catch (IllegalArgumentException e) {
            return fail(record, SendResult.rejected(String.valueOf(e.getMessage())));
        } catch (TopicAuthorizationException | InvalidTopicException e) {
            SendResult result = KafkaErrorClassifier.classify(record.topic(), e);
            onResult(record, result);
            return fail(record, result);
        } catch (KafkaException | IllegalStateException e) {
            // The producer has failed, or cannot reach a broker. This record is not the cause.
            String cause = KafkaErrorClassifier.describe(e);
            session.abort(cause);
            return fail(record, SendResult.unavailable(cause));
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return fail(record, SendResult.unavailable("the mapping is stopping"));
        }
    }

    private void startBatch() throws InterruptedException {
        isInBatch = true;
        refusals.clear();
        topics.forgetRefusals();
        discardStuckRecords();
        replaceAbortedSession();
    }

    private void replaceAbortedSession() {
        if (session.abortCause() != null) {
            session.close();
            topics.clear();
            session = settings.open(cluster.responseLimit(), this::onResult);
        }
    }

    /** Waits for metadata and buffer space, but not for a topic that has been deleted meanwhile. */
    private CompletionStage<SendResult> sendWhenReady(BridgeRecord record)
            throws InterruptedException {
        long start = System.nanoTime();
        while (true) {
            try {
                return trySend(record);
            } catch (TimeoutException e) {
                TopicState state = topics.load(record.topic());
                discardStuckRecords();
                if (Duration.ofNanos(System.nanoTime() - start).compareTo(settings.maxBlock())
                        >= 0) {
                    SendResult result = state.topicFault().orElseThrow(() -> e);
                    onResult(record, result);
                    return fail(record, result);
                }
            }
        }
    }

    private CompletionStage<SendResult> trySend(BridgeRecord record) throws InterruptedException {
        SendResult earlier = earlierFailure(record);
        if (earlier != null) {
            return fail(record, earlier);
        }
        TopicState state = topics.get(record.topic());
        if (state.topicFault().isPresent() && !mayBeCreated(state)) {
            return fail(record, state.topicFault().orElseThrow());
        }
        var partition = new TopicPartition(record.topic(), selectPartition(record));
        // The producer itself avoids partitions without a leader if it has the choice.
        boolean needsCheck =
                !state.leaderless().isEmpty() && (partition.partition() >= 0 || !state.hasLeader());
        Optional<SendResult.Failure> fault =
                needsCheck ? state.fault(partition.partition()) : Optional.empty();
        if (fault.isPresent()) {
            return fail(record, fault.get());
        }
        earlier =
                session.pending.awaitRoom(partition) ? earlierFailure(record) : stalled(partition);
        if (earlier != null) {
            return fail(record, earlier);
        }
        return settings.usesTransactions() && suspectTopics.contains(record.topic())
                ? sendInOwnTransaction(record, partition)
                : session.send(record, partition);
    }

    private @Nullable SendResult earlierFailure(BridgeRecord record) {
        SendResult failure = refusals.get(record.topic());
        if (failure == null) {
            failure = session.abortCause();
        }
        return failure == null ? barrier.failIfTripped(record) : failure;
    }

    private boolean mayBeCreated(TopicState state) {
        return state.status() == TopicState.Status.MISSING
                && cluster.autoCreatesTopics()
                && !suspectTopics.contains(state.topic());
    }

    /** Returns the partition, or -1 if only the producer can select it. */
    private int selectPartition(BridgeRecord record) {
        int count = session.partitionCount(record.topic());
        Integer selected = partitionSelector.select(record, () -> count);
        if (selected != null) {
            return selected;
        }
        byte[] key = record.key();
        return key != null && settings.hashesKeys() ? Murmur2.partition(key, count) : -1;
    }

    /** Keeps a refusal from aborting the transaction of the other topics again. */
    private CompletionStage<SendResult> sendInOwnTransaction(
            BridgeRecord record, TopicPartition partition) {
        session.flush();
        CompletionStage<SendResult> result =
                session.send(record, partition)
                        .thenApply(outcome -> barrier.onResult(record, outcome));
        session.flush();
        replaceAbortedSession();
        return result;
    }

    private CompletionStage<SendResult> fail(BridgeRecord record, SendResult failure) {
        return CompletableFuture.completedStage(barrier.onResult(record, failure));
    }

    /** Notes a result of the producer. Thread-safe. */
    private void onResult(BridgeRecord record, SendResult result) {
        if (result instanceof SendResult.Failure failure) {
            barrier.onResult(record, failure);
            if (failure.kind() == SendResult.Kind.REFUSED) {
                if (suspectTopics.size() >= MAX_SUSPECT_TOPICS) {
                    suspectTopics.clear();
                }
                suspectTopics.add(record.topic());
                refusals.put(record.topic(), failure);
            }
        } else {
            suspectTopics.remove(record.topic());
        }
    }

    /** Fails the buffered records that have lost their topic or leader, or have timed out. */
    private void discardStuckRecords() throws InterruptedException {
        if (System.nanoTime() - nextCheck < 0) {
            return;
        }
        List<TopicPartition> stalled = session.pending.olderThan(PendingRecords.STALL_TIME);
        topics.refresh(stalled.stream().map(TopicPartition::topic).toList());
        nextCheck = System.nanoTime() + CHECK_INTERVAL_NS;
        if (stalled.isEmpty()) {
            return;
        }
        var causes = new HashMap<TopicPartition, SendResult.Failure>();
        session.pending
                .olderThan(settings.deliveryTimeout())
                .forEach(partition -> causes.put(partition, stalled(partition)));
        for (TopicPartition partition : session.pending.olderThan(Duration.ZERO)) {
            TopicState state = topics.get(partition.topic());
            if (!mayBeCreated(state)) {
                state.fault(partition.partition()).ifPresent(fault -> causes.put(partition, fault));
            }
        }
        if (stalled.stream().anyMatch(causes::containsKey)) {
            session.discard(causes);
        }
    }

    private static SendResult.Failure stalled(TopicPartition partition) {
        return SendResult.unavailable(
                TopicState.name(partition.topic(), partition.partition())
                        + " does not acknowledge records; check its leader and its in-sync replicas");
    }

    @Override
    public Optional<String> checkHealth() {
        try {
            discardStuckRecords();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        return session.pending.olderThan(PendingRecords.STALL_TIME).stream()
                .findFirst()
                .map(partition -> stalled(partition).cause());
    }

    @Override
    public void flush() {
        session.chargeMemory();
        session.flush();
        isInBatch = false;
        barrier.endBatch();
    }

    @Override
    public boolean supportsPipelining() {
        return true;
    }

    @Override
    public void close() {
        session.close();
    }
}
