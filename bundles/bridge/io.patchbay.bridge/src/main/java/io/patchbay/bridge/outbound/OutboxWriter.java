package io.patchbay.bridge.outbound;

import io.patchbay.api.session.WampException;
import io.patchbay.bridge.convert.LoopDetector;
import io.patchbay.bridge.queue.Outbox;
import io.patchbay.bridge.queue.QueuedEvent;
import io.patchbay.bridge.spec.MappingSpec.OverflowPolicy;
import io.patchbay.bridge.support.BridgeMemory;
import io.patchbay.bridge.support.DeliveryPolicy;
import io.patchbay.bridge.support.MappingStats;
import io.patchbay.spi.session.EventTaps;
import io.patchbay.support.disk.Disk;
import io.patchbay.support.memory.MemoryPolicy;
import io.patchbay.wamp.Dict;
import io.patchbay.wamp.Payload;
import io.patchbay.wamp.WampError;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

/**
 * Buffers published events for an {@link OutboxWorker}, which writes them to an outbox in batches
 * (group commit). Events may arrive before the outbox is open, which delays their acknowledgement.
 * Publishing threads only take a short lock and never wait for I/O. The lock of the outbox is never
 * taken while that lock is held.
 *
 * <p>Events of inbound mappings are batched separately and wait while the queue or the disk is
 * full. Rejecting them would make the inbound mapping publish them again, behind later events.
 */
public final class OutboxWriter implements EventTaps.TapHandler {
    /**
     * Maximum size of the unwritten batch. Back-pressure slows network publishers before this limit
     * is reached.
     */
    private static final long MAX_PENDING_BYTES = MemoryPolicy.BRIDGE_UNWRITTEN.bytes();

    /** How long a failed write is reported, and how long waiting events are not written again. */
    private static final long WRITE_RETRY_NANOS = TimeUnit.SECONDS.toNanos(5);

    private static final long OVERFLOW_REPORT_NANOS = TimeUnit.SECONDS.toNanos(5);

    private final String name;
    private final String topic;
    private final boolean includesPrivateEvents;
    private final MappingStats stats;
    private final UnwrittenEvents memory = UnwrittenEvents.SHARED;
    private Batch pendingBatch = new Batch();
    private Batch inboundBatch = new Batch();

    /** The oldest inbound events, while they are being written or are waiting for capacity. */
    private Batch heldBatch = new Batch();

    private volatile long unwrittenEvents;
    private volatile String writeError = "";
    private volatile long writeErrorNanos;
    private volatile String overflowError = "";
    private volatile long overflowNanos;
    private volatile BooleanSupplier mustHold = () -> false;

    private boolean isClosed;

    /**
     * Whether an event was refused for lack of disk space since the worker last tried to free some.
     */
    private boolean needsSpace;

    /** The latest worker, which may have stopped. */
    private @Nullable OutboxWorker worker;

    /** Events that are committed together. */
    static final class Batch {
        List<QueuedEvent> events = new ArrayList<>();
        final CompletableFuture<Void> stored = new CompletableFuture<>();
        long bytes;

        void complete(@Nullable Throwable failure) {
            if (failure == null) {
                stored.complete(null);
            } else {
                stored.completeExceptionally(failure);
            }
        }
    }

    /**
     * The capacity limits of an outbox.
     *
     * @param policy determines which events have expired and can be dropped
     */
    record QueueLimits(long maxBytes, OverflowPolicy overflowPolicy, DeliveryPolicy policy) {}

    /**
     * Creates a writer.
     *
     * @param topic the topic of events whose details do not specify one
     */
    OutboxWriter(String name, String topic, boolean includesPrivateEvents, MappingStats stats) {
        this.includesPrivateEvents = includesPrivateEvents;
        this.name = name;
        this.topic = topic;
        this.stats = stats;
    }

    @Override
    public CompletionStage<Void> onPublish(long publication, Dict details, Payload payload) {
        String eventTopic = details.isEmpty() ? topic : details.string("topic", topic);
        Dict otherDetails = details.has("topic") ? details.without("topic") : details;
        long now = System.currentTimeMillis();
        var event = new QueuedEvent(eventTopic, publication, now, otherDetails, payload);
        return add(event, event.memoryBytes(), isInbound(details, payload));
    }

    /** Only in-process sessions publish decoded payloads, apart from empty ones. */
    private static boolean isInbound(Dict details, Payload payload) {
        return payload.format() == null && details.has(LoopDetector.DETAIL);
    }

    /**
     * Refuses an event that the disk cannot take, so that its publisher can retry without
     * duplicates.
     */
    @Override
    public synchronized void admit(Dict details, Payload payload) {
        if (worker == null || isInbound(details, payload)) {
            return;
        }
        Outbox outbox = worker.outbox();
        if (worker.slowsPublishers() && !outbox.isStalled()) {
            return;
        }
        long bytes = new QueuedEvent(topic, 0, 0, details, payload).memoryBytes();
        Disk.Lease space = outbox.tryReserve(pendingBatch.bytes + bytes, Disk.Purpose.ADD);
        if (space == null) {
            needsSpace = true;
            wakeWorker();
            String reason = outbox.refuse(1);
            onOverflow("refusing events: " + reason);
            throw new WampException(WampError.UNAVAILABLE, Payload.of(reason));
        }
        space.close();
    }

    @Override
    public boolean includesPrivateEvents() {
        return includesPrivateEvents;
    }

    @Override
    public void onWithheld() {
        stats.received.increment();
        stats.filtered.increment();
    }

    @Override
    public String name() {
        return "mapping " + name;
    }

    /** Buffers an event. The stage completes when the event is stored. */
    CompletionStage<Void> add(QueuedEvent event) {
        return add(event, event.memoryBytes(), false);
    }

    private synchronized CompletionStage<Void> add(
            QueuedEvent event, long bytes, boolean isInbound) {
        Batch batch = isInbound ? inboundBatch : pendingBatch;
        stats.received.increment();
        if (isClosed
                || batch.bytes > MAX_PENDING_BYTES
                || (!isInbound && !memory.tryAdd(event, bytes, batch.bytes))) {
            if (!isClosed) {
                onOverflow("refusing events: too many are waiting to be written to the queue");
            }
            stats.droppedFull.increment();
            return CompletableFuture.failedFuture(
                    new IOException("the bridge is overloaded or has stopped"));
        }
        batch.events.add(event);
        batch.bytes += bytes;
        if (isInbound) {
            memory.add(event, bytes); // limited by the buffer of the inbound mapping
        }
        unwrittenEvents++;
        if (batch.events.size() == 1 && worker != null && !isInbound) {
            worker.outbox().failOnStall(batch.stored);
        }
        if (batch.events.size() == 1 || (isLarge(batch.bytes) && !isLarge(batch.bytes - bytes))) {
            wakeWorker();
        }
        return batch.stored;
    }

    /** Returns the number of buffered events that are not in the outbox yet. */
    long unwrittenEvents() {
        return unwrittenEvents;
    }

    /** Returns the cause of a recently failed write, or an empty string if there is none. */
    String currentError() {
        return System.nanoTime() - writeErrorNanos < WRITE_RETRY_NANOS ? writeError : "";
    }

    /**
     * Returns why events were refused or dropped for lack of space in the last five seconds, or an
     * empty string. Unlike {@link #currentError}, this does not delay inbound events.
     */
    String overflowError() {
        return System.nanoTime() - overflowNanos < OVERFLOW_REPORT_NANOS ? overflowError : "";
    }

    void onOverflow(String error) {
        overflowError = error;
        overflowNanos = System.nanoTime();
    }

    /** Records the cause of a failed write, or an empty string after a successful one. */
    void setWriteError(String error) {
        writeErrorNanos = System.nanoTime();
        writeError = error;
    }

    /** Returns whether there are events to write or space to free. */
    synchronized boolean hasWork() {
        return unwrittenEvents > 0 || needsSpace;
    }

    /** Like {@link #hasWork}, but ignores inbound events while the oldest of them have to wait. */
    synchronized boolean hasNewWork() {
        return needsSpace
                || !pendingBatch.events.isEmpty()
                || (heldBatch.events.isEmpty() && !inboundBatch.events.isEmpty());
    }

    synchronized boolean hasLargeBatch() {
        return isLarge(pendingBatch.bytes) || isLarge(inboundBatch.bytes);
    }

    private static boolean isLarge(long bytes) {
        return bytes >= BridgeMemory.guaranteedBytes();
    }

    /** Removes the events of publishers, which the caller must release or reject. */
    synchronized Batch takePendingBatch() {
        Batch batch = pendingBatch;
        pendingBatch = new Batch();
        return batch;
    }

    /** Returns the oldest inbound events, and the same ones until they are released or rejected. */
    synchronized Batch holdInboundBatch() {
        if (heldBatch.events.isEmpty() && !inboundBatch.events.isEmpty()) {
            heldBatch = inboundBatch;
            inboundBatch = new Batch();
        }
        return heldBatch;
    }

    /** Returns whether an event was refused for lack of disk space since the last call. */
    synchronized boolean takeSpaceRequest() {
        boolean wasRequested = needsSpace;
        needsSpace = false;
        return wasRequested;
    }

    /** Stops counting a batch that is written or rejected. Returns its number of events. */
    synchronized int release(Batch batch) {
        int count = batch.events.size();
        unwrittenEvents -= count;
        memory.remove(batch.events);
        batch.events = List.of();
        batch.bytes = 0;
        if (batch == heldBatch) {
            heldBatch = new Batch();
        }
        return count;
    }

    void reject(Batch batch, Exception cause) {
        stats.droppedFull.add(release(batch));
        batch.stored.completeExceptionally(cause);
    }

    /**
     * Starts a task that writes events to the outbox until this writer or the returned worker is
     * closed. Events that arrive after the worker stops are left for the next worker.
     *
     * @param whenReplicated supplies a stage that delays acknowledgements after a write, for
     *     replication
     * @param onWrite runs after each write, whether or not it succeeded
     */
    OutboxWorker start(
            Outbox outbox,
            QueueLimits limits,
            Supplier<CompletionStage<Void>> whenReplicated,
            Runnable onWrite) {
        var started = new OutboxWorker(name, this, stats, outbox, limits, whenReplicated, onWrite);
        synchronized (this) {
            worker = started;
        }
        started.start();
        return started;
    }

    private synchronized void wakeWorker() {
        if (worker != null) {
            worker.wake();
        }
    }

    /** Leaves the events for the next worker while the outbox is about to be replaced. */
    void holdWhile(BooleanSupplier condition) {
        mustHold = condition;
    }

    boolean mustHold() {
        return mustHold.getAsBoolean();
    }

    synchronized boolean isClosed() {
        return isClosed;
    }

    /** Stops accepting events. */
    public synchronized void close() {
        isClosed = true;
        wakeWorker();
    }

    /** Fails the buffered events when no worker remains to write them. */
    public void rejectPending() {
        List<Batch> batches;
        synchronized (this) {
            isClosed = true;
            batches = List.of(heldBatch, inboundBatch, pendingBatch);
        }
        // Outside the lock, because this runs the callbacks of publishers.
        batches.forEach(batch -> reject(batch, new IOException("the bridge has stopped")));
    }
}
