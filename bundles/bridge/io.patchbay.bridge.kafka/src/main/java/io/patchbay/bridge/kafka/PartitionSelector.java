package io.patchbay.bridge.kafka;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.patchbay.api.bridge.BridgeRecord;
import io.patchbay.api.config.ConfigReader;
import io.patchbay.wamp.Dict;

import org.jspecify.annotations.Nullable;

import java.util.Objects;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.IntSupplier;

/**
 * Selects the partition for a record: an explicit partition, a hash of a value, or Kafka's default
 * partitioning by key. Options that are expressions are evaluated per record and passed with it.
 */
record PartitionSelector(@Nullable Long partition, String algorithm, @Nullable String value) {
    private static final String PARTITION = "partition";
    private static final String PARTITIONER = "partitioner";
    private static final String VALUE = "value";

    /** Selects Kafka's default partitioner. */
    private static final String HASH = "hash";

    private static final String RANDOM = "random";

    /** The algorithm of a partitioner that does not specify one. */
    private static final String DEFAULT_ALGORITHM = "fnv32a";

    static PartitionSelector of(ConfigReader reader) {
        SinkOptions options = SinkOptions.of(reader);
        return new PartitionSelector(
                options.partition().map(Integer::longValue).orElse(null),
                options.algorithm().orElse(reader.has(PARTITIONER) ? DEFAULT_ALGORITHM : HASH),
                options.hashedValue().orElse(null));
    }

    /**
     * Returns the partition, or {@code null} to let Kafka select it.
     *
     * @param partitionCount supplies the topic's partition count; may block
     * @throws IllegalArgumentException if an option is invalid or the partition does not exist
     */
    @Nullable Integer select(BridgeRecord record, IntSupplier partitionCount) {
        SinkOptions.validateEvaluated(record.options());
        Dict evaluated = record.options().dict(PARTITIONER);
        Object requested = record.options().get(PARTITION);
        Long number =
                requested == null ? partition : Long.valueOf(String.valueOf(requested).strip());
        if (number != null) {
            int count = partitionCount.getAsInt();
            if (number < 0 || number >= count) {
                throw new IllegalArgumentException(
                        "topic %s has no partition %d, expected 0 to %d"
                                .formatted(record.topic(), number, count - 1));
            }
            return number.intValue();
        }
        String fallback = evaluated.isEmpty() ? algorithm : DEFAULT_ALGORITHM;
        String name = Objects.toString(evaluated.get("algorithm"), fallback);
        if (name.equals(RANDOM)) {
            return ThreadLocalRandom.current().nextInt(partitionCount.getAsInt());
        }
        byte[] input = name.equals(HASH) ? null : hashInput(record, evaluated.get(VALUE));
        return input == null ? null : FnvHash.partition(name, input, partitionCount.getAsInt());
    }

    /** Returns the partitioner's value, or the record key if there is none. */
    private byte @Nullable [] hashInput(BridgeRecord record, @Nullable Object evaluated) {
        if (evaluated != null) {
            return evaluated instanceof byte[] bytes
                    ? bytes
                    : String.valueOf(evaluated).getBytes(UTF_8);
        }
        return value == null ? record.key() : value.getBytes(UTF_8);
    }
}
