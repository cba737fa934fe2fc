package io.patchbay.bridge.kafka;

import io.patchbay.api.config.ConfigReader;

import org.apache.kafka.clients.consumer.Consumer;
import org.apache.kafka.clients.consumer.ConsumerConfig;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;

import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * The Kafka consumer settings of an inbound mapping.
 *
 * @param name the mapping name
 * @param skipCorruptRecords whether a corrupt record is dead-lettered instead of blocking its
 *     partition
 * @param config the Kafka consumer configuration
 */
record ConsumerSettings(
        String name, List<String> topics, boolean skipCorruptRecords, Map<String, Object> config) {
    private static final String TOPICS = "topics";

    /** Also bounds the number of records that the handler receives after it requests a pause. */
    private static final int MAX_POLL_RECORDS = 500;

    /** Time without a heartbeat after which the group reassigns this consumer's partitions. */
    private static final int SESSION_TIMEOUT_MS = 10_000;

    static ConsumerSettings of(
            String mapping, int shard, ConfigReader options, Map<String, Object> clientConfig) {
        List<String> topics = options.getStringList(TOPICS);
        if (topics.isEmpty()) {
            throw options.invalid(TOPICS, "one or more topics");
        }
        var config = new HashMap<String, Object>();
        config.put(ConsumerConfig.MAX_POLL_RECORDS_CONFIG, MAX_POLL_RECORDS);
        config.put(ConsumerConfig.ISOLATION_LEVEL_CONFIG, "read_committed");
        config.put(ConsumerConfig.SESSION_TIMEOUT_MS_CONFIG, SESSION_TIMEOUT_MS);
        config.putAll(clientConfig);
        String clientId = clientConfig.get("client.id") + "-" + mapping + "-" + shard;
        String group = options.getString("group", "patchbay-" + mapping);
        String begin = options.getChoice("begin", "earliest", "latest");
        config.put(ConsumerConfig.CLIENT_ID_CONFIG, clientId);
        config.put(ConsumerConfig.GROUP_ID_CONFIG, group);
        config.put(ConsumerConfig.AUTO_OFFSET_RESET_CONFIG, begin);
        config.put(ConsumerConfig.ENABLE_AUTO_COMMIT_CONFIG, false);
        config.put(ConsumerConfig.ALLOW_AUTO_CREATE_TOPICS_CONFIG, false);
        boolean skipCorruptRecords =
                options.getChoice("damaged", "dead_letter", "wait").equals("dead_letter");
        return new ConsumerSettings(mapping, topics, skipCorruptRecords, config);
    }

    Consumer<byte[], byte[]> open() {
        var bytes = new ByteArrayDeserializer();
        return KafkaClientFactory.create(() -> new KafkaConsumer<>(config, bytes, bytes));
    }
}
