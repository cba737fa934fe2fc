package io.patchbay.bridge.kafka;

import io.patchbay.api.bridge.BridgeRecord;
import io.patchbay.api.bridge.RecordHandler;
import io.patchbay.api.bridge.RecordHeader;
import io.patchbay.api.bridge.Source;
import io.patchbay.support.log.RateLimitedLog;
import io.patchbay.support.memory.MemoryPolicy;
import io.patchbay.wamp.Dict;

import org.apache.kafka.clients.consumer.CloseOptions;
import org.apache.kafka.clients.consumer.ConsumerRebalanceListener;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.ConsumerRecords;
import org.apache.kafka.clients.consumer.InvalidOffsetException;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.RebalanceInProgressException;
import org.apache.kafka.common.errors.TopicAuthorizationException;
import org.apache.kafka.common.header.Header;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/**
 * Consumes records for one mapping as a member of a consumer group, in a {@link PollTask}. Only
 * offsets of records that the handler has accepted are committed: every second, before partitions
 * are revoked, and on close. The unfinished records of a partition that it loses are withdrawn.
 */
final class KafkaSource implements Source, ConsumerRebalanceListener {
    private static final Logger LOG = LoggerFactory.getLogger(KafkaSource.class);
    private static final RateLimitedLog LIMITED_LOG = new RateLimitedLog(LOG, 3, 100);
    private static final Duration POLL_TIMEOUT = Duration.ofMillis(100);
    private static final Duration CLOSE_TIMEOUT = Duration.ofSeconds(5);
    private static final long COMMIT_INTERVAL_NS = TimeUnit.SECONDS.toNanos(1);
    private static final long DRAIN_TIMEOUT_NS = TimeUnit.SECONDS.toNanos(5);
    private static final int MAX_NAMED_FAULTS = 10;
    private static final long ERROR_BACKOFF_NS = TimeUnit.SECONDS.toNanos(1);
    private static final long UNBLOCK_INTERVAL_NS = TimeUnit.SECONDS.toNanos(15);

    // The heap of a consumer, which is mostly its metrics.
    private static final long CONSUMER_BYTES = 112 << 10;
    private static final long PARTITION_BYTES = 4 << 10;

    /** How long a consumer keeps its thread after a record. */
    private static final long ACTIVE_NS = TimeUnit.SECONDS.toNanos(1);

    /**
     * A consumer cannot signal that data has arrived. This many idle ones wait for it on a thread,
     * and the others poll at intervals.
     */
    private static final Semaphore IDLE_THREADS = new Semaphore(8);

    private final ConsumerSettings settings;
    private final KafkaConsumer<byte[], byte[]> consumer;
    private final ResponseLimit responseLimit;
    private final FetchLimits limits;
    private final RecordHandler handler;
    private final StartPositions startPositions;
    private final Map<TopicPartition, OffsetTracker> offsetTrackers = new HashMap<>();
    private final PollTask task = new PollTask(this::step);
    private final FetchMemory memory = new FetchMemory(task::wake);
    private final PolledRecords polled;

    /** The partitions whose next record cannot be read, with the cause. They are paused. */
    private final Map<TopicPartition, String> blockedPartitions = new ConcurrentHashMap<>();

    private final TopicMonitor topics;
    private final ConsumerLag lag;

    private List<String> subscribedTopics = List.of();
    private long consumerBytes;
    private final Deadline nextUnblock = new Deadline();
    private final Deadline nextCommit = new Deadline();
    private final Deadline activeUntil = new Deadline();

    /**
     * Until when the consumer is sure to own its partitions, because the group has confirmed it.
     */
    private final Deadline ownedUntil = new Deadline();

    /** Until when back-pressure only delays the next poll. */
    private final Deadline pollDue = new Deadline();

    private Membership membership = Membership.JOINING;
    private Flow flow = Flow.FETCHING;
    private volatile Lifecycle lifecycle = Lifecycle.RUNNING;
    private volatile boolean isPauseRequested;
    private volatile Faults faults = new Faults("", false);
    private volatile String currentError = "";
    private volatile String commitError = "";

    private enum Lifecycle {
        RUNNING,
        CLOSING,
        FAILED
    }

    private enum Membership {
        /** The consumer waits for the group to assign partitions. */
        JOINING,
        ASSIGNED
    }

    private enum Flow {
        FETCHING,
        /**
         * The handler is full. All partitions are paused, and polls only maintain the membership.
         */
        PAUSED
    }

    /** A point in time, which has passed until it is set. */
    private static final class Deadline {
        private long nanos = System.nanoTime();

        void setIn(long delayNanos) {
            nanos = System.nanoTime() + delayNanos;
        }

        long remainingNanos() {
            return nanos - System.nanoTime();
        }

        boolean hasPassed() {
            return remainingNanos() <= 0;
        }
    }

    /** Describes what cannot be read, and whether that is everything. */
    private record Faults(String text, boolean isTotal) {
        Optional<String> textIf(boolean total) {
            return text.isEmpty() || total != isTotal ? Optional.empty() : Optional.of(text);
        }
    }

    KafkaSource(
            ConsumerSettings settings,
            TopicMonitor topics,
            Map<TopicPartition, Long> startOffsets,
            RecordHandler handler)
            throws IOException {
        this.settings = settings;
        this.limits =
                new FetchLimits(
                        settings.maxRecordBytes(),
                        MemoryPolicy.KAFKA_FETCH.intBytes() / 8,
                        settings.skipCorruptRecords());
        this.responseLimit = settings.newResponseLimit(limits::bufferedBytes, memory::tryAdmit);
        this.consumerBytes = consumerBytes(topics.readablePartitions());
        if (!ClientMemory.CONSUMERS.tryReserve(consumerBytes)) {
            throw new IOException(
                    "memory limit reached: the node has no room for another Kafka consumer; increase the heap");
        }
        try {
            this.consumer = settings.open(responseLimit);
        } catch (RuntimeException | Error e) {
            chargeConsumer(0);
            throw e;
        }
        this.polled = new PolledRecords(handler, task::wake);
        this.handler = handler;
        this.topics = topics;
        this.lag = new ConsumerLag(consumer);
        this.startPositions = new StartPositions(consumer, topics, settings, handler, startOffsets);
    }

    private static long consumerBytes(int partitions) {
        return CONSUMER_BYTES + partitions * PARTITION_BYTES;
    }

    private void chargeConsumer(long bytes) {
        ClientMemory.CONSUMERS.adjust(bytes - consumerBytes);
        consumerBytes = bytes;
    }

    private void closeConsumer(Duration timeout) {
        try {
            consumer.close(CloseOptions.timeout(timeout));
        } finally {
            memory.close();
            chargeConsumer(0);
        }
    }

    KafkaSource start() {
        try {
            limits.install(consumer);
            subscribe();
        } catch (RuntimeException e) {
            closeConsumer(Duration.ZERO);
            throw e;
        }
        reportFaults();
        task.start();
        return this;
    }

    private void subscribe() {
        polled.discard(consumer);
        subscribedTopics = topics.usableTopics();
        settings.subscribe(consumer, subscribedTopics, this);
    }

    @Override
    public void pause() {
        isPauseRequested = true;
    }

    @Override
    public void resume() {
        isPauseRequested = false;
        task.wake();
    }

    private long step() {
        return KafkaClientFactory.create(responseLimit, this::pollOrClose);
    }

    private long pollOrClose() {
        try {
            if (lifecycle == Lifecycle.RUNNING) {
                return pollOnce();
            }
            discardRecords();
            trackPositions();
            drainAndCommit(offsetTrackers.keySet());
        } catch (RuntimeException | Error e) {
            LOG.error(
                    "Mapping {}: the Kafka consumer has stopped and will be replaced",
                    settings.name(),
                    e);
            currentError = "the Kafka consumer has stopped: " + e;
            lifecycle = Lifecycle.FAILED;
        }
        closeConsumer(CLOSE_TIMEOUT);
        return PollTask.DONE;
    }

    /** Returns the nanoseconds until the next call. */
    private long pollOnce() {
        runDueTasks();
        try {
            checkTopics();
            polled.updateReservation(memory.isWaiting());
            dispatchPolled();
            // A short pause only delays the next poll. A longer one pauses the partitions, because
            // the consumer must keep polling to stay in its group.
            long delay = pollDue.remainingNanos();
            if (shouldPause() && delay > 0) {
                return delay;
            }
            Flow wanted = shouldPause() ? Flow.PAUSED : Flow.FETCHING;
            if (flow != wanted) {
                flow = wanted;
                updatePausedPartitions();
            }
            delay = poll();
            pollDue.setIn(POLL_TIMEOUT.toNanos());
            currentError = "";
            dispatchPolled();
            return delay;
        } catch (KafkaException e) {
            return handleFailure(e);
        } finally {
            try {
                updateMemory();
            } finally {
                limits.endPoll();
            }
        }
    }

    private void dispatchPolled() {
        while (!handler.isFull()) {
            ConsumerRecord<byte[], byte[]> record = polled.take();
            if (record == null) {
                return;
            }
            track(PolledRecords.partitionOf(record), record.offset(), dispatch(record));
        }
    }

    /** Polls, and returns the nanoseconds until the next poll. */
    private long poll() {
        if (settings.pattern() == null && subscribedTopics.isEmpty()) {
            return POLL_TIMEOUT.toNanos();
        }
        // The client would spin on a response that it may not read.
        boolean mayWait =
                responseLimit.reservedBytes() > 0 || (flow == Flow.FETCHING && !memory.isWaiting());
        boolean isActive = memory.isHeld() || !activeUntil.hasPassed();
        boolean hasIdleThread = mayWait && !isActive && IDLE_THREADS.tryAcquire();
        boolean waits = hasIdleThread || (mayWait && isActive);
        try {
            ConsumerRecords<byte[], byte[]> records =
                    consumer.poll(waits ? POLL_TIMEOUT : Duration.ZERO);
            records.partitions().forEach(blockedPartitions::remove);
            records.forEach(polled::add);
            if (!records.isEmpty()) {
                activeUntil.setIn(ACTIVE_NS);
                return 0;
            }
            if (waits || responseLimit.reservedBytes() > 0) {
                return 0;
            }
            return memory.isWaiting() && !memory.isHeld()
                    ? COMMIT_INTERVAL_NS / 2
                    : POLL_TIMEOUT.toNanos();
        } catch (InvalidOffsetException e) {
            startPositions.seek(e);
            updatePausedPartitions();
            return 0;
        } catch (TopicAuthorizationException e) {
            if (e.unauthorizedTopics().isEmpty()) {
                throw e;
            }
            return deny(e) ? 0 : POLL_TIMEOUT.toNanos();
        } finally {
            if (hasIdleThread) {
                IDLE_THREADS.release();
            }
        }
    }

    /** Stops reading the refused topics, and returns whether the refusal is new. */
    private boolean deny(TopicAuthorizationException refusal) {
        boolean isNew = topics.deny(refusal.unauthorizedTopics());
        updatePausedPartitions();
        reportFaults();
        return isNew;
    }

    /** Follows the topics and partitions that have gone or returned. */
    private void checkTopics() {
        if (topics.update(consumer::assignment)) {
            reportFaults();
            if (!subscribedTopics.equals(topics.usableTopics())) {
                subscribe();
            }
            startPositions.seekDeferred();
            updatePausedPartitions();
        }
    }

    private void reportFaults() {
        var all = new ArrayList<>(topics.faults());
        all.addAll(blockedPartitions.values());
        String text = String.join("; ", all.subList(0, Math.min(all.size(), MAX_NAMED_FAULTS)));
        if (all.size() > MAX_NAMED_FAULTS) {
            text += "; and " + (all.size() - MAX_NAMED_FAULTS) + " more";
        }
        if (!text.isEmpty() && !text.equals(faults.text())) {
            LOG.warn("Mapping {}: cannot consume from Kafka: {}; retrying", settings.name(), text);
        }
        long blocked = blockedPartitions.keySet().stream().filter(topics::isReadable).count();
        faults = new Faults(text, topics.readablePartitions() <= blocked);
    }

    /**
     * Runs the work between two polls. No failure may skip the next poll, because only a poll makes
     * a consumer rejoin its group.
     */
    private void runDueTasks() {
        if (!nextCommit.hasPassed()) {
            return;
        }
        trackPositions();
        commitError = tryCommit();
        rejoinIfUnconfirmed();
        try {
            // The answer would be behind the response that waits for memory.
            boolean mayAsk = !memory.isWaiting();
            lag.update(
                    membership == Membership.ASSIGNED && currentError.isEmpty(),
                    partition -> mayAsk && topics.isReadable(partition));
        } catch (KafkaException e) {
            LOG.debug("Mapping {}: failed to query the partitions", settings.name(), e);
        }
        retryBlockedPartitions();
        nextCommit.setIn(COMMIT_INTERVAL_NS);
    }

    /**
     * Makes the positions committable, which also move without a record: at the start, past
     * transaction markers and past deleted records.
     */
    private void trackPositions() {
        Map<TopicPartition, Long> undispatched = polled.firstOffsets();
        for (TopicPartition partition : consumer.assignment()) {
            if (startPositions.isDeferred(partition)) {
                continue;
            }
            try {
                long position = consumer.position(partition, Duration.ZERO);
                tracker(partition).setPosition(undispatched.getOrDefault(partition, position));
                lag.track(partition, tracker(partition).committableOffset(), position);
            } catch (KafkaException e) {
                LOG.trace(
                        "Mapping {}: partition {} has no position yet",
                        settings.name(),
                        partition,
                        e);
            }
        }
    }

    /** Commits all partitions. Returns the error, or an empty string. */
    private String tryCommit() {
        try {
            commit(offsetTrackers.keySet());
            confirmOwnership();
            return "";
        } catch (RebalanceInProgressException e) {
            confirmOwnership(); // the next polls complete the rebalance
            return "";
        } catch (KafkaException e) {
            String cause = "failed to commit Kafka offsets: " + KafkaErrorClassifier.describe(e);
            if (commitError.isEmpty()) {
                LOG.warn("Mapping {}: {}; retrying", settings.name(), cause);
            }
            return cause;
        }
    }

    /** Charges what has been fetched, and frees it if it is stuck while others need the memory. */
    private void updateMemory() {
        chargeFetches();
        if ((shouldPause() || activeUntil.hasPassed()) && memory.mustYield()) {
            discardRecords();
        }
    }

    private void chargeFetches() {
        memory.set(responseLimit.reservedBytes() + limits.retainedBytes() + polled.bytes());
    }

    private void discardRecords() {
        polled.discard(consumer);
        limits.discardFetches();
        chargeFetches();
    }

    private void retryBlockedPartitions() {
        if (!blockedPartitions.isEmpty() && nextUnblock.hasPassed()) {
            // Only a new assignment makes the consumer discard the fetch that it failed to read.
            nextUnblock.setIn(UNBLOCK_INTERVAL_NS);
            consumer.unsubscribe();
            subscribe();
        }
    }

    /** Returns the nanoseconds until the next poll. */
    private long handleFailure(KafkaException failure) {
        // Kafka identifies the partition of an unreadable record only in the message.
        String message = String.valueOf(failure.getMessage());
        for (TopicPartition partition : consumer.assignment()) {
            if (message.contains("fetching the next record from " + partition + ". ")) {
                handleUnreadableRecord(partition, failure);
                return 0;
            }
        }
        String cause = "failed to consume from Kafka: " + KafkaErrorClassifier.describe(failure);
        if (!cause.equals(currentError)) {
            LOG.warn("Mapping {}: {}; retrying", settings.name(), cause);
        }
        currentError = cause;
        return ERROR_BACKOFF_NS;
    }

    /** Skips a corrupt record. Blocks the partition instead if the record may be intact. */
    private void handleUnreadableRecord(TopicPartition partition, KafkaException failure) {
        long offset = consumer.position(partition);
        Optional<Throwable> error = KafkaErrorClassifier.findError(failure);
        Throwable cause = failure.getCause();
        if (settings.skipCorruptRecords() && error.isEmpty() && cause != null) {
            var record =
                    new ConsumerRecord<byte[], byte[]>(
                            partition.topic(), partition.partition(), offset, null, null);
            track(
                    partition,
                    offset,
                    handler.deadLetter(
                            toBridgeRecord(record, false), String.valueOf(cause.getMessage())));
            consumer.seek(partition, offset + 1);
            blockedPartitions.remove(partition);
            return;
        }
        String description =
                "cannot read offset %d of Kafka partition %s: %s"
                        .formatted(
                                offset, partition, error.orElse(cause == null ? failure : cause));
        if (blockedPartitions.isEmpty()) {
            nextUnblock.setIn(UNBLOCK_INTERVAL_NS);
        }
        blockedPartitions.put(partition, description);
        reportFaults();
        consumer.pause(List.of(partition));
    }

    @Override
    public Optional<String> currentError() {
        Optional<String> error =
                Stream.of(currentError, commitError).filter(text -> !text.isEmpty()).findFirst();
        return responseLimit.recentError().or(() -> error).or(() -> faults.textIf(true));
    }

    @Override
    public Optional<String> partialError() {
        return faults.textIf(false).or(memory::currentError);
    }

    @Override
    public boolean hasFailed() {
        return lifecycle == Lifecycle.FAILED;
    }

    @Override
    public long lag() {
        return lag.get();
    }

    /**
     * A blocked partition that is resumed here fails again at its next poll, and is paused again.
     */
    private void updatePausedPartitions() {
        for (TopicPartition partition : consumer.assignment()) {
            if (flow == Flow.PAUSED
                    || !topics.isCommittable(partition)
                    || startPositions.isDeferred(partition)) {
                consumer.pause(List.of(partition));
            } else {
                consumer.resume(List.of(partition));
            }
        }
    }

    private boolean shouldPause() {
        return isPauseRequested || handler.isFull() || polled.isBlocked();
    }

    private CompletionStage<Void> dispatch(ConsumerRecord<byte[], byte[]> record) {
        for (Header header : record.headers()) {
            if (header instanceof BoundedRecordIterator.Rejection rejection) {
                return handler.deadLetter(toBridgeRecord(record, false), rejection.key());
            }
        }
        return dispatch(toBridgeRecord(record, record.value() == null));
    }

    /** Passes a record to the handler. If the handler throws, the record becomes a dead letter. */
    private CompletionStage<Void> dispatch(BridgeRecord record) {
        try {
            return handler.accept(record);
        } catch (RuntimeException e) {
            LIMITED_LOG
                    .atError(settings.name())
                    .log(
                            "Mapping {}: failed to process Kafka record {}; making it a dead letter",
                            settings.name(),
                            record.id(),
                            e);
            return handler.deadLetter(record, e.toString());
        }
    }

    private void track(TopicPartition partition, long offset, CompletionStage<Void> done) {
        tracker(partition).add(offset, done.toCompletableFuture());
    }

    private OffsetTracker tracker(TopicPartition partition) {
        return offsetTrackers.computeIfAbsent(partition, key -> new OffsetTracker());
    }

    private static BridgeRecord toBridgeRecord(
            ConsumerRecord<byte[], byte[]> record, boolean isTombstone) {
        var headers = new ArrayList<RecordHeader>();
        String contentType = null;
        for (Header header : record.headers()) {
            if (header instanceof BoundedRecordIterator.Rejection) {
                continue;
            }
            headers.add(new RecordHeader(header.key(), header.value()));
            if (header.key().equals(ProducerSession.CONTENT_TYPE)) {
                contentType = headers.getLast().text();
            }
        }
        byte[] value = record.value();
        long partition = record.partition();
        long offset = record.offset();
        Map<String, Object> details =
                Map.of("partition", partition, "offset", offset, "deleted", isTombstone);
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
        var offsets = new HashMap<TopicPartition, OffsetAndMetadata>();
        offsetTrackers.forEach(
                (partition, tracker) -> {
                    if (partitions.contains(partition)
                            && topics.isCommittable(partition)
                            && tracker.needsCommit()) {
                        offsets.put(partition, new OffsetAndMetadata(tracker.committableOffset()));
                    }
                });
        if (!offsets.isEmpty()) {
            try {
                consumer.commitSync(offsets, CLOSE_TIMEOUT);
                offsets.forEach(this::markCommitted);
            } catch (TopicAuthorizationException e) {
                if (!deny(e)) {
                    throw e;
                }
                commit(partitions);
            }
        }
    }

    private void markCommitted(TopicPartition partition, OffsetAndMetadata offset) {
        tracker(partition).markCommitted(offset.offset());
    }

    /** Waits for in-flight records and commits their offsets, to avoid redelivery. */
    private void drainAndCommit(Collection<TopicPartition> partitions) {
        long deadline = System.nanoTime() + DRAIN_TIMEOUT_NS;
        try {
            while (hasPendingRecord(partitions) && System.nanoTime() - deadline < 0) {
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

    private boolean hasPendingRecord(Collection<TopicPartition> partitions) {
        return partitions.stream()
                .map(offsetTrackers::get)
                .anyMatch(tracker -> tracker != null && tracker.hasPendingRecord());
    }

    @Override
    public void onPartitionsAssigned(Collection<TopicPartition> partitions) {
        membership = Membership.ASSIGNED;
        confirmOwnership();
        chargeConsumer(consumerBytes(consumer.assignment().size()));
        lag.retainAssigned();
        blockedPartitions.keySet().retainAll(consumer.assignment());
        updatePausedPartitions();
    }

    @Override
    public void onPartitionsRevoked(Collection<TopicPartition> partitions) {
        drainAndCommit(partitions);
        onPartitionsLost(partitions);
    }

    @Override
    public void onPartitionsLost(Collection<TopicPartition> partitions) {
        membership = Membership.JOINING;
        polled.discard(consumer);
        startPositions.onPartitionsLost(partitions);
        withdraw(partitions);
        partitions.forEach(offsetTrackers::remove);
    }

    private void withdraw(Collection<TopicPartition> partitions) {
        handler.withdraw(partitions.stream().flatMap(it -> tracker(it).unfinished()).toList());
    }

    private void confirmOwnership() {
        ownedUntil.setIn(settings.sessionTimeout().toNanos() / 2);
    }

    /**
     * Gives up the partitions if the group may be about to move them. A consumer that is cut off
     * from the brokers would otherwise learn of that only when it reconnects.
     */
    private void rejoinIfUnconfirmed() {
        if (!hasPendingRecord(offsetTrackers.keySet())) {
            confirmOwnership(); // there is nothing to withdraw
        } else if (ownedUntil.hasPassed()) {
            withdraw(List.copyOf(offsetTrackers.keySet()));
            consumer.unsubscribe();
            subscribe();
        }
    }

    @Override
    public void close() {
        lifecycle = Lifecycle.CLOSING;
        task.wake();
        try {
            if (!task.join(CLOSE_TIMEOUT.multipliedBy(2).plusNanos(DRAIN_TIMEOUT_NS))) {
                LOG.warn(
                        "Timed out closing a Kafka consumer; records after its last commit will be delivered again");
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
