package io.patchbay.security.authentication;

import io.patchbay.api.session.WampException;
import io.patchbay.spi.realm.JoinDecision;
import io.patchbay.spi.realm.LoginRejectedException;
import io.patchbay.wamp.Payload;
import io.patchbay.wamp.WampError;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SequencedSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Supplier;

/**
 * An asynchronous semaphore per key, with as many permits as the key may still fail. A running
 * attempt thus counts as a failure until its result is known. Thread-safe.
 *
 * <p>Logins that have begun go first, and then the newest. In the order of arrival, an overload
 * would give every permit to a login that is about to time out, and none would succeed.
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
        final SequencedSet<CompletableFuture<Boolean>> firstSteps = new LinkedHashSet<>();
        final SequencedSet<CompletableFuture<Boolean>> laterSteps = new LinkedHashSet<>();
        int used;

        int waiting() {
            return firstSteps.size() + laterSteps.size();
        }

        CompletableFuture<Boolean> removeNext() {
            return (laterSteps.isEmpty() ? firstSteps : laterSteps).removeLast();
        }
    }

    /**
     * One step of a login.
     *
     * @param executor starts the step if it had to wait
     * @param canceled completes when the client has left
     */
    record Step(boolean isFirst, Executor executor, CompletionStage<?> canceled) {}

    AttemptGate(BackoffThrottle failures) {
        this.failures = failures;
    }

    /**
     * Runs an attempt once it has a permit. Fails with {@link LoginRejectedException} if the key is
     * throttled before that, and with {@link WampException} if too many attempts are waiting.
     */
    <T> CompletionStage<T> run(String key, Step step, Supplier<CompletionStage<T>> attempt) {
        CompletableFuture<Boolean> permit = acquire(key, step);
        if (!permit.isDone()) {
            step.canceled().thenRun(() -> cancel(key, permit));
        }
        CompletionStage<T> result =
                permit.isDone()
                        ? permit.thenCompose(granted -> attempt.get())
                        : permit.thenComposeAsync(granted -> attempt.get(), step.executor());
        return result.whenComplete(
                (value, failure) -> {
                    if (!permit.isCompletedExceptionally()) {
                        release(key);
                    }
                });
    }

    private synchronized CompletableFuture<Boolean> acquire(String key, Step step) {
        int limit = failures.remainingAttempts(key);
        if (limit == 0) {
            return CompletableFuture.failedFuture(rejection());
        }
        Permits permits = active.computeIfAbsent(key, absent -> new Permits());
        if (permits.used < limit && permits.waiting() == 0) {
            permits.used++;
            return CompletableFuture.completedFuture(true);
        }
        if (permits.waiting() == MAX_WAITING) {
            overflowed.increment();
            return CompletableFuture.failedFuture(
                    new WampException(WampError.UNAVAILABLE, Payload.EMPTY));
        }
        var permit = new CompletableFuture<Boolean>();
        (step.isFirst() ? permits.firstSteps : permits.laterSteps).add(permit);
        return permit;
    }

    /** A client that has left must not get a permit: its event loop may have stopped. */
    private void cancel(String key, CompletableFuture<Boolean> permit) {
        boolean wasWaiting;
        synchronized (this) {
            Permits permits = active.get(key);
            wasWaiting =
                    permits != null
                            && (permits.firstSteps.remove(permit)
                                    || permits.laterSteps.remove(permit));
        }
        if (wasWaiting) {
            permit.cancel(false);
        }
    }

    private void release(String key) {
        List<CompletableFuture<Boolean>> decided = new ArrayList<>();
        boolean isThrottled;
        synchronized (this) {
            Permits permits = Objects.requireNonNull(active.get(key));
            int limit = failures.remainingAttempts(key);
            isThrottled = limit == 0;
            permits.used--;
            while (permits.waiting() > 0 && (isThrottled || permits.used < limit)) {
                decided.add(permits.removeNext());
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
