package io.patchbay.testkit;

import static org.assertj.core.api.Assertions.assertThat;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.patchbay.api.bridge.BridgeRecord;
import io.patchbay.api.bridge.RecordHandler;

import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;

/**
 * A handler that collects the records consumed by a connector, and acknowledges them immediately or
 * under the test's control. Thread-safe.
 */
public final class RecordingRecordHandler implements RecordHandler {
    private static final long TIMEOUT_NANOS = TimeUnit.MINUTES.toNanos(1);

    /**
     * The accepted records. Their acknowledgement futures are in {@link #acks}, in the same order.
     */
    public final List<BridgeRecord> records = new CopyOnWriteArrayList<>();

    /** The stages returned by {@link #accept}; a test completes one to acknowledge its record. */
    public final List<CompletableFuture<Void>> acks = new CopyOnWriteArrayList<>();

    /** The causes reported for unreadable records. */
    public final List<String> deadLetterCauses = new CopyOnWriteArrayList<>();

    /** The sum of the reported losses. */
    public final AtomicLong lostCount = new AtomicLong();

    private final boolean autoAck;

    /**
     * @param autoAck whether to acknowledge each record immediately
     */
    public RecordingRecordHandler(boolean autoAck) {
        this.autoAck = autoAck;
    }

    @Override
    public synchronized CompletionStage<Void> accept(BridgeRecord record) {
        var ack = new CompletableFuture<Void>();
        if (autoAck) {
            ack.complete(null);
        }
        acks.add(ack);
        records.add(record);
        notifyAll();
        return ack;
    }

    @Override
    public CompletionStage<Void> deadLetter(BridgeRecord record, String cause) {
        deadLetterCauses.add(cause);
        return CompletableFuture.completedStage(null);
    }

    @Override
    public void reportLoss(long count, String cause) {
        lostCount.addAndGet(count);
    }

    @Override
    public boolean isFull() {
        return false;
    }

    /** Returns the payloads as UTF-8 strings. */
    public List<String> payloads() {
        return records.stream().map(record -> new String(record.payloadOrEmpty(), UTF_8)).toList();
    }

    /** Waits until at least {@code count} records have arrived, and fails after one minute. */
    public RecordingRecordHandler awaitRecords(int count) throws InterruptedException {
        await(() -> records.size() >= count);
        assertThat(records).hasSizeGreaterThanOrEqualTo(count);
        return this;
    }

    /** Waits until a record with the given payload has arrived, and fails after one minute. */
    public void awaitPayload(String payload) throws InterruptedException {
        await(() -> payloads().contains(payload));
        assertThat(payloads()).contains(payload);
    }

    private synchronized void await(BooleanSupplier condition) throws InterruptedException {
        long deadline = System.nanoTime() + TIMEOUT_NANOS;
        while (!condition.getAsBoolean() && System.nanoTime() - deadline < 0) {
            TimeUnit.NANOSECONDS.timedWait(this, deadline - System.nanoTime());
        }
    }

    @Override
    public boolean tryReserve(long bytes, Runnable onAvailable) {
        return true;
    }
}
