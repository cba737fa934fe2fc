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
    private final List<PendingSend> pending = new ArrayList<>();
    private final AtomicBoolean hasRejected = new AtomicBoolean();

    /**
     * A record in the open transaction, with the future that reports its result after the commit.
     */
    private record PendingSend(
            BridgeRecord record,
            CompletionStage<SendResult> sent,
            CompletableFuture<SendResult> future) {}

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
        var future = new CompletableFuture<SendResult>();
        pending.add(new PendingSend(record, super.send(record, partitionSelector), future));
        return future;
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
            pending.forEach(pendingSend -> abort(pendingSend.record(), retry));
        }
        for (PendingSend pendingSend : pending) {
            complete(pendingSend, outcome);
        }
        pending.clear();
    }

    /**
     * Completes a send with the outcome of the transaction, unless the record itself was rejected.
     */
    private static void complete(PendingSend pendingSend, SendResult outcome) {
        pendingSend
                .sent()
                .thenAccept(
                        sent ->
                                pendingSend
                                        .future()
                                        .complete(
                                                sent instanceof SendResult.Rejected
                                                        ? sent
                                                        : outcome));
    }

    @Override
    void close() {
        flush();
        super.close();
    }
}
