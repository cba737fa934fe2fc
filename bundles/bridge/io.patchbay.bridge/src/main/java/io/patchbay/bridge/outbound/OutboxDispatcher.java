package io.patchbay.bridge.outbound;

import io.patchbay.api.bridge.BridgeRecord;
import io.patchbay.api.bridge.SendResult;
import io.patchbay.api.bridge.Sink;
import io.patchbay.api.session.WampException;
import io.patchbay.bridge.convert.ConversionException;
import io.patchbay.bridge.convert.OutboundConverter;
import io.patchbay.bridge.queue.Outbox;
import io.patchbay.bridge.support.BufferAccount;
import io.patchbay.bridge.support.DeliveryPolicy;
import io.patchbay.bridge.support.ErrorMessages;
import io.patchbay.bridge.support.MappingStats;
import io.patchbay.support.memory.MemoryPolicy;
import io.patchbay.wamp.InvalidOptionException;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.util.HashMap;
import java.util.Map;
import java.util.PriorityQueue;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.LongAdder;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;

/**
 * Sends outbox entries to a sink, in order per topic and key, and retries them according to the
 * delivery policy. Confined to one thread, except for {@link #wake}.
 */
final class OutboxDispatcher {
    /** Maximum number of records read from the outbox and not yet completed. */
    private static final int MAX_BUFFERED_RECORDS = 10_000;

    private static final long MAX_BUFFERED_BYTES = MemoryPolicy.BRIDGE_OUTBOUND.bytes();

    /** Limits one read, so that completions, dead letters and a stop are handled promptly. */
    private static final int MAX_READ_ENTRIES = 10_000;

    private static final long MAX_DEAD_LETTER_BATCH_BYTES = 1 << 20;

    /**
     * With this many records in flight, the dispatcher lingers to batch events and completions.
     * Handling them individually costs about 20% more CPU because of lock contention in the broker
     * client.
     */
    private static final int LINGER_THRESHOLD = 100;

    private static final long LINGER_NANOS = 500_000;

    private static final long MIN_PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(10);
    private static final long MAX_PAUSE_NANOS = TimeUnit.HOURS.toNanos(1);

    private static final long IDLE_NANOS = 1_000_000_000;
    private static final long DRAIN_TIMEOUT_NANOS = 3_000_000_000L;

    private final Thread thread = Thread.currentThread();
    private final Outbox outbox;
    private final OutboundConverter converter;
    private final Sink sink;
    private final DeliveryPolicy policy;
    private final MappingStats stats;
    private final DeadLetterBatch deadLetterBatch;
    private final int maxInFlightPerKey;
    private final Map<KeyedSendQueue.Key, KeyedSendQueue> queues = new HashMap<>();
    private final PriorityQueue<KeyedSendQueue> retrySchedule =
            new PriorityQueue<>((a, b) -> Long.signum(a.retryAtNanos - b.retryAtNanos));
    private final Queue<SendCompletion> completions = new ConcurrentLinkedQueue<>();
    private volatile boolean isParked;
    private volatile boolean isWakeupRequested;
    private int bufferedRecords;
    private final BufferAccount memory = new BufferAccount("an outbound mapping");

    /**
     * The entry whose conversion failed for a reason other than its content. It is retried first.
     */
    private Outbox.@Nullable Entry unconverted;

    private int conversionAttempts;
    private long conversionRetryNanos;

    private int inFlight;
    private boolean needsFlush;
    private boolean isDraining;

    private record SendCompletion(
            KeyedSendQueue.Item item, @Nullable SendResult result, @Nullable Throwable failure) {}

    /** Must be called on the thread that will run the dispatcher. */
    OutboxDispatcher(
            Outbox outbox,
            OutboundConverter converter,
            Sink sink,
            DeliveryPolicy policy,
            MappingStats stats,
            DeadLetterBatch deadLetterBatch) {
        this.outbox = outbox;
        this.converter = converter;
        this.sink = sink;
        this.policy = policy;
        this.stats = stats;
        this.deadLetterBatch = deadLetterBatch;
        this.maxInFlightPerKey = sink.supportsPipelining() ? Integer.MAX_VALUE : 1;
    }

    /** Wakes the dispatcher thread to check for work. */
    void wake() {
        isWakeupRequested = true;
        if (isParked) {
            LockSupport.unpark(thread);
        }
    }

    /** Returns whether the results of all sends have been processed. */
    boolean isIdle() {
        return inFlight == 0;
    }

    /** Runs the dispatch loop until the stop condition is true. */
    void run(BooleanSupplier shouldStop) throws IOException {
        while (!shouldStop.getAsBoolean()) {
            isWakeupRequested = false;
            boolean isBusy = processCompletions() | runDueRetries() | readOutbox();
            if (needsFlush) {
                needsFlush = false;
                sink.flush();
            }
            deadLetterBatch.commit(stats);
            outbox.checkpoint();
            if (!isBusy) {
                awaitWork();
            } else if (inFlight >= LINGER_THRESHOLD) {
                LockSupport.parkNanos(this, LINGER_NANOS);
            }
        }
    }

    /** Stops sending and waits up to three seconds for in-flight records. */
    void drain() throws IOException {
        isDraining = true;
        long deadline = System.nanoTime() + DRAIN_TIMEOUT_NANOS;
        while (inFlight > 0 && System.nanoTime() < deadline) {
            isWakeupRequested = false;
            if (!processCompletions()) {
                park(deadline - System.nanoTime());
            }
        }
        processCompletions();
        memory.add(-memory.bytes());
        deadLetterBatch.commit(stats);
        outbox.checkpoint();
    }

    private void awaitWork() {
        KeyedSendQueue next = retrySchedule.peek();
        long now = System.nanoTime();
        long nanos = next == null ? IDLE_NANOS : next.retryAtNanos - now;
        park(unconverted == null ? nanos : Math.min(nanos, conversionRetryNanos - now));
    }

    private void park(long nanos) {
        isParked = true;
        if (!isWakeupRequested && nanos > 0) {
            LockSupport.parkNanos(this, Math.min(nanos, IDLE_NANOS));
        }
        isParked = false;
    }

    private boolean readOutbox() throws IOException {
        int count = 0;
        if (unconverted != null && System.nanoTime() - conversionRetryNanos >= 0) {
            Outbox.Entry entry = unconverted;
            unconverted = null;
            if (!entry.isAcknowledged()) {
                enqueue(entry);
            }
            count++;
        }
        while (count < MAX_READ_ENTRIES && canRead()) {
            Outbox.Entry entry = outbox.next();
            if (entry == null) {
                break;
            }
            count++;
            enqueue(entry);
        }
        return count > 0;
    }

    private boolean canRead() {
        return unconverted == null
                && bufferedRecords < MAX_BUFFERED_RECORDS
                && !memory.isFull(MAX_BUFFERED_BYTES)
                && deadLetterBatch.bytes() < MAX_DEAD_LETTER_BATCH_BYTES
                && completions.isEmpty();
    }

    private void enqueue(Outbox.Entry entry) {
        BridgeRecord record;
        try {
            record = converter.convert(entry.id(), entry.event());
        } catch (ConversionException e) {
            deadLetter(entry, String.valueOf(e.getMessage()));
            return;
        } catch (StackOverflowError e) {
            deadLetter(entry, "the event is nested too deeply");
            return;
        } catch (RuntimeException | LinkageError e) {
            stats.recordRetry(ErrorMessages.describe(e));
            unconverted = entry;
            conversionRetryNanos =
                    System.nanoTime() + policy.backoff().jitteredDelayNanos(++conversionAttempts);
            return;
        }
        if (conversionAttempts > 0) {
            conversionAttempts = 0;
            stats.clearOngoingError();
        }
        if (record == null) {
            outbox.acknowledge(entry);
            return;
        }
        var key = KeyedSendQueue.Key.of(record);
        KeyedSendQueue queue = queues.computeIfAbsent(key, KeyedSendQueue::new);
        var item = new KeyedSendQueue.Item(entry, record, queue);
        queue.pending.addLast(item);
        bufferedRecords++;
        memory.add(item.memoryBytes);
        sendReady(queue);
    }

    /** Sends as many records of the queue as its state and the in-flight limit allow. */
    private void sendReady(KeyedSendQueue queue) {
        if (isDraining) {
            return;
        }
        KeyedSendQueue.Item item;
        while ((item = queue.next(maxInFlightPerKey)) != null) {
            if (item.entry.isAcknowledged()) {
                finish(item); // dropped from the outbox while waiting
            } else if (policy.isExpired(item.record.timestamp())) {
                acknowledge(item, stats.droppedExpired);
            } else {
                send(item);
            }
        }
        if (queue.isEmpty()) {
            queues.remove(queue.key);
            if (queues.isEmpty() && unconverted == null) {
                stats.clearOngoingError(); // nothing is left to retry
            }
        }
    }

    private void send(KeyedSendQueue.Item item) {
        needsFlush = true;
        inFlight++;
        try {
            sink.send(item.record).whenComplete((result, e) -> onSent(item, result, e));
        } catch (RuntimeException e) {
            onSent(item, null, e);
        }
    }

    /** Hands a send result to the dispatcher thread. Thread-safe. */
    private void onSent(
            KeyedSendQueue.Item item, @Nullable SendResult result, @Nullable Throwable e) {
        completions.add(new SendCompletion(item, result, e));
        wake();
    }

    private boolean processCompletions() {
        boolean madeProgress = false;
        SendCompletion completion;
        while ((completion = completions.poll()) != null) {
            madeProgress = true;
            inFlight--;
            processCompletion(completion);
        }
        return madeProgress;
    }

    private void processCompletion(SendCompletion completion) {
        KeyedSendQueue.Item item = completion.item();
        switch (resultOf(completion)) {
            case SendResult.Accepted accepted -> {
                stats.clearOngoingError();
                item.queue.resetBackoff();
                long ageMillis = System.currentTimeMillis() - item.entry.event().timestamp();
                stats.deliveryDurations.record(TimeUnit.MILLISECONDS.toNanos(ageMillis));
                item.isDelivered = true;
                acknowledge(item, stats.delivered);
            }
            case SendResult.Rejected rejected -> {
                stats.clearOngoingError();
                deadLetter(item.entry, rejected.cause());
                finish(item);
            }
            case SendResult.Retry retry -> handleRetriableFailure(item, retry.cause());
            case SendResult.Paused paused -> {
                stats.recordPause(paused.cause(), paused.needsOperator());
                long delay = TimeUnit.NANOSECONDS.convert(paused.delay());
                item.queue.markPaused(Math.clamp(delay, MIN_PAUSE_NANOS, MAX_PAUSE_NANOS));
            }
        }
        KeyedSendQueue queue = item.queue;
        if (queue.requeueFailed()) {
            retryOrDeadLetter(queue);
        }
        sendReady(queue);
    }

    private void retryOrDeadLetter(KeyedSendQueue queue) {
        if (queue.pauseNanos > 0) {
            scheduleRetry(queue, queue.pauseNanos);
            queue.pauseNanos = 0;
        } else if (policy.retryLimit() > 0 && queue.attempts > policy.retryLimit()) {
            KeyedSendQueue.Item exhausted = queue.pending.removeFirst();
            String cause = "failed after " + queue.attempts + " attempts: " + queue.lastError;
            deadLetter(exhausted.entry, cause);
            release(exhausted);
            queue.attempts = 0;
        } else {
            scheduleRetry(queue, policy.backoff().jitteredDelayNanos(queue.attempts));
        }
    }

    private void scheduleRetry(KeyedSendQueue queue, long delayNanos) {
        queue.isBackingOff = true;
        queue.retryAtNanos = System.nanoTime() + delayNanos;
        retrySchedule.add(queue);
    }

    private static SendResult resultOf(SendCompletion completion) {
        if (completion.result() != null) {
            return completion.result();
        }
        Throwable failure = completion.failure();
        if (failure == null) {
            return SendResult.retry("the connector returned no result");
        }
        return WampException.unwrap(failure) instanceof InvalidOptionException invalid
                ? SendResult.rejected(String.valueOf(invalid.getMessage()))
                : SendResult.retry(ErrorMessages.describe(failure));
    }

    private void handleRetriableFailure(KeyedSendQueue.Item item, String cause) {
        if (policy.isAtLeastOnce()) {
            stats.recordRetry(cause);
            item.queue.markForRetry(cause);
        } else {
            stats.recordDrop(cause);
            acknowledge(item, stats.droppedAtMostOnce);
        }
    }

    private void acknowledge(KeyedSendQueue.Item item, LongAdder outcome) {
        finish(item);
        if (outbox.acknowledge(item.entry)) {
            outcome.increment();
        }
    }

    private void finish(KeyedSendQueue.Item item) {
        item.queue.complete(item);
        release(item);
    }

    private void release(KeyedSendQueue.Item item) {
        item.endSpan();
        bufferedRecords--;
        memory.add(-item.memoryBytes);
    }

    private boolean runDueRetries() {
        boolean madeProgress = false;
        long now = System.nanoTime();
        while (!retrySchedule.isEmpty() && retrySchedule.element().retryAtNanos - now <= 0) {
            KeyedSendQueue queue = retrySchedule.remove();
            queue.isBackingOff = false;
            madeProgress = true;
            sendReady(queue);
        }
        return madeProgress;
    }

    private void deadLetter(Outbox.Entry entry, String cause) {

        stats.recordError(cause);
        deadLetterBatch.add(entry, cause);
    }
}
