package io.patchbay.bridge.kafka;

import static io.patchbay.testsupport.Timeouts.await;

import static org.assertj.core.api.Assertions.assertThat;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.patchbay.api.bridge.BridgeConnector;
import io.patchbay.api.bridge.BridgeRecord;
import io.patchbay.api.bridge.BrokerConnection;
import io.patchbay.api.bridge.SendResult;
import io.patchbay.api.bridge.Sink;
import io.patchbay.api.bridge.Source;
import io.patchbay.api.config.ConfigReader;
import io.patchbay.itests.brokers.KafkaCluster;
import io.patchbay.itests.brokers.TcpProxy;
import io.patchbay.net.outbound.OutboundService;
import io.patchbay.support.memory.MemoryPolicy;
import io.patchbay.testkit.BidirectionalConnectorContract;
import io.patchbay.testkit.RecordingRecordHandler;
import io.patchbay.wamp.Dict;

import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.common.acl.AccessControlEntry;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.resource.ResourceType;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.FutureTask;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** Runs the connector contract, and tests the partial failures that only Kafka has. */
class KafkaContractIT extends BidirectionalConnectorContract {

    private static KafkaCluster cluster;
    private static TcpProxy proxy;
    private static Admin admin;

    @BeforeAll
    static void startCluster(@TempDir Path directory) throws IOException {
        cluster = new KafkaCluster(directory);
        proxy = cluster.takeProxy();
        admin =
                Admin.create(
                        Map.of("bootstrap.servers", "127.0.0.1:" + cluster.takeProxy().port()));
    }

    @AfterAll
    static void stopCluster() {
        admin.close(Duration.ZERO);
        cluster.close();
    }

    @Override
    protected BridgeConnector connector() {
        return new KafkaConnector(OutboundService.standalone());
    }

    @Override
    protected Map<String, Object> settings() {
        return Map.of("endpoints", "127.0.0.1:" + proxy.port());
    }

    @Override
    protected Map<String, Object> invalidSettings() {
        return Map.of("endpoints", "127.0.0.1:" + proxy.port(), "sasl", "unknown");
    }

    @Override
    protected Map<String, Object> unavailableSettings() throws IOException {
        Socket notListening = closeAfterTest(new Socket());
        notListening.bind(new InetSocketAddress("127.0.0.1", 0));
        return Map.of("endpoints", "127.0.0.1:" + notListening.getLocalPort());
    }

    @Override
    protected String newTopic() throws Exception {
        return create("topic-" + UUID.randomUUID());
    }

    @Override
    protected Optional<Map<String, Object>> settingsForPort(int port) {
        return Optional.of(Map.of("endpoints", "127.0.0.1:" + port));
    }

    @Override
    protected Map<String, Object> sourceOptions(String topic) {
        return Map.of("topics", topic);
    }

    @Override
    protected Optional<Map<String, Object>> sourceOptions(String first, String second) {
        return Optional.of(Map.of("topics", List.of(first, second)));
    }

    @Override
    protected Optional<byte[]> rejectedPayload() {
        return Optional.of(new byte[2_000_000]);
    }

    @Override
    protected Optional<AutoCloseable> inject(Fault fault, String topic) throws Exception {
        return switch (fault) {
            case TOPIC_REFUSED -> Optional.of(permitOnly(topic, AclOperation.DESCRIBE));
            case TOPIC_ABSENT -> {
                admin.deleteTopics(List.of(topic)).all().get();
                await().until(() -> !exists(topic));
                yield Optional.of(() -> create(topic));
            }
            case BROKER_ABSENT -> {
                proxy.block();
                yield Optional.of(proxy::unblock);
            }
            case BROKER_SLOW -> {
                proxy.pause();
                yield Optional.of(proxy::resume);
            }
        };
    }

    @Test
    void continuesPastTopicThatMayNotBeDescribed() throws Exception {
        String hidden = newTopic();
        String healthy = newTopic();
        var handler = new RecordingRecordHandler(true);
        Source source = source(settings(), Map.of("topics", List.of(hidden, healthy)), handler);
        Sink sink = openSink(settings());
        deliver(sink, hidden, List.of("before"));
        handler.awaitPayload("before");

        try (AutoCloseable ignored = permitOnly(hidden, AclOperation.CREATE)) {
            var batch = new ArrayList<BridgeRecord>();
            for (int i = 0; i < 20_000; i++) {
                batch.add(
                        new BridgeRecord(
                                "r" + i,
                                hidden,
                                ("k" + i).getBytes(UTF_8),
                                List.of(),
                                null,
                                null,
                                0,
                                Dict.EMPTY));
            }
            assertThat(send(sink, batch)).extracting("refused").containsOnly(true);
            awaitPartialError(source, "not authorized to access topic " + hidden);
            deliver(sink, healthy, List.of("during"));
            handler.awaitPayload("during");
        }

        deliver(openSink(settings()), hidden, List.of("after"));
        handler.awaitPayload("after");
    }

    @Test
    void keepsRefusedTopicOutOfLaterTransactions() throws Exception {
        String denied = newTopic();
        closeAfterTest(permitOnly(denied, AclOperation.DESCRIBE));
        Sink sink =
                closeAfterTest(
                        open(settings())
                                .sink(denied, ConfigReader.of(Map.of("transactions", true))));
        List<BridgeRecord> batch =
                List.of(
                        record(newTopic(), new byte[1]),
                        record(denied, new byte[1]),
                        record(newTopic(), new byte[1]));
        send(sink, batch);

        assertThat(send(sink, batch))
                .containsExactly(
                        SendResult.ACCEPTED,
                        SendResult.refused("not authorized to write to topic " + denied),
                        SendResult.ACCEPTED);
    }

    @Test
    void sharesProducerWithMappingWhoseTopicIsStuck() throws Exception {
        String doomed = "doomed";
        admin.createTopics(
                        List.of(
                                new NewTopic(
                                        doomed,
                                        IntStream.range(0, 48)
                                                .boxed()
                                                .collect(
                                                        Collectors.toMap(
                                                                i -> i,
                                                                i ->
                                                                        List.of(
                                                                                KafkaCluster
                                                                                        .FIRST_BROKER))))))
                .all()
                .get();
        String topic = newTopic();
        BrokerConnection link =
                open(
                        Map.of(
                                "endpoints",
                                "127.0.0.1:" + proxy.port(),
                                "properties",
                                Map.of("buffer.memory", 2 << 20, "client.id", "shared")));
        Sink stuck = closeAfterTest(link.sink("stuck", ConfigReader.of(Map.of())));
        Sink healthy = closeAfterTest(link.sink("healthy", ConfigReader.of(Map.of())));
        deliver(stuck, doomed, List.of("before"));
        deliver(healthy, topic, List.of("before"));
        assertThat(producers("shared")).isOne();

        inject(Fault.TOPIC_ABSENT, doomed);
        List<BridgeRecord> flood =
                IntStream.range(0, 1000)
                        .mapToObj(
                                i ->
                                        new BridgeRecord(
                                                "r" + i,
                                                doomed,
                                                ("k" + i).getBytes(UTF_8),
                                                List.of(),
                                                new byte[10_000],
                                                null,
                                                0,
                                                Dict.EMPTY))
                        .toList();
        var failures = new FutureTask<>(() -> send(stuck, flood));
        Thread.ofPlatform().start(failures);
        do {
            assertThat(send(healthy, List.of(record(topic, new byte[100]))))
                    .containsOnly(SendResult.ACCEPTED);
        } while (!failures.isDone());

        assertThat(failures.get()).doesNotContain(SendResult.ACCEPTED);
    }

    @Test
    void takesTurnsWhenOnlyOneProducerFits() throws Exception {
        String topic = newTopic();
        Map<String, Object> settings =
                Map.of(
                        "endpoints",
                        "127.0.0.1:" + proxy.port(),
                        "properties",
                        Map.of(
                                "buffer.memory",
                                MemoryPolicy.KAFKA_PRODUCERS.bytes() / 2,
                                "client.id",
                                "large"));
        Sink first = openSink(settings);
        Sink second = openSink(settings);

        for (Sink sink : List.of(first, second, first)) {
            deliver(sink, topic, List.of("record"));
            assertThat(producers("large")).isOne();
        }
    }

    private static long producers(String clientId) {
        return Thread.getAllStackTraces().keySet().stream()
                .filter(thread -> thread.getName().contains(clientId + "-producer-"))
                .count();
    }

    @Test
    void refusesManyMissingTopicsFromOneListing() throws Exception {
        var batch = new ArrayList<BridgeRecord>();
        for (int i = 0; i < 1000; i++) {
            batch.add(record("missing-" + i, new byte[1]));
        }
        batch.add(record(newTopic(), new byte[1]));

        assertThat(send(openSink(settings()), batch))
                .endsWith(
                        SendResult.refused("topic missing-999 does not exist or is not permitted"),
                        SendResult.ACCEPTED);
    }

    @Test
    void namesStalledPartitionAndAppliesDeliveryTimeout() throws Exception {
        String topic = newTopic();
        Sink patient = openSink(settings());
        Sink impatient =
                openSink(
                        Map.of(
                                "endpoints",
                                "127.0.0.1:" + proxy.port(),
                                "properties",
                                Map.of("delivery.timeout.ms", 2000)));
        deliver(patient, topic, List.of("before"));
        deliver(impatient, topic, List.of("before"));
        closeAfterTest(inject(Fault.BROKER_SLOW, topic).orElseThrow());

        patient.send(record(topic, new byte[1]));
        patient.flush();
        List<SendResult> results = send(impatient, List.of(record(topic, new byte[1])));

        String cause = patient.checkHealth().orElseThrow();
        assertThat(cause).startsWith("partition 0 of topic " + topic);
        assertThat(results).containsExactly(SendResult.unavailable(cause));
    }

    @Test
    @Tag("extended") // starts a second broker twice
    void continuesPastPartitionWithoutLeader() throws Exception {
        String cause = "partition 1 of topic split has no leader";
        Map<String, Object> settings =
                Map.of(
                        "endpoints",
                        cluster.endpoint(),
                        "properties",
                        Map.of("buffer.memory", 2 << 20));
        var handler = new RecordingRecordHandler(true);
        Sink sink = openSink(settings);
        // The internal topic of the consumer groups must not be placed on the second broker.
        String other = newTopic();
        source(settings, Map.of("topics", other), handler);
        deliver(sink, other, List.of("first"));
        handler.awaitPayload("first");
        cluster.startSecondBroker();
        try {
            admin.createTopics(
                            List.of(
                                    new NewTopic(
                                            "split",
                                            Map.of(
                                                    0,
                                                    List.of(KafkaCluster.FIRST_BROKER),
                                                    1,
                                                    List.of(KafkaCluster.SECOND_BROKER)))))
                    .all()
                    .get();
            await().until(() -> send(sink, numbers(1, 0, 1)).contains(SendResult.ACCEPTED));
        } finally {
            cluster.stopSecondBroker();
        }

        // The records of the offline partition exceed the producer's buffer.
        var batch = new ArrayList<>(numbers(1, 1, 400));
        batch.addAll(numbers(0, 0, 400));
        List<SendResult> results = send(sink, batch);
        assertThat(results.subList(0, 399))
                .extracting("kind")
                .containsOnly(SendResult.Kind.UNAVAILABLE);
        assertThat(results.subList(399, 799)).containsOnly(SendResult.ACCEPTED);
        assertThat(results.getFirst()).isEqualTo(SendResult.unavailable(cause));

        Sink reopened = openSink(settings);
        assertThat(send(reopened, numbers(1, 1, 400))).containsOnly(SendResult.unavailable(cause));
        assertThat(send(reopened, numbers(0, 400, 401))).containsOnly(SendResult.ACCEPTED);
        var consumed = new RecordingRecordHandler(true);
        Source source =
                source(
                        settings,
                        Map.of("topics", "split", "begin", "1970-01-01T00:00:01Z"),
                        consumed);
        consumed.awaitRecords(400);
        awaitPartialError(source, cause);

        cluster.startSecondBroker();
        try {
            deliver(reopened, numbers(1, 1, 401));
            consumed.awaitRecords(800);
            assertThat(source.partialError()).isEmpty();
        } finally {
            cluster.stopSecondBroker();
        }
        assertThat(consumed.records)
                .extracting(BridgeRecord::timestamp)
                .isEqualTo(IntStream.range(0, 800).mapToObj(i -> (i % 400 + 1) * 1000L).toList());
    }

    /** Returns records for a partition whose timestamps are the given range of seconds. */
    private static List<BridgeRecord> numbers(long partition, int from, int to) {
        return IntStream.range(from, to)
                .mapToObj(
                        i ->
                                new BridgeRecord(
                                        partition + "-" + i,
                                        "split",
                                        new byte[] {(byte) partition},
                                        List.of(),
                                        new byte[10_000],
                                        null,
                                        i * 1000L,
                                        Dict.of("partition", partition)))
                .toList();
    }

    private Source source(
            Map<String, Object> settings,
            Map<String, Object> options,
            RecordingRecordHandler handler)
            throws Exception {
        return closeAfterTest(
                open(settings)
                        .source("in-" + UUID.randomUUID(), 0, ConfigReader.of(options), handler));
    }

    private static void awaitPartialError(Source source, String text) {
        await().untilAsserted(() -> assertThat(source.partialError()).contains(text));
    }

    private static String create(String topic) throws Exception {
        admin.createTopics(
                        List.of(new NewTopic(topic, Map.of(0, List.of(KafkaCluster.FIRST_BROKER)))))
                .all()
                .get();
        await().until(() -> exists(topic));
        return topic;
    }

    private static boolean exists(String topic) throws Exception {
        return admin.listTopics().names().get().contains(topic);
    }

    private static AutoCloseable permitOnly(String topic, AclOperation operation) throws Exception {
        var acl =
                new AclBinding(
                        new ResourcePattern(ResourceType.TOPIC, topic, PatternType.LITERAL),
                        new AccessControlEntry("User:*", "*", operation, AclPermissionType.ALLOW));
        admin.createAcls(List.of(acl)).all().get();
        await().until(() -> !admin.describeAcls(acl.toFilter()).values().get().isEmpty());
        return () -> {
            admin.deleteAcls(List.of(acl.toFilter())).all().get();
            await().until(() -> admin.describeAcls(acl.toFilter()).values().get().isEmpty());
        };
    }
}
