package io.patchbay.bridge.delivery;

import io.patchbay.bridge.queue.DeadLetter;
import io.patchbay.bridge.queue.DeadLetterQueue;
import io.patchbay.bridge.support.ErrorMessages;
import io.patchbay.bridge.support.MappingStats;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/**
 * Stores the dead letters of a {@link DeliveryWindow} in batches, and keeps them until that has
 * succeeded. Confined to the window's thread, except where noted.
 */
public final class DeadLetterBatch {
    private static final long MAX_WRITE_BYTES = 1 << 20;
    private static final long RETRY_NANOS = TimeUnit.SECONDS.toNanos(1);
    private static final long SKIP_TIMEOUT_S = 5;

    private final DeadLetterQueue queue;
    private final boolean isFromQueue;
    private final MappingStats stats;
    private final LongSupplier clock;
    private final List<Item> items = new ArrayList<>();
    private final Queue<CompletableFuture<Integer>> skipRequests = new ConcurrentLinkedQueue<>();
    private long bytes;
    private long retryAtNanos;
    private volatile String writeError = "";

    private record Item(long bytes, Supplier<DeadLetter> deadLetter, Runnable onStored) {}

    /**
     * Creates an empty batch.
     *
     * @param isFromQueue see {@link DeadLetterQueue#add(java.util.Collection, boolean)}
     */
    public DeadLetterBatch(DeliveryContext context, boolean isFromQueue) {
        this.queue = context.deadLetters();
        this.isFromQueue = isFromQueue;
        this.stats = context.stats();
        this.clock = context.clock();
    }

    /**
     * Adds a dead letter, which is encoded only when it is written.
     *
     * @param size the approximate size in bytes
     * @param onStored runs once the dead letter is durable
     */
    public void add(long size, Supplier<DeadLetter> deadLetter, Runnable onStored) {
        items.add(new Item(size, deadLetter, onStored));
        bytes += size;
    }

    /**
     * Returns whether a record may be attempted. The attempts in flight can then exceed the limit,
     * because holding back their dead letters would let later records overtake them.
     */
    public boolean hasRoom() {
        return writeError.isEmpty() && queue.hasRoomAfter(bytes);
    }

    /** Returns why the last write has failed, or an empty string. Thread-safe. */
    public String writeError() {
        return writeError;
    }

    /**
     * Stores the dead letters, and returns whether none is left. Pauses for a second after a
     * failure.
     */
    public boolean commit() {
        while (!items.isEmpty()
                && (writeError.isEmpty() || clock.getAsLong() - retryAtNanos >= 0)) {
            int count = 0;
            long size = 0;
            while (count < items.size() && size < MAX_WRITE_BYTES) {
                size += items.get(count++).bytes;
            }
            List<Item> written = items.subList(0, count);
            try {
                queue.add(written.stream().map(it -> it.deadLetter.get()).toList(), isFromQueue);
            } catch (IOException e) {
                writeError = "failed to store dead letters: " + ErrorMessages.describe(e);
                stats.recordError(writeError);
                retryAtNanos = clock.getAsLong() + RETRY_NANOS;
                return false;
            }
            writeError = "";
            bytes -= size;
            written.forEach(item -> item.onStored.run());
            written.clear();
        }
        return items.isEmpty();
    }

    /** Forgets the dead letters that were not stored. Their records are still at their source. */
    public void clear() {
        items.clear();
        bytes = 0;
        writeError = "";
    }

    /**
     * Asks the next {@link #skipIfRequested} to skip. Thread-safe.
     *
     * @return the number of stored dead letters; fails if the window's thread does not get to it
     */
    public CompletableFuture<Integer> requestSkip() {
        var request = new CompletableFuture<Integer>().orTimeout(SKIP_TIMEOUT_S, TimeUnit.SECONDS);
        skipRequests.add(request);
        return request;
    }

    /** Makes dead letters of the window's records that are being retried, if that was requested. */
    public void skipIfRequested(DeliveryWindow<?> window) {
        for (var request = skipRequests.poll(); request != null; request = skipRequests.poll()) {
            int count = request.isDone() ? 0 : window.skip();
            if (commit()) {
                request.complete(count);
            } else {
                request.completeExceptionally(new IOException(writeError));
            }
        }
    }
}
