package io.patchbay.bridge.kafka;

import io.patchbay.api.config.ConfigReader;
import io.patchbay.support.memory.MemoryPolicy;

import org.apache.kafka.clients.consumer.Consumer;
import org.apache.kafka.clients.consumer.ConsumerConfig;
import org.apache.kafka.clients.consumer.ConsumerRebalanceListener;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;
import org.jspecify.annotations.Nullable;

import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.IntPredicate;
import java.util.function.LongSupplier;
import java.util.regex.Pattern;

/**
 * The Kafka consumer settings of an inbound mapping.
 *
 * @param name the mapping name
 * @param pattern selects the topics if {@code topics} is empty
 * @param beginsAtEnd whether the records from before the mapping's first start are skipped
 * @param beginMillis the time from which partitions without a committed offset are consumed, or
 *     {@code null} for their beginning
 * @param skipCorruptRecords whether a corrupt record is dead-lettered instead of blocking its
 *     partition
 * @param maxRecordBytes the decompressed size of the largest record that is read
 * @param config the Kafka consumer configuration
 */
record ConsumerSettings(
        String name,
        List<String> topics,
        @Nullable Pattern pattern,
        boolean beginsAtEnd,
        @Nullable Long beginMillis,
        boolean skipCorruptRecords,
        int maxRecordBytes,
        Map<String, Object> config) {
    /** How soon a consumer finds a new partition or topic. */
    private static final int METADATA_REFRESH_MS = 5000;

    /** Time without a heartbeat after which the group reassigns this consumer's partitions. */
    private static final int SESSION_TIMEOUT_MS = 10_000;

    /** Also the interval at which the heartbeat thread of an idle consumer wakes up. */
    private static final int RETRY_BACKOFF_MS = 500;

    static ConsumerSettings of(
            String mapping, int shard, ConfigReader reader, Map<String, Object> clientConfig) {
        SourceOptions options = SourceOptions.of(reader);
        var config = new HashMap<String, Object>();

        config.put(ConsumerConfig.FETCH_MAX_BYTES_CONFIG, MemoryPolicy.KAFKA_FETCH.intBytes());
        config.put(
                ConsumerConfig.MAX_PARTITION_FETCH_BYTES_CONFIG,
                ConsumerConfig.DEFAULT_MAX_PARTITION_FETCH_BYTES);
        config.put(ConsumerConfig.METADATA_MAX_AGE_CONFIG, METADATA_REFRESH_MS);
        config.put(ConsumerConfig.ISOLATION_LEVEL_CONFIG, "read_committed");
        config.put(ConsumerConfig.SESSION_TIMEOUT_MS_CONFIG, SESSION_TIMEOUT_MS);
        config.put(ConsumerConfig.RETRY_BACKOFF_MS_CONFIG, RETRY_BACKOFF_MS);
        config.putAll(clientConfig);
        String clientId = clientConfig.get("client.id") + "-" + mapping + "-" + shard;
        config.put(ConsumerConfig.CLIENT_ID_CONFIG, clientId);
        config.put(ConsumerConfig.GROUP_ID_CONFIG, options.groupOf(mapping));
        config.put(ConsumerConfig.AUTO_OFFSET_RESET_CONFIG, "none"); // see StartPositions
        config.put(ConsumerConfig.ENABLE_AUTO_COMMIT_CONFIG, false);
        config.put(ConsumerConfig.ALLOW_AUTO_CREATE_TOPICS_CONFIG, false);
        return new ConsumerSettings(
                mapping,
                options.topics(),
                options.compiledPattern().orElse(null),
                options.begin().equalsIgnoreCase("latest"),
                SourceOptions.parseTime(options.begin()).orElse(null),
                options.damaged().equals("dead_letter"),
                options.maxRecordBytes().orElse(MemoryPolicy.KAFKA_RECORD.intBytes()),
                config);
    }

    /**
     * Rejects link properties that select the KIP-848 group protocol. Its consumer is a separate
     * implementation, which accepts no session timeout.
     */
    static void validateProperties(ConfigReader properties) {
        String key = ConsumerConfig.GROUP_PROTOCOL_CONFIG;
        if (!properties.getString(key, "classic").strip().equalsIgnoreCase("classic")) {
            throw properties.invalid(
                    key, "classic, the only group protocol that inbound mappings support");
        }
    }

    /**
     * Reads an ISO 8601 time as milliseconds since the epoch.
     *
     * @param alternatives the other valid values, for the error message
     */
    static long readTime(ConfigReader options, String key, String alternatives) {
        return SourceOptions.parseTime(options.getString(key))
                .orElseThrow(
                        () -> options.invalid(key, alternatives + " or " + SourceOptions.TIME));
    }

    boolean selects(String topic) {
        return pattern == null ? topics.contains(topic) : pattern.matcher(topic).matches();
    }

    boolean hasSameTopics(ConsumerSettings other) {
        return topics.equals(other.topics)
                && String.valueOf(pattern).equals(String.valueOf(other.pattern));
    }

    String group() {
        return String.valueOf(config.get(ConsumerConfig.GROUP_ID_CONFIG));
    }

    /** Creates the limit for a fetch response, whose first batch may exceed the fetch size. */
    ResponseLimit newResponseLimit(LongSupplier bufferedBytes, IntPredicate admission) {
        return new ResponseLimit(
                number(ConsumerConfig.FETCH_MAX_BYTES_CONFIG)
                        + ClientMemory.batchBytes(maxRecordBytes),
                bufferedBytes,
                admission,
                "raise message_bytes_max if the topic has batches of this size");
    }

    Duration sessionTimeout() {
        return Duration.ofMillis(number(ConsumerConfig.SESSION_TIMEOUT_MS_CONFIG));
    }

    private long number(String key) {
        return Long.parseLong(String.valueOf(config.get(key)).strip());
    }

    void subscribe(
            Consumer<?, ?> consumer,
            List<String> usableTopics,
            ConsumerRebalanceListener listener) {
        if (pattern == null) {
            consumer.subscribe(usableTopics, listener);
        } else {
            consumer.subscribe(pattern, listener);
        }
    }

    KafkaConsumer<byte[], byte[]> open(ResponseLimit limit) {
        var bytes = new ByteArrayDeserializer();
        return KafkaClientFactory.create(limit, () -> new KafkaConsumer<>(config, bytes, bytes));
    }
}
