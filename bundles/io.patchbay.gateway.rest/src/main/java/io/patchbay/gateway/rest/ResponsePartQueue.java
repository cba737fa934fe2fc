package io.patchbay.gateway.rest;

import io.patchbay.api.http.BodyWriter;
import io.patchbay.api.transport.BurstBudget;

import org.jspecify.annotations.Nullable;

import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;

/**
 * Queues the parts of a streamed response, with the policy that the router applies to sessions: the
 * producer is paused for a bounded time, and a backlog is charged to the burst budget. Thread-safe.
 */
final class ResponsePartQueue {
    private static final int MAX_BACKLOG_BYTES = 64 << 20;

    /**
     * Applies while the producer is paused, when parts may still be in flight from another node.
     */
    private static final int MAX_BURST_BYTES = 512 << 20;

    /** The producer stays paused while the client reads the queue limit once per interval. */
    private static final Executor NEXT_INTERVAL =
            CompletableFuture.delayedExecutor(250, TimeUnit.MILLISECONDS);

    private final BodyWriter body = new BodyWriter(Integer.MAX_VALUE);
    private final int limitBytes;
    private final BurstBudget budget;
    private @Nullable CompletableFuture<Boolean> pause;
    private int largest;
    private long reserved;
    private final Executor nextInterval;
    private boolean checkScheduled;
    private long queuedBytes;
    private long readAtCheck;

    /** The bytes for whose reading time the producer may still be paused. */
    private long credit;

    /**
     * @param limitBytes the bytes that may be queued without using the budget, excluding the
     *     largest part
     */
    ResponsePartQueue(int limitBytes, BurstBudget budget) {
        this(limitBytes, budget, NEXT_INTERVAL);
    }

    ResponsePartQueue(int limitBytes, BurstBudget budget, Executor nextInterval) {
        this.nextInterval = nextInterval;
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
            if (excess > (lagging ? MAX_BACKLOG_BYTES : MAX_BURST_BYTES)
                    || !budget.tryReserve(excess - reserved, lagging)) {
                return false;
            }
            reserved = excess;
        }
        boolean written = body.write(part);
        if (written) {
            queuedBytes += part.length;
        }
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
            pause = new CompletableFuture<>();
            credit = (long) largest + limitBytes;
            readAtCheck = queuedBytes - waiting;
            scheduleCheck();
            body.whenDrained().thenRun(this::update);
        } else {
            budget.release(reserved);
            reserved = 0;
        }
    }

    private void scheduleCheck() {
        if (!checkScheduled) {
            checkScheduled = true;
            nextInterval.execute(this::check);
        }
    }

    private synchronized void check() {
        checkScheduled = false;
        if (pause == null) {
            return;
        }
        long read = queuedBytes - body.waitingBytes();
        credit =
                Math.min(
                        Math.max(0, credit - limitBytes) + read - readAtCheck,
                        largest + 4L * limitBytes);
        readAtCheck = read;
        if (credit < limitBytes) {
            pause.complete(false);
        } else if (pause.isDone()) {
            pause = new CompletableFuture<>();
        }
        scheduleCheck();
    }
}
