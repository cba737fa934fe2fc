package io.patchbay.security.token;

import io.patchbay.api.session.WampException;
import io.patchbay.wamp.Payload;
import io.patchbay.wamp.WampError;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;

/** Lets a limited number of requests wait for changes of other nodes. Thread-safe. */
final class ReplicationWait {
    private static final long MAX_PAUSE_MS = 50;

    private final Semaphore permits;
    private final long timeoutMs;

    ReplicationWait(int maxRequests, Duration timeout) {
        this.permits = new Semaphore(maxRequests);
        this.timeoutMs = timeout.toMillis();
    }

    /**
     * Returns a stage that completes once the condition holds. It fails with {@code
     * wamp.error.unavailable} after the timeout, or at once if too many requests are waiting.
     */
    CompletionStage<Void> until(BooleanSupplier hasArrived) {
        if (hasArrived.getAsBoolean()) {
            return CompletableFuture.completedStage(null);
        }
        return permits.tryAcquire()
                ? poll(hasArrived, 0).whenComplete((done, failure) -> permits.release())
                : unavailable();
    }

    /** Polls, because store listeners do not learn of changes that arrive already superseded. */
    private CompletionStage<Void> poll(BooleanSupplier hasArrived, long waitedMs) {
        if (waitedMs >= timeoutMs) {
            return unavailable();
        }
        long pauseMs = Math.clamp(waitedMs, 2, MAX_PAUSE_MS);
        Executor later =
                CompletableFuture.delayedExecutor(
                        pauseMs, TimeUnit.MILLISECONDS, Thread::startVirtualThread);
        return CompletableFuture.supplyAsync(hasArrived::getAsBoolean, later)
                .thenCompose(
                        isDone ->
                                isDone
                                        ? CompletableFuture.completedStage(null)
                                        : poll(hasArrived, waitedMs + pauseMs));
    }

    private static CompletionStage<Void> unavailable() {
        String message = "this node has not received the ticket or token yet; try again";
        return CompletableFuture.failedStage(
                new WampException(WampError.UNAVAILABLE, Payload.of(message)));
    }
}
