package io.patchbay.bridge.kafka;

import io.patchbay.api.bridge.BridgeRecord;
import io.patchbay.api.bridge.SendResult;
import io.patchbay.support.memory.MemoryPolicy;

import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.Producer;
import org.apache.kafka.clients.producer.ProducerConfig;
import org.apache.kafka.common.serialization.ByteArraySerializer;

import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.function.BiConsumer;

/** Translates the options of a mapping to a Kafka producer configuration. */
final class ProducerSettings {
    /** Maximum time that a send blocks the mapping while Kafka is unresponsive. */
    private static final int MAX_BLOCK_MS = 10_000;

    /** The time after which the sink checks whether the topic that it waits for still exists. */
    private static final int BLOCK_SLICE_MS = 250;

    private static final int DELIVERY_TIMEOUT_MS = 120_000;

    private final Map<String, Object> config = new HashMap<>();
    private final Duration maxBlock;
    private final Duration deliveryTimeout;

    ProducerSettings(String mapping, SinkOptions options, Map<String, Object> clientConfig) {
        boolean isIdempotent = options.isIdempotent();
        int batchBytes = options.batchBytes();
        config.put(ProducerConfig.ACKS_CONFIG, options.requiredAcks());
        config.put(ProducerConfig.ENABLE_IDEMPOTENCE_CONFIG, isIdempotent);
        config.put(
                ProducerConfig.MAX_IN_FLIGHT_REQUESTS_PER_CONNECTION,
                isIdempotent ? options.inFlightRequests() : 1);
        config.put(ProducerConfig.COMPRESSION_TYPE_CONFIG, options.compression());
        config.put(ProducerConfig.REQUEST_TIMEOUT_MS_CONFIG, millis(options.ackTimeout()));
        config.put(ProducerConfig.RETRY_BACKOFF_MS_CONFIG, millis(options.retryBackoff()));
        config.put(ProducerConfig.LINGER_MS_CONFIG, millis(options.linger()));
        config.put(ProducerConfig.BATCH_SIZE_CONFIG, batchBytes);
        config.put(ProducerConfig.BUFFER_MEMORY_CONFIG, bufferBytes(batchBytes, clientConfig));
        config.put(ProducerConfig.MAX_BLOCK_MS_CONFIG, (long) MAX_BLOCK_MS);
        config.put(ProducerConfig.DELIVERY_TIMEOUT_MS_CONFIG, DELIVERY_TIMEOUT_MS);
        config.putAll(clientConfig);
        this.maxBlock = Duration.ofMillis(number(ProducerConfig.MAX_BLOCK_MS_CONFIG));
        this.deliveryTimeout = Duration.ofMillis(number(ProducerConfig.DELIVERY_TIMEOUT_MS_CONFIG));
        // The sink applies this timeout. The producer would expire one batch and send the next.
        config.put(ProducerConfig.DELIVERY_TIMEOUT_MS_CONFIG, Integer.MAX_VALUE);
        config.put(ProducerConfig.CLIENT_ID_CONFIG, clientConfig.get("client.id") + "-" + mapping);
        if (options.usesTransactions()) {
            config.put(ProducerConfig.TRANSACTIONAL_ID_CONFIG, "patchbay-" + mapping);
        } else {
            config.put(ProducerConfig.MAX_BLOCK_MS_CONFIG, BLOCK_SLICE_MS);
        }
    }

    Duration maxBlock() {
        return maxBlock;
    }

    Duration deliveryTimeout() {
        return deliveryTimeout;
    }

    boolean usesTransactions() {
        return config.containsKey(ProducerConfig.TRANSACTIONAL_ID_CONFIG);
    }

    /**
     * Returns whether the producer would partition records by the {@link Murmur2} hash of their
     * key.
     */
    boolean hashesKeys() {
        return !config.containsKey(ProducerConfig.PARTITIONER_CLASS_CONFIG)
                && !config.containsKey(ProducerConfig.INTERCEPTOR_CLASSES_CONFIG)
                && !Boolean.parseBoolean(
                        String.valueOf(config.get(ProducerConfig.PARTITIONER_IGNORE_KEYS_CONFIG))
                                .strip());
    }

    private long number(String key) {
        return Long.parseLong(String.valueOf(config.get(key)).strip());
    }

    /** Leaves room for the largest request and batch, which the producer would otherwise reject. */
    private static long bufferBytes(int batchBytes, Map<String, Object> clientConfig) {
        String request = String.valueOf(clientConfig.get(ProducerConfig.MAX_REQUEST_SIZE_CONFIG));
        long requestBytes = request.matches("[0-9]{1,10}") ? Long.parseLong(request) : 0;
        return Math.max(
                MemoryPolicy.KAFKA_PRODUCER_BUFFER.bytes(), 2 * Math.max(requestBytes, batchBytes));
    }

    private static int millis(Duration duration) {
        return Math.toIntExact(duration.toMillis());
    }

    /** Creates a producer session. Blocks on the broker if transactions are enabled. */
    ProducerSession open(ResponseLimit limit, BiConsumer<BridgeRecord, SendResult> listener) {
        var pending =
                new PendingRecords(
                        number(ProducerConfig.BUFFER_MEMORY_CONFIG),
                        number(ProducerConfig.BATCH_SIZE_CONFIG));
        var bytes = new ByteArraySerializer();
        Producer<byte[], byte[]> kafkaProducer =
                KafkaClientFactory.create(limit, () -> new KafkaProducer<>(config, bytes, bytes));
        if (!usesTransactions()) {
            return new ProducerSession(kafkaProducer, pending, listener);
        }
        try {
            return new TransactionalProducerSession(kafkaProducer, pending, listener);
        } catch (RuntimeException e) {
            kafkaProducer.close(Duration.ZERO);
            throw e;
        }
    }
}
