package io.patchbay.bridge.kafka;

import io.patchbay.api.config.ConfigReader;

import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.Producer;
import org.apache.kafka.clients.producer.ProducerConfig;
import org.apache.kafka.common.serialization.ByteArraySerializer;

import java.time.Duration;
import java.util.HashMap;
import java.util.Map;

/** Translates the options of a mapping to a Kafka producer configuration. */
final class ProducerSettings {
    /** Maximum time that a send blocks the mapping while Kafka is unresponsive. */
    private static final int MAX_BLOCK_MS = 10_000;

    /** The highest number of in-flight requests for which the broker preserves order. */
    private static final int MAX_IN_FLIGHT_REQUESTS = 5;

    private static final int BATCH_BYTES = 128 * 1024;
    private static final int BUFFER_BYTES = 32 * 1024 * 1024;

    private final Map<String, Object> config;

    ProducerSettings(String mapping, ConfigReader options, Map<String, Object> clientConfig) {
        config = new HashMap<>();
        String acks = acks(options);
        config.put(ProducerConfig.ACKS_CONFIG, acks);
        config.put(ProducerConfig.ENABLE_IDEMPOTENCE_CONFIG, acks.equals("all"));
        int maxInFlight =
                options.getInt(
                        "partition_onwire_limit",
                        MAX_IN_FLIGHT_REQUESTS,
                        1,
                        acks.equals("all") ? MAX_IN_FLIGHT_REQUESTS : Integer.MAX_VALUE);
        config.put(
                ProducerConfig.MAX_IN_FLIGHT_REQUESTS_PER_CONNECTION,
                acks.equals("all") ? maxInFlight : 1);
        config.put(ProducerConfig.COMPRESSION_TYPE_CONFIG, compression(options));
        config.put(
                ProducerConfig.REQUEST_TIMEOUT_MS_CONFIG,
                millis(options, "ack_timeout", Duration.ofSeconds(10)));
        config.put(
                ProducerConfig.RETRY_BACKOFF_MS_CONFIG,
                (long) millis(options, "retry_backoff_ms", Duration.ofMillis(100)));
        config.put(
                ProducerConfig.LINGER_MS_CONFIG,
                (long) millis(options, "max_linger_ms", Duration.ofMillis(2)));
        config.put(
                ProducerConfig.BATCH_SIZE_CONFIG,
                options.getInt("max_batch_size", BATCH_BYTES, 0, BUFFER_BYTES));
        config.put(ProducerConfig.BUFFER_MEMORY_CONFIG, (long) BUFFER_BYTES);
        config.put(ProducerConfig.MAX_BLOCK_MS_CONFIG, (long) MAX_BLOCK_MS);
        config.putAll(clientConfig);
        config.put(ProducerConfig.CLIENT_ID_CONFIG, clientConfig.get("client.id") + "-" + mapping);
        if (options.getBoolean("transactions", false)) {
            if (!acks.equals("all")) {
                throw options.invalid("required_acks", "all when transactions are enabled");
            }
            config.put(ProducerConfig.TRANSACTIONAL_ID_CONFIG, "patchbay-" + mapping);
        }
        // Accepted but ignored: the bridge handles retries and back-pressure itself.
        options.findString("max_retries");
        options.findString("max_linger_count");
        options.findString("partition_buffer_limit");
        options.findString("acknowledge");
    }

    private static String acks(ConfigReader options) {
        return switch (options.getChoice(
                "required_acks", "all", "leader", "none", "-1", "1", "0")) {
            case "leader", "1" -> "1";
            case "none", "0" -> "0";
            default -> "all";
        };
    }

    private static String compression(ConfigReader options) {
        String name =
                options.getChoice(
                        "compression", "none", "no_compression", "gzip", "snappy", "lz4", "zstd");
        return name.equals("no_compression") ? "none" : name;
    }

    private static int millis(ConfigReader options, String key, Duration defaultValue) {
        return Math.toIntExact(options.getDuration(key, defaultValue).toMillis());
    }

    /** Creates a producer session. Blocks on the broker if transactions are enabled. */
    ProducerSession open() {
        Producer<byte[], byte[]> kafkaProducer =
                KafkaClientFactory.create(
                        () ->
                                new KafkaProducer<>(
                                        config,
                                        new ByteArraySerializer(),
                                        new ByteArraySerializer()));
        if (!config.containsKey(ProducerConfig.TRANSACTIONAL_ID_CONFIG)) {
            return new ProducerSession(kafkaProducer);
        }
        try {
            return new TransactionalProducerSession(kafkaProducer);
        } catch (RuntimeException e) {
            kafkaProducer.close(Duration.ZERO);
            throw e;
        }
    }
}
