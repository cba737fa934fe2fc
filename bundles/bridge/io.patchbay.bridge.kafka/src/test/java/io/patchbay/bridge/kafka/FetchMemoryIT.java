package io.patchbay.bridge.kafka;

import static io.patchbay.bridge.kafka.FakeKafkaCluster.TOPIC;

import static org.assertj.core.api.Assertions.assertThat;

import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.apache.kafka.common.requests.FetchRequest;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Phaser;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.LongSupplier;
import java.util.stream.IntStream;

/** Tests responses that are each within the size limit, but would together fill the heap. */
@Timeout(120)
@Tag("load")
class FetchMemoryIT {
    private static final int BROKERS = 30;
    private static final int RECORD_BYTES = 500_000;
    private static final int MAX_RESPONSE_BYTES = 2 * RECORD_BYTES;

    private final FetchLimits limits = new FetchLimits(MAX_RESPONSE_BYTES, RECORD_BYTES, true);

    @Test
    void buffersResponsesOfManyBrokersWithinOneBudget() throws Exception {
        var admissions = new AtomicInteger();
        LongSupplier buffered =
                () -> {
                    admissions.incrementAndGet();
                    return limits.bufferedBytes();
                };
        var records =
                MemoryRecords.withRecords(
                        Compression.NONE, new SimpleRecord(new byte[RECORD_BYTES]));
        var requests = new Phaser(BROKERS + 1);
        try (var cluster = new FakeKafkaCluster(BROKERS);
                var consumer = assignAll(cluster)) {
            ResponseLimit.CURRENT.set(
                    new ResponseLimit(MAX_RESPONSE_BYTES, buffered, length -> true, ""));
            cluster.answer(
                    ApiKeys.FETCH,
                    request -> {
                        requests.arriveAndAwaitAdvance();
                        return fetch((FetchRequest) request, records);
                    });
            while (requests.getArrivedParties() < BROKERS) {
                consumer.poll(Duration.ofMillis(10));
            }

            consumer.pause(consumer.assignment());
            admissions.set(0);
            requests.forceTermination();
            while (limits.bufferedBytes() < MAX_RESPONSE_BYTES || admissions.get() < 10 * BROKERS) {
                consumer.poll(Duration.ofMillis(10));
                assertThat(limits.bufferedBytes()).isLessThan(3L * MAX_RESPONSE_BYTES);
            }

            consumer.resume(consumer.assignment());
            assertThat(pollEachPartition(consumer)).isNotEmpty();
        } finally {
            ResponseLimit.CURRENT.remove();
        }
    }

    @Test
    void limitsPollOfCompressedLegacyRecords() throws Exception {
        var record = new SimpleRecord(0, new byte[RECORD_BYTES]);
        var records = MemoryRecords.withRecords((byte) 1, Compression.gzip().build(), record);
        try (var cluster = new FakeKafkaCluster(BROKERS);
                var consumer = assignAll(cluster)) {
            cluster.answer(ApiKeys.FETCH, request -> fetch((FetchRequest) request, records));

            // A poll also returns the record that ended the previous one.
            assertThat(pollEachPartition(consumer)).isSubsetOf(1, 2);
        }
    }

    private KafkaConsumer<byte[], byte[]> assignAll(FakeKafkaCluster cluster) {
        var bytes = new ByteArrayDeserializer();
        Map<String, Object> config = Map.of("bootstrap.servers", cluster.endpoint());
        var consumer = new KafkaConsumer<>(config, bytes, bytes);
        limits.install(consumer);
        consumer.assign(
                IntStream.range(0, BROKERS).mapToObj(id -> new TopicPartition(TOPIC, id)).toList());
        consumer.assignment().forEach(partition -> consumer.seek(partition, 0));
        return consumer;
    }

    /** Reads one record from each broker, and returns the sizes of the polls. */
    private List<Integer> pollEachPartition(KafkaConsumer<byte[], byte[]> consumer) {
        var polls = new ArrayList<Integer>();
        while (consumer.paused().size() < BROKERS) {

            var records = consumer.poll(Duration.ofMinutes(1));
            limits.endPoll();
            assertThat(records).isNotEmpty();
            polls.add(records.count());
            consumer.pause(records.partitions());
        }
        return polls;
    }

    private static FetchResponseData fetch(FetchRequest request, MemoryRecords records) {
        var wanted = request.data().topics().getFirst().partitions().getFirst();
        var partition =
                new FetchResponseData.PartitionData()
                        .setPartitionIndex(wanted.partition())
                        .setRecords(wanted.fetchOffset() == 0 ? records : MemoryRecords.EMPTY);
        var topic =
                new FetchResponseData.FetchableTopicResponse()
                        .setTopicId(FakeKafkaCluster.TOPIC_ID)
                        .setPartitions(List.of(partition));
        return new FetchResponseData().setResponses(List.of(topic));
    }
}
