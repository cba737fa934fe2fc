package io.patchbay.bridge.mapping;

import io.patchbay.api.bridge.BridgeRecord;
import io.patchbay.api.bridge.RecordHeader;
import io.patchbay.api.bridge.SendResult;
import io.patchbay.api.config.ConfigReader;
import io.patchbay.bridge.queue.DeadLetter;
import io.patchbay.bridge.support.BufferAccount;
import io.patchbay.bridge.support.ErrorMessages;
import io.patchbay.bridge.support.SerialTask;
import io.patchbay.bridge.support.TurnQueue;
import io.patchbay.support.concurrent.Backoff;
import io.patchbay.wamp.Dict;
import io.patchbay.wamp.format.DecodeLimitException;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/**
 * Moves the dead letters of a mapping to a broker topic, as a task of its own. A dead letter stays
 * in the local queue until the broker has accepted it, and for good if the broker rejects it.
 */
final class DeadLetterForwarder implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(DeadLetterForwarder.class);
    private static final String HEADER_PREFIX = "x-dead-letter-";
    private static final int BATCH_SIZE = 500;
    private static final int OVERHEAD_BYTES = 1024;
    private static final long POLL_MILLIS = 200;
    private static final long STOP_TIMEOUT_MILLIS = 2000;

    private final RunningMapping mapping;
    private final SupervisedConnection connection;
    private final String topic;
    private final SerialTask task;
    private final Runnable listener;
    private final BufferAccount memory = new BufferAccount("the dead letters being forwarded");
    private final TurnQueue.Turn turn;
    private volatile boolean isClosed;
    private volatile String currentError = "";

    /** The ID up to which dead letters have been moved or rejected. */
    private long position = -1;

    /** The ID up to which dead letters are sent singly, so that an invalid one affects no other. */
    private long singleUntil = -1;

    private int failures;
    private long retryAtNanos = System.nanoTime();
    private @Nullable SupervisedSink openSink;

    private DeadLetterForwarder(
            RunningMapping mapping, SupervisedConnection connection, String topic) {
        this.mapping = mapping;
        this.connection = connection;
        this.topic = topic;
        this.task = new SerialTask("bridge-dead-letters-" + mapping.spec().name(), this::step);
        this.listener = task::wake;
        this.turn = TurnQueue.OUTBOUND.newTurn(listener);
    }

    /** Starts a forwarder, or returns {@code null} if the mapping has no dead-letter topic. */
    static @Nullable DeadLetterForwarder start(
            RunningMapping mapping, SupervisedConnection connection) {
        Optional<String> topic = mapping.spec().deadLetters().topic();
        if (topic.isEmpty()) {
            return null;
        }
        var forwarder = new DeadLetterForwarder(mapping, connection, topic.get());
        mapping.deadLetters.addListener(forwarder.listener);
        forwarder.task.start();
        return forwarder;
    }

    /** Returns why dead letters cannot be moved, or an empty string. */
    String currentError() {
        return currentError;
    }

    private long step() {
        if (isClosed) {
            closeSink();
            return SerialTask.DONE;
        }
        long backoffNanos = retryAtNanos - System.nanoTime();
        return backoffNanos > 0 ? backoffNanos : forward();
    }

    /** Reserves memory for a dead letter, its record and the headers of that. */
    private boolean tryReserve(long bytes) {
        return memory.tryAdd(2 * bytes + OVERHEAD_BYTES, turn, false);
    }

    private void closeSink() {
        turn.stopWaiting();
        if (openSink != null) {
            openSink.close();
            openSink = null;
        }
    }

    /** Forwards one batch, and returns the delay before the next. */
    private long forward() {
        try {
            if (!mapping.deadLetters.hasEntryAfter(position)) {
                turn.stopWaiting();
                if (openSink != null) {
                    openSink.slots().cancel();
                }
                currentError = "";
                return SerialTask.UNTIL_WOKEN;
            }
            if (openSink == null) {
                String name = mapping.sinkName() + "-dead-letters";
                openSink =
                        connection.openSink(
                                mapping,
                                "dead-letters",
                                name,
                                ConfigReader.of(Map.of()),
                                false,
                                listener);
            }
            boolean mayBatch =
                    position >= singleUntil
                            && !openSink.slots().isLimited()
                            && openSink.supportsPipelining();
            if (!openSink.slots().tryReserve()) {
                turn.stopWaiting();
                return SerialTask.UNTIL_WOKEN;
            }
            boolean hasForwarded = forwardBatch(openSink, mayBatch ? BATCH_SIZE : 1);
            openSink.slots().cancel();
            failures = 0;
            currentError = "";
            return hasForwarded ? 0 : TimeUnit.SECONDS.toNanos(1);
        } catch (Exception | LinkageError e) {
            closeSink();
            String error =
                    "failed to move dead letters to topic "
                            + topic
                            + ": "
                            + ErrorMessages.describe(e);
            if (!error.equals(currentError) && !isClosed) {
                LOG.warn("Mapping {}: {}; retrying", mapping.spec().name(), error);
            }
            currentError = error;
            retryAtNanos = System.nanoTime() + Backoff.RECONNECT.jitteredDelayNanos(++failures);
            return 0;
        } finally {
            memory.add(-memory.bytes());
        }
    }

    /** Returns whether the next batch may follow at once. */
    private boolean forwardBatch(SupervisedSink sink, int batchSize) throws Exception {
        List<DeadLetter> batch = mapping.deadLetters.list(position, batchSize, this::tryReserve);
        if (batch.isEmpty()) {
            return false;
        }
        List<CompletableFuture<SendResult>> results =
                batch.stream()
                        .map(deadLetter -> send(sink, deadLetter).toCompletableFuture())
                        .toList();
        sink.flush();
        var moved = new ArrayList<Long>();
        boolean isInterrupted = false;
        try {
            for (int i = 0; i < batch.size(); i++) {
                long id = batch.get(i).id();
                switch (await(sink, results.get(i))) {
                    case SendResult.Accepted accepted -> moved.add(id);
                    case SendResult.Failure rejected
                            when rejected.kind() == SendResult.Kind.INVALID ->
                            mapping.stats.recordError(
                                    "a dead letter stays on this node: " + rejected.cause());
                    case SendResult.Failure interrupted
                            when interrupted.kind() == SendResult.Kind.INTERRUPTED -> {
                        isInterrupted = true;
                        singleUntil = Math.max(singleUntil, id);
                    }
                    case SendResult.Failure failure -> throw new IOException(failure.cause());
                }
                position = isInterrupted ? position : id;
            }
        } finally {
            mapping.deadLetters.remove(moved);
        }
        sink.checkResults(); // lets the sink forget the results
        return !isInterrupted;
    }

    private SendResult await(SupervisedSink sink, CompletableFuture<SendResult> result)
            throws InterruptedException, ExecutionException {
        while (true) {
            try {
                return result.get(POLL_MILLIS, TimeUnit.MILLISECONDS);
            } catch (TimeoutException e) {
                sink.checkResults();
                if (isClosed) {
                    return SendResult.failed("the mapping has stopped");
                }
            }
        }
    }

    private CompletionStage<SendResult> send(SupervisedSink sink, DeadLetter deadLetter) {
        BridgeRecord original;
        try {
            original = mapping.toRecord(deadLetter);
        } catch (DecodeLimitException e) {
            String cause = String.valueOf(e.getMessage());
            return CompletableFuture.completedStage(
                    e.isTemporary() ? SendResult.failed(cause) : SendResult.invalid(cause));
        }
        if (original.topic().equals(topic)) {
            // The mapping consumes its own dead-letter topic, so forwarding would never end.
            return CompletableFuture.completedStage(
                    SendResult.invalid("it came from the dead-letter topic"));
        }
        var headers = new ArrayList<>(original.headers());
        headers.add(RecordHeader.of(HEADER_PREFIX + "mapping", mapping.spec().name()));
        headers.add(
                RecordHeader.of(
                        HEADER_PREFIX + "cause", deadLetter.cause().replaceAll("\\p{Cc}", " ")));
        if (!original.id().isEmpty()) {
            headers.add(RecordHeader.of(HEADER_PREFIX + "topic", original.topic()));
            headers.add(RecordHeader.of(HEADER_PREFIX + "id", original.id()));
            headers.add(
                    RecordHeader.of(
                            HEADER_PREFIX + "timestamp", Long.toString(original.timestamp())));
        }
        String id = mapping.sinkName() + "-" + deadLetter.time() + "-" + deadLetter.id();
        return sink.send(
                new BridgeRecord(
                        id,
                        topic,
                        original.key(),
                        headers,
                        original.payload(),
                        original.contentType(),
                        deadLetter.time(),
                        Dict.EMPTY));
    }

    /** Stops the task without an interrupt, which would close the dead-letter files. */
    @Override
    public void close() {
        isClosed = true;
        mapping.deadLetters.removeListener(listener);
        task.wake();
        try {
            if (!task.join(STOP_TIMEOUT_MILLIS)) {
                LOG.warn(
                        "Timed out forwarding dead letters of mapping {}; they will be sent again",
                        mapping.spec().name());
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
