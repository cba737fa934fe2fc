package io.patchbay.itests.distribution;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.patchbay.api.bridge.BridgeRecord;
import io.patchbay.api.bridge.RecordHeader;
import io.patchbay.itests.brokers.KafkaBroker;
import io.patchbay.wamp.Dict;

import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.consumer.ConsumerConfig;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;
import org.apache.kafka.common.serialization.ByteArraySerializer;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Future;
import java.util.stream.Stream;

/** Reads and writes Kafka topics with the official client, independently of the connector. */
final class KafkaTopics {
    /**
     * Above the default limit of a producer, so that a topic can hold what the router cannot send.
     */
    private static final int MAX_RECORD_BYTES = 4 << 20;

    private static final Duration POLL_TIMEOUT = Duration.ofMillis(50);

    private final String endpoint;

    KafkaTopics(KafkaBroker broker) {
        this(broker.plainEndpoint());
    }

    KafkaTopics(String endpoint) {
        this.endpoint = endpoint;
    }

    /** Creates topics with one partition each. */
    void create(List<String> topics) throws Exception {
        create(topics, 1);
    }

    void create(List<String> topics, int partitions) throws Exception {
        Map<String, String> config =
                Map.of("max.message.bytes", Integer.toString(MAX_RECORD_BYTES));
        try (Admin admin = Admin.create(Map.of("bootstrap.servers", endpoint))) {
            admin.createTopics(
                            topics.stream()
                                    .map(
                                            name ->
                                                    new NewTopic(name, partitions, (short) 1)
                                                            .configs(config))
                                    .toList())
                    .all()
                    .get();
        }
    }

    void produce(List<BridgeRecord> records) throws Exception {
        var bytes = new ByteArraySerializer();
        Map<String, Object> config =
                Map.of(
                        "bootstrap.servers",
                        endpoint,
                        "max.request.size",
                        MAX_RECORD_BYTES,
                        "compression.type",
                        "zstd",
                        "max.in.flight.requests.per.connection",
                        1);
        try (var producer = new KafkaProducer<>(config, bytes, bytes)) {
            var results = new ArrayList<Future<?>>();
            for (BridgeRecord record : records) {
                var sent = new ProducerRecord<>(record.topic(), record.key(), record.payload());
                record.headers()
                        .forEach(header -> sent.headers().add(header.name(), header.value()));
                results.add(producer.send(sent));
            }
            for (Future<?> result : results) {
                result.get();
            }
        }
    }

    /** Returns the number of records that were written to a topic with one partition. */
    long endOffset(String topic) throws Exception {
        var partition = new TopicPartition(topic, 0);
        try (Admin admin = Admin.create(Map.of("bootstrap.servers", endpoint))) {
            return admin.listOffsets(Map.of(partition, OffsetSpec.latest()))
                    .partitionResult(partition)
                    .get()
                    .offset();
        }
    }

    /** Starts reading a topic from its beginning. */
    Reader read(String topic) {
        return new Reader(topic);
    }

    /** Collects the records of a topic whenever it is asked for them. Thread-safe. */
    final class Reader implements AutoCloseable {
        private final KafkaConsumer<byte[], byte[]> consumer;
        private final List<BridgeRecord> records = new ArrayList<>();

        private Reader(String topic) {
            var bytes = new ByteArrayDeserializer();
            consumer =
                    new KafkaConsumer<>(
                            Map.of("bootstrap.servers", endpoint, "auto.offset.reset", "earliest"),
                            bytes,
                            bytes);
            consumer.assign(
                    consumer.partitionsFor(topic).stream()
                            .map(info -> new TopicPartition(topic, info.partition()))
                            .toList());
        }

        /** Returns all records so far. */
        synchronized List<BridgeRecord> records() {
            int count;
            do {
                count = records.size();
                consumer.poll(POLL_TIMEOUT).forEach(record -> records.add(convert(record)));
            } while (records.size() - count >= ConsumerConfig.DEFAULT_MAX_POLL_RECORDS);
            return List.copyOf(records);
        }

        /** Returns the values so far as text. */
        List<String> values() {
            return records().stream().map(record -> new String(record.payload(), UTF_8)).toList();
        }

        @Override
        public synchronized void close() {
            consumer.close();
        }
    }

    private static BridgeRecord convert(ConsumerRecord<byte[], byte[]> record) {
        List<RecordHeader> headers =
                Stream.of(record.headers().toArray())
                        .map(header -> new RecordHeader(header.key(), header.value()))
                        .toList();
        return new BridgeRecord(
                "",
                record.topic(),
                record.key(),
                headers,
                record.value(),
                null,
                record.timestamp(),
                Dict.EMPTY);
    }
}
