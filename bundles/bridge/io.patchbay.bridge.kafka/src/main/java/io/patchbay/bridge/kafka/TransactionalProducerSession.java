package io.patchbay.bridge.kafka;

import io.patchbay.api.bridge.BridgeRecord;
import io.patchbay.api.bridge.SendResult;

import org.apache.kafka.clients.producer.Producer;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.TopicPartition;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * A producer session that sends all records between two flushes in one transaction, so {@code
 * read_committed} consumers see all of them or none. Has only one sender.
 */
final class TransactionalProducerSession extends ProducerSession {
    private boolean isInitialized;
    private boolean isInTransaction;
    private final AtomicBoolean hasRejected = new AtomicBoolean();

    /** Completes with the outcome of the open transaction. */
    private CompletableFuture<SendResult> commit = new CompletableFuture<>();

    TransactionalProducerSession(
            Producer<byte[], byte[]> producer, PendingRecords pending, long reservedBytes) {
        super(producer, pending, reservedBytes);
    }

    @Override
    CompletionStage<SendResult> send(Sender sender, BridgeRecord record, TopicPartition partition) {
        if (!isInitialized) {
            producer().initTransactions(); // waits for those of the mapping's previous producer
            isInitialized = true;
        }
        if (!isInTransaction) {
            producer().beginTransaction();
            isInTransaction = true;
        }
        return super.send(sender, record, partition)
                .thenCombine(
                        commit,
                        (sent, outcome) -> sent instanceof SendResult.Failure ? sent : outcome);
    }

    /**
     * Rejects only the first failed record: it aborts the transaction, and all others then fail
     * with the same exception.
     */
    @Override
    protected boolean mayReject() {
        return hasRejected.compareAndSet(false, true);
    }

    @Override
    protected boolean mayInterrupt() {
        return false;
    }

    @Override
    void flush() {
        if (!isInTransaction) {
            return;
        }
        SendResult outcome = SendResult.ACCEPTED;
        try {
            producer().commitTransaction();
        } catch (KafkaException | IllegalStateException e) {
            String cause =
                    "Kafka transaction failed: " + KafkaErrorClassifier.unwrap(e).getMessage();
            outcome = SendResult.unavailable(cause);
            abort(cause);
        }
        isInTransaction = false;
        commit.complete(outcome);
        commit = new CompletableFuture<>();
    }
}
