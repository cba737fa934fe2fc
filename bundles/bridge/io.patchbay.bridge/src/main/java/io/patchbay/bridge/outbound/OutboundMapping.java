package io.patchbay.bridge.outbound;

import io.patchbay.api.bridge.BridgeRecord;
import io.patchbay.api.bridge.Sink;
import io.patchbay.api.config.ConfigReader;
import io.patchbay.bridge.convert.OutboundConverter;
import io.patchbay.bridge.delivery.Stall;
import io.patchbay.bridge.failover.FailoverTarget;
import io.patchbay.bridge.failover.QueueReplicator.ReplicationHandle;
import io.patchbay.bridge.mapping.BridgeContext;
import io.patchbay.bridge.mapping.ConnectionSupervisor;
import io.patchbay.bridge.mapping.Resources;
import io.patchbay.bridge.mapping.RunningMapping;
import io.patchbay.bridge.mapping.SupervisedConnection;
import io.patchbay.bridge.mapping.SupervisedSink;
import io.patchbay.bridge.queue.DeadLetter;
import io.patchbay.bridge.queue.DurableOutbox;
import io.patchbay.bridge.queue.MemoryOutbox;
import io.patchbay.bridge.queue.Outbox;
import io.patchbay.bridge.queue.QueuedEvent;
import io.patchbay.bridge.queue.QueuedEventCodec;
import io.patchbay.bridge.spec.MappingSpec;
import io.patchbay.bridge.support.BridgeMemory;
import io.patchbay.bridge.support.ConversionMemory;
import io.patchbay.bridge.support.ErrorMessages;
import io.patchbay.bridge.support.MappingStats;
import io.patchbay.bridge.support.ReplayRejectedException;
import io.patchbay.bridge.support.SerialTask;
import io.patchbay.json.Json;
import io.patchbay.support.disk.DataOwner;
import io.patchbay.wamp.DecodedPayload;
import io.patchbay.wamp.Dict;
import io.patchbay.wamp.format.DecodeBudget;
import io.patchbay.wamp.format.DecodeLimitException;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.stream.Stream;

/** A mapping that sends events published on this node to a broker. */
public final class OutboundMapping extends RunningMapping implements FailoverTarget {
    private static final Logger LOG = LoggerFactory.getLogger(OutboundMapping.class);

    private static final int REPLAY_BATCH_SIZE = 1000;

    private static final long TIMESTAMP_TIMEOUT_MILLIS = 250;

    private final MappingSubscription subscription;
    private final AtomicBoolean isReadingTimestamp = new AtomicBoolean();
    private volatile long oldestTimestamp;
    private volatile boolean isSubscriptionTransferred;

    /** Whether reading or checkpointing the queue has failed, so that it must be reopened. */
    private volatile boolean hasFailed;

    private volatile String overdueResult = "";
    private volatile @Nullable Outbox outbox;
    private volatile @Nullable OutboxWorker activeWorker;
    private volatile @Nullable OutboxDispatcher activeDispatcher;
    private volatile @Nullable ReplicationHandle activeReplication;

    /**
     * Creates a mapping without starting it.
     *
     * @param subscription the subscription, which is closed with the mapping unless it was
     *     transferred
     */
    public OutboundMapping(
            MappingSpec spec,
            ConnectionSupervisor link,
            BridgeContext context,
            MappingStats stats,
            MappingSubscription subscription)
            throws IOException {
        super(spec, link, context, stats, null);
        this.subscription = subscription;
    }

    @Override
    protected void openQueue(Resources resources) throws IOException {
        resources.onClose(this::onQueueClosed);
        Outbox opened = resources.add(openOutbox());
        ReplicationHandle replication = startReplication(opened);
        if (replication != null) {
            resources.add(replication);
        }
        OutboxWorker worker = resources.add(startWriter(opened, replication));
        outbox = opened;
        activeWorker = worker;
        activeReplication = replication;
    }

    private void onQueueClosed() {
        if (outbox instanceof MemoryOutbox discarded && discarded.size() > 0) {
            stats.droppedAtMostOnce.add(discarded.size());
            LOG.warn(
                    "Mapping {} stopped; dropping {} queued at-most-once events",
                    spec().name(),
                    discarded.size());
        }
        hasFailed = false;
        activeReplication = null;
        activeWorker = null;
        outbox = null;
    }

    private OutboxWorker startWriter(Outbox target, @Nullable ReplicationHandle replication) {
        MappingSpec.Queue queue = spec().queue();
        var limits =
                new OutboxWriter.QueueLimits(queue.bytesMax(), queue.whenFull(), spec().delivery());
        // Acknowledgements wait for replication only if the mapping requires two copies.
        Supplier<CompletionStage<Void>> whenReplicated =
                replication == null || queue.copies() == 1
                        ? () -> CompletableFuture.completedFuture(null)
                        : replication::whenReplicated;
        subscription.writer().holdWhile(() -> context.data().isRealmReplaced(spec(), dataId));
        return subscription.writer().start(target, limits, whenReplicated, this::signal);
    }

    /**
     * Starts replicating a durable outbox. Returns {@code null} for an at-most-once outbox, which
     * is not replicated.
     */
    private @Nullable ReplicationHandle startReplication(Outbox currentOutbox) {
        return currentOutbox instanceof DurableOutbox durable
                ? context.replicator().replicate(dataId, durable, this)
                : null;
    }

    /**
     * Enqueues events from a failed node, reserving half of the queue capacity for local publishers
     * unless it is urgent.
     */
    @Override
    public CompletionStage<Void> takeOver(List<QueuedEvent> events, boolean isUrgent) {
        OutboxWorker worker = activeWorker;
        if (worker == null
                || !(outbox instanceof DurableOutbox queue)
                || (!isUrgent && queue.bytes() > spec().queue().bytesMax() / 2)) {
            return CompletableFuture.failedFuture(
                    new IOException("the queue is not open or is more than half full"));
        }
        return worker.takeOver(queue, events).thenRun(() -> stats.takenOver.add(events.size()));
    }

    @Override
    public Optional<String> describeUnreplicated() {
        return outbox == null
                ? Optional.of(
                        "its queue is not open; if this lasts, remove the cause that 'patchbay cluster problems' shows")
                : super.describeUnreplicated();
    }

    @Override
    public long eventsInMemory() {
        return subscription.writer().unwrittenEvents()
                + (outbox instanceof MemoryOutbox queue ? queue.size() : 0);
    }

    private CompletableFuture<Void> enqueue(List<QueuedEvent> events) {
        return CompletableFuture.allOf(
                events.stream()
                        .map(event -> subscription.writer().add(event).toCompletableFuture())
                        .toArray(CompletableFuture[]::new));
    }

    /** Transfers the subscription to this mapping's replacement if it matches the same events. */
    public Optional<MappingSubscription> transferSubscription(MappingSpec.Match match) {
        isSubscriptionTransferred = subscription.hasMatch(match);
        return isSubscriptionTransferred ? Optional.of(subscription) : Optional.empty();
    }

    /** Makes the router reject this mapping's events until the bundle has restarted. */
    public void suspend() {
        subscription.suspend();
    }

    @Override
    public void beforeStop() {
        if (!isSubscriptionTransferred) {
            subscription.close();
        }
    }

    @Override
    protected void afterStop() {
        OutboxWorker worker = activeWorker;
        if (worker != null) {
            // the mapping's task is stuck, and a replacement may now write to the queue
            worker.close();
        }
        if (outbox instanceof DurableOutbox durable) {
            try {
                durable.close();
            } catch (IOException e) {
                LOG.warn("Failed to close the queue of mapping {}", spec().name(), e);
            }
        }
        if (!isSubscriptionTransferred) {
            subscription.writer().rejectPending();
        }
    }

    private Outbox openOutbox() throws IOException {
        if (!spec().delivery().isAtLeastOnce()) {
            return new MemoryOutbox();
        }
        BridgeMemory.Lease buffers = BridgeMemory.awaitScanBuffers();
        try (buffers) {
            return new DurableOutbox(
                    queueDirectory(),
                    spec().dataOwner(DataOwner.Kind.QUEUE),
                    context.formats(),
                    stats);
        }
    }

    private Path queueDirectory() {
        return directory().resolve("queue");
    }

    @Override
    protected String inputError() {
        String overdue = overdueResult;
        String writeError = subscription.writer().currentError();
        if (!writeError.isEmpty()) {
            return writeError;
        }
        return overdue.isEmpty() ? subscription.currentError() : overdue;
    }

    @Override
    protected String partialInputError() {
        String overflow = subscription.writer().overflowError();
        OutboxDispatcher dispatcher = activeDispatcher;
        return overflow.isEmpty() && dispatcher != null ? dispatcher.memoryError() : overflow;
    }

    @Override
    protected boolean hasBacklog() {
        Outbox queue = outbox;
        return queue != null && queue.size() > 0;
    }

    @Override
    protected Stream<Stall> stalls() {
        OutboxDispatcher dispatcher = activeDispatcher;
        return Stream.ofNullable(dispatcher == null ? null : dispatcher.stall());
    }

    @Override
    protected Stream<CompletableFuture<Integer>> requestSkips() {
        return Stream.ofNullable(activeDispatcher).map(OutboxDispatcher::skip);
    }

    /** Also returns {@code true} after a disk failure, so that the queue is reopened. */
    @Override
    protected boolean shouldStop() {
        OutboxWorker worker = activeWorker;
        return isClosed() || hasFailed || (worker != null && worker.hasFailed());
    }

    @Override
    protected Transfer openTransfer(SupervisedConnection connection, Resources resources)
            throws Exception {
        Outbox currentOutbox = Objects.requireNonNull(outbox);
        String sinkName = sinkName();
        var converter = new OutboundConverter(spec(), conversionContext(connection));
        ConfigReader options =
                spec().reader("/action/options", converter.constantOptions().asMap());
        boolean isAtMostOnce = !spec().delivery().isAtLeastOnce();
        SupervisedSink sink =
                resources.add(
                        connection.openSink(
                                this, "sink", sinkName, options, isAtMostOnce, this::signal));
        spec().unknownKeys().check(options);

        Sink target = link.resolvingSecrets(sink, converter.secretHeaders());
        var dispatcher =
                new OutboxDispatcher(
                        currentOutbox,
                        converter,
                        new QueuedEventCodec(context.formats()),
                        target,
                        sink.slots(),
                        deliveryContext(),
                        this::signal);
        sink.beforeBlocking(dispatcher::suspendTurn);
        onOpened();
        activeDispatcher = dispatcher;
        resources.onClose(() -> drain(dispatcher, currentOutbox));
        // The sink may have opened before the name of the node was known.
        return () -> sinkName.equals(sinkName()) ? dispatch(dispatcher, sink) : SerialTask.DONE;
    }

    private long dispatch(OutboxDispatcher dispatcher, SupervisedSink sink) throws IOException {
        overdueResult = sink.checkResults();
        if (dispatcher.isIdle() && sink.replaceIfFailing()) {
            LOG.info("Mapping {}: replaced a sink that kept failing", spec().name());
        }
        try {
            return dispatcher.poll();
        } catch (IOException e) {
            onQueueFailed();
            throw e;
        }
    }

    private void drain(OutboxDispatcher dispatcher, Outbox currentOutbox) throws IOException {
        activeDispatcher = null;
        overdueResult = "";
        clearInterrupt();
        try {
            dispatcher.drain();
        } catch (IOException e) {
            onQueueFailed();
            throw e;
        } finally {
            stats.droppedAtMostOnce.add(currentOutbox.rewind());
        }
    }

    private void onQueueFailed() {
        // reopening an in-memory outbox would lose its events
        hasFailed = spec().delivery().isAtLeastOnce();
    }

    /**
     * Waits for the previous follower's progress, to avoid resending events that it took over while
     * this node was down.
     */
    @Override
    protected boolean isReadyToTransfer() {
        ReplicationHandle replication = activeReplication;
        return replication == null || !replication.isAwaitingFollower();
    }

    @Override
    public QueueDepth queueDepth() {
        Outbox queue = outbox;
        long unwritten = subscription.writer().unwrittenEvents();
        return queue == null
                ? new QueueDepth(unwritten, 0, 0)
                : new QueueDepth(unwritten + queue.size(), queue.bytes(), oldestTimestamp(queue));
    }

    /** Returns the previous result if the disk is slow, because metrics must not wait for it. */
    private long oldestTimestamp(Outbox queue) {
        if (queue.size() == 0) {
            oldestTimestamp = 0;
        } else if (!queue.isStalled() && isReadingTimestamp.compareAndSet(false, true)) {
            LongSupplier read =
                    () -> {
                        try {
                            oldestTimestamp = queue.oldestTimestamp();
                            return SerialTask.DONE;
                        } finally {
                            isReadingTimestamp.set(false);
                        }
                    };
            var reader = new SerialTask("bridge-status", read);
            reader.startNow();
            try {
                reader.join(TIMESTAMP_TIMEOUT_MILLIS);
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
            }
        }
        return oldestTimestamp;
    }

    @Override
    public long remainingEvents() throws IOException {
        try (var queue =
                new DurableOutbox(
                        queueDirectory(),
                        spec().dataOwner(DataOwner.Kind.QUEUE),
                        context.formats())) {
            return super.remainingEvents() + queue.size();
        }
    }

    @Override
    public int replay(Collection<Long> ids) throws IOException {
        int replayed = 0;
        var selectedIds = new HashSet<>(selectDeadLetterIds(ids));
        List<DeadLetter> batch = deadLetters.list(-1, REPLAY_BATCH_SIZE);
        while (!batch.isEmpty()) {
            replayed +=
                    requeue(batch.stream().filter(it -> selectedIds.contains(it.id())).toList());
            batch = deadLetters.list(batch.getLast().id(), REPLAY_BATCH_SIZE);
        }
        if (replayed == 0 && deadLetters.ids().stream().anyMatch(selectedIds::contains)) {
            throw new ReplayRejectedException(
                    "failed to replay any dead letter: the dead letter has no content");
        }
        return replayed;
    }

    private int requeue(List<DeadLetter> batch) throws IOException {
        var codec = new QueuedEventCodec(context.formats());
        var replayed = new ArrayList<Long>();
        var events = new ArrayList<QueuedEvent>();
        for (DeadLetter deadLetter : batch) {
            Optional<QueuedEvent> event =
                    deadLetter.content().length == 0
                            ? Optional.empty()
                            : codec.read(deadLetter.content());
            if (event.isPresent()) {
                replayed.add(deadLetter.id());
                events.add(event.get().withCurrentTimestamp());
            }
        }
        OutboxWorker worker = activeWorker;
        try {
            if (worker != null && outbox instanceof DurableOutbox queue && !events.isEmpty()) {
                // Beyond the limit, because a full queue drains only once there is room for dead
                // letters.
                worker.takeOver(queue, events).toCompletableFuture().join();
                // Removing the dead letters releases their copy.
                Optional.ofNullable(activeReplication)
                        .ifPresent(it -> it.whenReplicated().toCompletableFuture().join());
            } else {
                enqueue(events).join();
            }
        } catch (CompletionException e) {
            throw new IOException(
                    "failed to enqueue the replayed events: " + ErrorMessages.describe(e), e);
        }
        return deadLetters.remove(replayed);
    }

    @Override
    public Map<String, Object> describe(DeadLetter deadLetter, DecodeBudget budget) {
        var view = new LinkedHashMap<String, Object>();
        try {
            var codec = new QueuedEventCodec(context.formats());
            QueuedEvent event = codec.read(deadLetter.content()).orElseThrow();
            view.put("topic", event.topic());
            view.put("publication_id", event.publication());
            view.put("timestamp", event.timestamp());
            DecodedPayload payload = event.payload().decode(budget);
            view.put("args", payload.args());
            view.put("kwargs", payload.kwargs());
        } catch (DecodeLimitException e) {
            throw e;
        } catch (IOException | RuntimeException e) {
            if (e.getCause() instanceof DecodeLimitException refusal) {
                throw refusal;
            }
            view.put("unreadable", e.toString());
        }
        return view;
    }

    @Override
    protected BridgeRecord toRecord(DeadLetter deadLetter) {
        byte[] json;
        try (var memory = ConversionMemory.outbound()) {
            json = Json.write(describe(deadLetter, memory.newBudget()), memory.newOutputBudget());
        }
        return new BridgeRecord(
                "", "", null, List.of(), json, "application/json", deadLetter.time(), Dict.EMPTY);
    }
}
