package io.patchbay.bridge.kafka;

import static io.patchbay.api.config.SettingsBinder.require;

import io.patchbay.api.config.ConfigReader;
import io.patchbay.api.config.Description;
import io.patchbay.api.config.Setting;
import io.patchbay.api.config.SettingsBinder;
import io.patchbay.wamp.Dict;

import java.time.Duration;
import java.util.List;
import java.util.Optional;

/** The options of an outbound mapping. */
record SinkOptions(
        @Setting(
                        key = "required_acks",
                        byDefault = "all",
                        choices = {"all", "leader", "none", "-1", "1", "0"})
                @Description(
                        "The replicas that confirm a record; `all` makes the producer idempotent.")
                String requiredAcks,
        @Setting(key = "transactions", byDefault = "false")
                @Description("Whether to commit each batch in a transaction.")
                boolean usesTransactions,
        @Setting(
                        key = "compression",
                        byDefault = "none",
                        choices = {"none", "gzip", "snappy", "lz4", "zstd", "no_compression"})
                @Description("Compression of batches.")
                String compression,
        @Setting(key = "partition") @Description("Partition of all records.")
                Optional<Integer> partition,
        @Setting(
                        key = "partitioner.algorithm",
                        choices = {
                            "fnv32a", "fnv32", "fnv32m", "fnv64", "fnv64a", "fnv128", "fnv128a",
                            "hash", "random"
                        })
                @Description(
                        "How a partition is selected. Without `partitioner`, Kafka hashes the key.")
                Optional<String> algorithm,
        @Setting(key = "partitioner.value") @Description("What is hashed instead of the key.")
                Optional<String> hashedValue,
        @Setting(key = "ack_timeout", byDefault = "10s")
                @Description("Timeout of a produce request.")
                Duration ackTimeout,
        @Setting(key = "retry_backoff_ms", byDefault = "100ms")
                @Description("Delay between the producer's own retries.")
                Duration retryBackoff,
        @Setting(key = "max_linger_ms", byDefault = "2ms")
                @Description("Time to wait for more records for a batch.")
                Duration linger,
        @Setting(key = "max_batch_size", max = "32MiB")
                @Description("Size of a batch. By default 16 to 128 KiB, depending on the heap.")
                Optional<Integer> batchBytes,
        @Setting(key = "partition_onwire_limit", byDefault = "5", min = "1")
                @Description("Maximum number of requests in flight per broker.")
                int inFlightRequests) {
    /** The highest number of in-flight requests for which the broker preserves order. */
    private static final int MAX_IN_FLIGHT_REQUESTS = 5;

    /** Options of Bondy that are ignored: the bridge handles retries and back-pressure itself. */
    private static final List<String> IGNORED =
            List.of("max_retries", "max_linger_count", "partition_buffer_limit", "acknowledge");

    /** Replaces the names of acknowledgements and compression with those of the Kafka client. */
    SinkOptions {
        requiredAcks =
                switch (requiredAcks) {
                    case "leader", "1" -> "1";
                    case "none", "0" -> "0";
                    default -> "all";
                };
        compression = compression.equals("no_compression") ? "none" : compression;
        boolean isIdempotent = requiredAcks.equals("all");
        require(
                isIdempotent || !usesTransactions,
                "required_acks",
                "all when transactions are enabled");
        require(
                !isIdempotent || inFlightRequests <= MAX_IN_FLIGHT_REQUESTS,
                "partition_onwire_limit",
                "an integer from 1 to " + MAX_IN_FLIGHT_REQUESTS);
    }

    static SinkOptions of(ConfigReader options) {
        IGNORED.forEach(options::findString);
        return SettingsBinder.bind(SinkOptions.class, options);
    }

    /** Rejects options of a record that would have no effect, because the producer is shared. */
    static void validateEvaluated(Dict options) {
        for (String key : options.asMap().keySet()) {
            if (!key.equals("partition") && !key.equals("partitioner") && !IGNORED.contains(key)) {
                throw new IllegalArgumentException(
                        "/action/options/" + key + ": must not depend on the event");
            }
        }
    }

    boolean isIdempotent() {
        return requiredAcks.equals("all");
    }
}
