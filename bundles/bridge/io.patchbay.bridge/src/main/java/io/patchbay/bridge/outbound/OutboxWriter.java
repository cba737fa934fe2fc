package io.patchbay.bridge.outbound;

import io.patchbay.api.session.WampException;
import io.patchbay.bridge.convert.LoopDetector;
import io.patchbay.bridge.queue.DurableOutbox;
import io.patchbay.bridge.queue.Outbox;
import io.patchbay.bridge.queue.QueuedEvent;
import io.patchbay.bridge.spec.MappingSpec.OverflowPolicy;
import io.patchbay.bridge.support.BufferAccount;
import io.patchbay.bridge.support.DeliveryPolicy;
import io.patchbay.bridge.support.MappingStats;
import io.patchbay.spi.session.EventTaps;
import io.patchbay.support.disk.Disk;
import io.patchbay.support.log.LogThrottle;
import io.patchbay.support.memory.MemoryPolicy;
import io.patchbay.wamp.Dict;
import io.patchbay.wamp.Payload;
import io.patchbay.wamp.WampError;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

/**
 * Buffers published events and writes them to an outbox in batches (group commit). Events may
 * arrive before the outbox is open, which delays their acknowledgement. Publishing threads only
 * take a short lock and never wait for I/O.
 *
 * <p>Events of inbound mappings are batched separately and wait while the queue or the disk is
 * full. Rejecting them would make the inbound mapping publish them again, behind later events.
 */
public final class OutboxWriter implements EventTaps.TapHandler {
    private static final Logger LOG = LoggerFactory.getLogger(OutboxWriter.class);
    private static final LogThrottle LOG_THROTTLE = new LogThrottle(3, 100);

    /**
     * Maximum size of the unwritten batch. Back-pressure slows network publishers before this limit
     * is reached.
     */
    private static final long MAX_PENDING_BYTES = MemoryPolicy.BRIDGE_UNWRITTEN.bytes();

    /** How long a failed write is reported, and how long waiting events are not written again. */
    private static final long WRITE_RETRY_NANOS = TimeUnit.SECONDS.toNanos(5);

    private static final long CAPACITY_POLL_MILLIS = 5;

    /**
     * Minimum time between outbox writes. Without batching, the disk, sink and broker use more
     * resources than all routing on the machine.
     */
    private static final long MIN_WRITE_INTERVAL_NANOS = 2_000_000;

    private final String name;
    private final String topic;
    private final MappingStats stats;
    private final BufferAccount memory = new BufferAccount("the unwritten events of a mapping");
    private Batch pendingBatch = new Batch();
    private Batch inboundBatch = new Batch();

    /** The oldest inbound events, while they are being written or are waiting for capacity. */
    private Batch heldBatch = new Batch();

    private long unwrittenEvents;
    private volatile String writeError = "";
    private volatile long writeErrorNanos;
    private volatile BooleanSupplier mustHold = () -> false;
    private boolean isClosed;

    /**
     * Whether an event was refused for lack of disk space since the worker last tried to free some.
     */
    private boolean needsSpace;

    /** The outbox of the latest worker, if it is on disk. */
    private @Nullable DurableOutbox durableOutbox;

    private boolean slowsPublishers;

    /** Events that are committed together. */
    private static final class Batch {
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
    OutboxWriter(String name, String topic, MappingStats stats) {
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
        DurableOutbox outbox = durableOutbox;
        if (outbox == null
                || isInbound(details, payload)
                || (slowsPublishers && !outbox.disk().isStalled())) {
            return;
        }
        long bytes = new QueuedEvent(topic, 0, 0, details, payload).memoryBytes();
        Disk.Lease space = outbox.tryReserve(pendingBatch.bytes + bytes);
        if (space == null) {
            needsSpace = true;
            notifyAll();
            throw new WampException(WampError.UNAVAILABLE, Payload.of(outbox.refuse(1)));
        }
        space.close();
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
        if (isClosed || batch.bytes > MAX_PENDING_BYTES) {
            stats.droppedFull.increment();
            return CompletableFuture.failedFuture(
                    new IOException("the bridge is overloaded or has stopped"));
        }
        batch.events.add(event);
        batch.bytes += bytes;
        memory.add(bytes);
        unwrittenEvents++;
        if (batch.events.size() == 1) {
            if (durableOutbox != null && !isInbound) {
                durableOutbox.disk().failOnStall(batch.stored, IOException::new);
            }
            notifyAll();
        }
        return batch.stored;
    }

    /** Returns the number of buffered events that are not in the outbox yet. */
    synchronized long unwrittenEvents() {
        return unwrittenEvents;
    }

    /** Returns the cause of a recently failed write, or an empty string if there is none. */
    String currentError() {
        return System.nanoTime() - writeErrorNanos < WRITE_RETRY_NANOS ? writeError : "";
    }

    /** Stops counting a batch that is written or rejected. Returns its number of events. */
    private synchronized int release(Batch batch) {
        int count = batch.events.size();
        unwrittenEvents -= count;
        memory.add(-batch.bytes);
        batch.events = List.of();
        batch.bytes = 0;
        if (batch == heldBatch) {
            heldBatch = new Batch();
        }
        return count;
    }

    private void reject(Batch batch, Exception cause) {
        stats.droppedFull.add(release(batch));
        batch.stored.completeExceptionally(cause);
    }

    /**
     * Starts a thread that writes events to the outbox until this writer or the returned worker is
     * closed. Events that arrive after the worker stops are left for the next worker.
     *
     * @param whenReplicated supplies a stage that delays acknowledgements after a write, for
     *     replication
     * @param onWrite runs after each write, whether or not it succeeded
     */
    Worker start(
            Outbox outbox,
            QueueLimits limits,
            Supplier<CompletionStage<Void>> whenReplicated,
            Runnable onWrite) {
        synchronized (this) {
            durableOutbox = outbox instanceof DurableOutbox durable ? durable : null;
            slowsPublishers = limits.overflowPolicy() == OverflowPolicy.SLOW_PUBLISHER;
            if (durableOutbox != null) {
                durableOutbox.setLimit(limits.maxBytes());
            }
        }
        var worker = new Worker(outbox, limits, whenReplicated, onWrite);
        worker.thread.start();
        return worker;
    }

    /** Leaves the events for the next worker while the outbox is about to be replaced. */
    void holdWhile(BooleanSupplier condition) {
        mustHold = condition;
    }

    /** Stops accepting events. */
    public synchronized void close() {
        isClosed = true;
        notifyAll();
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

    /** The thread that writes to one outbox. */
    final class Worker implements AutoCloseable {
        private final Outbox outbox;
        private final QueueLimits limits;
        private final Supplier<CompletionStage<Void>> whenReplicated;
        private final Runnable onWrite;
        private final Thread thread =
                Thread.ofPlatform().name("bridge-in-" + name).daemon().unstarted(this::run);
        private boolean isStopping;
        private volatile boolean hasFailed;
        private long nextWriteNanos = System.nanoTime();

        private Worker(
                Outbox outbox,
                QueueLimits limits,
                Supplier<CompletionStage<Void>> whenReplicated,
                Runnable onWrite) {
            this.outbox = outbox;
            this.limits = limits;
            this.whenReplicated = whenReplicated;
            this.onWrite = onWrite;
        }

        /** Returns whether a write has failed, which stops this worker. */
        boolean hasFailed() {
            return hasFailed;
        }

        /**
         * Writes the events of another node on the calling thread, regardless of the size limit.
         * The worker's thread may be waiting for capacity.
         */
        synchronized CompletionStage<Void> takeOver(DurableOutbox queue, List<QueuedEvent> events) {
            if (queue != outbox || hasFailed || shouldStop()) {
                return CompletableFuture.failedStage(new IOException("the queue is not open"));
            }
            Disk.Lease space =
                    queue.tryReserve(events.stream().mapToLong(QueuedEvent::memoryBytes).sum());
            if (space == null) {
                return CompletableFuture.failedStage(new IOException(queue.refuse(events.size())));
            }
            try (space) {
                CompletionStage<Void> replicated = append(events);
                stats.received.add(events.size());
                return replicated;
            } catch (IOException | RuntimeException e) {
                hasFailed = true;
                stats.recordError("failed to write to the queue: " + e);
                return CompletableFuture.failedStage(e);
            } finally {
                onWrite.run();
            }
        }

        private synchronized CompletionStage<Void> append(List<QueuedEvent> events)
                throws IOException {
            outbox.add(events);
            return whenReplicated.get();
        }

        private void run() {
            try {
                boolean isLast = false;
                while (!isLast && !hasFailed) {
                    isLast = awaitEvents();
                    if (mustHold.getAsBoolean()) {
                        Thread.sleep(CAPACITY_POLL_MILLIS);
                        continue;
                    }
                    Batch batch = takeBatch();
                    if (!batch.events.isEmpty()) {
                        write(batch, false);
                    }
                    if (!hasFailed) {
                        writeInbound();
                        freeSpaceIfNeeded();
                    }
                }
            } catch (InterruptedException e) {
                LOG.debug("Mapping {}: outbox writer interrupted", name, e);
            }
        }

        /** Waits for events or shutdown, and returns whether the next batch is the last. */
        private boolean awaitEvents() throws InterruptedException {
            synchronized (OutboxWriter.this) {
                while (unwrittenEvents == 0 && !needsSpace && !shouldStop()) {
                    OutboxWriter.this.wait();
                }
                return shouldStop();
            }
        }

        /** Removes the pending batch after the minimum write interval has elapsed. */
        private Batch takeBatch() throws InterruptedException {
            TimeUnit.NANOSECONDS.sleep(nextWriteNanos - System.nanoTime());
            nextWriteNanos = System.nanoTime() + MIN_WRITE_INTERVAL_NANOS;
            synchronized (OutboxWriter.this) {
                Batch batch = pendingBatch;
                pendingBatch = new Batch();
                return batch;
            }
        }

        private void writeInbound() throws InterruptedException {
            Batch batch;
            synchronized (OutboxWriter.this) {
                if (heldBatch.events.isEmpty() && !inboundBatch.events.isEmpty()) {
                    heldBatch = inboundBatch;
                    inboundBatch = new Batch();
                }
                batch = heldBatch;
            }
            if (!batch.events.isEmpty() && currentError().isEmpty()) {
                write(batch, true);
            }
        }

        /**
         * Writes a batch. If that is not possible, an inbound batch is kept and any other is
         * rejected.
         */
        private void write(Batch batch, boolean isInbound) throws InterruptedException {
            try {
                boolean hasCapacity = ensureCapacity(batch);
                Disk.Lease space = hasCapacity ? reserveSpace(batch) : null;
                if (space != null) {
                    CompletionStage<Void> replicated;
                    try (space) {
                        replicated = append(batch.events);
                    }
                    release(batch);
                    writeError = "";
                    replicated.whenComplete((done, failure) -> batch.complete(failure));
                } else if (!isInbound) {
                    String reason =
                            hasCapacity && outbox instanceof DurableOutbox durable
                                    ? durable.refuse(batch.events.size())
                                    : "the queue is full";
                    reject(batch, new IOException(reason));
                }
            } catch (IOException | RuntimeException | LinkageError | StackOverflowError e) {
                hasFailed = true;
                writeErrorNanos = System.nanoTime();
                writeError = "failed to write to the queue: " + e;
                stats.recordError(writeError);
                boolean isKept = isInbound && e instanceof IOException;
                if (LOG_THROTTLE.tryAcquire(name, System.nanoTime())) {
                    LOG.error(
                            "Failed to write {} events to the queue of mapping {}; {} them and reopening the queue",
                            batch.events.size(),
                            name,
                            isKept ? "keeping" : "rejecting",
                            e);
                }
                if (!isKept) {
                    reject(batch, new IOException(writeError, e));
                }
            }
            onWrite.run();
        }

        /**
         * Reserves disk space. Even {@code drop_oldest} drops nothing for it, because another
         * program that fills the disk would then empty the queue.
         */
        private Disk.@Nullable Lease reserveSpace(Batch batch)
                throws IOException, InterruptedException {
            if (!(outbox instanceof DurableOutbox durable)) {
                return () -> {};
            }
            Disk.Lease space = durable.tryReserve(batch.bytes);
            while (space == null) {
                freeSpace(durable);
                space = durable.tryReserve(batch.bytes);
                if (space != null
                        || limits.overflowPolicy() != OverflowPolicy.SLOW_PUBLISHER
                        || shouldStop()) {
                    break;
                }
                Thread.sleep(CAPACITY_POLL_MILLIS);
            }
            return space;
        }

        private synchronized void freeSpace(DurableOutbox durable) throws IOException {
            int expired = 1;
            while (expired > 0
                    && durable.size() > 0
                    && limits.policy().isExpired(durable.oldestTimestamp())) {
                expired = durable.dropOldest(1);
                stats.droppedExpired.add(expired);
            }
            durable.reclaimSpace();
        }

        private void freeSpaceIfNeeded() {
            synchronized (OutboxWriter.this) {
                if (!needsSpace) {
                    return;
                }
                needsSpace = false;
            }
            try {
                if (outbox instanceof DurableOutbox durable) {
                    freeSpace(durable);
                }
            } catch (IOException e) {
                hasFailed = true;
                stats.recordError("failed to free space in the queue: " + e);
                onWrite.run();
            }
        }

        private boolean ensureCapacity(Batch batch) throws IOException, InterruptedException {
            long maxBytes = outbox.capacity(limits.maxBytes());
            if (outbox instanceof DurableOutbox
                    && limits.overflowPolicy() == OverflowPolicy.DROP_OLDEST) {
                // One event must not displace all that a takeover has added beyond the limit.
                // The lock excludes a concurrent takeover; this policy never waits.
                synchronized (this) {
                    return ensureCapacity(batch, Math.max(maxBytes, outbox.bytes()));
                }
            }
            return ensureCapacity(batch, maxBytes);
        }

        private boolean ensureCapacity(Batch batch, long limitBytes)
                throws IOException, InterruptedException {
            long maxBytes = limitBytes;
            while (outbox.bytes() + batch.bytes > maxBytes && outbox.size() > 0) {
                boolean isExpired = limits.policy().isExpired(outbox.oldestTimestamp());
                int expired = isExpired ? outbox.dropOldest(1) : 0;
                if (expired > 0) {
                    stats.droppedExpired.add(expired);
                    continue;
                }
                switch (limits.overflowPolicy()) {
                    case DROP_NEWEST -> {
                        return false;
                    }
                    case DROP_OLDEST -> {
                        long bytesBefore = outbox.bytes();
                        stats.droppedFull.add(
                                outbox.dropOldest(bytesBefore + batch.bytes - maxBytes));
                        if (outbox.bytes() >= bytesBefore) {
                            return false;
                        }
                    }
                    case SLOW_PUBLISHER -> {
                        if (shouldStop()) {
                            return false;
                        }
                        Thread.sleep(CAPACITY_POLL_MILLIS);
                        maxBytes = outbox.capacity(limits.maxBytes());
                    }
                }
            }
            return true;
        }

        private boolean shouldStop() {
            synchronized (OutboxWriter.this) {
                return isClosed || isStopping;
            }
        }

        /** Stops the worker and blocks until it has written or rejected its last batch. */
        @Override
        public void close() {
            synchronized (this) { // waits for a takeover
                synchronized (OutboxWriter.this) {
                    isStopping = true;
                    OutboxWriter.this.notifyAll();
                }
            }
            try {
                thread.join();
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
            }
        }
    }
}
