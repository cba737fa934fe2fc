package io.patchbay.bridge.mapping;

import io.patchbay.api.bridge.BridgeRecord;
import io.patchbay.api.bridge.SendResult;
import io.patchbay.api.bridge.Sink;
import io.patchbay.bridge.support.ConnectorException;
import io.patchbay.bridge.support.ErrorMessages;
import io.patchbay.bridge.support.SendSlots;
import io.patchbay.support.plugin.PluginGuard;

import org.jspecify.annotations.Nullable;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.BooleanSupplier;

/**
 * Calls a connector's sink through a {@link ConnectorExecutor} and times out missing results.
 * Records are handed over in batches to amortize the thread switch; batches stay small while the
 * sink blocks. Confined to the mapping's task.
 */
public final class SupervisedSink implements Sink {
    private static final int MAX_BATCH_SIZE = 512;
    private static final long HEALTH_INTERVAL_NANOS = 5_000_000_000L;

    /** The time that a batch should take at most. A busy machine must not make batches small. */
    private static final long MAX_BATCH_NANOS = 250_000_000;

    /** Takes the place of a closed sink, so that it is not closed twice. */
    private static final Sink CLOSED =
            record ->
                    CompletableFuture.completedStage(SendResult.unavailable("the sink is closed"));

    private final Callable<Sink> opener;
    private final FailureTimer failureTimer;
    private final ConnectorExecutor executor;
    private final BooleanSupplier isStopping;
    private final SendSlots.Share slots;

    /** The results in send order, starting with the oldest outstanding one. */
    private final Queue<CompletableFuture<SendResult>> outstanding = new ArrayDeque<>();

    private Sink sink;
    private Runnable beforeBlocking = () -> {};

    private long oldestSinceNanos;
    private long lastActivityNanos = System.nanoTime();
    private String healthError = "";
    private List<Send> batch = new ArrayList<>();
    private int batchSize = 1;
    private @Nullable ConnectorException failure;

    private record Send(BridgeRecord record, CompletableFuture<SendResult> result) {}

    SupervisedSink(
            Callable<Sink> opener,
            ConnectorExecutor executor,
            BooleanSupplier isStopping,
            FailureTimer failureTimer,
            SendSlots.Share slots)
            throws Exception {
        this.opener = opener;
        this.failureTimer = failureTimer;
        this.sink = opener.call();
        this.executor = executor;
        this.isStopping = isStopping;
        this.slots = slots;
    }

    /** Returns the sink's share of the link, in which a slot must be reserved before each send. */
    public SendSlots.Share slots() {
        return slots;
    }

    /** Sets what to run before a flush, health check or replacement, each of which may block. */
    public void beforeBlocking(Runnable action) {
        beforeBlocking = action;
    }

    @Override
    public CompletionStage<SendResult> send(BridgeRecord record) {
        var result = new CompletableFuture<SendResult>();
        slots.use(result);
        if (outstanding.isEmpty()) {
            oldestSinceNanos = System.nanoTime();
        }
        outstanding.add(result);
        batch.add(new Send(record, result));
        if (batch.size() >= batchSize && failure == null) {
            sendBatch(false);
        }
        return result;
    }

    @Override
    public void flush() {
        beforeBlocking.run();
        if (failure == null) {
            sendBatch(true);
        }
        throwIfFailed();
    }

    private void sendBatch(boolean flush) {
        List<Send> sends = batch;
        batch = new ArrayList<>();
        long start = System.nanoTime();
        try {
            executor.call(
                    flush ? "send or flush" : "send",
                    isStopping,
                    () -> {
                        sends.forEach(this::sendOnExecutor);
                        if (flush && !executor.isStuck()) {
                            sink.flush();
                        }
                        return true;
                    });
            if (!flush) {
                long affordable =
                        batchSize * MAX_BATCH_NANOS / Math.max(1, System.nanoTime() - start);
                batchSize = Math.clamp(affordable, 1, Math.min(2 * batchSize, MAX_BATCH_SIZE));
            }
        } catch (Exception e) {
            failure = new ConnectorException(ErrorMessages.describe(e), e);
        }
    }

    private void sendOnExecutor(Send send) {
        if (executor.isStuck()) {
            return; // the batch was abandoned
        }
        try {
            sink.send(send.record).whenComplete((result, e) -> complete(send.result, result, e));
        } catch (RuntimeException e) {
            complete(send.result, null, e);
        }
    }

    private void complete(
            CompletableFuture<SendResult> target,
            @Nullable SendResult result,
            @Nullable Throwable e) {
        if (e == null) {
            target.complete(
                    result instanceof SendResult.Failure failed
                            ? failed.withCause(filter(failed.cause()))
                            : result);
        } else {
            target.completeExceptionally(executor.attribute("send", e));
        }
    }

    /** Removes secrets from a cause and shortens it, because every waiting record keeps its own. */
    private String filter(@Nullable String cause) {
        return ErrorMessages.shorten(executor.secrets().apply(String.valueOf(cause)));
    }

    /** Returns whether a new sink might have a different result. */
    private static boolean mayBeSinkFault(@Nullable SendResult result) {
        return result instanceof SendResult.Failure failed
                && failed.effect() != SendResult.Effect.NONE;
    }

    /**
     * Checks for a result that is overdue. Its time starts when all earlier results have arrived,
     * so that a backlog in the connector does not count. Checks the health of an idle sink instead.
     * Must be called periodically.
     *
     * @return a description of the delay or the health problem, or an empty string if there is none
     * @throws ConnectorException after the timeout; the sink must then be replaced
     */
    public String checkResults() {
        long now = System.nanoTime();
        while (!outstanding.isEmpty() && outstanding.element().isDone()) {
            CompletableFuture<SendResult> result = outstanding.remove();
            failureTimer.record(
                    result.isCompletedExceptionally() || mayBeSinkFault(result.resultNow()));
            oldestSinceNanos = now;
            lastActivityNanos = now;
            healthError = "";
        }
        if (outstanding.isEmpty()) {
            if (now - lastActivityNanos > HEALTH_INTERVAL_NANOS) {
                boolean wasUnhealthy = !healthError.isEmpty();
                healthError = checkHealth().orElse("");
                lastActivityNanos = System.nanoTime();
                if (!healthError.isEmpty() || wasUnhealthy) {
                    failureTimer.record(!healthError.isEmpty());
                }
            }
            return healthError;
        }
        long waited = now - oldestSinceNanos;
        if (waited <= Math.min(executor.timeout.toNanos(), 2 * executor.grace.toNanos())) {
            return "";
        }
        String error = PluginGuard.describe(executor.connector) + " has not reported a send result";
        if (waited > executor.timeout.toNanos()) {
            failure = new ConnectorException(error, null);
        }
        throwIfFailed();
        if (now - lastActivityNanos > HEALTH_INTERVAL_NANOS) {
            healthError = checkHealth().orElse("");
            lastActivityNanos = System.nanoTime();
        }
        return healthError.isEmpty() ? error : healthError;
    }

    /**
     * Replaces the connector's sink if it keeps failing. The caller's retry counts and backoff stay
     * as they are. To preserve order, the caller must have processed all results.
     *
     * @return whether the sink was replaced
     * @throws ConnectorException if no new sink can be opened
     */
    public boolean replaceIfFailing() {
        if (!failureTimer.isExpired()) {
            return false;
        }
        beforeBlocking.run();
        close();
        sink = CLOSED;
        try {
            sink = opener.call();
        } catch (Exception e) {
            throw new ConnectorException(ErrorMessages.describe(e), e);
        }
        failureTimer.record(false);

        return true;
    }

    @Override
    public Optional<String> checkHealth() {
        beforeBlocking.run();
        try {
            return executor.call("checkHealth", isStopping, sink::checkHealth)
                    .map(executor.secrets()::apply);
        } catch (Exception e) {
            throw new ConnectorException(ErrorMessages.describe(e), e);
        }
    }

    private void throwIfFailed() {
        ConnectorException cause = failure;
        if (cause != null) {
            SendResult abandoned = SendResult.unavailable(ErrorMessages.describe(cause));
            outstanding.forEach(result -> result.complete(abandoned));
            throw cause;
        }
    }

    @Override
    public boolean supportsPipelining() {
        return executor.query("supportsPipelining", sink::supportsPipelining);
    }

    @Override
    public void close() {
        slots.cancel();
        executor.close(sink);
        // Frees the slots, because a closed sink need not report its results.
        outstanding.forEach(
                result -> result.complete(SendResult.unavailable("the sink is closed")));
    }
}
