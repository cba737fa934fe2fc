package io.patchbay.bridge.mqtt;

import static io.patchbay.testsupport.Timeouts.await;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.patchbay.api.bridge.BridgeRecord;
import io.patchbay.api.bridge.BrokerConnection;
import io.patchbay.api.bridge.RecordHandler;
import io.patchbay.api.bridge.RecordHeader;
import io.patchbay.api.bridge.SendResult;
import io.patchbay.api.bridge.Sink;
import io.patchbay.api.bridge.Source;
import io.patchbay.api.config.ConfigException;
import io.patchbay.api.config.ConfigReader;
import io.patchbay.itests.brokers.MqttBroker;
import io.patchbay.itests.brokers.MqttBroker.Kind;
import io.patchbay.itests.brokers.MqttWireClient;
import io.patchbay.itests.brokers.MqttWireClient.Message;
import io.patchbay.itests.brokers.TcpProxy;
import io.patchbay.net.outbound.OutboundService;
import io.patchbay.testkit.RecordingRecordHandler;
import io.patchbay.testsupport.TestCertificate;
import io.patchbay.testsupport.Timeouts;
import io.patchbay.wamp.Dict;

import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.jupiter.api.parallel.ResourceLock;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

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
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import java.util.stream.Stream;

/** Tests the connector against every available broker, with both protocol versions. */
@Execution(ExecutionMode.CONCURRENT) // Paho sleeps for 300 ms in each connect
class MqttConnectorIT {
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
                await().until(() -> second.payloads().contains("meanwhile"));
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
            await().until(() -> connection.currentError().isPresent());
            proxy.unblock();

            await().until(() -> sendAll(sink, pending.subList(10, 50)).isEmpty());
            handler.awaitPayload("event 49"); // a count would include redeliveries
            await().until(() -> connection.currentError().isEmpty());
        }

        assertThat(handler.payloads().stream().distinct())
                .containsExactlyElementsOf(
                        Stream.iterate(0, i -> i + 1).limit(50).map(i -> "event " + i).toList());
    }

    @ParameterizedTest
    @MethodSource("brokersAndVersions")
    void idleSinkWithoutMonitorReportsOutageAndReconnects(Kind kind, String version)
            throws Exception {
        try (var proxy = new TcpProxy(BROKERS.get(kind).port());
                BrokerConnection connection =
                        connect(
                                kind,
                                "endpoint",
                                "127.0.0.1:" + proxy.port(),
                                "version",
                                version,
                                "monitor",
                                false);
                Sink sink = connection.sink("out-" + uniqueTopic(), options())) {
            assertThat(sink.checkHealth()).isEmpty();
            proxy.block();
            await().until(() -> sink.checkHealth().isPresent());
            proxy.unblock();

            await().until(() -> sink.checkHealth().isEmpty());
            assertThat(sendAll(sink, List.of(record(uniqueTopic(), "first")))).isEmpty();
        }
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
            // The broker returns in the middle of a batch.
            assertThat(sink.send(pending.getFirst()).toCompletableFuture().get())
                    .isNotEqualTo(SendResult.ACCEPTED);
            proxy.unblock();

            assertThat(sendAll(sink, pending.subList(1, 3))).hasSize(2);
            await().until(() -> sendAll(sink, pending).isEmpty());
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
            try (Source ignored =
                    connection.resumeSource("in-" + topic, 0, newOptions, oldOptions, after)) {
                send(sink, record(topic + "/a/x", "unwanted"));
                send(sink, record(topic + "/b", "old"));
                send(sink, record(topic + "/c", "new"));
                after.awaitRecords(2);
            }
        }

        assertThat(after.payloads()).containsExactly("old", "new");
    }

    @ParameterizedTest
    @ValueSource(strings = {"5", "3.1.1"})
    void drainsAndReleasesSessionOfRemovedShard(String version) throws Exception {
        String topic = uniqueTopic();
        String mapping = "in-" + topic;
        ConfigReader shared = options("topics", topic, "group", "g");
        var drained = new RecordingRecordHandler(true);
        var remaining = new RecordingRecordHandler(true);
        try (BrokerConnection connection = connect(mosquitto(), "version", version);
                Sink sink = connection.sink("out-" + topic, options())) {
            connection.source(mapping, 1, shared, new RecordingRecordHandler(true)).close();
            for (int i = 0; i < 50; i++) {
                send(sink, record(topic, "backlog"));
            }

            try (Source source = connection.drain(mapping, 1, shared, drained).orElseThrow()) {
                await().until(source::isDrained);
            }
            connection.release(mapping, 1, shared);

            try (Source ignored = connection.source(mapping, 0, shared, remaining)) {
                for (int i = 0; i < 10; i++) {
                    send(sink, record(topic, "live"));
                }
                remaining.awaitRecords(10);
            }
        }

        assertThat(drained.payloads()).hasSize(50).containsOnly("backlog");
    }

    @Test
    void drainKeepsSubscriptionOfSourceThatHasTakenOverTheSession() throws Exception {
        String topic = uniqueTopic();
        ConfigReader options = options("topics", topic, "client_id", topic);
        var handler = new RecordingRecordHandler(true);
        try (BrokerConnection connection = connect(mosquitto());
                Sink sink = connection.sink("out-" + topic, options());
                Source successor = connection.source("new", 0, options, handler)) {
            try (Source drain = connection.drain("old", 0, options, handler).orElseThrow()) {
                for (Source displaced : List.of(successor, drain, successor, drain)) {
                    await().pollInterval(Duration.ofMillis(10))
                            .until(() -> displaced.currentError().isPresent());
                }
            }

            send(sink, record(topic, "live"));

            handler.awaitPayload("live");
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"5", "3.1.1"})
    @ResourceLock("tls") // the first handshakes of a broker are slow
    void tellsAnotherAddressOfABrokerFromAnotherBroker(String version) throws Exception {
        var connector = new MqttConnector(OutboundService.standalone());
        MqttBroker broker = BROKERS.get(Kind.ARTEMIS);
        ConfigReader former = options("endpoint", "127.0.0.1:" + broker.port(), "version", version);
        ConfigReader alias =
                options(
                        "endpoint",
                        "mqtts://localhost:" + broker.tlsPort(),
                        "tls_certificate_file",
                        identity.certificate().toString(),
                        "tls_key_file",
                        identity.key().toString(),
                        "tls_ca_file",
                        identity.certificate().toString(),
                        "username",
                        MqttBroker.USER,
                        "password",
                        MqttBroker.PASSWORD);
        ConfigReader other =
                options(
                        "endpoint",
                        "127.0.0.1:" + BROKERS.get(mosquitto()).port(),
                        "version",
                        version);

        assertThat(connector.isSameBroker("a", former, options(), alias, options())).isTrue();
        assertThat(connector.isSameBroker("a", former, options(), other, options())).isFalse();
        assertThat(connector.isSameBroker("a", other, options(), former, options())).isFalse();
    }

    @Test
    void keepsSubscriptionWhileSlowHandlerDrainsBacklog() throws Exception {
        String topic = uniqueTopic();
        String mapping = "in-" + topic;
        ConfigReader options = options("topics", topic);
        int backlog = PahoConnection.MAX_IN_FLIGHT + 10;
        var handler = new RecordingRecordHandler(false);
        try (BrokerConnection connection = connect(Kind.ARTEMIS, "version", "5");
                Sink sink = connection.sink("out-" + topic, options())) {
            connection.source(mapping, 0, options, handler).close();
            send(sink, record(topic, "first"));
            for (int i = 1; i < backlog; i++) {
                var result = sink.send(record(topic, "backlog")).toCompletableFuture();
                if (i % 100 == 0 || i == backlog - 1) {
                    sink.flush();
                    assertThat(result.get()).isEqualTo(SendResult.ACCEPTED);
                }
            }

            try (Source source = connection.drain(mapping, 0, options, handler).orElseThrow()) {
                // Artemis deletes the messages that it has not sent when the subscription ends.
                await().pollDelay(Duration.ofSeconds(3))
                        .until(
                                () -> {
                                    handler.acks.forEach(ack -> ack.complete(null));
                                    return source.isDrained();
                                });
            }
        }

        assertThat(handler.records).hasSize(backlog);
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
            await().until(() -> firstHandler.records.size() + secondHandler.records.size() >= 20);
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
    void publishesBirthOnEveryConnectionAndWillOnItsLoss(Kind kind, String version)
            throws Exception {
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
                                will,
                                "birth",
                                Map.of("topic", topic, "payload", "here"))) {
            handler.awaitRecords(1);
            assertThat(connection.currentError()).isEmpty();

            proxy.block();
            handler.awaitRecords(2);
            proxy.unblock();

            assertThat(handler.awaitRecords(3).payloads()).containsExactly("here", "gone", "here");
        }
    }

    @ParameterizedTest
    @MethodSource("brokersAndVersions")
    @ResourceLock("tls") // the first handshakes of a broker are slow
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
            assertThat(send(sink, record("a/+/b", "x")))
                    .hasFieldOrPropertyWithValue("kind", SendResult.Kind.INVALID);
            assertThat(send(sink, record("a\u0001b", "x")))
                    .isEqualTo(
                            SendResult.invalid(
                                    "'topic' contains U+0001, which MQTT does not allow"));
            assertThat(send(sink, record("a/b", "x", "qos", 7L)))
                    .isInstanceOfSatisfying(
                            SendResult.Failure.class,
                            result ->
                                    assertThat(result.cause())
                                            .contains("/action/options/qos", "7"));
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
                            SendResult.invalid("'x' contains U+000A, which MQTT does not allow"));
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

    @ParameterizedTest
    @ValueSource(strings = {"5", "3.1.1"})
    void carriesAnyUnicodeTopicAndEmptyLevels(String version) throws Exception {
        String root = uniqueTopic() + "/😀";
        List<String> topics = List.of(root + "/（x）", root + "/", root + "/\uFFFD");
        var handler = new RecordingRecordHandler(true);
        Map<String, Object> will = Map.of("topic", root, "payload", "gone");
        try (BrokerConnection connection = connect(mosquitto(), "version", version, "will", will);
                Sink sink = connection.sink("out-" + root, options());
                Source ignored =
                        connection.source(
                                "in-" + root, 0, options("topics", root + "/+"), handler)) {
            topics.forEach(topic -> send(sink, record(topic, "x")));
            handler.awaitRecords(topics.size());
        }

        assertThat(handler.records).extracting(BridgeRecord::topic).isEqualTo(topics);
    }

    @ParameterizedTest
    @ValueSource(strings = {"5", "3.1.1"})
    void rejectsOnlyTheRecordOnWhichBrokerDisconnects(String version) throws Exception {
        String topic = uniqueTopic();
        BridgeRecord poison =
                version.equals("5")
                        ? record(topic + "/a".repeat(300), "too deep")
                        : record(topic, "x".repeat(MqttBroker.MOSQUITTO_MAX_PACKET_BYTES + 1));
        List<BridgeRecord> pending =
                List.of(record(topic, "before"), poison, record(topic, "after"));
        var rejected = new ArrayList<BridgeRecord>();
        try (BrokerConnection connection = connect(mosquitto(), "version", version);
                Sink sink = connection.sink("out-" + topic, options())) {
            for (int round = 0; round < 5 && !pending.isEmpty(); round++) {
                pending = sendAll(sink, pending, rejected);
            }
        }

        assertThat(pending).isEmpty();
        assertThat(rejected).containsExactly(poison);
    }

    @ParameterizedTest
    @ValueSource(strings = {"5", "3.1.1"})
    void enforcesConfiguredSizeLimitsInBothDirections(String version) throws Exception {
        String topic = uniqueTopic();
        var handler = new RecordingRecordHandler(true);
        ConfigReader from = options("topics", topic, "message_bytes_max", "1KiB");
        try (BrokerConnection connection =
                        connect(mosquitto(), "version", version, "packet_bytes_max", "200KiB");
                Sink sink = connection.sink("out-" + topic, options());
                Source ignored = connection.source("in-" + topic, 0, from, handler)) {
            assertThat(send(sink, record(topic, "x".repeat(200 << 10))))
                    .isEqualTo(
                            SendResult.invalid(
                                    "the message exceeds the broker's maximum packet size of 204800 bytes"));
            send(sink, record(topic, "x".repeat(150 << 10)));
            send(sink, record(topic, "small"));
            handler.awaitRecords(1);
        }

        assertThat(handler.payloads()).containsExactly("small");
        assertThat(handler.deadLetterCauses)
                .singleElement()
                .asString()
                .contains("message_bytes_max");
    }

    @Test
    void restoresLoopHeaderOnceForEachMappingWithMqtt3() throws Exception {
        String topic = uniqueTopic();
        var first = new RecordingRecordHandler(true);
        var second = new RecordingRecordHandler(true);
        try (BrokerConnection connection = connect(mosquitto(), "version", "3.1.1");
                Sink sink = connection.sink("out-" + topic, options());
                Source one = connection.source("one-" + topic, 0, options("topics", topic), first);
                Source other =
                        connection.source(
                                "other-" + topic,
                                0,
                                options("topics", "$share/g/" + topic),
                                second);
                var device = new MqttWireClient(BROKERS.get(Kind.MOSQUITTO).port())) {
            send(sink, record(topic, "same"));
            device.publish(Message.of(topic, "same"));

            for (RecordingRecordHandler handler : List.of(first, second)) {
                assertThat(handler.awaitRecords(2).records)
                        .extracting(record -> record.headerText("x-bridge-path"))
                        .containsExactly("here", null);
            }
        }
    }

    @ParameterizedTest
    @MethodSource("brokersAndVersions")
    void mirrorsRetainedMessagesAcrossRestartAndReportsClear(Kind kind, String version)
            throws Exception {
        String topic = uniqueTopic();
        var handler = new RecordingRecordHandler(true);
        try (BrokerConnection connection = connect(kind, "version", version);
                Sink sink = connection.sink("out-" + topic, options("retain", true))) {
            connection.source("in-" + topic, 0, options("topics", topic), handler).close();
            send(sink, record(topic, "state"));
            try (Source ignored =
                    connection.source(
                            "in-" + topic, 0, options("topics", topic), mirror(handler::accept))) {
                handler.awaitRecords(2); // from the session's queue, and as the retained message
                send(
                        sink,
                        new BridgeRecord(
                                "clear", topic, null, List.of(), null, null, 0, Dict.EMPTY));
                await().until(() -> handler.records.getLast().payload() == null);
            }
        }

        boolean hasLiveRetainFlag = kind == Kind.MOSQUITTO || version.equals("5");
        assertThat(handler.payloads()).startsWith("state", "state");
        assertThat(handler.records.getLast().options().bool("retain", false))
                .isEqualTo(hasLiveRetainFlag);
    }

    @ParameterizedTest
    @ValueSource(strings = {"5", "3.1.1"})
    void reconnectsWhenReaderThreadDies(String version) throws Exception {
        String topic = uniqueTopic();
        var handler = new RecordingRecordHandler(true);
        var isFailing = new AtomicBoolean(true);
        RecordHandler failing =
                mirror(
                        record -> {
                            if (isFailing.get()) {
                                throw new NoClassDefFoundError("injected");
                            }
                            return handler.accept(record);
                        });
        try (BrokerConnection connection = connect(mosquitto(), "version", version);
                Sink sink = connection.sink("out-" + topic, options());
                Source source =
                        connection.source("in-" + topic, 0, options("topics", topic), failing)) {
            send(sink, record(topic, "survives"));
            await().until(() -> source.currentError().orElse("").contains("injected"));
            isFailing.set(false);

            handler.awaitPayload("survives");
            await().until(() -> source.currentError().isEmpty());
        }
    }

    @Test
    void suspendsReadingWhilePausedWithoutLosingConnectionOrMessages() throws Exception {
        String topic = uniqueTopic();
        var handler = new RecordingRecordHandler(true);
        try (BrokerConnection connection = connect(mosquitto(), "keep_alive", "2s");
                Source source =
                        connection.source(
                                "in-" + topic, 0, options("topics", topic, "qos", 0), handler);
                var device = new MqttWireClient(BROKERS.get(Kind.MOSQUITTO).port())) {
            source.pause();
            device.publish(Message.of(topic, "held"));

            // Longer than two keep-alive periods, after which Paho would give up on PINGRESP.
            await().during(Duration.ofMillis(4500)).until(() -> handler.records.isEmpty());
            source.resume();

            handler.awaitPayload("held"); // QoS 0, which a reconnect would lose
        }
    }

    @ParameterizedTest
    @CsvSource({"ws, 5", "wss, 3.1.1"})
    @ResourceLock("tls") // the first handshakes of a broker are slow
    void roundTripsLargeRecordOverWebSocket(String scheme, String version) throws Exception {
        String topic = uniqueTopic();
        String payload = "0123456789".repeat(9000);
        MqttBroker broker = BROKERS.get(Kind.ARTEMIS);
        Map<String, Object> settings =
                map("version", version, "endpoint", "ws://127.0.0.1:" + broker.port() + "/mqtt");
        if (scheme.equals("wss")) {
            settings.put("endpoint", "wss://127.0.0.1:" + broker.tlsPort() + "/mqtt");
            settings.put("tls_ca_file", identity.certificate().toString());
            settings.put("tls_certificate_file", identity.certificate().toString());
            settings.put("tls_key_file", identity.key().toString());
        }
        var handler = new RecordingRecordHandler(true);
        try (BrokerConnection connection =
                        new MqttConnector(OutboundService.standalone())
                                .open(topic, ConfigReader.of(settings));
                Sink sink = connection.sink("out", options());
                Source ignored = connection.source("in", 0, options("topics", topic), handler)) {
            assertThat(send(sink, record(topic, payload))).isEqualTo(SendResult.ACCEPTED);

            handler.awaitPayload(payload);
        }
    }

    @Test
    @ResourceLock("tls") // the first handshakes of a broker are slow
    void refusesSecureWebSocketWithUntrustedCertificate() throws Exception {
        String endpoint = "wss://127.0.0.1:" + BROKERS.get(Kind.ARTEMIS).tlsPort() + "/mqtt";
        try (BrokerConnection connection =
                connect(Kind.ARTEMIS, "endpoint", endpoint, "monitor", false)) {
            assertThatThrownBy(() -> connection.sink("out", options()))
                    .hasMessageContaining("unknown CA");
        }
    }

    @Test
    void failsOverToNextEndpointAndSubscribesThere() throws Exception {
        String topic = uniqueTopic();
        var handler = new RecordingRecordHandler(true);
        int standby = BROKERS.get(mosquitto()).port();
        try (var primary = new TcpProxy(BROKERS.get(Kind.ARTEMIS).port());
                BrokerConnection connection =
                        connect(
                                Kind.ARTEMIS,
                                "endpoint",
                                List.of(
                                        "127.0.0.1:" + primary.port(),
                                        "mqtt://127.0.0.1:" + standby));
                Sink sink = connection.sink("out-" + topic, options("retain", true));
                Source ignored =
                        connection.source("in-" + topic, 0, options("topics", topic), handler);
                var observer = new MqttWireClient(standby).subscribe(topic)) {
            send(sink, record(topic, "primary"));
            handler.awaitPayload("primary");

            primary.block();
            send(sink, record(topic, "standby"));

            handler.awaitPayload("standby");
            assertThat(observer.next().text()).isEqualTo("standby");
        }
    }

    @Test
    void usesExactClientIdsAndNoOtherConnection(@TempDir Path directory) throws Exception {
        try (var broker =
                        MqttBroker.start(
                                mosquitto(), directory, identity.certificate(), identity.key());
                BrokerConnection connection =
                        connect(
                                Kind.MOSQUITTO,
                                "endpoint",
                                "127.0.0.1:" + broker.port(),
                                "monitor",
                                false);
                Sink sink = connection.sink("out", options("client_id", "gateway-tx"));
                Source source =
                        connection.source(
                                "in",
                                0,
                                options("topics", "a", "client_id", "gateway-rx"),
                                new RecordingRecordHandler(true))) {
            await().untilAsserted(
                            () ->
                                    assertThat(broker.log())
                                            .content()
                                            .contains(" as gateway-tx ", " as gateway-rx ")
                                            .doesNotContain(" as patchbay"));
        }
    }

    @Test
    void carriesExpiryAndRequestProperties() throws Exception {
        String topic = uniqueTopic();
        var handler = new RecordingRecordHandler(true);
        var correlation = new byte[MqttStringValidator.MAX_BYTES];
        Dict dynamic = Dict.of("correlation_data", correlation);
        long tenMinutesAgo = System.currentTimeMillis() - 600_000;
        var queued =
                new BridgeRecord(
                        "q", topic, null, List.of(), new byte[1], "a/b", tenMinutesAgo, dynamic);
        try (BrokerConnection connection = connect(mosquitto());
                Sink sink =
                        connection.sink(
                                "out-" + topic,
                                options("message_expiry", "1h", "response_topic", "back"));
                Source ignored =
                        connection.source("in-" + topic, 0, options("topics", topic), handler)) {
            assertThat(send(sink, record(topic, "published in 1970")))
                    .isEqualTo(
                            SendResult.invalid(
                                    "the message expired in the queue: message_expiry is 3600s"));
            send(sink, queued);
            handler.awaitRecords(1);
        }

        Dict details = handler.records.getFirst().options();
        assertThat(details.integer("message_expiry", 0)).isBetween(2400L, 3000L);
        assertThat(details.asMap())
                .containsEntry("response_topic", "back")
                .containsEntry("content_type", "a/b")
                .containsEntry("correlation_data", correlation);
    }

    private static Kind mosquitto() {
        assumeTrue(BROKERS.containsKey(Kind.MOSQUITTO), "Mosquitto is not installed");
        return Kind.MOSQUITTO;
    }

    /** Returns the handler of a mapping that publishes retained events. */
    private static RecordHandler mirror(Function<BridgeRecord, CompletionStage<Void>> delegate) {
        return new RecordHandler() {
            @Override
            public boolean isFull() {
                return false;
            }

            @Override
            public void reportLoss(long count, String cause) {}

            @Override
            public CompletionStage<Void> accept(BridgeRecord record) {
                return delegate.apply(record);
            }

            @Override
            public CompletionStage<Void> deadLetter(BridgeRecord record, String cause) {
                throw new AssertionError(cause);
            }

            @Override
            public boolean mirrorsRetained() {
                return true;
            }

            @Override
            public boolean tryReserve(long bytes, Runnable onAvailable) {
                return true;
            }
        };
    }

    /** Sends a batch and returns the records that were not accepted, in order. */
    private static List<BridgeRecord> sendAll(Sink sink, List<BridgeRecord> records)
            throws Exception {
        var rejected = new ArrayList<BridgeRecord>();
        List<BridgeRecord> failed = sendAll(sink, records, rejected);
        assertThat(rejected).isEmpty();
        return failed;
    }

    /** Sends a batch, collects the rejected records, and returns those to retry. */
    private static List<BridgeRecord> sendAll(
            Sink sink, List<BridgeRecord> records, List<BridgeRecord> rejected) throws Exception {
        var results = new ArrayList<CompletionStage<SendResult>>();
        records.forEach(record -> results.add(sink.send(record)));
        sink.flush();
        var failed = new ArrayList<BridgeRecord>();
        for (int i = 0; i < records.size(); i++) {
            SendResult result =
                    results.get(i)
                            .toCompletableFuture()
                            .get(Timeouts.WAIT_MILLIS, TimeUnit.MILLISECONDS);
            if (!result.equals(SendResult.ACCEPTED)) {
                (isTransient(result) ? failed : rejected).add(records.get(i));
            }
        }
        return failed;
    }

    /** Sends a record and retries it, as the bridge does, until it is accepted or rejected. */
    private static SendResult send(Sink sink, BridgeRecord record) {
        return await().until(
                        () -> {
                            var future = sink.send(record);
                            sink.flush();
                            return future.toCompletableFuture()
                                    .get(Timeouts.WAIT_MILLIS, TimeUnit.MILLISECONDS);
                        },
                        result -> !isTransient(result));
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
        return new MqttConnector(OutboundService.standalone())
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

    private static boolean isTransient(SendResult result) {
        return result instanceof SendResult.Failure failure
                && failure.kind() != SendResult.Kind.INVALID
                && !failure.isRefused();
    }
}
