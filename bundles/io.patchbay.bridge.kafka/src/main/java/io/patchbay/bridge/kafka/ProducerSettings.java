package io.patchbay.bridge.kafka;

import io.patchbay.api.config.ConfigReader;
import io.patchbay.support.memory.MemoryPolicy;

import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.Producer;
import org.apache.kafka.clients.producer.ProducerConfig;
import org.apache.kafka.common.serialization.ByteArraySerializer;

import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** Translates the options of a mapping to a Kafka producer configuration. */
final class ProducerSettings {
    /** Maximum time that a send blocks the mapping while Kafka is unresponsive. */
    private static final int MAX_BLOCK_MS = 10_000;

    /** The highest number of in-flight requests for which the broker preserves order. */
    private static final int MAX_IN_FLIGHT_REQUESTS = 5;

    private static final int BATCH_BYTES = 128 * 1024;
    private static final int MAX_BATCH_BYTES = 32 * 1024 * 1024;

    private final Map<String, Object> config = new HashMap<>();

    ProducerSettings(String mapping, ConfigReader options, Map<String, Object> clientConfig) {
        String acks = acks(options);
        boolean isIdempotent = acks.equals("all");
        int limit = isIdempotent ? MAX_IN_FLIGHT_REQUESTS : Integer.MAX_VALUE;
        int inFlight = options.getInt("partition_onwire_limit", MAX_IN_FLIGHT_REQUESTS, 1, limit);
        int batchBytes = options.getInt("max_batch_size", BATCH_BYTES, 0, MAX_BATCH_BYTES);
        config.put(ProducerConfig.ACKS_CONFIG, acks);
        config.put(ProducerConfig.ENABLE_IDEMPOTENCE_CONFIG, isIdempotent);
        config.put(
                ProducerConfig.MAX_IN_FLIGHT_REQUESTS_PER_CONNECTION, isIdempotent ? inFlight : 1);
        config.put(ProducerConfig.COMPRESSION_TYPE_CONFIG, compression(options));
        config.put(
                ProducerConfig.REQUEST_TIMEOUT_MS_CONFIG, millis(options, "ack_timeout", 10_000));
        config.put(
                ProducerConfig.RETRY_BACKOFF_MS_CONFIG, millis(options, "retry_backoff_ms", 100));
        config.put(ProducerConfig.LINGER_MS_CONFIG, millis(options, "max_linger_ms", 2));
        config.put(ProducerConfig.BATCH_SIZE_CONFIG, batchBytes);
        config.put(ProducerConfig.BUFFER_MEMORY_CONFIG, bufferBytes(batchBytes, clientConfig));
        config.put(ProducerConfig.MAX_BLOCK_MS_CONFIG, (long) MAX_BLOCK_MS);
        config.putAll(clientConfig);
        config.put(ProducerConfig.CLIENT_ID_CONFIG, clientConfig.get("client.id") + "-" + mapping);
        if (options.getBoolean("transactions", false)) {
            if (!isIdempotent) {
                throw options.invalid("required_acks", "all when transactions are enabled");
            }
            config.put(ProducerConfig.TRANSACTIONAL_ID_CONFIG, "patchbay-" + mapping);
        }
        // Accepted but ignored: the bridge handles retries and back-pressure itself.
        List.of("max_retries", "max_linger_count", "partition_buffer_limit", "acknowledge")
                .forEach(options::findString);
    }

    /** Leaves room for the largest request and batch, which the producer would otherwise reject. */
    private static long bufferBytes(int batchBytes, Map<String, Object> clientConfig) {
        String request = String.valueOf(clientConfig.get(ProducerConfig.MAX_REQUEST_SIZE_CONFIG));
        long requestBytes = request.matches("[0-9]{1,10}") ? Long.parseLong(request) : 0;
        return Math.max(
                MemoryPolicy.KAFKA_PRODUCER_BUFFER.bytes(), 2 * Math.max(requestBytes, batchBytes));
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

    private static int millis(ConfigReader options, String key, int defaultMs) {
        return Math.toIntExact(options.getDuration(key, Duration.ofMillis(defaultMs)).toMillis());
    }

    /** Creates a producer session. Blocks on the broker if transactions are enabled. */
    ProducerSession open(ResponseLimit limit) {
        var bytes = new ByteArraySerializer();
        Producer<byte[], byte[]> kafkaProducer =
                KafkaClientFactory.create(limit, () -> new KafkaProducer<>(config, bytes, bytes));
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
