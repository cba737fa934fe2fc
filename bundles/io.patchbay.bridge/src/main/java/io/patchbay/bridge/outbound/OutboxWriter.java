package io.patchbay.bridge.outbound;

import io.patchbay.api.session.EventTaps;
import io.patchbay.bridge.convert.LoopDetector;
import io.patchbay.bridge.queue.Outbox;
import io.patchbay.bridge.queue.QueuedEvent;
import io.patchbay.bridge.spec.MappingSpec.OverflowPolicy;
import io.patchbay.bridge.support.BufferAccount;
import io.patchbay.bridge.support.DeliveryPolicy;
import io.patchbay.bridge.support.MappingStats;
import io.patchbay.support.log.LogThrottle;
import io.patchbay.support.memory.MemoryPolicy;
import io.patchbay.wamp.Dict;
import io.patchbay.wamp.Payload;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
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
    private boolean isClosed;

    /** Events that are committed together. */
    private static final class Batch {
        List<QueuedEvent> events = new ArrayList<>();
        final CompletableFuture<Void> stored = new CompletableFuture<>();
        long bytes;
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
        // Only in-process sessions publish decoded payloads, apart from empty ones.
        boolean isInbound = payload.format() == null && details.has(LoopDetector.DETAIL);
        return add(event, event.memoryBytes(), isInbound);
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
        var worker = new Worker(outbox, limits, whenReplicated, onWrite);
        worker.thread.start();
        return worker;
    }

    /** Stops accepting events. */
    public synchronized void close() {
        isClosed = true;
        notifyAll();
    }

    /** Fails the buffered events when no worker remains to write them. */
    public synchronized void rejectPending() {
        isClosed = true;
        List.of(heldBatch, inboundBatch, pendingBatch)
                .forEach(batch -> reject(batch, new IOException("the bridge has stopped")));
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

        private void run() {
            try {
                boolean isLast = false;
                while (!isLast && !hasFailed) {
                    isLast = awaitEvents();
                    Batch batch = takeBatch();
                    if (!batch.events.isEmpty()) {
                        write(batch, false);
                    }
                    if (!hasFailed) {
                        writeInbound();
                    }
                }
            } catch (InterruptedException e) {
                LOG.debug("Mapping {}: outbox writer interrupted", name, e);
            }
        }

        /** Waits for events or shutdown, and returns whether the next batch is the last. */
        private boolean awaitEvents() throws InterruptedException {
            synchronized (OutboxWriter.this) {
                while (unwrittenEvents == 0 && !shouldStop()) {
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
                if (ensureCapacity(batch)) {
                    outbox.add(batch.events);
                    release(batch);
                    writeError = "";
                    whenReplicated.get().thenRun(() -> batch.stored.complete(null));
                } else if (!isInbound) {
                    reject(batch, new IOException("the queue is full"));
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

        private boolean ensureCapacity(Batch batch) throws IOException, InterruptedException {
            long maxBytes = outbox.capacity(limits.maxBytes());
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
            synchronized (OutboxWriter.this) {
                isStopping = true;
                OutboxWriter.this.notifyAll();
            }
            try {
                thread.join();
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
            }
        }
    }
}
