package io.patchbay.bridge.kafka;

import io.patchbay.api.bridge.BridgeRecord;
import io.patchbay.api.bridge.SendResult;
import io.patchbay.api.bridge.Sink;

import java.util.HashSet;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/**
 * Sends the records of one mapping to Kafka. To preserve order, a failed producer is discarded
 * together with its unsent records and replaced when the bridge retries.
 */
final class KafkaSink implements Sink {
    private final ProducerSettings settings;
    private final PartitionSelector partitionSelector;
    private final KafkaClusterClient cluster;

    /** The topics known to exist. Cleared when the producer is replaced. */
    private final Set<String> checkedTopics = new HashSet<>();

    private ProducerSession session;

    /** Creates the sink and its first producer. */
    KafkaSink(
            ProducerSettings settings,
            PartitionSelector partitionSelector,
            KafkaClusterClient cluster) {
        this.settings = settings;
        this.partitionSelector = partitionSelector;
        this.cluster = cluster;
        this.session = settings.open();
    }

    @Override
    public CompletionStage<SendResult> send(BridgeRecord record) {
        if (session.needsReplacement(record)) {
            session.close();
            checkedTopics.clear();
            session = settings.open();
        }
        if (!checkedTopics.contains(record.topic())) {
            if (cluster.isTopicMissing(record.topic())) {
                return CompletableFuture.completedStage(
                        SendResult.rejected("topic " + record.topic() + " does not exist"));
            }
            checkedTopics.add(record.topic());
        }
        return session.send(record, partitionSelector);
    }

    @Override
    public void flush() {
        session.flush();
    }

    @Override
    public boolean supportsPipelining() {
        return true;
    }

    @Override
    public void close() {
        session.close();
    }
}
