package io.patchbay.bridge.outbound;

import io.patchbay.bridge.outbound.OutboxWriter.Batch;
import io.patchbay.bridge.outbound.OutboxWriter.QueueLimits;
import io.patchbay.bridge.queue.DurableOutbox;
import io.patchbay.bridge.queue.Outbox;
import io.patchbay.bridge.queue.QueuedEvent;
import io.patchbay.bridge.spec.MappingSpec.OverflowPolicy;
import io.patchbay.bridge.support.BridgeMemory;
import io.patchbay.bridge.support.MappingStats;
import io.patchbay.bridge.support.SerialTask;
import io.patchbay.support.disk.Disk;
import io.patchbay.support.disk.Disk.Purpose;
import io.patchbay.support.log.RateLimitedLog;

import org.jspecify.annotations.Nullable;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;

/**
 * The only task that adds events to an outbox. It writes the batches of an {@link OutboxWriter} and
 * the events of other nodes, and applies the overflow policy. It has no lock of its own.
 */
final class OutboxWorker implements AutoCloseable {
    private static final RateLimitedLog LOG =
            new RateLimitedLog(LoggerFactory.getLogger(OutboxWorker.class), 3, 100);

    /**
     * Minimum time between outbox writes. Without batching, the disk, sink and broker use more
     * resources than all routing on the machine.
     */
    private static final long MIN_WRITE_INTERVAL_NANOS = 2_000_000;

    /**
     * The average time between the disk writes of all mappings of the node. Each write books the
     * time of its mapping's next one, so batches grow with the number of busy mappings, and a
     * mapping that has been quiet writes at once.
     */
    private static final long NODE_WRITE_INTERVAL_NANOS =
            4_000_000 / Runtime.getRuntime().availableProcessors();

    private static final AtomicLong LAST_BOOKED_NANOS = new AtomicLong(System.nanoTime());

    /**
     * How often waiting events are tried again without a signal. The outbox signals freed capacity,
     * but nothing signals that events have expired or that others have freed disk space or memory.
     */
    private static final long RECHECK_NANOS = 250_000_000;

    private final String name;
    private final OutboxWriter writer;
    private final MappingStats stats;
    private final Outbox outbox;
    private final QueueLimits limits;
    private final Supplier<CompletionStage<Void>> whenReplicated;
    private final Runnable onWrite;
    private final SerialTask task;

    private final Queue<Runnable> takeovers = new ConcurrentLinkedQueue<>();
    private volatile boolean isStopping;
    private volatile boolean hasEnded;
    private volatile boolean hasFailed;

    /** Whether the task only waits for the time of its next write, which needs no signal. */
    private volatile boolean isWriteScheduled;

    private long nextWriteNanos = System.nanoTime();

    /** The batch that waits for capacity or disk space, and holds up all others. */
    private @Nullable WaitingBatch waiting;

    private record WaitingBatch(Batch batch, boolean isInbound) {}

    OutboxWorker(
            String name,
            OutboxWriter writer,
            MappingStats stats,
            Outbox outbox,
            QueueLimits limits,
            Supplier<CompletionStage<Void>> whenReplicated,
            Runnable onWrite) {
        this.name = name;
        this.writer = writer;
        this.stats = stats;
        this.outbox = outbox;
        this.limits = limits;
        this.whenReplicated = whenReplicated;
        this.onWrite = onWrite;
        this.task = new SerialTask("bridge-in-" + name, this::step);
    }

    void start() {
        outbox.setLimit(limits.maxBytes());
        outbox.setCapacityListener(this::onCapacityFreed);
        task.start();
    }

    private void onCapacityFreed() {
        if (writer.unwrittenEvents() > 0 && !isWriteScheduled) {
            wake();
        }
    }

    /** Makes the task check for work. Does not block. */
    void wake() {
        task.wake();
    }

    Outbox outbox() {
        return outbox;
    }

    boolean slowsPublishers() {
        return limits.overflowPolicy() == OverflowPolicy.SLOW_PUBLISHER;
    }

    /** Returns whether a write has failed, which stops this worker. */
    boolean hasFailed() {
        return hasFailed;
    }

    /**
     * Writes the events of another node, or replayed ones, regardless of the size limit, ahead of
     * any batch that waits for capacity. Blocks until they are written, so that the caller's next
     * size check includes them.
     *
     * @return a stage that completes when the events are replicated
     */
    CompletionStage<Void> takeOver(Outbox queue, List<QueuedEvent> events) {
        var written =
                CompletableFuture.supplyAsync(() -> writeTakeover(queue, events), takeovers::add);
        wake();
        if (hasEnded) {
            runTakeovers(); // refuses them
        }
        return written.join();
    }

    private void runTakeovers() {
        for (Runnable next = takeovers.poll(); next != null; next = takeovers.poll()) {
            next.run();
        }
    }

    private CompletionStage<Void> writeTakeover(Outbox queue, List<QueuedEvent> events) {
        if (queue != outbox || hasFailed || hasEnded || shouldStop()) {
            return CompletableFuture.failedStage(new IOException("the queue is not open"));
        }
        Disk.Lease space =
                outbox.tryReserve(
                        events.stream().mapToLong(QueuedEvent::memoryBytes).sum(), Purpose.MOVE);
        if (space == null) {
            return CompletableFuture.failedStage(new IOException(outbox.refuse(events.size())));
        }
        try {
            CompletionStage<Void> replicated = append(events, space);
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

    private CompletionStage<Void> append(List<QueuedEvent> events, Disk.Lease space)
            throws IOException {
        try (space) {
            outbox.add(events);
            return whenReplicated.get();
        }
    }

    private long step() {
        boolean isLast = true;
        boolean isEarly = false;
        isWriteScheduled = false;
        try {
            runTakeovers();
            boolean wasStopping = shouldStop();
            WaitingBatch retried = waiting;
            if (retried != null && !hasFailed) {
                waiting = null;
                write(retried.batch, retried.isInbound);
            }
            isEarly = !wasStopping && retried == null && writeDelayNanos() > 0;
            if (!isEarly && canWrite() && writer.hasWork()) {
                writeBatches(retried != null && !retried.isInbound && !wasStopping);
            }
            isLast = wasStopping || hasFailed;
        } finally {
            if (isLast) {
                end();
            }
        }
        if (isLast) {
            return SerialTask.DONE;
        }
        if (canWrite() && (isEarly ? writer.hasWork() : writer.hasNewWork())) {
            isWriteScheduled = true;

            return Math.max(0, writeDelayNanos());
        }

        return writer.hasWork() ? SerialTask.jitter(RECHECK_NANOS) : SerialTask.UNTIL_WOKEN;
    }

    /** A large batch does not wait, so that waiting never makes the memory run short. */
    private long writeDelayNanos() {
        return writer.hasLargeBatch() ? 0 : nextWriteNanos - System.nanoTime();
    }

    private void bookNextWrite() {
        long now = System.nanoTime();
        if (now - nextWriteNanos >= 0) {
            long delay = outbox instanceof DurableOutbox ? bookDiskWrite(now) - now : 0;
            nextWriteNanos = now + Math.max(delay, MIN_WRITE_INTERVAL_NANOS);
        }
    }

    private static long bookDiskWrite(long now) {
        return LAST_BOOKED_NANOS.updateAndGet(
                last -> now + Math.max(0, last - now) + NODE_WRITE_INTERVAL_NANOS);
    }

    private boolean canWrite() {
        return !hasFailed && waiting == null && !writer.mustHold();
    }

    private void end() {
        hasEnded = true;
        runTakeovers(); // refuses them
        if (waiting != null && !waiting.isInbound) {
            writer.reject(waiting.batch, new IOException("the queue is not open"));
        }
    }

    /** Writes both batches, or only the inbound one if it has had to wait behind the other. */
    private void writeBatches(boolean isInboundTurn) {
        bookNextWrite();

        if (!isInboundTurn) {
            Batch pending = writer.takePendingBatch();
            if (!pending.events.isEmpty()) {
                write(pending, false);
            }
        }
        if (hasFailed || waiting != null) {
            return;
        }
        Batch inbound = writer.holdInboundBatch();
        if (!inbound.events.isEmpty() && writer.currentError().isEmpty()) {
            write(inbound, true);
        }
        freeSpaceIfRequested();
    }

    /**
     * Writes a batch. If that is not possible, it waits if the policy says so. Otherwise an inbound
     * batch is kept and any other is rejected.
     */
    private void write(Batch batch, boolean isInbound) {
        BridgeMemory.Lease buffers =
                BridgeMemory.awaitWriteBuffers(outbox instanceof DurableOutbox ? batch.bytes : 0);
        try (buffers) {
            boolean hasCapacity = ensureCapacity(batch);
            Disk.Lease space = hasCapacity ? reserveSpace(batch) : null;
            if (space != null) {
                CompletionStage<Void> replicated = append(batch.events, space);
                writer.release(batch);
                writer.setWriteError("");
                replicated.whenComplete((done, failure) -> batch.complete(failure));
            } else if (slowsPublishers() && !shouldStop()) {
                waiting = new WaitingBatch(batch, isInbound);
                return;
            } else if (!isInbound) {
                String reason =
                        hasCapacity ? outbox.refuse(batch.events.size()) : "the queue is full";
                writer.onOverflow("refusing events: " + reason);
                writer.reject(batch, new IOException(reason));
            }
        } catch (IOException | RuntimeException | LinkageError | StackOverflowError e) {
            onWriteFailed(batch, isInbound, e);
        }
        onWrite.run();
    }

    private void onWriteFailed(Batch batch, boolean isInbound, Throwable e) {
        hasFailed = true;
        String error = "failed to write to the queue: " + e;
        writer.setWriteError(error);
        stats.recordError(error);
        boolean isKept = isInbound && e instanceof IOException;
        LOG.atError(name)
                .log(
                        "Failed to write {} events to the queue of mapping {}; {} them and reopening the queue",
                        batch.events.size(),
                        name,
                        isKept ? "keeping" : "rejecting",
                        e);
        if (!isKept) {
            writer.reject(batch, new IOException(error, e));
        }
    }

    /** Applies the overflow policy, and returns whether the batch may be added. */
    private boolean ensureCapacity(Batch batch) throws IOException {
        long maxBytes =
                limits.overflowPolicy() == OverflowPolicy.DROP_OLDEST
                        ? outbox.capacityWhenDropping(limits.maxBytes())
                        : outbox.capacity(limits.maxBytes());
        while (outbox.bytes() + batch.bytes > maxBytes && outbox.size() > 0) {
            if (dropOldestIfExpired()) {
                continue;
            }
            switch (limits.overflowPolicy()) {
                case DROP_NEWEST, SLOW_PUBLISHER -> {
                    return false;
                }
                case DROP_OLDEST -> {
                    long bytesBefore = outbox.bytes();
                    int dropped = outbox.dropOldest(bytesBefore + batch.bytes - maxBytes);
                    stats.droppedFull.add(dropped);
                    if (dropped > 0) {
                        writer.onOverflow("dropping the oldest events: the queue is full");
                    }
                    if (outbox.bytes() >= bytesBefore) {
                        return false;
                    }
                }
            }
        }
        return batch.bytes <= maxBytes || outbox.acceptsOversized(batch.bytes);
    }

    private boolean dropOldestIfExpired() throws IOException {
        boolean isExpired =
                outbox.size() > 0 && limits.policy().isExpired(outbox.oldestTimestamp());
        int dropped = isExpired ? outbox.dropOldest(1) : 0;
        stats.droppedExpired.add(dropped);
        return dropped > 0;
    }

    /**
     * Reserves disk space. Even {@code drop_oldest} drops nothing for it, because another program
     * that fills the disk would then empty the queue.
     */
    private Disk.@Nullable Lease reserveSpace(Batch batch) throws IOException {
        Disk.Lease space = outbox.tryReserve(batch.bytes, Purpose.ADD);
        if (space == null) {
            freeSpace();
            space = outbox.tryReserve(batch.bytes, Purpose.ADD);
        }
        return space;
    }

    private void freeSpace() throws IOException {
        boolean hasDropped = true;
        while (hasDropped) {
            hasDropped = dropOldestIfExpired();
        }
        outbox.reclaimSpace();
    }

    private void freeSpaceIfRequested() {
        try {
            if (writer.takeSpaceRequest()) {
                freeSpace();
            }
        } catch (IOException e) {
            hasFailed = true;
            stats.recordError("failed to free space in the queue: " + e);
            onWrite.run();
        }
    }

    private boolean shouldStop() {
        return isStopping || writer.isClosed();
    }

    /** Stops the worker and blocks until it has written or rejected its last batch. */
    @Override
    public void close() {
        isStopping = true;
        wake();
        try {
            task.join(Long.MAX_VALUE);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
