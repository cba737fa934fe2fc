package io.patchbay.gateway;

import io.patchbay.api.http.BodyWriter;
import io.patchbay.api.transport.BurstBudget;

import org.jspecify.annotations.Nullable;

import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;

/**
 * Queues the parts of a streamed response, with the policy that the router applies to sessions: the
 * producer is paused for a bounded time, and a backlog is charged to the burst budget. Thread-safe.
 */
final class StreamBuffer {
    private static final int BACKLOG_BYTES_MAX = 64 << 20;

    /** The read rate below which the producer is no longer paused: about 4 MiB/s. */
    private static final int BYTES_PER_MILLI_MIN = 4096;

    private final BodyWriter body = new BodyWriter(Integer.MAX_VALUE);
    private final int limitBytes;
    private final BurstBudget budget;
    private @Nullable CompletableFuture<Boolean> pause;
    private int largest;
    private long reserved;

    /**
     * @param limitBytes what may be queued, besides the largest part, without using the budget
     */
    StreamBuffer(int limitBytes, BurstBudget budget) {
        this.limitBytes = limitBytes;
        this.budget = budget;
    }

    BodyWriter body() {
        return body;
    }

    /** Queues a part; returns false if it does not fit or the response has ended. */
    synchronized boolean write(byte[] part) {
        largest = Math.max(largest, part.length);
        long excess = (long) body.waitingBytes() + part.length - largest - limitBytes;
        if (excess > reserved) {
            boolean lagging = pause != null && pause.isDone();
            if (excess > BACKLOG_BYTES_MAX || !budget.tryReserve(excess - reserved, lagging)) {
                return false;
            }
            reserved = excess;
        }
        boolean written = body.write(part);
        if (pause == null) {
            update();
        }
        return written;
    }

    /** Returns the stage that the producer should wait for, if any. */
    synchronized Optional<CompletionStage<?>> backPressure() {
        return pause == null || pause.isDone() ? Optional.empty() : Optional.of(pause);
    }

    /** Ends the current pause, and starts one if the queue is over its limit. */
    private synchronized void update() {
        if (pause != null) {
            pause.complete(true);
            pause = null;
        }
        int waiting = body.waitingBytes();
        if (waiting > limitBytes) {
            pause =
                    new CompletableFuture<Boolean>()
                            .completeOnTimeout(
                                    false, waiting / BYTES_PER_MILLI_MIN, TimeUnit.MILLISECONDS);
            body.whenDrained().thenRun(this::update);
        } else {
            budget.release(reserved);
            reserved = 0;
        }
    }
}
