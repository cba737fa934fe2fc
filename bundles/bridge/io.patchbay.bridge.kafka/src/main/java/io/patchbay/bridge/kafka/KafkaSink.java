package io.patchbay.bridge.kafka;

import io.patchbay.api.bridge.BridgeRecord;
import io.patchbay.api.bridge.SendResult;
import io.patchbay.api.bridge.Sink;

import java.util.LinkedHashSet;
import java.util.SequencedSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/**
 * Sends the records of one mapping to Kafka. To preserve order, a failed producer is discarded
 * together with its unsent records and replaced when the bridge retries.
 */
final class KafkaSink implements Sink {
    private static final int MAX_CHECKED_TOPICS = 10_000;

    private final ProducerSettings settings;
    private final PartitionSelector partitionSelector;
    private final KafkaClusterClient cluster;

    /** The topics known to exist. Cleared when the producer is replaced. */
    private final SequencedSet<String> checkedTopics = new LinkedHashSet<>();

    private ProducerSession session;
    private boolean isTopicFixed;

    /** Creates the sink and its first producer. */
    KafkaSink(
            ProducerSettings settings,
            PartitionSelector partitionSelector,
            KafkaClusterClient cluster) {
        this.settings = settings;
        this.partitionSelector = partitionSelector;
        this.cluster = cluster;
        this.session = settings.open(cluster.responseLimit());
    }

    @Override
    public CompletionStage<SendResult> send(BridgeRecord record) {
        if (session.needsReplacement(record)) {
            session.close();
            checkedTopics.clear();
            session = settings.open(cluster.responseLimit());
            session.setTopicFixed(isTopicFixed);
        }
        if (!checkedTopics.contains(record.topic())) {
            if (cluster.isTopicMissing(record.topic())) {
                String cause = "topic " + record.topic() + " does not exist";
                if (!isTopicFixed) {
                    return CompletableFuture.completedStage(SendResult.rejected(cause));
                }
                session.abort(record, new SendResult.Retry(cause));
            } else if (checkedTopics.size() >= MAX_CHECKED_TOPICS) {
                checkedTopics.removeFirst();
            }
            checkedTopics.add(record.topic());
        }
        return session.send(record, partitionSelector);
    }

    @Override
    public void flush() {
        session.chargeMemory();
        session.flush();
    }

    @Override
    public void useFixedTopic() {
        isTopicFixed = true;
        session.setTopicFixed(true);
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
