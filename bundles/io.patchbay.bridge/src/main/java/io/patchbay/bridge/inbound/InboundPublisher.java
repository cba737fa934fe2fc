package io.patchbay.bridge.inbound;

import io.patchbay.api.bridge.BridgeRecord;
import io.patchbay.api.bridge.RecordHandler;
import io.patchbay.api.bridge.Source;
import io.patchbay.api.session.LocalSession;
import io.patchbay.api.session.WampException;
import io.patchbay.bridge.convert.BridgeRecordCodec;
import io.patchbay.bridge.convert.ConversionException;
import io.patchbay.bridge.convert.InboundConverter;
import io.patchbay.bridge.mapping.RealmSessionTracker;
import io.patchbay.bridge.outbound.KeyedSendQueue;
import io.patchbay.bridge.queue.DeadLetter;
import io.patchbay.bridge.queue.DeadLetterQueue;
import io.patchbay.bridge.support.DeliveryPolicy;
import io.patchbay.bridge.support.ErrorMessages;
import io.patchbay.bridge.support.MappingStats;
import io.patchbay.wamp.Uri;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;

/**
 * Publishes the records of a source to a realm, sequentially per topic and key, and retries them
 * according to the delivery policy. Thread-safe.
 */
final class InboundPublisher implements RecordHandler, AutoCloseable {
    /** The source is paused at this number of pending records and resumed at half of it. */
    private static final int MAX_PENDING_RECORDS = 2000;

    /** Timeout for replaying one dead letter. */
    private static final int REPLAY_TIMEOUT_S = 10;

    /** How long buffered records are still published after {@link #close}. */
    private static final long DRAIN_NANOS = TimeUnit.SECONDS.toNanos(2);

    /** How long after {@link #close} requests in flight are awaited. */
    private static final long SETTLE_NANOS = TimeUnit.SECONDS.toNanos(4);

    private static final long READY_POLL_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

    /** Errors that would recur on a retry. */
    private static final Set<Uri> PERMANENT_ERRORS =
            Set.of(
                    Uri.of("wamp.error.invalid_argument"),
                    Uri.of("wamp.error.invalid_uri"),
                    Uri.of("wamp.error.not_authorized"),
                    Uri.of("wamp.error.option_not_allowed"));

    private final InboundConverter converter;
    private final RealmSessionTracker sessionTracker;
    private final DeliveryPolicy policy;
    private final MappingStats stats;
    private final DeadLetterQueue deadLetters;
    private final BooleanSupplier isRoutingReady;

    /** Results of the records that wait for a retry. */
    private final Set<CompletableFuture<Void>> delayed = new HashSet<>();

    /** The queues of all keys with pending records. */
    private final Map<KeyedSendQueue.Key, KeyedQueue> queues = new HashMap<>();

    private @Nullable Source source;
    private int pendingCount;
    private boolean isPaused;
    private boolean isClosed;
    private long closedAtNanos;

    /** The pending records of one topic and key. At most one is in flight. */
    private static final class KeyedQueue {
        final Queue<PendingRecord> pending = new ArrayDeque<>(2);
        boolean isInFlight;

        /** Whether a thread is draining this queue and will pick up the next record. */
        boolean isDraining;

        /**
         * Set when a record has failed. Later records then fail too, so that they are redelivered
         * in order.
         */
        @Nullable Throwable failure;
    }

    private record PendingRecord(BridgeRecord record, CompletableFuture<Void> done) {}

    InboundPublisher(
            InboundConverter converter,
            RealmSessionTracker sessionTracker,
            DeliveryPolicy policy,
            MappingStats stats,
            DeadLetterQueue deadLetters,
            BooleanSupplier isRoutingReady) {
        this.converter = converter;
        this.sessionTracker = sessionTracker;
        this.policy = policy;
        this.stats = stats;
        this.deadLetters = deadLetters;
        this.isRoutingReady = isRoutingReady;
    }

    /** Sets the source to apply back-pressure to. It may already have delivered records. */
    synchronized void setSource(Source newSource) {
        source = newSource;
        updateBackPressure();
    }

    @Override
    public CompletionStage<Void> accept(BridgeRecord record) {
        var key = KeyedSendQueue.Key.of(record);
        var done = new CompletableFuture<Void>();
        KeyedQueue queue;
        synchronized (this) {
            if (isClosed) {
                return CompletableFuture.failedFuture(stopped());
            }
            stats.received.increment();
            queue = queues.computeIfAbsent(key, newKey -> new KeyedQueue());
            queue.pending.add(new PendingRecord(record, done));
            pendingCount++;
            updateBackPressure();
        }
        done.whenComplete(
                (ignored, failure) -> {
                    release(queue, failure);
                    drain(key, queue);
                });
        drain(key, queue);
        return done;
    }

    private synchronized void release(KeyedQueue queue, @Nullable Throwable failure) {
        queue.isInFlight = false;
        queue.failure = failure;
        pendingCount--;
        if (isClosed && pendingCount == 0) {
            notifyAll();
        }
        updateBackPressure();
    }

    /**
     * Publishes queued records until the queue is empty or a record does not complete
     * synchronously.
     */
    private void drain(KeyedSendQueue.Key key, KeyedQueue queue) {
        PendingRecord next;
        while ((next = claimNext(key, queue)) != null) {
            Throwable failure = queue.failure;
            if (failure == null) {
                publish(next, 1);
            } else {
                next.done().completeExceptionally(failure);
            }
            synchronized (this) {
                queue.isDraining = false;
            }
        }
    }

    private synchronized @Nullable PendingRecord claimNext(
            KeyedSendQueue.Key key, KeyedQueue queue) {
        if (queue.isDraining || queue.isInFlight) {
            return null;
        }
        PendingRecord next = queue.pending.poll();
        queue.isInFlight = next != null;
        queue.isDraining = next != null;
        if (next == null) {
            queues.remove(key, queue);
        }
        return next;
    }

    @Override
    public CompletionStage<Void> deadLetter(BridgeRecord record, String cause) {
        stats.received.increment();
        var done = new CompletableFuture<Void>();
        deadLetter(new PendingRecord(record, done), cause);
        return done;
    }

    /**
     * Makes one attempt to publish a dead-lettered record. The stage fails if the attempt fails.
     */
    CompletionStage<?> replay(BridgeRecord record) {
        if (isClosed() || !isRoutingReady.getAsBoolean()) {
            return CompletableFuture.failedStage(
                    new IOException("cannot replay: the mapping is stopped or not ready"));
        }
        try {
            InboundConverter.Request request = convert(record);
            if (request == null) {
                return CompletableFuture.completedStage(null);
            }
            Optional<LocalSession> session = sessionTracker.session();
            return request.send(session.orElseThrow(() -> new IOException(missingRealmMessage())))
                    .toCompletableFuture()
                    .orTimeout(REPLAY_TIMEOUT_S, TimeUnit.SECONDS);
        } catch (ConversionException | IOException e) {
            return CompletableFuture.failedStage(e);
        }
    }

    private InboundConverter.@Nullable Request convert(BridgeRecord record)
            throws ConversionException {
        synchronized (converter) {
            return converter.convert(record);
        }
    }

    private String missingRealmMessage() {
        return "realm " + converter.realm() + " does not exist";
    }

    /** Pauses or resumes the source. The caller must hold this object's lock. */
    private void updateBackPressure() {
        int limit = isPaused ? MAX_PENDING_RECORDS / 2 + 1 : MAX_PENDING_RECORDS;
        boolean shouldPause = isClosed || pendingCount >= limit;
        if (source != null && shouldPause != isPaused) {
            isPaused = shouldPause;
            if (shouldPause) {
                source.pause();
            } else {
                source.resume();
            }
        }
    }

    private void publish(PendingRecord pending, int attempt) {
        if (isDrainExpired()) {
            pending.done.completeExceptionally(stopped());
            return;
        }
        if (!isRoutingReady.getAsBoolean()) {
            schedule(READY_POLL_NANOS, pending.done, () -> publish(pending, attempt));
            return;
        }
        InboundConverter.Request request;
        try {
            request = convert(pending.record);
        } catch (ConversionException e) {
            deadLetter(pending, String.valueOf(e.getMessage()));
            return;
        }
        Optional<LocalSession> session = sessionTracker.session();
        if (request == null) {
            pending.done.complete(null);
        } else if (session.isEmpty()) {
            handleRetriableFailure(pending, attempt, missingRealmMessage());
        } else {
            request.send(session.get())
                    .whenComplete((result, e) -> handleResult(pending, attempt, e));
        }
    }

    private void handleResult(PendingRecord pending, int attempt, @Nullable Throwable failure) {
        if (failure == null) {
            stats.delivered.increment();
            stats.clearOngoingError();
            pending.done.complete(null);
            return;
        }
        Throwable cause = ErrorMessages.unwrap(failure);
        String message = ErrorMessages.describe(cause);
        if (cause instanceof WampException wampException
                && PERMANENT_ERRORS.contains(wampException.error())) {
            deadLetter(pending, message);
        } else {
            handleRetriableFailure(pending, attempt, message);
        }
    }

    private void handleRetriableFailure(PendingRecord pending, int attempt, String cause) {
        if (!policy.isAtLeastOnce()) {
            stats.recordError(cause);
            stats.droppedAtMostOnce.increment();
            pending.done.complete(null);
        } else if (policy.retryLimit() > 0 && attempt > policy.retryLimit()) {
            deadLetter(pending, "failed after " + attempt + " attempts: " + cause);
        } else {
            stats.recordRetry(cause);
            scheduleRetry(attempt, pending.done, () -> publish(pending, attempt + 1));
        }
    }

    /**
     * Runs the task after the backoff delay, or fails the record if the publisher is closed by
     * then.
     */
    private void scheduleRetry(int attempt, CompletableFuture<Void> done, Runnable task) {
        schedule(policy.backoff().jitteredDelayNanos(attempt), done, task);
    }

    private void schedule(long delayNanos, CompletableFuture<Void> done, Runnable task) {
        if (!addDelayed(done)) {
            done.completeExceptionally(stopped());
            return;
        }
        Executor delayedExecutor =
                CompletableFuture.delayedExecutor(delayNanos, TimeUnit.NANOSECONDS);
        delayedExecutor.execute(
                () -> {
                    if (removeDelayed(done)) {
                        task.run();
                    }
                });
    }

    private synchronized boolean addDelayed(CompletableFuture<Void> done) {
        return !isClosed && delayed.add(done);
    }

    private synchronized boolean removeDelayed(CompletableFuture<Void> done) {
        return delayed.remove(done);
    }

    private synchronized boolean isDrainExpired() {
        return isClosed && System.nanoTime() - closedAtNanos >= DRAIN_NANOS;
    }

    private static IOException stopped() {
        return new IOException("the mapping has stopped");
    }

    private synchronized boolean isClosed() {
        return isClosed;
    }

    private void deadLetter(PendingRecord pending, String cause) {
        stats.failed.increment();
        stats.recordError(cause);
        byte[] content = BridgeRecordCodec.write(pending.record);
        storeDeadLetter(DeadLetter.of(cause, content), 1, pending.done);
    }

    private void storeDeadLetter(DeadLetter deadLetter, int attempt, CompletableFuture<Void> done) {
        try {
            deadLetters.add(List.of(deadLetter));
            done.complete(null);
        } catch (IOException e) {
            stats.recordError("failed to write to the dead-letter queue: " + e);
            scheduleRetry(attempt, done, () -> storeDeadLetter(deadLetter, attempt + 1, done));
        }
    }

    synchronized int pendingCount() {
        return pendingCount;
    }

    /**
     * Rejects new records and cancels retries. Buffered records are still published for a bounded
     * time, because a broker may not redeliver them (MQTT QoS 0); the rest stay unacknowledged.
     */
    @Override
    public void close() {
        List<CompletableFuture<Void>> canceled;
        synchronized (this) {
            if (isClosed) {
                return;
            }
            isClosed = true;
            closedAtNanos = System.nanoTime();
            canceled = List.copyOf(delayed);
            delayed.clear();
            updateBackPressure();
        }
        canceled.forEach(done -> done.completeExceptionally(stopped()));
    }

    /** If closed, waits for a bounded time until every record is accepted or left to the broker. */
    synchronized void awaitSettled() {
        try {
            while (isClosed && pendingCount > 0) {
                long remaining = closedAtNanos + SETTLE_NANOS - System.nanoTime();
                if (remaining <= 0) {
                    return;
                }
                TimeUnit.NANOSECONDS.timedWait(this, remaining);
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
