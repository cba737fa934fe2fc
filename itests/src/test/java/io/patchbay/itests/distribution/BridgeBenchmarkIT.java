package io.patchbay.itests.distribution;

import static org.assertj.core.api.Assertions.assertThat;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.patchbay.itests.brokers.KafkaBroker;
import io.patchbay.itests.client.Client;
import io.patchbay.itests.client.Format;
import io.patchbay.itests.client.Wamp;
import io.patchbay.testsupport.TestCertificate;

import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;
import org.apache.kafka.common.serialization.ByteArraySerializer;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.io.TempDir;

import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;

/**
 * Measures inbound Kafka mappings with a heap of 256 MiB, and verifies the order of all records.
 * Not part of the build; see {@code bench/README.md}.
 */
@TestMethodOrder(MethodOrderer.MethodName.class)
@Tag("extended")
@Tag("benchmark")
class BridgeBenchmarkIT {
    private static final int RECORDS = Integer.getInteger("benchmark.records", 500_000);
    private static final int ROUNDS = Integer.getInteger("benchmark.rounds", 3);
    private static final int RECORD_BYTES = 256;
    private static final int KEYS = 1000;
    private static final int BACKLOG_RECORD_BYTES =
            Integer.getInteger("benchmark.backlog.record.bytes", 400_000);
    private static final long BACKLOG_BYTES = 2_000_000_000L;

    private static KafkaBroker broker;
    private static KafkaTopics kafka;
    private static RouterProcess router;
    private static AdminClient admin;

    @BeforeAll
    static void start(@TempDir Path folder) throws Exception {
        TestCertificate identity = TestCertificate.create(folder, "localhost");
        broker = KafkaBroker.start(folder, identity.certificate(), identity.key());
        kafka = new KafkaTopics(broker);
        router =
                RouterProcess.in(folder, "-Xmx256m", "-XX:TieredStopAtLevel=4")
                        .withEnv("PATCHBAY_ADMIN_PASSWORD", AdminClient.PASSWORD);
        router.deploy("io.patchbay.bridge.kafka");
        admin = AdminClient.of(router.start());
        admin.sendOk(
                "POST",
                "/bridge_links",
                Map.of("name", "kafka", "connector", "kafka", "endpoints", broker.plainEndpoint()));
    }

    @AfterAll
    static void stop() {
        try {
            router.close();
        } finally {
            broker.close();
        }
    }

    /** Round 0 warms up the router. */
    @Test
    void measuresThroughput() throws Exception {
        produce("keyless", RECORDS, RECORD_BYTES, false);
        produce("keyed", RECORDS, RECORD_BYTES, true);
        for (int round = 0; round < ROUNDS; round++) {
            for (String topic : List.of("keyless", "keyed")) {
                toSubscriber(topic + "-wamp-" + round, topic);
                toKafka(topic + "-kafka-" + round, topic, RECORDS);
            }
        }
    }

    @Test
    void transfersBacklog() throws Exception {
        int count = (int) (BACKLOG_BYTES / BACKLOG_RECORD_BYTES);
        produce("backlog", count, BACKLOG_RECORD_BYTES, false);
        toKafka("backlog-kafka", "backlog", count);
        assertThat(router.metric("patchbay_memory_actions_total")).isZero();
    }

    /** Produces records that begin with consecutive numbers. */
    private static void produce(String topic, int count, int size, boolean hasKeys)
            throws Exception {
        kafka.create(List.of(topic));
        var bytes = new ByteArraySerializer();
        Map<String, Object> config =
                Map.of(
                        "bootstrap.servers",
                        broker.plainEndpoint(),
                        "batch.size",
                        1 << 17,
                        "max.in.flight.requests.per.connection",
                        1);
        try (var producer = new KafkaProducer<>(config, bytes, bytes)) {
            for (int i = 0; i < count; i++) {
                byte[] key = hasKeys ? Integer.toString(i % KEYS).getBytes(UTF_8) : null;
                producer.send(
                        new ProducerRecord<>(
                                topic, key, ByteBuffer.allocate(size).putInt(i).array()));
            }
        }
    }

    private static void toSubscriber(String name, String topic) throws Exception {
        try (Client subscriber =
                Client.overRawSocket(router.port("rawsocket-default"), Format.MSGPACK)) {
            subscriber.subscribe("com.bench");
            addInbound(name, topic);
            Measurement measurement = null;
            for (int i = 0; i < RECORDS; i++) {
                List<?> args = (List<?>) subscriber.expect(Wamp.EVENT).get(4);
                measurement = i == 0 ? new Measurement() : measurement;
                requireNumber(i, (byte[]) args.getFirst());
            }
            measurement.print(name, RECORDS);
        }
        remove(name);
    }

    private static void toKafka(String name, String topic, int count) throws Exception {
        kafka.create(List.of(name));
        Map<String, Object> action =
                Map.of(
                        "topic",
                        name,
                        "key",
                        "{{event.kwargs.key}}",
                        "value",
                        "{{event.args |> head}}",
                        "options",
                        Map.of("encoding", "raw"));
        admin.sendOk(
                "POST",
                "/bridges",
                Map.of(
                        "name",
                        name + "-out",
                        "link",
                        "kafka",
                        "match",
                        Map.of("realm", "realm1", "topic", "com.bench"),
                        "action",
                        action));
        addInbound(name, topic);
        var bytes = new ByteArrayDeserializer();
        Map<String, Object> config =
                Map.of(
                        "bootstrap.servers",
                        broker.plainEndpoint(),
                        "auto.offset.reset",
                        "earliest");
        try (var consumer = new KafkaConsumer<>(config, bytes, bytes)) {
            consumer.assign(List.of(new TopicPartition(name, 0)));
            Measurement measurement = null;
            int next = 0;
            while (next < count) {
                var records = consumer.poll(Duration.ofMinutes(1));
                if (records.isEmpty()) {
                    throw new AssertionError("stalled at record " + next + ":\n" + router.log());
                }
                measurement = next == 0 ? new Measurement() : measurement;
                for (ConsumerRecord<byte[], byte[]> record : records) {
                    requireNumber(next++, record.value());
                }
            }
            measurement.print(name, count);
        }
        remove(name);
        remove(name + "-out");
    }

    private static void addInbound(String name, String topic) throws Exception {
        Map<String, Object> action =
                Map.of(
                        "type",
                        "wamp_publish",
                        "realm",
                        "realm1",
                        "topic",
                        "com.bench",
                        "kwargs",
                        Map.of("key", "{{record.key}}"));
        admin.sendOk(
                "POST",
                "/bridges",
                Map.of(
                        "name",
                        name,
                        "link",
                        "kafka",
                        "from",
                        Map.of("topics", topic, "encoding", "raw"),
                        "action",
                        action));
    }

    private static void remove(String name) throws Exception {
        BridgeInvariant.assertCountersAddUp(router);
        admin.sendOk("DELETE", "/bridges/" + name);
    }

    private static void requireNumber(int expected, byte[] value) {
        int actual = ByteBuffer.wrap(value).getInt();
        if (actual != expected) {
            throw new AssertionError("expected record " + expected + " but received " + actual);
        }
    }

    /** The elapsed time and the router's CPU time since the first record. */
    private static final class Measurement {
        private final long startNanos = System.nanoTime();
        private final long startCpuNanos = cpuNanos();

        private static long cpuNanos() {
            return router.handle().info().totalCpuDuration().orElseThrow().toNanos();
        }

        void print(String name, int count) {
            System.out.printf(
                    "%s: %.0f records/s, %.1f us of router CPU per record%n",
                    name,
                    count * 1e9 / (System.nanoTime() - startNanos),
                    (cpuNanos() - startCpuNanos) / 1e3 / count);
        }
    }
}
