package io.patchbay.bridge.mqtt;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.patchbay.api.bridge.BridgeRecord;
import io.patchbay.api.bridge.BrokerConnection;
import io.patchbay.api.bridge.RecordHeader;
import io.patchbay.api.bridge.SendResult;
import io.patchbay.api.bridge.Sink;
import io.patchbay.api.bridge.Source;
import io.patchbay.api.config.ConfigException;
import io.patchbay.api.config.ConfigReader;
import io.patchbay.itests.brokers.MqttBroker;
import io.patchbay.itests.brokers.MqttBroker.Kind;
import io.patchbay.testkit.RecordingRecordHandler;
import io.patchbay.testkit.TestCertificate;
import io.patchbay.wamp.Dict;

import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;

/** Tests the connector against every available broker, with both protocol versions. */
class MqttConnectorTest {
    private static final Map<Kind, MqttBroker> BROKERS = new EnumMap<>(Kind.class);
    private static final AtomicInteger SEQUENCE = new AtomicInteger();
    private static TestCertificate identity;

    @BeforeAll
    static void startBrokers(@TempDir Path directory) throws Exception {
        identity = TestCertificate.create(directory, "localhost");
        for (Kind kind : MqttBroker.availableKinds()) {
            Path brokerDirectory = Files.createDirectories(directory.resolve(kind.name()));
            BROKERS.put(
                    kind,
                    MqttBroker.start(
                            kind, brokerDirectory, identity.certificate(), identity.key()));
        }
    }

    @AfterAll
    static void stopBrokers() {
        BROKERS.values().forEach(MqttBroker::close);
    }

    static Stream<Arguments> brokersAndVersions() {
        return BROKERS.keySet().stream()
                .flatMap(
                        kind ->
                                Stream.of("5", "3.1.1")
                                        .map(version -> Arguments.of(kind, version)));
    }

    @ParameterizedTest
    @MethodSource("brokersAndVersions")
    void roundTripsRecordAtEachQos(Kind kind, String version) throws Exception {
        String topic = uniqueTopic();
        var handler = new RecordingRecordHandler(true);
        try (BrokerConnection connection = connect(kind, "version", version);
                Sink sink = connection.sink("out-" + topic, options());
                Source ignored =
                        connection.source(
                                "in-" + topic,
                                0,
                                options("topics", topic + "/#", "qos", 2),
                                handler)) {
            for (int qos = 0; qos <= 2; qos++) {
                BridgeRecord record = record(topic + "/a.b/", "hello " + qos, "qos", (long) qos);
                assertThat(send(sink, record)).isEqualTo(SendResult.ACCEPTED);
            }
            handler.awaitRecords(3);
        }

        assertThat(handler.payloads()).containsExactly("hello 0", "hello 1", "hello 2");
        assertThat(handler.records)
                .allSatisfy(
                        record -> {
                            assertThat(record.topic()).isEqualTo(topic + "/a.b/");
                            assertThat(record.headers())
                                    .contains(RecordHeader.of("x-bridge-path", "here"));
                        });
        // QoS 2 is downgraded to QoS 1 on receipt.
        assertThat(handler.records)
                .extracting(record -> record.options().integer("qos", -1))
                .containsExactly(0L, 1L, 1L);
    }

    @ParameterizedTest
    @MethodSource("brokersAndVersions")
    void acknowledgesMessageOnlyAfterHandlerAcceptsIt(Kind kind, String version) throws Exception {
        String topic = uniqueTopic();
        var first = new RecordingRecordHandler(false);
        var second = new RecordingRecordHandler(true);
        ConfigReader sourceOptions = options("topics", topic, "qos", 2);
        try (BrokerConnection connection = connect(kind, "version", version);
                Sink sink = connection.sink("out-" + topic, options("qos", 2))) {
            try (Source ignored = connection.source("in-" + topic, 0, sourceOptions, first)) {
                send(sink, record(topic, "safe"));
                send(sink, record(topic, "not safe"));
                first.awaitRecords(2);
                first.acks.get(0).complete(null);
                first.acks.get(1).completeExceptionally(new IllegalStateException("stops"));
            }
            send(sink, record(topic, "meanwhile"));
            try (Source ignored = connection.source("in-" + topic, 0, sourceOptions, second)) {
                await().atMost(Duration.ofMinutes(1))
                        .until(() -> second.payloads().contains("meanwhile"));
            }
        }

        // A message acknowledged just before the disconnect may be redelivered.
        assertThat(second.payloads()).endsWith("not safe", "meanwhile");
    }

    @ParameterizedTest
    @MethodSource("brokersAndVersions")
    void reconnectsWithoutMessageLoss(Kind kind, String version) throws Exception {
        String topic = uniqueTopic();
        var handler = new RecordingRecordHandler(true);
        try (var proxy = new TcpProxy(BROKERS.get(kind).port());
                BrokerConnection connection =
                        connect(kind, "endpoint", "127.0.0.1:" + proxy.port(), "version", version);
                Sink sink = connection.sink("out-" + topic, options());
                Source ignored =
                        connection.source("in-" + topic, 0, options("topics", topic), handler)) {
            var pending = new ArrayList<BridgeRecord>();
            for (int i = 0; i < 50; i++) {
                pending.add(record(topic, "event " + i));
            }
            sendAll(sink, pending.subList(0, 10));
            proxy.block();
            assertThat(sendAll(sink, pending.subList(10, 50))).isNotEmpty();
            await().atMost(Duration.ofMinutes(1))
                    .until(() -> connection.currentError().isPresent());
            proxy.unblock();

            await().atMost(Duration.ofMinutes(1))
                    .until(() -> sendAll(sink, pending.subList(10, 50)).isEmpty());
            handler.awaitRecords(50);
            await().atMost(Duration.ofMinutes(1)).until(() -> connection.currentError().isEmpty());
        }

        assertThat(handler.payloads().stream().distinct())
                .containsExactlyElementsOf(
                        Stream.iterate(0, i -> i + 1).limit(50).map(i -> "event " + i).toList());
    }

    @ParameterizedTest
    @MethodSource("brokersAndVersions")
    void preservesOrderOfRetriesAfterReconnect(Kind kind, String version) throws Exception {
        List<BridgeRecord> pending = List.of(record("a", "1"), record("a", "2"), record("a", "3"));
        try (var proxy = new TcpProxy(BROKERS.get(kind).port());
                BrokerConnection connection =
                        connect(kind, "endpoint", "127.0.0.1:" + proxy.port(), "version", version);
                Sink sink = connection.sink("out-" + uniqueTopic(), options())) {
            proxy.block();
            assertThat(sendAll(sink, pending)).isEqualTo(pending);
            assertThat(sendAll(sink, pending.subList(0, 1))).hasSize(1);
            proxy.unblock();

            assertThat(sendAll(sink, pending.subList(1, 3))).hasSize(2);
            await().atMost(Duration.ofMinutes(1)).until(() -> sendAll(sink, pending).isEmpty());
        }
    }

    @ParameterizedTest
    @MethodSource("brokersAndVersions")
    void ignoresObsoleteFiltersAfterMappingUpdate(Kind kind, String version) throws Exception {
        String topic = uniqueTopic();
        var before = new RecordingRecordHandler(true);
        var after = new RecordingRecordHandler(true);
        try (BrokerConnection connection = connect(kind, "version", version);
                Sink sink = connection.sink("out-" + topic, options())) {
            ConfigReader oldOptions = options("topics", List.of(topic + "/a/#", topic + "/b"));
            connection.source("in-" + topic, 0, oldOptions, before).close();
            send(sink, record(topic + "/a/x", "unwanted"));
            ConfigReader newOptions = options("topics", List.of(topic + "/b", topic + "/c"));
            try (Source ignored = connection.source("in-" + topic, 0, newOptions, after)) {
                send(sink, record(topic + "/a/x", "unwanted"));
                send(sink, record(topic + "/b", "old"));
                send(sink, record(topic + "/c", "new"));
                after.awaitRecords(2);
            }
        }

        assertThat(after.payloads()).containsExactly("old", "new");
    }

    @ParameterizedTest
    @MethodSource("brokersAndVersions")
    void distributesMessagesWithinSharedSubscription(Kind kind, String version) throws Exception {
        String topic = uniqueTopic();
        var firstHandler = new RecordingRecordHandler(true);
        var secondHandler = new RecordingRecordHandler(true);
        ConfigReader sourceOptions = options("topics", topic, "group", "routers");
        try (BrokerConnection connection = connect(kind, "version", version);
                Sink sink = connection.sink("out-" + topic, options());
                Source first = connection.source("one-" + topic, 0, sourceOptions, firstHandler);
                Source second =
                        connection.source("other-" + topic, 0, sourceOptions, secondHandler)) {
            for (int i = 0; i < 20; i++) {
                send(sink, record(topic, "event " + i));
            }
            await().atMost(Duration.ofMinutes(1))
                    .until(() -> firstHandler.records.size() + secondHandler.records.size() >= 20);
        }

        assertThat(firstHandler.records.size() + secondHandler.records.size()).isEqualTo(20);
        assertThat(firstHandler.payloads()).doesNotContainAnyElementsOf(secondHandler.payloads());
    }

    @ParameterizedTest
    @MethodSource("brokersAndVersions")
    void reportsRetainFlag(Kind kind, String version) throws Exception {
        String topic = uniqueTopic();
        var handler = new RecordingRecordHandler(true);
        try (BrokerConnection connection = connect(kind, "version", version);
                Sink sink = connection.sink("out-" + topic, options("retain", true))) {
            send(sink, record(topic, "state"));
            try (Source ignored =
                    connection.source("in-" + topic, 0, options("topics", topic), handler)) {
                handler.awaitRecords(1);
            }
        }

        assertThat(handler.records.getFirst().options().bool("retain", false)).isTrue();
    }

    @ParameterizedTest
    @MethodSource("brokersAndVersions")
    void publishesWillOnConnectionLoss(Kind kind, String version) throws Exception {
        String topic = uniqueTopic();
        var handler = new RecordingRecordHandler(true);
        Map<String, Object> will = Map.of("topic", topic, "payload", "gone");
        try (BrokerConnection observer = connect(kind);
                Source ignored =
                        observer.source("in-" + topic, 0, options("topics", topic), handler);
                var proxy = new TcpProxy(BROKERS.get(kind).port());
                BrokerConnection connection =
                        connect(
                                kind,
                                "endpoint",
                                "127.0.0.1:" + proxy.port(),
                                "version",
                                version,
                                "will",
                                will)) {
            await().atMost(Duration.ofMinutes(1)).until(() -> connection.currentError().isEmpty());

            proxy.block();

            assertThat(handler.awaitRecords(1).payloads()).containsExactly("gone");
        }
    }

    @ParameterizedTest
    @MethodSource("brokersAndVersions")
    void authenticatesWithCertificateAndPassword(Kind kind, String version) throws Exception {
        Object[] tls = {
            "endpoint",
            "127.0.0.1:" + BROKERS.get(kind).tlsPort(),
            "version",
            version,
            "username",
            MqttBroker.USER,
            "password",
            MqttBroker.PASSWORD,
            "tls_ca_file",
            identity.certificate().toString(),
            "tls_certificate_file",
            identity.certificate().toString(),
            "tls_key_file",
            identity.key().toString()
        };
        try (BrokerConnection connection = connect(kind, tls);
                Sink sink = connection.sink("out-" + uniqueTopic(), options())) {
            assertThat(send(sink, record("x", "y"))).isEqualTo(SendResult.ACCEPTED);
        }
        try (BrokerConnection connection =
                connect(
                        kind,
                        "version",
                        version,
                        "username",
                        MqttBroker.USER,
                        "password",
                        "wrong")) {
            assertThatThrownBy(() -> connection.sink("out", options()))
                    .rootCause()
                    .hasMessageMatching("(?i)(not authorized|bad user name).*");
            assertThat(connection.currentError()).isPresent();
        }
    }

    @Test
    void rejectsInvalidRecordsAndContinues() throws Exception {
        try (BrokerConnection connection = connect(Kind.ARTEMIS);
                Sink sink = connection.sink("out-" + uniqueTopic(), options())) {
            assertThat(send(sink, record("a/+/b", "x"))).isInstanceOf(SendResult.Rejected.class);
            assertThat(send(sink, record("a\u0001b", "x")))
                    .isEqualTo(
                            SendResult.rejected(
                                    "'topic' contains U+0001, which MQTT does not allow"));
            assertThat(send(sink, record("a/b", "x", "qos", 7L)))
                    .isEqualTo(SendResult.rejected("qos is 7, expected 0, 1 or 2"));
            var header =
                    new BridgeRecord(
                            "h",
                            "a",
                            null,
                            List.of(RecordHeader.of("x", "1\n2")),
                            new byte[0],
                            null,
                            0,
                            Dict.EMPTY);
            assertThat(send(sink, header))
                    .isEqualTo(
                            SendResult.rejected("'x' contains U+000A, which MQTT does not allow"));
            assertThat(send(sink, record("a/b", "x"))).isEqualTo(SendResult.ACCEPTED);
        }
    }

    @Test
    void identifiesInvalidOption() throws Exception {
        assertThatThrownBy(() -> connect(Kind.ARTEMIS, "endpoint", "nowhere"))
                .isInstanceOf(ConfigException.class)
                .hasMessageContaining("endpoint");
        try (BrokerConnection connection = connect(Kind.ARTEMIS)) {
            assertThatThrownBy(() -> connection.sink("out", options("qos", 3)))
                    .isInstanceOf(ConfigException.class)
                    .hasMessageContaining("qos");
            assertThatThrownBy(
                            () ->
                                    connection.source(
                                            "in",
                                            1,
                                            options("topics", "a"),
                                            new RecordingRecordHandler(true)))
                    .isInstanceOf(ConfigException.class)
                    .hasMessageContaining("group");
        }
    }

    /** Sends a batch and returns the records that were not accepted, in order. */
    private static List<BridgeRecord> sendAll(Sink sink, List<BridgeRecord> records)
            throws Exception {
        var results = new ArrayList<CompletionStage<SendResult>>();
        records.forEach(record -> results.add(sink.send(record)));
        sink.flush();
        var failed = new ArrayList<BridgeRecord>();
        for (int i = 0; i < records.size(); i++) {
            SendResult result = results.get(i).toCompletableFuture().get(1, TimeUnit.MINUTES);
            if (!result.equals(SendResult.ACCEPTED)) {
                failed.add(records.get(i));
            }
        }
        return failed;
    }

    /** Sends a record and retries it, as the bridge does, until it is accepted or rejected. */
    private static SendResult send(Sink sink, BridgeRecord record) {
        return await().atMost(Duration.ofMinutes(1))
                .until(
                        () -> {
                            var future = sink.send(record);
                            sink.flush();
                            return future.toCompletableFuture().get(1, TimeUnit.MINUTES);
                        },
                        result -> !(result instanceof SendResult.Retry));
    }

    private static String uniqueTopic() {
        return "topic" + SEQUENCE.incrementAndGet();
    }

    private static BridgeRecord record(String topic, String text, Object... options) {
        return new BridgeRecord(
                "p" + SEQUENCE.incrementAndGet(),
                topic,
                null,
                List.of(RecordHeader.of("x-bridge-path", "here")),
                text.getBytes(UTF_8),
                "text/plain",
                0,
                Dict.of(map(options)));
    }

    private static BrokerConnection connect(Kind kind, Object... settings) throws Exception {
        Map<String, Object> config = map(settings);
        config.putIfAbsent("endpoint", "127.0.0.1:" + BROKERS.get(kind).port());
        return new MqttConnector()
                .open("test" + SEQUENCE.incrementAndGet(), ConfigReader.of(config));
    }

    private static ConfigReader options(Object... entries) {
        return ConfigReader.of(map(entries));
    }

    private static Map<String, Object> map(Object... entries) {
        var map = new HashMap<String, Object>();
        for (int i = 0; i < entries.length; i += 2) {
            map.put((String) entries[i], entries[i + 1]);
        }
        return map;
    }
}
