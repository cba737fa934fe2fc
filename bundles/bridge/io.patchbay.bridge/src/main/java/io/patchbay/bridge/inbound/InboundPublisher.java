package io.patchbay.bridge.inbound;

import io.patchbay.api.bridge.BridgeRecord;
import io.patchbay.api.bridge.RecordHandler;
import io.patchbay.api.bridge.SendResult;
import io.patchbay.api.bridge.Source;
import io.patchbay.api.session.LocalSession;
import io.patchbay.api.session.WampException;
import io.patchbay.bridge.convert.ConversionException;
import io.patchbay.bridge.convert.InboundConverter;
import io.patchbay.bridge.delivery.DeadLetterBatch;
import io.patchbay.bridge.delivery.Delivery;
import io.patchbay.bridge.delivery.DeliveryContext;
import io.patchbay.bridge.delivery.DeliveryWindow;
import io.patchbay.bridge.delivery.OrderingKey;
import io.patchbay.bridge.delivery.Stall;
import io.patchbay.bridge.mapping.RealmSessionTracker;
import io.patchbay.bridge.support.BufferAccount;
import io.patchbay.bridge.support.ConversionMemory;
import io.patchbay.bridge.support.DeliveryPolicy;
import io.patchbay.bridge.support.ErrorMessages;
import io.patchbay.bridge.support.MappingStats;
import io.patchbay.bridge.support.ReplayRejectedException;
import io.patchbay.bridge.support.SerialTask;
import io.patchbay.bridge.support.TurnQueue;
import io.patchbay.support.health.Cause;
import io.patchbay.support.log.RateLimitedLog;
import io.patchbay.wamp.Payload;
import io.patchbay.wamp.format.ValueReader;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import java.util.stream.Stream;

/**
 * Publishes the records of a source to a realm as its {@link DeliveryWindow} hands them out.
 * Thread-safe. Conversion and disk writes run in a {@link SerialTask}.
 *
 * <p>Publications are pipelined in the order of arrival. When the router refuses one, it skips the
 * later ones with the same key, and all of them are retried in order. Calls are sequential per key.
 */
final class InboundPublisher implements RecordHandler, AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(InboundPublisher.class);
    private static final RateLimitedLog LIMITED_LOG = new RateLimitedLog(LOG, 10, 200);

    /** The arguments of a larger error are discarded, because queued results are not charged. */
    private static final int MAX_ERROR_PAYLOAD_BYTES = 4096;

    /** Timeout for replaying one dead letter. */
    private static final int REPLAY_TIMEOUT_S = 10;

    /** How long buffered records are still published after {@link #close}. */
    private static final long DRAIN_NANOS = TimeUnit.SECONDS.toNanos(2);

    /** How long after {@link #close} requests in flight are awaited. */
    private static final long SETTLE_NANOS = TimeUnit.SECONDS.toNanos(4);

    /** How long all requests may remain unanswered before that is reported. */
    private static final long STALL_NANOS = TimeUnit.SECONDS.toNanos(10);

    private static final long POLL_NANOS = TimeUnit.MILLISECONDS.toNanos(100);
    private static final long IDLE_NANOS = TimeUnit.SECONDS.toNanos(1);

    /** With this many requests in flight, the task lingers to handle results in batches. */
    private static final int LINGER_THRESHOLD = 100;

    static final String TOO_DEEP = "the record is nested too deeply";
    private static final long LINGER_NANOS = 500_000;
    private static final int MAX_BATCH_SIZE = 1000;

    private final InboundConverter converter;
    private final RealmSessionTracker sessionTracker;
    private final DeliveryPolicy policy;
    private final MappingStats stats;
    private final DeadLetterBatch deadLetters;
    private final LongSupplier clock;
    private final BooleanSupplier isRoutingReady;
    private final SerialTask task = new SerialTask("bridge-publisher", this::step);
    private final InboundBuffer buffer = new InboundBuffer();
    private final Queue<PendingRecord> arrivals = buffer.arrivals();
    private final Queue<Completion> completions = new ConcurrentLinkedQueue<>();

    private volatile boolean hasFailed;
    private volatile boolean hasEnded;
    private volatile boolean hasWithdrawals;
    private volatile boolean hasLostShard;

    private volatile boolean isReplayOnly;
    private volatile long closedAtNanos;
    private volatile String pauseCause = "";
    private volatile long lastResultNanos;
    private volatile boolean isAwaitingResults;
    private volatile boolean lacksRoomForDeadLetters;

    private volatile long oldestTimestamp;
    private volatile int maxWaitingRecords;

    // The remaining fields are confined to the task.
    private final DeliveryWindow<PendingRecord> window;
    private final Set<PendingRecord> unstoredDeadLetters = new HashSet<>();
    private final BufferAccount requestMemory =
            new BufferAccount("the requests of an inbound mapping");
    private long nextSequence;
    private long resumeAtNanos;
    private int consecutivePauses;

    private record Completion(Delivery<PendingRecord> delivery, @Nullable Throwable failure) {}

    private final class WindowOwner implements DeliveryWindow.Owner<PendingRecord> {
        @Override
        public void onDelivered(PendingRecord pending) {
            stats.deliveryDurations.record(clock.getAsLong() - pending.arrivalNanos);
            stats.delivered.increment();
            complete(pending);
        }

        @Override
        public void onDeadLetter(PendingRecord pending, String cause) {
            deadLetter(pending, cause);
        }

        @Override
        public void onDropped(PendingRecord pending) {
            stats.droppedAtMostOnce.increment();
            complete(pending);
        }

        @Override
        public String destinationOf(PendingRecord pending) {
            return ErrorMessages.shorten(
                    pending.target == null
                            ? "topic " + pending.record.topic()
                            : (converter.isCall() ? "procedure " : "topic ") + pending.target);
        }

        @Override
        public boolean isBufferFull() {
            return (buffer.isFull() || buffer.isRefusing())
                    && !buffer.isClosed()
                    && arrivals.isEmpty();
        }

        @Override
        public boolean hasRoomForDeadLetters() {
            return isReplayOnly || deadLetters.hasRoom();
        }

        @Override
        public int maxWaitingRecords() {
            // A shortage of memory makes no dead letters until records back up at the broker.
            boolean isOnlyShort =
                    buffer.isFull()
                            && !buffer.isRefusing()
                            && buffer.bytes() < InboundBuffer.MAX_BYTES / 2;
            return isOnlyShort ? 0 : maxWaitingRecords;
        }
    }

    /** Creates a publisher without starting it. */
    InboundPublisher(
            InboundConverter converter,
            RealmSessionTracker sessionTracker,
            DeliveryContext context,
            BooleanSupplier isRoutingReady) {
        this.converter = converter;
        this.sessionTracker = sessionTracker;
        this.policy = context.policy();
        this.stats = context.stats();
        this.clock = context.clock();
        this.deadLetters = new DeadLetterBatch(context, false);
        this.isRoutingReady = isRoutingReady;
        this.window = new DeliveryWindow<>(new WindowOwner(), context, !converter.isCall());
        this.resumeAtNanos = clock.getAsLong();
    }

    /** Starts the task, which runs until the publisher is closed. */
    InboundPublisher start() {
        task.start();
        return this;
    }

    /** Lets the publisher send while the dead letters are full, which only a replay can change. */
    void setReplayOnly() {
        isReplayOnly = true;
    }

    /** Sets the source to apply back-pressure to. It may already have delivered records. */
    void setSource(Source source) {
        buffer.setSource(source);
        maxWaitingRecords = source.maxWaitingRecords();
    }

    @Override
    public CompletionStage<Void> accept(BridgeRecord record) {
        return submit(new PendingRecord(record, false, clock.getAsLong()));
    }

    @Override
    public CompletionStage<Void> deadLetter(BridgeRecord record, String cause) {
        var pending = new PendingRecord(record, false, clock.getAsLong());
        pending.deadLetterCause = cause;
        pending.isUnreadable = record.payload() == null;
        return submit(pending);
    }

    @Override
    public void withdraw(Collection<? extends CompletionStage<Void>> records) {
        // A failed stage stops further attempts at once. The task then frees the records.
        IOException cause = new IOException("the record was withdrawn");
        records.forEach(record -> record.toCompletableFuture().completeExceptionally(cause));
        hasWithdrawals = !buffer.isClosed();
        task.wake();
    }

    /** See {@link DeadLetterBatch#requestSkip}. */
    CompletableFuture<Integer> skip() {
        CompletableFuture<Integer> count = deadLetters.requestSkip();
        task.wake();
        return count;
    }

    @Override
    public void reportLoss(long count, String cause) {
        stats.droppedUnread.add(count);
        LIMITED_LOG
                .atWarn(converter.mappingName())
                .log(
                        "Mapping {}: lost {} unread records: {}",
                        converter.mappingName(),
                        count,
                        cause);
    }

    /** Stores an intact record as a dead letter. */
    CompletionStage<Void> reject(BridgeRecord record, String cause) {
        var pending = new PendingRecord(record, false, clock.getAsLong());
        pending.deadLetterCause = cause;
        return submit(pending);
    }

    @Override
    public boolean mirrorsRetained() {
        return converter.mirrorsRetained();
    }

    boolean isClosed() {
        return buffer.isClosed();
    }

    /**
     * Makes one attempt to publish a dead-lettered record. The stage fails if the attempt fails.
     */
    CompletionStage<?> replay(BridgeRecord record) {
        if (!isRoutingReady.getAsBoolean()) {
            return CompletableFuture.failedStage(
                    new IOException("cannot replay: the mapping is not ready"));
        }
        return submit(new PendingRecord(record, true, clock.getAsLong()))
                .orTimeout(REPLAY_TIMEOUT_S, TimeUnit.SECONDS);
    }

    private CompletableFuture<Void> submit(PendingRecord pending) {
        if (!buffer.add(pending)) {
            return CompletableFuture.failedFuture(stopped());
        }
        stats.received.increment();
        task.wake();
        return pending.done;
    }

    @Override
    public boolean isFull() {
        return buffer.isFull();
    }

    @Override
    public boolean tryReserve(long bytes, Runnable onAvailable) {
        return buffer.tryReserve(bytes, onAvailable);
    }

    /** Describes a lasting wait for memory, or returns an empty string. */
    String memoryError() {
        return buffer.turn().currentError();
    }

    /** Returns why a record is stuck while others wait for its memory, or an empty string. */
    String yieldCause() {
        if (!buffer.turn().isHeld()
                || !TurnQueue.INBOUND.hasWaiters()
                || !isRoutingReady.getAsBoolean()) {
            return "";
        }
        if (lacksRoomForDeadLetters) {
            return "waiting for room for dead letters";
        }
        Stall stall = stall();
        return stall != null ? stall.description() : pauseCause;
    }

    /** Does the work that is due; see {@link SerialTask}. */
    long step() {
        try {
            if (!isFinished()) {
                return publish();
            }
        } catch (RuntimeException | Error e) {
            LOG.error("The publisher of an inbound mapping failed; reopening the consumer", e);
            pauseCause = "the publisher failed: " + e;
            hasFailed = true;
        }
        hasEnded = true;
        close();
        returnAll();
        return SerialTask.DONE;
    }

    /** Does the work that is due, and returns the nanoseconds until there is more. */
    private long publish() {
        if (buffer.isClosed()) {
            window.stopRetries();
        }
        if (hasWithdrawals) {
            removeWithdrawn();
        }
        boolean isBusy = processCompletions();
        deadLetters.skipIfRequested(window);
        isBusy |= sendBatch();
        deadLetters.commit();
        if (buffer.count() == 0) {
            resume(); // the record that caused the pause may have been skipped or withdrawn
        }
        if (window.hasStuckRecords()) {
            buffer.resumeIfBelowLimit(); // they may keep it more than half full indefinitely
        }
        isAwaitingResults = window.inFlight() > 0;
        lacksRoomForDeadLetters = !deadLetters.hasRoom();
        PendingRecord oldest = window.oldest();
        oldestTimestamp =
                oldest == null
                        ? 0
                        : System.currentTimeMillis()
                                - TimeUnit.NANOSECONDS.toMillis(
                                        clock.getAsLong() - oldest.arrivalNanos);
        if (isBusy && window.inFlight() >= LINGER_THRESHOLD) {
            LockSupport.parkNanos(this, LINGER_NANOS);
        }
        return isBusy ? 0 : idleNanos();
    }

    private void removeWithdrawn() {
        hasWithdrawals = false;
        var withdrawn = new ArrayList<>(window.withdraw(pending -> pending.done.isDone()));
        arrivals.removeIf(pending -> pending.done.isDone() && withdrawn.add(pending));
        IOException cause = stopped();
        withdrawn.forEach(pending -> giveBack(pending, cause));
    }

    /** Returns whether the publisher is closed and has no further result to wait for. */
    private boolean isFinished() {
        if (!buffer.isClosed()) {
            return false;
        }
        boolean canContinue =
                mayPublish()
                        && deadLetters.hasRoom()
                        && (canTakeArrival() || window.hasReadyRecords());
        return (window.inFlight() == 0 && !canContinue)
                || clock.getAsLong() - closedAtNanos >= SETTLE_NANOS;
    }

    private boolean mayPublish() {
        long now = clock.getAsLong();
        return now - resumeAtNanos >= 0
                && !hasLostShard
                && !(buffer.isClosed() && now - closedAtNanos >= DRAIN_NANOS);
    }

    private long idleNanos() {
        if (buffer.count() == 0 && !buffer.isClosed() && window.stall() == null) {
            return SerialTask.UNTIL_WOKEN;
        }
        long now = clock.getAsLong();
        long nanos = buffer.isClosed() ? POLL_NANOS : IDLE_NANOS;
        if (canSend()) {
            nanos = Math.min(nanos, window.idleNanos());
        }
        if (!pauseCause.isEmpty()) {
            nanos = Math.min(nanos, Math.max(resumeAtNanos - now, LINGER_NANOS));
        }
        return (canTakeArrival() && canSend()) || isFinished() ? 0 : nanos;
    }

    private boolean canTakeArrival() {
        return !arrivals.isEmpty() && !window.isFull() && (isReplayOnly || deadLetters.hasRoom());
    }

    private boolean canSend() {
        return mayPublish() && !requestMemory.isFull(InboundBuffer.MAX_BYTES);
    }

    /** Sends records that have been waiting, and then new ones. Returns whether there were any. */
    private boolean sendBatch() {
        if (!pauseCause.isEmpty()) {
            window.onOutage();
        }
        int count = 0;
        while (count < MAX_BATCH_SIZE && canSend()) {
            Delivery<PendingRecord> delivery = window.next();
            if (delivery != null) {
                attempt(delivery);
            } else if (canTakeArrival()) {
                enqueue(arrivals.remove());
            } else {
                break;
            }
            count++;
        }
        return count > 0;
    }

    private void enqueue(PendingRecord pending) {
        if (pending.deadLetterCause != null) {
            stats.recordError(pending.deadLetterCause);
            stats.lastDeadLetter = pending.deadLetterCause;
            deadLetter(pending, pending.deadLetterCause);
            return;
        }
        OrderingKey key = OrderingKey.of(pending.record);
        if (pending.isReplay && window.isStuck(key)) {
            giveBack(pending, new IOException("another record of its key is being retried"));
        } else {
            window.add(key, nextSequence++, pending);
        }
    }

    private void attempt(Delivery<PendingRecord> delivery) {
        if (window.inFlight() == 1) {
            sessionTracker.reopenIfEnded(); // later, a record could overtake those that fail
            lastResultNanos = clock.getAsLong();
        }
        Optional<LocalSession> session = sessionTracker.session();
        if (!isRoutingReady.getAsBoolean()) {
            pause("waiting for the router to start", POLL_NANOS);
        } else if (session.isEmpty()) {
            pause(Cause.missingRealm(converter.realm()), POLL_NANOS);
        } else {
            trySend(delivery, session.get());
            return;
        }
        window.putBack(delivery);
    }

    private void trySend(Delivery<PendingRecord> delivery, LocalSession session) {
        if (delivery.record().done.isDone()) {
            window.remove(delivery);
            giveBack(delivery.record(), stopped()); // withdrawn, or a replay that has timed out
            return;
        }
        try (var memory = ConversionMemory.inbound()) {
            convertAndSend(delivery, session, memory);
        }
    }

    private void convertAndSend(
            Delivery<PendingRecord> delivery, LocalSession session, ConversionMemory memory) {
        PendingRecord pending = delivery.record();
        InboundConverter.Request request;
        try {
            synchronized (converter) {
                request = converter.convert(pending.record, memory);
            }
        } catch (ConversionException | StackOverflowError e) {
            resume();
            reject(delivery, ErrorMessages.shorten(Objects.toString(e.getMessage(), TOO_DEEP)));
            return;
        } catch (RuntimeException | LinkageError e) {
            // The other keys would most likely fail too, and each conversion may block.
            String cause = ErrorMessages.shorten(ErrorMessages.describe(e));
            pause(cause, policy.backoff().delayNanos(++consecutivePauses));
            fail(delivery, SendResult.throttled(cause, Duration.ZERO));
            return;
        }
        resume();
        if (request == null) {
            window.remove(delivery);
            complete(pending);
        } else if (isTooDeep(request.payload())) {
            reject(delivery, TOO_DEEP);
        } else if (!mayPublish() || pending.done.isDone()) {
            window.putBack(delivery); // closed or withdrawn during a slow conversion
        } else if (request.isCall() && !deadLetters.commit()) {
            // After a crash, a dead letter that was not stored would be sent after this record.
            window.putBack(delivery);
        } else {
            memory.keepOverdraftUntil(send(delivery, request, session));
        }
    }

    /** Returns whether a serializer would fail to encode the payload inside a message. */
    static boolean isTooDeep(Payload payload) {
        int maxDepth = ValueReader.MAX_DEPTH - 1;
        return payload.format() == null
                && (isDeeper(payload.values().args(), maxDepth)
                        || isDeeper(payload.values().kwargs(), maxDepth));
    }

    private static boolean isDeeper(@Nullable Object value, int maxDepth) {
        Object items = value instanceof Map<?, ?> map ? map.values() : value;
        if (!(items instanceof Collection<?> collection)) {
            return false;
        }
        for (Object item : collection) {
            if (maxDepth > 0 && isDeeper(item, maxDepth - 1)) {
                return true;
            }
        }
        return maxDepth == 0;
    }

    private CompletionStage<?> send(
            Delivery<PendingRecord> delivery,
            InboundConverter.Request request,
            LocalSession session) {
        PendingRecord pending = delivery.record();
        pending.target = request.target();
        pending.requestBytes = request.payload().heapSize() + request.options().heapSize();
        requestMemory.add(pending.requestBytes);
        CompletionStage<?> result;
        if (request.isCall()) {
            pending.call = request.startCall(session);
            result = request.awaitResult(pending.call);
        } else {
            result =
                    session.publishIf(
                            () -> !delivery.isKeyHalted() && !hasEnded && !pending.done.isDone(),
                            request.target(),
                            request.options(),
                            request.payload());
        }
        return result.whenComplete((ignored, failure) -> onResult(delivery, failure));
    }

    /** Hands a result to the task. Runs before the session routes the next publication. */
    private void onResult(Delivery<PendingRecord> delivery, @Nullable Throwable failure) {
        Throwable cause = failure == null ? null : ErrorMessages.unwrap(failure);
        if (cause instanceof WampException error
                && error.payload().heapSize() > MAX_ERROR_PAYLOAD_BYTES) {
            cause = new WampException(error.error(), Payload.EMPTY);
        }
        if (cause != null) {
            delivery.haltKey();
        }
        completions.add(new Completion(delivery, cause));
        task.wake();
    }

    private boolean processCompletions() {
        boolean madeProgress = false;
        Completion completion;
        while ((completion = completions.poll()) != null) {
            madeProgress = true;
            Delivery<PendingRecord> delivery = completion.delivery;
            requestMemory.add(-delivery.record().requestBytes);
            delivery.record().call = null;
            if (completion.failure == null) {
                window.succeed(delivery);
            } else if (completion.failure instanceof CancellationException) {
                window.putBack(delivery); // skipped, because its key was halted
            } else {
                fail(delivery, WampFailures.classify(completion.failure));
            }
        }
        if (madeProgress) {
            lastResultNanos = clock.getAsLong();
        }
        return madeProgress;
    }

    private void reject(Delivery<PendingRecord> delivery, String cause) {
        if (delivery.record().isReplay) {
            fail(delivery, SendResult.invalid(cause));
        } else {
            window.reject(delivery, cause);
        }
    }

    private void fail(Delivery<PendingRecord> delivery, SendResult.Failure failure) {
        if (!delivery.record().isReplay || delivery.isFinished()) {
            window.fail(delivery, failure);
            return;
        }
        window.remove(delivery);
        giveBack(
                delivery.record(),
                failure.kind() == SendResult.Kind.INVALID || failure.isRefused()
                        ? new ReplayRejectedException(failure.cause())
                        : new IOException(failure.cause()));
    }

    /** Stops sending records of all keys because of a local failure. */
    private void pause(String cause, long nanos) {
        pauseCause = cause;
        resumeAtNanos = clock.getAsLong() + nanos;
    }

    private void resume() {
        if (!pauseCause.isEmpty()) {
            pauseCause = "";
            consecutivePauses = 0;
        }
    }

    private void deadLetter(PendingRecord pending, String cause) {
        pending.cancelCall();
        unstoredDeadLetters.add(pending);
        deadLetters.add(
                pending.memoryBytes,
                () -> pending.toDeadLetter(cause),
                () -> {
                    unstoredDeadLetters.remove(pending);
                    stats.failed.increment();
                    complete(pending);
                });
    }

    /** Lets the source acknowledge the record. */
    private void complete(PendingRecord pending) {
        pending.done.complete(null);
        buffer.remove(pending);
    }

    /** Leaves the record with the broker, or in the dead-letter queue if it was replayed. */
    private void giveBack(PendingRecord pending, IOException cause) {
        pending.cancelCall();
        stats.returned.increment();
        pending.done.completeExceptionally(cause);
        buffer.remove(pending);
    }

    private void returnAll() {
        var remaining = new HashSet<>(window.close());
        remaining.addAll(unstoredDeadLetters);
        remaining.addAll(arrivals);
        // A connector may keep this handler after the charges have been released.
        Stream.of(unstoredDeadLetters, arrivals, completions).forEach(Collection::clear);
        deadLetters.clear();
        requestMemory.add(-requestMemory.bytes());
        IOException cause = stopped();
        remaining.forEach(pending -> giveBack(pending, cause));
    }

    private static IOException stopped() {
        return new IOException("the mapping has stopped");
    }

    @Nullable Stall stall() {
        return window.stall();
    }

    /** Returns when the oldest unfinished record arrived, in epoch milliseconds, or 0. */
    long oldestTimestamp() {
        return oldestTimestamp;
    }

    int pendingCount() {
        return buffer.count();
    }

    long pendingBytes() {
        return buffer.bytes();
    }

    /** Returns whether the task has ended unexpectedly, so that the publisher must be replaced. */
    boolean hasFailed() {
        return hasFailed;
    }

    /** Returns the reason that no record can be published, or an empty string if there is none. */
    String currentError() {
        if (!deadLetters.writeError().isEmpty()) {
            return deadLetters.writeError();
        }
        if (pauseCause.isEmpty()
                && isAwaitingResults
                && clock.getAsLong() - lastResultNanos > STALL_NANOS) {
            return "waiting for the callee, a subscriber or the queue of an outbound mapping";
        }
        return pauseCause;
    }

    /**
     * Rejects new records and cancels retries. Buffered records are still published for a bounded
     * time, because a broker may not redeliver them (MQTT QoS 0); the rest stay unacknowledged.
     */
    @Override
    public synchronized void close() {
        if (!buffer.isClosed()) {
            closedAtNanos = clock.getAsLong();
            buffer.close();
            task.wake();
        }
    }

    /** Like {@link #close}, but starts no further attempt, because the shard has a new owner. */
    void onShardMoved() {
        hasLostShard = true;
        close();
    }

    /** If closed, waits for a bounded time until every record is accepted or left to the broker. */
    void awaitSettled() {
        try {
            long left = buffer.awaitEmpty(closedAtNanos + SETTLE_NANOS + 2 * POLL_NANOS);
            if (left > 0) {
                LOG.warn(
                        "Stopping mapping {} with {} records that are not acknowledged to the broker",
                        converter.mappingName(),
                        left);
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
