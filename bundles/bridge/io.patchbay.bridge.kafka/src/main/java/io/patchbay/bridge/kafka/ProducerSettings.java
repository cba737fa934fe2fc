package io.patchbay.bridge.kafka;

import io.patchbay.support.memory.MemoryPolicy;

import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.Producer;
import org.apache.kafka.clients.producer.ProducerConfig;
import org.apache.kafka.common.serialization.ByteArraySerializer;
import org.jspecify.annotations.Nullable;

import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;

/** Translates the options of a mapping to a Kafka producer configuration. */
final class ProducerSettings {
    /** Maximum time that a send blocks the mapping while Kafka is unresponsive. */
    private static final int MAX_BLOCK_MS = 10_000;

    /** The time after which the sink checks whether the topic that it waits for still exists. */
    private static final int BLOCK_SLICE_MS = 250;

    private static final int DELIVERY_TIMEOUT_MS = 120_000;

    /** The objects and network buffers of a producer. */
    private static final int CLIENT_BYTES = 256 << 10;

    private static final int DEFAULT_REQUEST_BYTES = 1 << 20;
    private static final int MIN_BATCH_BYTES = 16 << 10;
    private static final int MAX_BATCH_BYTES = 128 << 10;

    /** Each partition in use takes a whole batch, however small its records are. */
    private static final int BATCHES_PER_BUFFER = 256;

    private static final AtomicInteger IDS = new AtomicInteger();

    private final Map<String, Object> config = new HashMap<>();
    private final Duration maxBlock;
    private final Duration deliveryTimeout;

    ProducerSettings(String mapping, SinkOptions options, Map<String, Object> clientConfig) {
        boolean isIdempotent = options.isIdempotent();

        config.put(ProducerConfig.ACKS_CONFIG, options.requiredAcks());
        config.put(ProducerConfig.ENABLE_IDEMPOTENCE_CONFIG, isIdempotent);
        config.put(
                ProducerConfig.MAX_IN_FLIGHT_REQUESTS_PER_CONNECTION,
                isIdempotent ? options.inFlightRequests() : 1);
        config.put(ProducerConfig.COMPRESSION_TYPE_CONFIG, options.compression());
        config.put(ProducerConfig.REQUEST_TIMEOUT_MS_CONFIG, millis(options.ackTimeout()));
        config.put(ProducerConfig.RETRY_BACKOFF_MS_CONFIG, millis(options.retryBackoff()));
        config.put(ProducerConfig.LINGER_MS_CONFIG, millis(options.linger()));
        options.batchBytes()
                .ifPresent(bytes -> config.put(ProducerConfig.BATCH_SIZE_CONFIG, bytes));
        config.put(ProducerConfig.MAX_BLOCK_MS_CONFIG, (long) MAX_BLOCK_MS);
        config.put(ProducerConfig.DELIVERY_TIMEOUT_MS_CONFIG, DELIVERY_TIMEOUT_MS);
        config.putAll(clientConfig);
        this.maxBlock = Duration.ofMillis(number(ProducerConfig.MAX_BLOCK_MS_CONFIG));
        this.deliveryTimeout = Duration.ofMillis(number(ProducerConfig.DELIVERY_TIMEOUT_MS_CONFIG));
        // The sink applies this timeout. The producer would expire one batch and send the next.
        config.put(ProducerConfig.DELIVERY_TIMEOUT_MS_CONFIG, Integer.MAX_VALUE);
        config.put(ProducerConfig.CLIENT_ID_CONFIG, clientConfig.get("client.id") + "-producer");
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

    private long number(String key, long fallback) {
        return config.containsKey(key) ? number(key) : fallback;
    }

    /** Returns a value that is equal for the mappings of a cluster that can share a producer. */
    Object sharingKey() {
        return config;
    }

    /** Leaves room for the largest request and batch, which the producer would otherwise reject. */
    private long bufferBytes() {
        long largest =
                Math.max(
                        number(ProducerConfig.MAX_REQUEST_SIZE_CONFIG, DEFAULT_REQUEST_BYTES),
                        number(ProducerConfig.BATCH_SIZE_CONFIG, MAX_BATCH_BYTES));
        long affordable =
                Math.min(
                        MemoryPolicy.KAFKA_PRODUCER_BUFFER.bytes(),
                        ClientMemory.PRODUCERS.available() / (usesTransactions() ? 16 : 4));
        return number(ProducerConfig.BUFFER_MEMORY_CONFIG, Math.max(affordable, 2 * largest));
    }

    private static int millis(Duration duration) {
        return Math.toIntExact(duration.toMillis());
    }

    /**
     * Reserves the memory of a producer and creates it, or returns {@code null} if memory is short.
     */
    @Nullable ProducerSession tryOpen(ResponseLimit limit) {
        long buffer = bufferBytes();
        long batch =
                number(
                        ProducerConfig.BATCH_SIZE_CONFIG,
                        Math.clamp(buffer / BATCHES_PER_BUFFER, MIN_BATCH_BYTES, MAX_BATCH_BYTES));
        var sized = new HashMap<>(config);
        sized.put(ProducerConfig.BUFFER_MEMORY_CONFIG, buffer);
        sized.put(ProducerConfig.BATCH_SIZE_CONFIG, (int) batch);
        long reserved = buffer + CLIENT_BYTES;
        if (!ClientMemory.PRODUCERS.tryReserve(reserved)) {
            return null;
        }
        // The client registers its MBeans under its ID.
        sized.put(
                ProducerConfig.CLIENT_ID_CONFIG,
                config.get(ProducerConfig.CLIENT_ID_CONFIG) + "-" + IDS.incrementAndGet());
        try {
            var bytes = new ByteArraySerializer();
            Producer<byte[], byte[]> producer =
                    KafkaClientFactory.create(
                            limit, () -> new KafkaProducer<>(sized, bytes, bytes));
            var pending = new PendingRecords(buffer, batch);
            return usesTransactions()
                    ? new TransactionalProducerSession(producer, pending, reserved)
                    : new ProducerSession(producer, pending, reserved);
        } catch (RuntimeException | Error e) {
            ClientMemory.PRODUCERS.adjust(-reserved);
            throw e;
        }
    }
}
