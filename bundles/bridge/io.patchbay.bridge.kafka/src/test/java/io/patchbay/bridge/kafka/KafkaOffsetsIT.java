package io.patchbay.bridge.kafka;

import static io.patchbay.testsupport.Timeouts.await;

import static org.assertj.core.api.Assertions.assertThat;

import io.patchbay.api.bridge.BrokerConnection;
import io.patchbay.api.bridge.Source;
import io.patchbay.api.config.ConfigReader;
import io.patchbay.testkit.RecordingRecordHandler;

import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewPartitions;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.RecordsToDelete;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** Tests where a mapping starts and continues, and what its consumer group has committed. */
class KafkaOffsetsIT {
    private static final Map<String, Object> CLIENT =
            Map.of("bootstrap.servers", KafkaFixture.BROKER.plainEndpoint());

    private final Admin admin = Admin.create(CLIENT);
    private final BrokerConnection connection = KafkaFixture.connect();
    private final RecordingRecordHandler handler = new RecordingRecordHandler(true);
    private final String topic = KafkaFixture.createTopic(2);
    private final String mapping = "in-" + topic;
    private final String group = "patchbay-" + mapping;

    KafkaOffsetsIT() throws Exception {}

    @AfterEach
    void close() {
        connection.close();
        admin.close();
    }

    @Test
    void beginsAtTheEndOnlyOnce() throws Exception {
        Map<String, Object> options = Map.of("topics", topic, "begin", "latest");
        produce(topic, 0, "old");
        start(options).close();
        produce(topic, 0, "while closed");
        produce(topic, 1, "quiet partition");

        // Another node has no previous options.
        try (Source ignored = start(options)) {
            handler.awaitRecords(2);
            admin.createPartitions(Map.of(topic, NewPartitions.increaseTo(3))).all().get();
            produce(topic, 2, "new partition");
            handler.awaitPayload("new partition");
        }

        assertThat(handler.payloads())
                .containsExactlyInAnyOrder("while closed", "quiet partition", "new partition");
    }

    @Test
    void readsAllOfTheFirstTopicThatMatchesAfterTheStart() throws Exception {
        Map<String, Object> options = Map.of("topic_pattern", topic + "-.*", "begin", "latest");
        start(options).close();
        admin.createTopics(List.of(new NewTopic(topic + "-a", 1, (short) 1))).all().get();
        produce(topic + "-a", 0, "first");

        try (Source ignored = resume(options, options)) {
            handler.awaitPayload("first");
        }
    }

    @Test
    void beginsAtTheEndInAGroupThatHasMembers() throws Exception {
        String other = KafkaFixture.createTopic(1);
        produce(other, 0, "other");
        produce(topic, 0, "old");

        try (Source member = start(Map.of("topics", other, "group", topic))) {
            handler.awaitPayload("other");
            try (Source joining =
                    start(Map.of("topics", topic, "group", topic, "begin", "latest"))) {
                produce(topic, 0, "new");
                handler.awaitPayload("new");
            }
        }

        assertThat(handler.payloads()).doesNotContain("old");
    }

    @Test
    void reportsRecordsThatWereDeletedUnread() throws Exception {
        Map<String, Object> options = Map.of("topics", topic, "begin", "latest");
        start(options).close();
        produce(topic, 0, "a", "b", "c", "kept");
        var partition = new TopicPartition(topic, 0);
        admin.deleteRecords(Map.of(partition, RecordsToDelete.beforeOffset(3))).all().get();

        try (Source ignored = resume(options, options)) {
            assertThat(handler.awaitRecords(1).payloads()).containsExactly("kept");
        }

        assertThat(handler.lostCount).hasValue(3);
    }

    @Test
    void readsShorterLogFromItsBeginning() throws Exception {
        produce(topic, 0, "new");
        var beyondEnd = Map.of(new TopicPartition(topic, 0), new OffsetAndMetadata(1000));
        admin.alterConsumerGroupOffsets(group, beyondEnd).all().get();

        try (Source ignored = start(Map.of("topics", topic))) {
            awaitCommitted(1);
        }

        assertThat(handler.payloads()).containsExactly("new");
        assertThat(handler.lostCount).hasValue(0);
    }

    @Test
    void commitsPastTransactionMarkersAndAbortedRecords() throws Exception {
        try (var producer = newProducer(Map.of("transactional.id", topic));
                Source ignored = start(Map.of("topics", topic))) {
            producer.initTransactions();
            producer.beginTransaction();
            producer.send(new ProducerRecord<>(topic, 0, null, "committed"));
            producer.commitTransaction();
            producer.beginTransaction();
            producer.send(new ProducerRecord<>(topic, 0, null, "aborted")).get();
            producer.abortTransaction();

            awaitCommitted(4);
        }

        assertThat(handler.payloads()).containsExactly("committed");
    }

    @Test
    void keepsTheOffsetsOfARemovedTopic() throws Exception {
        String added = KafkaFixture.createTopic(1);
        produce(added, 0, "old");
        Map<String, Object> before = Map.of("topics", topic, "begin", "latest");
        start(before).close();
        assertThat(KafkaFixture.committedOffset(group, topic)).isZero();

        resume(Map.of("topics", added, "begin", "latest"), before).close();

        assertThat(KafkaFixture.committedOffset(group, topic)).isZero();
        assertThat(KafkaFixture.committedOffset(group, added)).isEqualTo(1);
    }

    @Test
    void keepsTheGroupOfARemovedMapping() throws Exception {
        Map<String, Object> options = Map.of("topics", topic, "begin", "latest");
        start(options).close();

        connection.release(mapping, 0, ConfigReader.of(options));

        assertThat(KafkaFixture.committedOffset(group, topic)).isZero();
    }

    private Source start(Map<String, Object> options) throws Exception {
        return connection.source(mapping, 0, ConfigReader.of(options), handler);
    }

    private Source resume(Map<String, Object> options, Map<String, Object> previous)
            throws Exception {
        return connection.resumeSource(
                mapping, 0, ConfigReader.of(options), ConfigReader.of(previous), handler);
    }

    private void awaitCommitted(long offset) {
        await().pollInterval(Duration.ofMillis(500))
                .until(() -> KafkaFixture.committedOffset(group, topic) == offset);
    }

    private static void produce(String topic, int partition, String... values) throws Exception {
        try (var producer = newProducer(Map.of())) {
            for (String value : values) {
                producer.send(new ProducerRecord<>(topic, partition, null, value)).get();
            }
        }
    }

    private static KafkaProducer<String, String> newProducer(Map<String, Object> properties) {
        var config = new HashMap<>(CLIENT);
        config.putAll(properties);
        return new KafkaProducer<>(config, new StringSerializer(), new StringSerializer());
    }
}
