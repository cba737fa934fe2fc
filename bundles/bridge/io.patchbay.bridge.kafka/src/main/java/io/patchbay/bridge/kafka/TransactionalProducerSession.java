package io.patchbay.bridge.kafka;

import io.patchbay.api.bridge.BridgeRecord;
import io.patchbay.api.bridge.SendResult;

import org.apache.kafka.clients.producer.Producer;
import org.apache.kafka.common.KafkaException;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * A producer session that sends all records between two flushes in one transaction, so {@code
 * read_committed} consumers see all of them or none. Not thread-safe.
 */
final class TransactionalProducerSession extends ProducerSession {
    /** The records of the open transaction. */
    private final List<BridgeRecord> pending = new ArrayList<>();

    private final AtomicBoolean hasRejected = new AtomicBoolean();

    /** Completes with the outcome of the open transaction. */
    private CompletableFuture<SendResult> commit = new CompletableFuture<>();

    /** Blocks until the transactions of the mapping's previous producer have finished. */
    TransactionalProducerSession(Producer<byte[], byte[]> producer) {
        super(producer);
        producer.initTransactions();
    }

    @Override
    CompletionStage<SendResult> send(BridgeRecord record, PartitionSelector partitionSelector) {
        if (pending.isEmpty()) {
            try {
                producer.beginTransaction();
            } catch (KafkaException | IllegalStateException e) {
                abort(record, toRetry(e));
            }
        }
        pending.add(record);
        return super.send(record, partitionSelector)
                .thenCombine(
                        commit,
                        (sent, outcome) -> sent instanceof SendResult.Rejected ? sent : outcome);
    }

    /**
     * Rejects only the first failed record: it aborts the transaction, and all others then fail
     * with the same exception.
     */
    @Override
    protected boolean mayReject() {
        return hasRejected.compareAndSet(false, true);
    }

    private static SendResult.Retry toRetry(RuntimeException cause) {
        return new SendResult.Retry(
                "Kafka transaction failed: " + KafkaErrorClassifier.unwrap(cause).getMessage());
    }

    @Override
    void flush() {
        if (pending.isEmpty()) {
            return;
        }
        SendResult outcome = SendResult.ACCEPTED;
        try {
            producer.commitTransaction();
        } catch (KafkaException | IllegalStateException e) {
            SendResult.Retry retry = toRetry(e);
            outcome = retry;
            pending.forEach(record -> abort(record, retry));
        }
        pending.clear();
        commit.complete(outcome);
        commit = new CompletableFuture<>();
    }

    @Override
    void close() {
        flush();
        super.close();
    }
}
