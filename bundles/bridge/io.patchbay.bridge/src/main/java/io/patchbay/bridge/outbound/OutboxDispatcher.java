package io.patchbay.bridge.outbound;

import io.patchbay.api.bridge.BridgeRecord;
import io.patchbay.api.bridge.SendResult;
import io.patchbay.api.bridge.Sink;
import io.patchbay.api.session.WampException;
import io.patchbay.bridge.convert.ConversionException;
import io.patchbay.bridge.convert.OutboundConverter;
import io.patchbay.bridge.delivery.Delivery;
import io.patchbay.bridge.delivery.DeliveryWindow;
import io.patchbay.bridge.delivery.Stall;
import io.patchbay.bridge.queue.Outbox;
import io.patchbay.bridge.support.BridgeMemory;
import io.patchbay.bridge.support.BufferAccount;
import io.patchbay.bridge.support.DeliveryPolicy;
import io.patchbay.bridge.support.ErrorMessages;
import io.patchbay.bridge.support.MappingStats;
import io.patchbay.bridge.support.SendSlots;
import io.patchbay.bridge.support.SerialTask;
import io.patchbay.bridge.support.TurnQueue;
import io.patchbay.support.memory.MemoryPolicy;
import io.patchbay.wamp.InvalidOptionException;
import io.patchbay.wamp.format.DecodeLimitException;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.LongAdder;
import java.util.concurrent.locks.LockSupport;

/**
 * Sends outbox entries to a sink as its {@link DeliveryWindow} hands them out. Confined to one
 * task, except for {@link #stall}.
 */
final class OutboxDispatcher {
    private static final long MAX_BUFFERED_BYTES = MemoryPolicy.BRIDGE_OUTBOUND.bytes();

    /** Limits one batch, so that the flush, dead letters and a stop are handled promptly. */
    private static final long MAX_BATCH_NANOS = 50_000_000;

    private static final long MAX_DEAD_LETTER_BATCH_BYTES = 1 << 20;

    /**
     * With this many records in flight, the dispatcher lingers to batch events and completions.
     * Handling them individually costs about 20% more CPU because of lock contention in the broker
     * client.
     */
    private static final int LINGER_THRESHOLD = 100;

    private static final long LINGER_NANOS = 500_000;

    private static final int YIELDS_PER_PROBE = 5;
    private static final long IDLE_NANOS = 1_000_000_000;
    private static final long EMPTY_NANOS = 3_500_000_000L;

    /** How long a mapping keeps failing before it gives up its memory to those that wait. */
    private static final long YIELD_NANOS = 1_000_000_000;

    private static final long MAX_DELAY_NANOS = TimeUnit.HOURS.toNanos(1);
    private static final long DRAIN_TIMEOUT_NANOS = 3_000_000_000L;

    private final Runnable onWork;
    private final Outbox outbox;
    private final OutboundConverter converter;
    private final Sink sink;
    private final SendSlots.Share slots;
    private final DeliveryPolicy policy;
    private final MappingStats stats;
    private final DeadLetterBatch deadLetterBatch;
    private final long maxQueueBytes;
    private final boolean isPipelined;
    private final TurnQueue.Turn turn;
    private volatile DeliveryWindow<PendingEvent> window;
    private LookAhead lookAhead;
    private final Queue<SendCompletion> completions = new ConcurrentLinkedQueue<>();
    private volatile @Nullable Thread drainingThread;

    private final BufferAccount memory = new BufferAccount("an outbound mapping");

    /**
     * The entry whose conversion failed for a reason other than its content. It is retried first.
     */
    private Outbox.@Nullable Entry unconverted;

    private int conversionAttempts;
    private long conversionRetryNanos;

    private volatile @Nullable Stall conversionStall;
    private boolean needsFlush;
    private boolean isInterrupted;

    /** The memory for the event that is being read or converted. */
    private long reservedBytes;

    /** The memory of the events in {@link #deadLetterBatch}. */
    private long deadLetterBytes;

    private boolean isMemoryRefused;

    /** Whether a send that is due in the current poll has found no slot on the link. */
    private boolean isSlotRefused;

    /** The first failure since the last progress, and its time. */
    private SendResult.@Nullable Failure firstFailure;

    private long firstFailureNanos;

    /** How often the window has been given up since the last progress. */
    private int yields;

    /** The end of the delay that the last failure has requested, which outlasts the window. */
    private long retryAfterNanos;

    /** Why the window was given up. Set until there is progress again. */
    private volatile @Nullable Stall yieldedStall;

    /** The total size of the events that this dispatcher has finished. */
    private long finishedBytes;

    private record SendCompletion(Delivery<PendingEvent> delivery, SendResult result) {}

    private final class WindowOwner implements DeliveryWindow.Owner<PendingEvent> {
        @Override
        public void onDelivered(PendingEvent event) {
            long ageMillis = System.currentTimeMillis() - event.entry.event().timestamp();
            stats.deliveryDurations.record(TimeUnit.MILLISECONDS.toNanos(ageMillis));
            event.isDelivered = true;
            acknowledge(event, stats.delivered);
        }

        @Override
        public void onDeadLetter(PendingEvent event, String cause) {
            memory.add(event.memoryBytes);
            deadLetterBytes += event.memoryBytes;
            release(event);
            deadLetterBatch.add(event.entry, cause);
        }

        @Override
        public void onDropped(PendingEvent event) {
            acknowledge(event, stats.droppedAtMostOnce);
        }

        @Override
        public String destinationOf(PendingEvent event) {
            String published = event.entry.event().topic();
            String target = event.record == null ? published : event.record.topic();
            // A webhook that has no path of its own carries the WAMP topic as a URL fragment.
            return ErrorMessages.shorten(
                    "topic " + (target.equals("#" + published) ? published : target));
        }

        @Override
        public boolean isBufferFull() {
            return isMemoryRefused || memory.isFull(MAX_BUFFERED_BYTES);
        }

        @Override
        public boolean tryReserveSlot() {
            // The probe would otherwise never get a slot on a busy link.
            return !lookAhead.isAwaitingSlot() && reserveSlot();
        }

        @Override
        public boolean isQueueFilling() {
            return isProbingTurn() || outbox.bytes() > maxQueueBytes / 2;
        }

        /** A journal frees no space behind its oldest unfinished event. */
        @Override
        public boolean isPinningQueue(PendingEvent event) {
            return finishedBytes - event.finishedBytesAtRead > maxQueueBytes / 4;
        }

        @Override
        public boolean canLookAhead() {
            return true;
        }
    }

    /**
     * Creates a dispatcher.
     *
     * @param onWork requests a call of {@link #poll}; must not block
     */
    OutboxDispatcher(
            Outbox outbox,
            OutboundConverter converter,
            Sink sink,
            SendSlots.Share slots,
            DeliveryPolicy policy,
            long maxQueueBytes,
            MappingStats stats,
            DeadLetterBatch deadLetterBatch,
            Runnable onWork) {
        this.onWork = onWork;
        this.outbox = outbox;
        this.converter = converter;
        this.sink = sink;
        this.slots = slots;
        this.policy = policy;
        this.stats = stats;
        this.deadLetterBatch = deadLetterBatch;
        this.maxQueueBytes = maxQueueBytes;
        this.isPipelined = sink.supportsPipelining();
        this.turn = TurnQueue.OUTBOUND.newTurn(onWork);
        this.window =
                new DeliveryWindow<>(
                        new WindowOwner(), policy, isPipelined, stats, System::nanoTime);
        window.distrustIfBlockedBefore(deadLetterBatch.storedCount());
        this.lookAhead = newLookAhead();
    }

    /** See {@link DeliveryWindow#distrust}. */
    void distrust() {
        window.distrust();
    }

    /** Returns what is not being delivered, or {@code null} if data flows. */
    @Nullable Stall stall() {
        Stall stall = conversionStall;
        stall = stall != null ? stall : window.stall();
        stall = stall != null || outbox.size() == 0 ? stall : yieldedStall;
        String slotError = stall == null ? slots.currentError() : "";
        return slotError.isEmpty() ? stall : new Stall(slotError, false);
    }

    /** Describes a lasting wait for memory, or returns an empty string. Thread-safe. */
    String memoryError() {
        return turn.currentError();
    }

    /** Keeps a connector call that blocks from delaying the mappings that wait for memory. */
    void suspendTurn() {
        turn.suspend();
    }

    private void wake() {
        onWork.run();
        LockSupport.unpark(drainingThread);
    }

    /** Returns whether the results of all sends have been processed. */
    boolean isIdle() {
        return window.inFlight() == 0 && lookAhead.isIdle();
    }

    /** Does the work that is due, and returns the nanoseconds until it must be called again. */
    long poll() throws IOException {
        isSlotRefused = false;
        boolean isBusy = processCompletions();
        SendResult.Failure yieldCause = mustYield() ? firstFailure : null;
        if (yieldCause == null) {
            isBusy |= sendBatch();
        }
        if (yieldCause == null || !lookAhead.isIdle()) {
            isBusy |= lookAhead.poll();
        }
        if (!isSlotRefused) {
            slots.cancel();
        }
        if (needsFlush) {
            needsFlush = false;
            sink.flush();
        }
        deadLetterBatch.commit(stats);
        memory.add(-deadLetterBytes);
        deadLetterBytes = 0;
        outbox.checkpoint();
        if (yieldCause != null) {
            if (!isIdle()) {
                return IDLE_NANOS;
            }
            yieldMemory(yieldCause);
            return 0;
        }
        if (isBusy && window.inFlight() >= LINGER_THRESHOLD) {
            LockSupport.parkNanos(this, LINGER_NANOS);
        }
        return isBusy ? 0 : idleNanos();
    }

    private boolean mustYield() {
        return firstFailure != null
                && !(isProbingTurn() && window.hasSuspect())
                && (policy.isAtLeastOnce() || turn.isHeld())
                && (System.nanoTime() - firstFailureNanos > YIELD_NANOS
                        || (firstFailure.kind() == SendResult.Kind.UNAVAILABLE
                                && turn.isHeld()
                                && TurnQueue.OUTBOUND.hasHealthyWaiters()))
                && (turn.isHeld() || memory.bytes() > 2 * BridgeMemory.guaranteedBytes())
                && TurnQueue.OUTBOUND.hasWaiters();
    }

    /**
     * Forgets the events in memory, which are read from the queue again unless it is in memory
     * itself.
     */
    private void yieldMemory(SendResult.Failure cause) throws IOException {
        Stall stall = window.stall();
        releaseAll();
        stats.droppedAtMostOnce.add(outbox.rewind());
        yields = yieldedStall == null ? 1 : yields + 1;
        yieldedStall = stall != null ? stall : new Stall(cause.cause(), false);
        window =
                new DeliveryWindow<>(
                        new WindowOwner(), policy, isPipelined, stats, System::nanoTime);
        window.distrust(); // the count of rejections must not start again
        if (isProbingTurn()) {
            window.probeEarly();
        }
        lookAhead = newLookAhead();
    }

    private LookAhead newLookAhead() {
        return new LookAhead(outbox, converter, window, this::reserveSlot, this::send, this::wake);
    }

    private boolean reserveSlot() {
        isSlotRefused = !slots.tryReserve();
        return !isSlotRefused;
    }

    /** A turn is shorter than the usual wait for a probe, so some turns probe at once. */
    private boolean isProbingTurn() {
        return yieldedStall != null && yields % YIELDS_PER_PROBE == 0;
    }

    private void releaseAll() {
        window.close().forEach(PendingEvent::endSpan);
        lookAhead.releaseMemory();
        turn.stopWaiting();
        memory.add(-memory.bytes());
        reservedBytes = 0;
        isMemoryRefused = false;
        unconverted = null;
        conversionStall = null;
        firstFailure = null;
    }

    private void onFailure(SendResult.Failure failure) {
        retryAfterNanos =
                System.nanoTime()
                        + Math.min(TimeUnit.NANOSECONDS.convert(failure.delay()), MAX_DELAY_NANOS);
        if (firstFailure == null) {
            firstFailure = failure;
            firstFailureNanos = System.nanoTime();
        }
    }

    private boolean tryReserve(long eventBytes) {
        releaseReservation();
        long bytes = PendingEvent.estimateBytes(eventBytes);
        boolean isRestricted = yieldedStall != null && TurnQueue.OUTBOUND.hasWaiters();
        isMemoryRefused = !memory.tryAdd(bytes, turn, isRestricted);
        reservedBytes = isMemoryRefused ? 0 : bytes;
        return !isMemoryRefused;
    }

    private void releaseReservation() {
        memory.add(-reservedBytes);
        reservedBytes = 0;
    }

    private long idleNanos() {
        if (outbox.size() == 0 && memory.bytes() == 0) {
            return SerialTask.jitter(EMPTY_NANOS);
        }
        long nanos = Math.min(window.idleNanos(), SerialTask.jitter(IDLE_NANOS));
        return unconverted == null
                ? nanos
                : Math.min(nanos, conversionRetryNanos - System.nanoTime());
    }

    /** Stops sending and waits up to three seconds for in-flight records. */
    void drain() throws IOException {
        window.stopRetries();
        try {
            awaitResults();
        } finally {
            releaseAll();
        }
        deadLetterBatch.commit(stats);
        outbox.checkpoint();
    }

    private void awaitResults() {
        turn.stopWaiting();
        slots.cancel();
        drainingThread = Thread.currentThread();
        long deadline = System.nanoTime() + DRAIN_TIMEOUT_NANOS;
        while (window.inFlight() > 0 && System.nanoTime() < deadline) {

            if (!processCompletions()) {
                LockSupport.parkNanos(this, deadline - System.nanoTime());
            }
        }
        drainingThread = null;
        processCompletions();
    }

    /** Sends the events that are due, and reads further ones. Returns whether there were any. */
    private boolean sendBatch() throws IOException {
        long deadline = System.nanoTime() + MAX_BATCH_NANOS;
        boolean isBusy = false;
        isInterrupted = false;
        while ((!isBusy || System.nanoTime() - deadline < 0)
                && deadLetterBatch.bytes() < MAX_DEAD_LETTER_BATCH_BYTES) {
            // A failure must halt its key before the next record of that key is sent.
            processCompletions();
            if (isInterrupted) {
                return true; // the sink may interrupt every further record until it is flushed
            }
            Delivery<PendingEvent> delivery = window.next();
            if (delivery != null) {
                attempt(delivery);
            } else if (!read()) {
                break;
            }
            isBusy = true;
        }
        return isBusy;
    }

    /** Moves the next entry into the window. Returns false if that is not possible now. */
    private boolean read() throws IOException {
        isMemoryRefused = false;
        if (yieldedStall != null
                && memory.bytes() == 0
                && System.nanoTime() - retryAfterNanos < 0) {
            return false;
        }
        Outbox.Entry entry = unconverted;
        if (entry == null
                ? reservedBytes == 0 && window.isFull()
                : System.nanoTime() - conversionRetryNanos < 0) {
            return false;
        }
        try {
            entry = entry == null ? outbox.next(this::tryReserve) : entry;
        } catch (IOException e) {
            if (e.getCause() instanceof DecodeLimitException limit && limit.isTemporary()) {
                return false; // the outbox keeps the record, so the reservation stays
            }
            throw e;
        }
        if (entry == null) {
            releaseReservation();
            if (!isMemoryRefused) {
                turn.stopWaiting();
            }
            return false;
        }
        try {
            if (!entry.isAcknowledged()) {
                convert(entry);
            }
            releaseReservation();
            if (unconverted != null) {
                unconverted = null;
                conversionAttempts = 0;
                conversionStall = null;
            }
        } catch (RuntimeException | LinkageError e) {
            String cause = ErrorMessages.describe(e);
            stats.recordError(cause);
            stats.retried.increment();
            conversionStall = conversionAttempts == 0 ? null : new Stall(cause, false);
            unconverted = entry;
            onFailure(SendResult.retry(cause));
            conversionRetryNanos =
                    System.nanoTime() + policy.backoff().jitteredDelayNanos(++conversionAttempts);
        }
        return true;
    }

    private void convert(Outbox.Entry entry) {
        PendingEvent event;
        try {
            BridgeRecord record = converter.convert(entry.id(), entry.event());
            if (record == null) {
                finishedBytes += entry.event().memoryBytes();
                outbox.acknowledge(entry);
                return;
            }
            event = new PendingEvent(entry, record, finishedBytes);
        } catch (ConversionException e) {
            event =
                    new PendingEvent(
                            entry,
                            ErrorMessages.shorten(String.valueOf(e.getMessage())),
                            finishedBytes);
        } catch (StackOverflowError e) {
            event = new PendingEvent(entry, "the event is nested too deeply", finishedBytes);
        }
        memory.add(event.memoryBytes);
        window.add(event.key(), entry.sequence(), event);
    }

    private void attempt(Delivery<PendingEvent> delivery) {
        PendingEvent event = delivery.record();
        // An acknowledged entry was dropped from the outbox while it waited, and is counted there.
        if (event.entry.isAcknowledged() || policy.isExpired(event.entry.event().timestamp())) {
            window.remove(delivery);
            acknowledge(event, stats.droppedExpired);
        } else if (event.record == null) {
            onFailure(SendResult.rejected(event.conversionError));
            window.fail(delivery, SendResult.rejected(event.conversionError));
        } else {
            send(event.record)
                    .thenAccept(
                            result -> {
                                completions.add(new SendCompletion(delivery, result));
                                wake();
                            });
        }
    }

    /** Returns a stage that never fails. */
    private CompletionStage<SendResult> send(BridgeRecord record) {
        needsFlush = true;
        try {
            return sink.send(record).handle(OutboxDispatcher::resultOf);
        } catch (RuntimeException e) {
            return CompletableFuture.completedStage(resultOf(null, e));
        }
    }

    private static SendResult resultOf(@Nullable SendResult result, @Nullable Throwable failure) {
        if (failure == null) {
            return result != null ? result : SendResult.retry("the connector returned no result");
        }
        return WampException.unwrap(failure) instanceof InvalidOptionException invalid
                ? SendResult.rejected(ErrorMessages.shorten(String.valueOf(invalid.getMessage())))
                : SendResult.retry(ErrorMessages.shorten(ErrorMessages.describe(failure)));
    }

    private boolean processCompletions() {
        boolean madeProgress = false;
        SendCompletion completion;
        while ((completion = completions.poll()) != null) {
            madeProgress = true;
            if (completion.result instanceof SendResult.Failure failure) {
                isInterrupted |= failure.kind() == SendResult.Kind.INTERRUPTED;
                onFailure(failure);
                window.fail(completion.delivery, failure);
            } else {
                window.succeed(completion.delivery);
            }
        }
        return madeProgress;
    }

    private void acknowledge(PendingEvent event, LongAdder outcome) {
        release(event);
        if (outbox.acknowledge(event.entry)) {
            outcome.increment();
        }
    }

    private void release(PendingEvent event) {
        firstFailure = null;
        if (yieldedStall != null) {
            yieldedStall = null;
        }
        event.endSpan();
        finishedBytes += event.entry.event().memoryBytes();
        memory.add(-event.memoryBytes);
    }
}
