package io.patchbay.gateway.rest;

import io.patchbay.api.http.BodyWriter;
import io.patchbay.support.memory.MemoryAccount;
import io.patchbay.support.memory.MemoryBudget.Use;

import org.jspecify.annotations.Nullable;

import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;

/**
 * Queues the parts of a streamed response, with the policy that the router applies to sessions: the
 * producer is paused for a bounded time, and the queue is charged to the realm's memory budget.
 * Thread-safe.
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
    private final MemoryAccount account;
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
     * @param limitBytes the bytes that may be queued without pausing the producer
     */
    ResponsePartQueue(int limitBytes, MemoryAccount account) {
        this(limitBytes, account, NEXT_INTERVAL);
    }

    ResponsePartQueue(int limitBytes, MemoryAccount account, Executor nextInterval) {
        this.nextInterval = nextInterval;
        this.limitBytes = limitBytes;
        this.account = account;
    }

    BodyWriter body() {
        return body;
    }

    /** Queues a part; returns false if it does not fit or the response has ended. */
    synchronized boolean write(byte[] part) {
        largest = Math.max(largest, part.length);
        long waiting = (long) body.waitingBytes() + part.length;
        boolean lagging = pause != null && pause.isDone();
        int maxExcess = lagging ? MAX_BACKLOG_BYTES : MAX_BURST_BYTES;
        if (waiting - largest - limitBytes > maxExcess) {
            return false;
        }
        // The listener charges a backlog of up to the limit to the request.
        long excess = waiting - limitBytes;
        if (excess > reserved) {
            if (!account.tryReserve(excess - reserved, lagging ? Use.STATE : Use.TRAFFIC)) {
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
        } else if (reserved > 0) {
            account.shrinkTo(0);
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
