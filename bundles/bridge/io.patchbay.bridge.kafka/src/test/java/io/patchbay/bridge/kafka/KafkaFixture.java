package io.patchbay.bridge.kafka;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.patchbay.api.bridge.BridgeRecord;
import io.patchbay.api.bridge.BrokerConnection;
import io.patchbay.api.bridge.RecordHeader;
import io.patchbay.api.config.ConfigReader;
import io.patchbay.itests.brokers.KafkaBroker;
import io.patchbay.net.outbound.OutboundService;
import io.patchbay.testsupport.TestCertificate;
import io.patchbay.wamp.Dict;

import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.TopicPartition;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;

/** The Kafka broker shared by all tests of this bundle. Each test uses its own topics. */
final class KafkaFixture {
    private static final AtomicInteger TOPIC_COUNTER = new AtomicInteger();
    private static final AtomicInteger RECORD_COUNTER = new AtomicInteger();

    static final TestCertificate IDENTITY;
    static final KafkaBroker BROKER;

    static {
        try {
            Path target = Path.of("target").toAbsolutePath();
            Path directory = Files.createTempDirectory(target, "kafka");
            IDENTITY = TestCertificate.create(directory, "localhost");
            BROKER = KafkaBroker.start(directory, IDENTITY.certificate(), IDENTITY.key());
        } catch (Exception e) {
            throw new IllegalStateException(e);
        }
    }

    private KafkaFixture() {}

    static BrokerConnection connect() {
        return connect(Map.of("endpoints", BROKER.plainEndpoint()));
    }

    static BrokerConnection connect(Map<String, Object> settings) {
        return new KafkaConnector(OutboundService.standalone())
                .open("test", ConfigReader.of(settings));
    }

    /** Creates a topic with the given number of partitions and returns its name. */
    static String createTopic(int partitions) throws Exception {
        return createTopic(partitions, Map.of());
    }

    static String createTopic(int partitions, Map<String, String> config) throws Exception {
        String name = "topic-" + TOPIC_COUNTER.incrementAndGet();
        try (Admin admin = Admin.create(Map.of("bootstrap.servers", BROKER.plainEndpoint()))) {
            var topic = new NewTopic(name, Optional.of(partitions), Optional.empty());
            admin.createTopics(List.of(topic.configs(config))).all().get();
        }
        return name;
    }

    static BridgeRecord record(String topic, String key, String text) {
        return record(topic, key, text, Dict.EMPTY);
    }

    static BridgeRecord record(String topic, String key, String text, Dict options) {
        return new BridgeRecord(
                "p" + RECORD_COUNTER.incrementAndGet(),
                topic,
                key == null ? null : key.getBytes(UTF_8),
                List.of(RecordHeader.of("x-bridge-path", "here")),
                text.getBytes(UTF_8),
                "text/plain",
                1_700_000_000_000L,
                options);
    }

    /** Returns the group's offset for partition 0, or -1 if it has none. */
    static long committedOffset(String group, String topic) throws Exception {
        try (Admin admin = Admin.create(Map.of("bootstrap.servers", BROKER.plainEndpoint()))) {
            OffsetAndMetadata offset =
                    admin.listConsumerGroupOffsets(group)
                            .partitionsToOffsetAndMetadata()
                            .get()
                            .get(new TopicPartition(topic, 0));
            return offset == null ? -1 : offset.offset();
        }
    }
}
