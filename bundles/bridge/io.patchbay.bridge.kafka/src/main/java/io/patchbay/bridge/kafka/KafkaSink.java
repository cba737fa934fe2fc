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
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;

/**
 * Sends the records of one mapping to Kafka.
 *
 * <p>Mappings and partitions share one producer, which would block on a missing topic and fill its
 * buffer with the records of a partition without a leader. The sink therefore fails such records
 * itself. If the producer already has some, the sink retires it.
 */
final class KafkaSink implements Sink, ProducerSession.Sender {
    private static final long CHECK_INTERVAL_NS = TimeUnit.SECONDS.toNanos(1);
    private static final int MAX_SUSPECT_TOPICS = 10_000;

    private static final String REPLACED =
            "the Kafka producer was replaced before the broker answered";

    private final String mapping;
    private final ProducerSettings settings;
    private final PartitionSelector partitionSelector;
    private final KafkaClusterClient cluster;
    private final TopicCache topics;
    private final OrderingBarrier barrier = new OrderingBarrier();

    /** The topics for which the producer has been refused during this batch. */
    private final Map<String, SendResult> refusals = new ConcurrentHashMap<>();

    /** The topics that the producer could not create or write to at its last attempt. */
    private final Set<String> suspectTopics = ConcurrentHashMap.newKeySet();

    /** The session that has all records of this sink that lack a result. */
    private @Nullable ProducerSession session;

    /** Fails the rest of the batch, so that not every record waits for the same timeout. */
    private @Nullable SendResult batchFailure;

    private long nextCheck = System.nanoTime();
    private boolean isInBatch;
    private volatile boolean isAtMostOnce;

    KafkaSink(
            String mapping,
            ProducerSettings settings,
            PartitionSelector partitionSelector,
            KafkaClusterClient cluster) {
        this.settings = settings;
        this.partitionSelector = partitionSelector;
        this.cluster = cluster;
        this.topics = new TopicCache(cluster);
        this.mapping = mapping;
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
            return fail(record, SendResult.invalid(String.valueOf(e.getMessage())));
        } catch (TopicAuthorizationException | InvalidTopicException e) {
            SendResult result = KafkaErrorClassifier.classify(record.topic(), e);
            onResult(record, result);
            return fail(record, result);
        } catch (KafkaException | IllegalStateException e) {
            SendResult.Failure aborted = session == null ? null : session.abortCause();
            if (aborted != null && aborted.kind() == SendResult.Kind.INTERRUPTED) {
                return fail(record, aborted); // the producer was closed during this call
            }
            // The producer has failed, or cannot reach a broker. This record is not the cause.
            String cause = KafkaErrorClassifier.describe(e);
            retire(Map.of(), cause);
            batchFailure = SendResult.unavailable(cause);
            return fail(record, batchFailure);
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
        batchFailure = null;
        enterSession();
    }

    /** Continues with the current producer, or with another once no record can be overtaken. */
    private void enterSession() throws InterruptedException {
        if (session != null) {
            if (session.tryEnter(this)) {
                return;
            }
            if (!session.awaitResults(this, settings.maxBlock())) {
                batchFailure = SendResult.unavailable(REPLACED);
                return;
            }
            topics.clear();
            session = null; // its end must not explain a failure to open the next
        }
        session = cluster.producers().enter(mapping, settings, this);
        if (session == null) {
            batchFailure = SendResult.unavailable(ClientMemory.SHORTAGE);
        }
    }

    private ProducerSession session() {
        return Objects.requireNonNull(session);
    }

    private void retire(Map<TopicPartition, SendResult.Failure> stuck, String cause) {
        if (session != null) {
            if (!session.isRetired() || !stuck.isEmpty()) {
                onDisruption();
            }
            session.leave(this);
            session.retire(stuck, cause);
        }
    }

    @Override
    public void requireAtMostOnce() {
        isAtMostOnce = true;
    }

    @Override
    public boolean isAtMostOnce() {
        return isAtMostOnce;
    }

    @Override
    public @Nullable SendResult failIfOvertaking(BridgeRecord record) {
        return barrier.failIfTripped(record);
    }

    @Override
    public void onDisruption() {
        cluster.producers().quarantine(mapping);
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
        if (batchFailure == null
                && session().isRetired()
                && session().abortCause() == null
                && !settings.usesTransactions()) {
            enterSession();
        }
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
                session().pending.awaitRoom(partition)
                        ? earlierFailure(record)
                        : stalled(partition);
        if (earlier != null) {
            return fail(record, earlier);
        }
        return settings.usesTransactions() && suspectTopics.contains(record.topic())
                ? sendInOwnTransaction(record, partition)
                : session().send(this, record, partition);
    }

    private @Nullable SendResult earlierFailure(BridgeRecord record) {
        SendResult failure = refusals.get(record.topic());
        if (failure == null) {
            failure = batchFailure != null ? batchFailure : session().abortCause();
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
        int count = session().partitionCount(record.topic());
        Integer selected = partitionSelector.select(record, () -> count);
        if (selected != null) {
            return selected;
        }
        byte[] key = record.key();
        return key != null && settings.hashesKeys() ? Murmur2.partition(key, count) : -1;
    }

    /** Keeps a refusal from aborting the transaction of the other topics again. */
    private CompletionStage<SendResult> sendInOwnTransaction(
            BridgeRecord record, TopicPartition partition) throws InterruptedException {
        session().flush();
        CompletionStage<SendResult> result =
                session()
                        .send(this, record, partition)
                        .thenApply(outcome -> barrier.onResult(record, outcome));
        session().flush();
        enterSession();
        return result;
    }

    private CompletionStage<SendResult> fail(BridgeRecord record, SendResult failure) {
        return CompletableFuture.completedStage(barrier.onResult(record, failure));
    }

    @Override
    public void onResult(BridgeRecord record, SendResult result) {
        if (result instanceof SendResult.Failure failure) {
            barrier.onResult(record, failure);
            if (failure.isRefused()) {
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
    private void discardStuckRecords() {
        if (System.nanoTime() - nextCheck < 0) {
            return;
        }
        List<TopicPartition> stalled = pendingFor(PendingRecords.STALL_TIME);
        topics.refresh(stalled.stream().map(TopicPartition::topic).toList());
        nextCheck = System.nanoTime() + CHECK_INTERVAL_NS;
        if (stalled.isEmpty()) {
            return;
        }
        var causes = new HashMap<TopicPartition, SendResult.Failure>();
        pendingFor(settings.deliveryTimeout())
                .forEach(partition -> causes.put(partition, stalled(partition)));
        for (TopicPartition partition : pendingFor(Duration.ZERO)) {
            TopicState state = topics.get(partition.topic());
            if (!mayBeCreated(state)) {
                state.fault(partition.partition()).ifPresent(fault -> causes.put(partition, fault));
            }
        }
        if (stalled.stream().anyMatch(causes::containsKey)) {
            retire(causes, REPLACED);
        }
    }

    private List<TopicPartition> pendingFor(Duration age) {
        return session == null ? List.of() : session.pending.olderThan(this, age);
    }

    private static SendResult.Failure stalled(TopicPartition partition) {
        return SendResult.unavailable(
                TopicState.name(partition.topic(), partition.partition())
                        + " does not acknowledge records; check its leader and its in-sync replicas");
    }

    @Override
    public Optional<String> checkHealth() {
        discardStuckRecords();
        return pendingFor(PendingRecords.STALL_TIME).stream()
                .findFirst()
                .map(partition -> stalled(partition).cause());
    }

    @Override
    public void flush() {
        if (session != null) {
            session.flush();
            session.leave(this);
            if (session.hasTooManyTopics()) {
                session.retire(Map.of(), ClientMemory.SHORTAGE);
            }
        }
        topics.forgetRefusals();
        isInBatch = false;
        barrier.endBatch();
    }

    @Override
    public boolean supportsPipelining() {
        return true;
    }

    @Override
    public void close() {
        flush();
        try {
            // A record that stayed in the producer could be written after those of the next sink.
            if (session != null
                    && session.awaitResults(this, PendingRecords.STALL_TIME)
                    && !settings.usesTransactions()) {
                return;
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        var stuck = new HashMap<TopicPartition, SendResult.Failure>();
        pendingFor(PendingRecords.STALL_TIME)
                .forEach(partition -> stuck.put(partition, stalled(partition)));
        retire(stuck, REPLACED);
    }
}
