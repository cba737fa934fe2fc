package io.patchbay.bridge.outbound;

import io.patchbay.api.bridge.BridgeRecord;
import io.patchbay.api.bridge.SendResult;
import io.patchbay.api.bridge.Sink;
import io.patchbay.api.session.WampException;
import io.patchbay.bridge.convert.ConversionException;
import io.patchbay.bridge.convert.OutboundConverter;
import io.patchbay.bridge.delivery.DeadLetterBatch;
import io.patchbay.bridge.delivery.Delivery;
import io.patchbay.bridge.delivery.DeliveryContext;
import io.patchbay.bridge.delivery.DeliveryWindow;
import io.patchbay.bridge.delivery.Stall;
import io.patchbay.bridge.queue.DeadLetter;
import io.patchbay.bridge.queue.Outbox;
import io.patchbay.bridge.queue.QueuedEventCodec;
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
import io.patchbay.wamp.format.ByteSink;
import io.patchbay.wamp.format.DecodeLimitException;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.time.Duration;
import java.util.Arrays;
import java.util.Objects;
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
    private static final Logger LOG = LoggerFactory.getLogger(OutboxDispatcher.class);

    private static final long MAX_BUFFERED_BYTES = MemoryPolicy.BRIDGE_OUTBOUND.bytes();

    /** Limits one batch, so that the flush, dead letters and a stop are handled promptly. */
    private static final long MAX_BATCH_NANOS = 50_000_000;

    /**
     * How long a pipeline's first result waits for the others, so that each does not cost a step.
     */
    private static final long LINGER_NANOS = 500_000;

    private static final long IDLE_NANOS = 1_000_000_000;
    private static final long EMPTY_NANOS = 3_500_000_000L;

    /** How long a mapping keeps failing before it gives up its memory to those that wait. */
    private static final long YIELD_NANOS = 1_000_000_000;

    private static final long MAX_DELAY_NANOS = TimeUnit.HOURS.toNanos(1);
    private static final long DRAIN_TIMEOUT_NANOS = 3_000_000_000L;

    /** Keeps a mapping that cannot deliver from holding memory that others wait for. */
    private enum State {
        /** No attempt has failed since an event was last finished. */
        DELIVERING,

        /** No event has been finished since {@link #failingSinceNanos}. */
        FAILING,

        /** Starts no attempt, and gives up its window once the last one has ended. */
        YIELDING,

        /** Has given up its window, and reads nothing before {@link #retryAfterNanos}. */
        YIELDED
    }

    private final Runnable onWork;
    private final Outbox outbox;
    private final OutboundConverter converter;
    private final QueuedEventCodec codec;
    private final Sink sink;
    private final SendSlots.Share slots;
    private final DeliveryContext context;
    private final DeliveryPolicy policy;
    private final MappingStats stats;
    private final DeadLetterBatch deadLetters;
    private final boolean isPipelined;
    private final TurnQueue.Turn turn;
    private final BufferAccount memory = new BufferAccount("an outbound mapping");
    private final Queue<SendCompletion> completions = new ConcurrentLinkedQueue<>();
    private volatile DeliveryWindow<PendingEvent> window;
    private volatile @Nullable Thread drainingThread;

    private State state = State.DELIVERING;
    private long failingSinceNanos;
    private SendResult.Failure lastFailure = SendResult.unavailable("");

    /** The end of the delay that the last failure has requested, which outlasts the window. */
    private long retryAfterNanos;

    /** Why the window was given up. Until there is progress, the mapping gets less memory. */
    private volatile @Nullable Stall yieldedStall;

    /** The event that has no record yet. Nothing is read after it, because its key is unknown. */
    private @Nullable PendingEvent unconverted;

    /** The memory for the event that is being read or converted. */
    private long reservedBytes;

    // What has happened in the current poll.
    private boolean needsFlush;
    private boolean isInterrupted;
    private boolean isMemoryRefused;
    private boolean isSlotRefused;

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
            onFinished(event);
            deadLetters.add(
                    event.entry.event().memoryBytes(),
                    () -> toDeadLetter(event.entry, cause),
                    () -> acknowledge(event, stats.failed));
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
            isSlotRefused = !slots.tryReserve();
            return !isSlotRefused;
        }

        @Override
        public boolean hasRoomForDeadLetters() {
            return deadLetters.hasRoom();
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
            QueuedEventCodec codec,
            Sink sink,
            SendSlots.Share slots,
            DeliveryContext context,
            Runnable onWork) {
        this.onWork = onWork;
        this.outbox = outbox;
        this.converter = converter;
        this.codec = codec;
        this.sink = sink;
        this.slots = slots;
        this.context = context;
        this.policy = context.policy();
        this.stats = context.stats();
        this.deadLetters = new DeadLetterBatch(context, true);
        this.isPipelined = sink.supportsPipelining();
        this.turn = TurnQueue.OUTBOUND.newTurn(onWork);
        this.window = new DeliveryWindow<>(new WindowOwner(), context, isPipelined);
    }

    /** Returns what is not being delivered, or {@code null} if data flows. */
    @Nullable Stall stall() {
        String error = deadLetters.writeError();
        Stall stall = error.isEmpty() ? window.stall() : new Stall(error, false);
        stall = stall != null || outbox.size() == 0 ? stall : yieldedStall;
        String slotError = stall == null ? slots.currentError() : "";
        return slotError.isEmpty() ? stall : new Stall(slotError, false);
    }

    /** See {@link DeadLetterBatch#requestSkip}. */
    CompletableFuture<Integer> skip() {
        CompletableFuture<Integer> count = deadLetters.requestSkip();
        onWork.run();
        return count;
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
        return window.inFlight() == 0;
    }

    /** Does the work that is due, and returns the nanoseconds until it must be called again. */
    long poll() throws IOException {
        isSlotRefused = false;
        if (isPipelined && window.inFlight() > 1 && !completions.isEmpty()) {
            LockSupport.parkNanos(this, LINGER_NANOS);
        }
        boolean isBusy = processCompletions();
        if (yieldedStall == null || window.hasStuckRecords() || outbox.size() == 0) {
            deadLetters.skipIfRequested(
                    window); // otherwise the stuck records are not in the window now
        }
        if (!deadLetters.hasRoom()) {
            onFailure(SendResult.unavailable("waiting for room for dead letters"));
        }
        if (state == State.FAILING && mustYield()) {
            state = State.YIELDING;
        }
        if (state != State.YIELDING) {
            isBusy |= sendBatch();
        }
        if (!isSlotRefused) {
            slots.cancel();
        }
        if (needsFlush) {
            needsFlush = false;
            sink.flush();
        }
        deadLetters.commit();
        outbox.checkpoint();
        if (state == State.YIELDING) {
            if (!isIdle()) {
                return IDLE_NANOS;
            }
            yieldMemory();
            return 0;
        }

        return isBusy ? 0 : idleNanos();
    }

    private boolean mustYield() {
        if (!TurnQueue.OUTBOUND.hasWaiters()) {
            return false;
        }
        boolean isLasting = now() - failingSinceNanos > YIELD_NANOS;
        if (turn.isHeld()) {
            // An outage rarely ends within a turn, so healthy mappings need not wait for that.
            return isLasting
                    || (lastFailure.kind() == SendResult.Kind.UNAVAILABLE
                            && TurnQueue.OUTBOUND.hasHealthyWaiters());
        }
        // An at-most-once mapping would lose the events in its window.
        return isLasting
                && policy.isAtLeastOnce()
                && memory.bytes() > 2 * BridgeMemory.guaranteedBytes();
    }

    /**
     * Forgets the events in memory, which are read from the queue again unless it is in memory
     * itself.
     */
    private void yieldMemory() throws IOException {
        yieldedStall =
                Objects.requireNonNullElse(window.stall(), new Stall(lastFailure.cause(), false));
        releaseAll();
        stats.droppedAtMostOnce.add(outbox.rewind());
        window = new DeliveryWindow<>(new WindowOwner(), context, isPipelined);
        state = State.YIELDED;
    }

    private void releaseAll() {
        window.close().forEach(PendingEvent::endSpan);
        deadLetters.clear();
        turn.stopWaiting();
        memory.add(-memory.bytes());
        reservedBytes = 0;
        isMemoryRefused = false;
        unconverted = null;
    }

    private long now() {
        return context.clock().getAsLong();
    }

    private void onFailure(SendResult.Failure failure) {
        lastFailure = failure;
        // The delay of any other kind concerns only the record's key.
        Duration delay =
                failure.kind() == SendResult.Kind.UNAVAILABLE ? failure.delay() : Duration.ZERO;
        retryAfterNanos = now() + Math.min(TimeUnit.NANOSECONDS.convert(delay), MAX_DELAY_NANOS);
        if (state == State.DELIVERING || state == State.YIELDED) {
            state = State.FAILING;
            failingSinceNanos = now();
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
        return Math.min(window.idleNanos(), SerialTask.jitter(IDLE_NANOS));
    }

    /** Stops sending and waits up to three seconds for in-flight records. */
    void drain() throws IOException {
        window.stopRetries();
        try {
            awaitResults();
            deadLetters.commit();
        } finally {
            releaseAll();
        }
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
        if (window.inFlight() > 0) {
            LOG.warn(
                    "Stopping a mapping without the results of {} records; an at-least-once mapping sends them again",
                    window.inFlight());
        }
    }

    /** Sends the events that are due, and reads further ones. Returns whether there were any. */
    private boolean sendBatch() throws IOException {
        long deadline = System.nanoTime() + MAX_BATCH_NANOS;
        boolean isBusy = false;
        isInterrupted = false;
        while (!isBusy || System.nanoTime() - deadline < 0) {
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
        if (unconverted != null
                || (reservedBytes == 0 && window.isFull())
                || (state == State.YIELDED && now() - retryAfterNanos < 0)
                || !deadLetters.hasRoom()) {
            turn.stopWaiting();
            return false;
        }
        Outbox.Entry entry;
        try {
            entry = outbox.next(this::tryReserve);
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
        add(convert(entry));
        releaseReservation();
        return true;
    }

    /** Returns {@code null} for an event that is filtered, which finishes it. */
    private @Nullable PendingEvent convert(Outbox.Entry entry) {
        try {
            BridgeRecord record = converter.convert(entry.id(), entry.event());
            if (record == null) {
                outbox.acknowledge(entry);
                return null;
            }
            return new PendingEvent(entry, record);
        } catch (ConversionException e) {
            return new PendingEvent(
                    entry,
                    SendResult.invalid(ErrorMessages.shorten(String.valueOf(e.getMessage()))));
        } catch (StackOverflowError e) {
            return new PendingEvent(entry, SendResult.invalid("the event is nested too deeply"));
        } catch (RuntimeException | LinkageError e) {
            return new PendingEvent(
                    entry,
                    SendResult.throttled(
                            ErrorMessages.shorten(ErrorMessages.describe(e)), Duration.ZERO));
        }
    }

    private void add(@Nullable PendingEvent event) {
        unconverted = event != null && event.record == null ? event : null;
        if (event != null) {
            memory.add(event.memoryBytes);
            window.add(event.key(), event.entry.sequence(), event);
        }
    }

    /**
     * Reports a failed conversion to the window as an attempt. A retry converts the event again.
     */
    private void attemptConversion(Delivery<PendingEvent> delivery) {
        PendingEvent event = delivery.record();
        PendingEvent converted = delivery.hasFailed() ? convert(event.entry) : event;
        SendResult.Failure failure = converted == null ? null : converted.conversionFailure;
        if (failure == null) {
            window.remove(delivery);
            add(converted);
            memory.add(-event.memoryBytes);
        } else if (failure.kind() == SendResult.Kind.INVALID) {
            window.reject(delivery, failure.cause());
        } else {
            fail(delivery, failure);
        }
    }

    private DeadLetter toDeadLetter(Outbox.Entry entry, String cause) {
        ByteSink event = codec.write(entry.event());
        codec.trim();
        return DeadLetter.of(cause, Arrays.copyOf(event.array(), event.length()));
    }

    private void attempt(Delivery<PendingEvent> delivery) {
        PendingEvent event = delivery.record();
        // An acknowledged entry was dropped from the outbox while it waited, and is counted there.
        if (event.entry.isAcknowledged() || policy.isExpired(event.entry.event().timestamp())) {
            window.remove(delivery);
            acknowledge(event, stats.droppedExpired);
        } else if (event.record == null) {
            attemptConversion(delivery);
        } else if (!isPipelined && !deadLetters.commit()) {
            // After a crash, a dead letter that was not stored would be sent after this record.
            window.putBack(delivery);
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
            return result != null ? result : SendResult.failed("the connector returned no result");
        }
        return WampException.unwrap(failure) instanceof InvalidOptionException invalid
                ? SendResult.invalid(ErrorMessages.shorten(String.valueOf(invalid.getMessage())))
                : SendResult.failed(ErrorMessages.shorten(ErrorMessages.describe(failure)));
    }

    private boolean processCompletions() {
        boolean madeProgress = false;
        SendCompletion completion;
        while ((completion = completions.poll()) != null) {
            madeProgress = true;
            if (completion.result instanceof SendResult.Failure failure) {
                isInterrupted |= failure.kind() == SendResult.Kind.INTERRUPTED;
                fail(completion.delivery, failure);
            } else {
                window.succeed(completion.delivery);
            }
        }
        return madeProgress;
    }

    private void fail(Delivery<PendingEvent> delivery, SendResult.Failure failure) {
        onFailure(failure);
        window.fail(delivery, failure);
    }

    private void acknowledge(PendingEvent event, LongAdder outcome) {
        onFinished(event);
        event.endSpan();
        memory.add(-event.memoryBytes);
        if (outbox.acknowledge(event.entry)) {
            outcome.increment();
        }
    }

    private void onFinished(PendingEvent event) {
        state = State.DELIVERING;
        unconverted = unconverted == event ? null : unconverted;
        if (yieldedStall != null) {
            yieldedStall = null;
        }
    }
}
