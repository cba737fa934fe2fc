package io.patchbay.security.authentication;

import io.patchbay.api.realm.JoinDecision;
import io.patchbay.api.realm.LoginRejectedException;
import io.patchbay.api.session.WampException;
import io.patchbay.wamp.Payload;
import io.patchbay.wamp.WampError;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Supplier;

/**
 * An asynchronous, fair semaphore per key, with as many permits as the key may still fail. A
 * running attempt thus counts as a failure until its result is known. Thread-safe.
 */
final class AttemptGate {
    /** Per key. The memory of a waiting attempt is charged to its connection. */
    private static final int MAX_WAITING = 10_000;

    final LongAdder throttled = new LongAdder();
    final LongAdder overflowed = new LongAdder();
    private final BackoffThrottle failures;

    /** The keys with running attempts. Guarded by this. */
    private final Map<String, Permits> active = new HashMap<>();

    private static final class Permits {
        final Queue<CompletableFuture<Boolean>> waiting = new ArrayDeque<>();
        int used;
    }

    AttemptGate(BackoffThrottle failures) {
        this.failures = failures;
    }

    /**
     * Runs an attempt once it has a permit. Fails with {@link LoginRejectedException} if the key is
     * throttled before that, and with {@link WampException} if too many attempts are waiting.
     *
     * @param executor starts the attempt if it had to wait
     */
    <T> CompletionStage<T> run(
            String key, Executor executor, Supplier<CompletionStage<T>> attempt) {
        CompletableFuture<Boolean> permit = acquire(key);
        CompletionStage<T> result =
                permit.isDone()
                        ? permit.thenCompose(granted -> attempt.get())
                        : permit.thenComposeAsync(granted -> attempt.get(), executor);
        return result.whenComplete(
                (value, failure) -> {
                    if (!permit.isCompletedExceptionally()) {
                        release(key);
                    }
                });
    }

    private synchronized CompletableFuture<Boolean> acquire(String key) {
        int limit = failures.remainingAttempts(key);
        if (limit == 0) {
            return CompletableFuture.failedFuture(rejection());
        }
        Permits permits = active.computeIfAbsent(key, absent -> new Permits());
        if (permits.used < limit && permits.waiting.isEmpty()) {
            permits.used++;
            return CompletableFuture.completedFuture(true);
        }
        if (permits.waiting.size() == MAX_WAITING) {
            overflowed.increment();
            return CompletableFuture.failedFuture(
                    new WampException(WampError.UNAVAILABLE, Payload.EMPTY));
        }
        var permit = new CompletableFuture<Boolean>();
        permits.waiting.add(permit);
        return permit;
    }

    private void release(String key) {
        List<CompletableFuture<Boolean>> decided = new ArrayList<>();
        boolean isThrottled;
        synchronized (this) {
            Permits permits = Objects.requireNonNull(active.get(key));
            int limit = failures.remainingAttempts(key);
            isThrottled = limit == 0;
            permits.used--;
            while (!permits.waiting.isEmpty() && (isThrottled || permits.used < limit)) {
                decided.add(permits.waiting.remove());
                permits.used += isThrottled ? 0 : 1;
            }
            if (permits.used == 0) {
                active.remove(key);
            }
        }
        for (CompletableFuture<Boolean> permit : decided) {
            if (isThrottled) {
                permit.completeExceptionally(rejection());
            } else {
                permit.complete(true);
            }
        }
    }

    private LoginRejectedException rejection() {
        throttled.increment();
        return new LoginRejectedException(JoinDecision.THROTTLED);
    }
}
