package io.patchbay.bridge.kafka;

import io.patchbay.api.bridge.BrokerConnection;
import io.patchbay.api.bridge.RecordHandler;
import io.patchbay.api.bridge.Sink;
import io.patchbay.api.bridge.Source;
import io.patchbay.api.config.ConfigReader;

import org.jspecify.annotations.Nullable;

import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * The connection of a link to its Kafka cluster.
 *
 * @param topicAliases topic aliases available to mapping expressions
 */
record KafkaConnection(KafkaClusterClient cluster, Map<String, Object> topicAliases)
        implements BrokerConnection {
    @Override
    public Sink sink(String mapping, ConfigReader options) {
        var settings =
                new ProducerSettings(mapping, SinkOptions.of(options), cluster.clientConfig());
        return new KafkaSink(mapping, settings, PartitionSelector.of(options), cluster);
    }

    @Override
    public Source source(String mapping, int shard, ConfigReader options, RecordHandler handler)
            throws Exception {
        return start(mapping, shard, options, null, handler);
    }

    @Override
    public Source resumeSource(
            String mapping,
            int shard,
            ConfigReader options,
            ConfigReader previous,
            RecordHandler handler)
            throws Exception {
        return start(
                mapping,
                shard,
                options,
                ConsumerSettings.of(mapping, shard, previous, Map.of()),
                handler);
    }

    private Source start(
            String mapping,
            int shard,
            ConfigReader options,
            @Nullable ConsumerSettings previous,
            RecordHandler handler)
            throws Exception {
        var settings = ConsumerSettings.of(mapping, shard, options, cluster.clientConfig());
        var topics =
                new TopicMonitor(
                        settings, cluster.awaitTopics(settings.topics()), cluster::describeTopics);
        return new KafkaSource(settings, topics, cluster.group(settings).prepare(previous), handler)
                .start();
    }

    @Override
    public List<Map<String, Object>> resetOffsets(
            String mapping, ConfigReader options, ConfigReader position) throws Exception {
        return cluster.resetOffsets(
                ConsumerSettings.of(mapping, 0, options, cluster.clientConfig()), position);
    }

    @Override
    public Optional<String> currentError() {
        return cluster.currentError();
    }

    @Override
    public Map<String, Object> context() {
        return Map.of("kafka", Map.of("topics", topicAliases));
    }

    @Override
    public void close() {
        cluster.close();
    }
}
