package io.patchbay.bridge.kafka;

import static io.patchbay.testsupport.Timeouts.await;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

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
import io.patchbay.itests.brokers.KafkaBroker;
import io.patchbay.itests.brokers.TokenServer;
import io.patchbay.net.outbound.OutboundService;
import io.patchbay.support.memory.MemoryPolicy;
import io.patchbay.testkit.RecordingRecordHandler;
import io.patchbay.testsupport.Timeouts;
import io.patchbay.wamp.Dict;

import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.RemoveMembersFromConsumerGroupOptions;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.ByteArraySerializer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;

class KafkaConnectorIT {
    @Test
    void roundTripsRecord() throws Exception {
        String topic = KafkaFixture.createTopic(1);
        var handler = new RecordingRecordHandler(true);
        BridgeRecord record = KafkaFixture.record(topic, "key", "hello");
        try (BrokerConnection connection = KafkaFixture.connect();
                Sink sink = connection.sink("out", options())) {
            assertThat(send(sink, record)).isEqualTo(SendResult.ACCEPTED);

            try (Source ignored =
                    connection.source("in-" + topic, 0, options("topics", topic), handler)) {
                handler.awaitRecords(1);
            }
        }

        BridgeRecord received = handler.records.getFirst();
        assertThat(received.id()).isEqualTo(topic + "-0-0");
        assertThat(received.topic()).isEqualTo(topic);
        assertThat(received.key()).asString(UTF_8).isEqualTo("key");
        assertThat(received.payload()).isEqualTo(record.payload());
        assertThat(received.headers()).contains(RecordHeader.of("x-bridge-path", "here"));
        assertThat(received.contentType()).isEqualTo("text/plain");
        assertThat(received.timestamp()).isEqualTo(record.timestamp());
        assertThat(received.options().integer("partition", -1)).isZero();
    }

    @ParameterizedTest
    @ValueSource(strings = {"plain", "scram-sha-256", "scram-sha-512", "oauthbearer"})
    void authenticatesWithSasl(String mechanism) throws Exception {
        var settings = new HashMap<>(credentials(mechanism, KafkaBroker.PASSWORD));
        if (mechanism.equals("oauthbearer")) {
            settings.remove("password");
        }

        assertThat(sendTo(settings, KafkaFixture.createTopic(1))).isEqualTo(SendResult.ACCEPTED);
    }

    @Test
    void fetchesOAuthTokenFromEndpoint() throws Exception {
        assertThat(sendTo(oauthSettings(TokenServer.SECRET), KafkaFixture.createTopic(1)))
                .isEqualTo(SendResult.ACCEPTED);
        assertThatThrownBy(() -> sendTo(oauthSettings("wrong"), KafkaFixture.createTopic(1)))
                .hasStackTraceContaining("invalid_client");
    }

    private static Map<String, Object> oauthSettings(String secret) {
        return Map.of(
                "endpoints",
                KafkaFixture.BROKER.oauthEndpoint(),
                "oauth",
                Map.of(
                        "token_url",
                        KafkaFixture.BROKER.tokenServer().tokenUrl(),
                        "client_id",
                        TokenServer.CLIENT,
                        "client_secret",
                        secret));
    }

    @Test
    void authenticatesWithTlsClientCertificate() throws Exception {
        Map<String, Object> settings =
                Map.of(
                        "endpoints", KafkaFixture.BROKER.tlsEndpoint(),
                        "tls_ca_file", KafkaFixture.IDENTITY.certificate().toString(),
                        "tls_certificate_file", KafkaFixture.IDENTITY.certificate().toString(),
                        "tls_key_file", KafkaFixture.IDENTITY.key().toString());

        assertThat(sendTo(settings, KafkaFixture.createTopic(1))).isEqualTo(SendResult.ACCEPTED);
    }

    @Test
    void reportsWrongPassword() throws Exception {
        Map<String, Object> settings = credentials("plain", "wrong");

        try (BrokerConnection connection = KafkaFixture.connect(settings);
                Sink sink = connection.sink("out", options())) {
            assertThat(sendOnce(sink, KafkaFixture.record(KafkaFixture.createTopic(1), "k", "x")))
                    .isInstanceOfSatisfying(
                            SendResult.Failure.class,
                            retry -> assertThat(retry.cause()).contains("Authentication failed"));
            await().until(
                            () ->
                                    connection
                                            .currentError()
                                            .filter(
                                                    error ->
                                                            error.contains("Authentication failed"))
                                            .isPresent());
        }
    }

    @Test
    void rejectsRecordThatIsTooOldForItsTopic() throws Exception {
        String topic =
                KafkaFixture.createTopic(1, Map.of("message.timestamp.before.max.ms", "3600000"));
        try (BrokerConnection connection = KafkaFixture.connect();
                Sink sink = connection.sink("out", options())) {
            assertThat(rejectionCause(send(sink, KafkaFixture.record(topic, "k", "x"))))
                    .contains("InvalidTimestamp");
        }
    }

    @Test
    void keepsSharedProducerAfterInvalidRecordIfOrderIsNotAtRisk() throws Exception {
        String topic = KafkaFixture.createTopic(1);
        try (BrokerConnection connection = KafkaFixture.connect();
                Sink faulty = connection.sink("faulty", options("max_linger_ms", "1s"));
                Sink other = connection.sink("other", options("max_linger_ms", "1s"))) {
            send(other, KafkaFixture.record(topic, "k", "x"));
            assertThat(sendWithoutFlush(other, topic)).isEqualTo(SendResult.ACCEPTED);

            assertThat(sendBatchToCompactedTopic(faulty, "a", null, "b"))
                    .containsExactly("INTERRUPTED", "INVALID", "INTERRUPTED");

            assertThat(sendWithoutFlush(other, topic)).isEqualTo(SendResult.ACCEPTED);
        }
    }

    @Test
    void sparesOtherMappingsIfInvalidRecordClosesSharedProducer() throws Exception {
        String topic = KafkaFixture.createTopic(1);
        try (BrokerConnection connection = KafkaFixture.connect();
                Sink faulty = connection.sink("faulty", options("max_linger_ms", "1s"));
                Sink other = connection.sink("other", options("max_linger_ms", "1s"));
                Sink once = connection.sink("once", options("max_linger_ms", "1s"));
                Sink faultyOnce = connection.sink("faulty-once", options("max_linger_ms", "1s"))) {
            once.requireAtMostOnce();
            faultyOnce.requireAtMostOnce();
            for (Sink sink : List.of(other, once)) {
                send(sink, KafkaFixture.record(topic, "k", "x"));
                assertThat(sendWithoutFlush(sink, topic)).isEqualTo(SendResult.ACCEPTED);
            }

            assertThat(sendBatchToCompactedTopic(faulty, "a", null, "a"))
                    .containsExactly("INTERRUPTED", "INVALID", "INTERRUPTED");
            assertThat(sendBatchToCompactedTopic(faultyOnce, "a", null, "a"))
                    .containsExactly("UNAVAILABLE", "INVALID", "INTERRUPTED");

            assertThat(kind(sendWithoutFlush(other, topic))).isEqualTo("INTERRUPTED");
            assertThat(sendWithoutFlush(once, topic)).isEqualTo(SendResult.ACCEPTED);
            other.flush();
            assertThat(sendOnce(other, KafkaFixture.record(topic, "next", "x")))
                    .isEqualTo(SendResult.ACCEPTED);
        }
    }

    /** Keeps the sink in its batch, and so with its current producer. */
    private static SendResult sendWithoutFlush(Sink sink, String topic) throws Exception {
        return sink.send(KafkaFixture.record(topic, "k", "x")).toCompletableFuture().get();
    }

    private static List<String> sendBatchToCompactedTopic(Sink sink, String... keys)
            throws Exception {
        String topic = KafkaFixture.createTopic(1, Map.of("cleanup.policy", "compact"));
        send(sink, KafkaFixture.record(topic, "first", "x")); // which is always sent alone
        var results = new ArrayList<CompletableFuture<SendResult>>();
        for (String key : keys) {
            results.add(sink.send(KafkaFixture.record(topic, key, "x")).toCompletableFuture());
        }
        sink.flush();
        return results.stream().map(result -> kind(result.join())).toList();
    }

    private static String kind(SendResult result) {
        return result instanceof SendResult.Failure failure ? failure.kind().name() : "ACCEPTED";
    }

    @Test
    void rejectsInvalidRecordsAndContinues() throws Exception {
        String topic = KafkaFixture.createTopic(2);
        try (BrokerConnection connection = KafkaFixture.connect();
                Sink sink = connection.sink("out", options())) {
            assertThat(send(sink, KafkaFixture.record("nowhere", "k", "x")))
                    .isEqualTo(SendResult.refused("topic nowhere does not exist"));
            assertThat(
                            rejectionCause(
                                    send(
                                            sink,
                                            KafkaFixture.record(
                                                    topic, "k", "x".repeat(2_000_000)))))
                    .contains("RecordTooLarge");
            assertThat(
                            rejectionCause(
                                    send(
                                            sink,
                                            KafkaFixture.record(
                                                    topic, "k", "x", Dict.of("partition", 7L)))))
                    .contains("has no partition 7, expected 0 to 1");

            assertThat(send(sink, KafkaFixture.record(topic, "k", "x")))
                    .isEqualTo(SendResult.ACCEPTED);
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"gzip", "snappy", "lz4", "zstd"})
    void roundTripsCompressedRecord(String codec) throws Exception {
        String topic = KafkaFixture.createTopic(1);
        var handler = new RecordingRecordHandler(true);
        try (BrokerConnection connection = KafkaFixture.connect();
                Sink sink = connection.sink("out", options("compression", codec));
                Source ignored =
                        connection.source("in-" + topic, 0, options("topics", topic), handler)) {
            send(sink, KafkaFixture.record(topic, "k", "x".repeat(1000)));

            assertThat(handler.awaitRecords(1).payloads()).containsExactly("x".repeat(1000));
        }
    }

    @Test
    void selectsPartitionByHash() throws Exception {
        String topic = KafkaFixture.createTopic(5);
        var handler = new RecordingRecordHandler(true);
        Map<String, Object> partitioner = Map.of("algorithm", "fnv32a");
        try (BrokerConnection connection = KafkaFixture.connect();
                Sink sink = connection.sink("out", options("partitioner", partitioner));
                Source ignored =
                        connection.source("in-" + topic, 0, options("topics", topic), handler)) {
            send(sink, KafkaFixture.record(topic, "foobar", "by key"));
            Dict evaluated = Dict.of("partitioner", Map.of("algorithm", "fnv32a", "value", "a"));
            send(sink, KafkaFixture.record(topic, "foobar", "by value", evaluated));
            handler.awaitRecords(2);
        }

        var partitions = new HashMap<String, Long>();
        for (int i = 0; i < 2; i++) {
            partitions.put(
                    handler.payloads().get(i),
                    handler.records.get(i).options().integer("partition", -1));
        }
        assertThat(partitions)
                .containsEntry("by key", 0xbf9cf968L % 5)
                .containsEntry("by value", 0xe40c292cL % 5);
    }

    @Test
    void commitsTransactionOnFlush() throws Exception {
        String topic = KafkaFixture.createTopic(1);
        var handler = new RecordingRecordHandler(true);
        try (BrokerConnection connection = KafkaFixture.connect();
                Sink sink = connection.sink("out-" + topic, options("transactions", true));
                Source ignored =
                        connection.source("in-" + topic, 0, options("topics", topic), handler)) {
            var first = sink.send(KafkaFixture.record(topic, "k", "one")).toCompletableFuture();
            var second = sink.send(KafkaFixture.record(topic, "k", "two")).toCompletableFuture();
            assertThat(first).isNotDone();

            sink.flush();

            assertThat(first.get(Timeouts.WAIT_MILLIS, TimeUnit.MILLISECONDS))
                    .isEqualTo(SendResult.ACCEPTED);
            assertThat(second.get(Timeouts.WAIT_MILLIS, TimeUnit.MILLISECONDS))
                    .isEqualTo(SendResult.ACCEPTED);
            assertThat(handler.awaitRecords(2).payloads()).containsExactly("one", "two");
        }
    }

    @Test
    void rejectsOnlyInvalidRecordOfTransaction() throws Exception {
        String topic = KafkaFixture.createTopic(1);
        try (BrokerConnection connection = KafkaFixture.connect();
                Sink sink = connection.sink("out-" + topic, options("transactions", true))) {
            var pending = new ArrayList<BridgeRecord>();
            for (int i = 0; i < 20; i++) {
                pending.add(
                        KafkaFixture.record(
                                topic, "k", i == 5 ? "x".repeat(2_000_000) : "event " + i));
            }
            int rejected = 0;
            for (int round = 0; round < 50 && !pending.isEmpty(); round++) {
                var results = new ArrayList<CompletionStage<SendResult>>();
                pending.forEach(record -> results.add(sink.send(record)));
                sink.flush();
                for (int i = results.size() - 1; i >= 0; i--) {
                    SendResult result =
                            results.get(i)
                                    .toCompletableFuture()
                                    .get(Timeouts.WAIT_MILLIS, TimeUnit.MILLISECONDS);
                    if (!isTransient(result)) {
                        pending.remove(i);
                        rejected += result instanceof SendResult.Failure ? 1 : 0;
                    }
                }
            }

            assertThat(pending).isEmpty();
            assertThat(rejected).isEqualTo(1);
        }
    }

    @Test
    void deadLettersRecordAndCommitsAfterHandlerThrows() throws Exception {
        String topic = KafkaFixture.createTopic(1);
        var delegate = new RecordingRecordHandler(true);
        var failing =
                new RecordHandler() {
                    @Override
                    public boolean isFull() {
                        return false;
                    }

                    @Override
                    public void reportLoss(long count, String cause) {}

                    @Override
                    public CompletionStage<Void> accept(BridgeRecord record) {
                        if (new String(record.payload(), UTF_8).equals("bad")) {
                            throw new IllegalStateException("a fault");
                        }
                        return delegate.accept(record);
                    }

                    @Override
                    public CompletionStage<Void> deadLetter(BridgeRecord record, String cause) {
                        return delegate.deadLetter(record, cause);
                    }

                    @Override
                    public boolean tryReserve(long bytes, Runnable onAvailable) {
                        return true;
                    }
                };
        try (BrokerConnection connection = KafkaFixture.connect();
                Sink sink = connection.sink("out", options());
                Source ignored =
                        connection.source("in-" + topic, 0, options("topics", topic), failing)) {
            send(sink, KafkaFixture.record(topic, "k", "bad"));
            send(sink, KafkaFixture.record(topic, "k", "good"));

            assertThat(delegate.awaitRecords(1).payloads()).containsExactly("good");
            await().until(() -> KafkaFixture.committedOffset("patchbay-in-" + topic, topic) == 2);
            assertThat(delegate.deadLetterCauses).singleElement().asString().contains("a fault");
        }
    }

    @Test
    void commitsOnlyContiguousProcessedOffsets() throws Exception {
        String topic = KafkaFixture.createTopic(1);
        var first = new RecordingRecordHandler(false);
        var second = new RecordingRecordHandler(true);
        var third = new RecordingRecordHandler(true);
        try (BrokerConnection connection = KafkaFixture.connect();
                Sink sink = connection.sink("out", options())) {
            for (String text : List.of("one", "two", "three")) {
                send(sink, KafkaFixture.record(topic, "k", text));
            }
            try (Source source =
                    connection.source("in-" + topic, 0, options("topics", topic), first)) {
                first.awaitRecords(3);
                first.acks.get(0).complete(null);
                first.acks.get(2).complete(null);
                await().until(() -> source.lag() == 2);
                first.acks.get(1).completeExceptionally(new IllegalStateException("stops"));
            }
            try (Source ignored =
                    connection.source("in-" + topic, 0, options("topics", topic), second)) {
                second.awaitRecords(2);
            }
            send(sink, KafkaFixture.record(topic, "k", "four"));
            try (Source ignored =
                    connection.source("in-" + topic, 0, options("topics", topic), third)) {
                third.awaitRecords(1);
            }
        }

        assertThat(second.payloads()).containsExactly("two", "three");
        assertThat(third.payloads()).containsExactly("four");
    }

    @Test
    void withdrawsUnfinishedRecordsOnRebalance() throws Exception {
        String topic = KafkaFixture.createTopic(1);
        var first = new RecordingRecordHandler(false);
        var second = new RecordingRecordHandler(true);
        try (BrokerConnection connection = KafkaFixture.connect();
                Sink sink = connection.sink("out", options());
                Source former =
                        connection.source("in-" + topic, 1, options("topics", topic), first)) {
            send(sink, KafkaFixture.record(topic, "k", "one"));
            first.awaitRecords(1);

            // The range assignor prefers the member with the lower client ID.
            try (Source next =
                    connection.source("in-" + topic, 0, options("topics", topic), second)) {
                second.awaitPayload("one");
                assertThat(first.acks.getFirst()).isCancelled();
            }
            first.acks.forEach(ack -> ack.complete(null));
        }
    }

    @Test
    void withdrawsUnfinishedRecordsWhileCutOffFromTheGroup() throws Exception {
        String topic = KafkaFixture.createTopic(1);
        var handler = new RecordingRecordHandler(false);
        try (BrokerConnection connection = KafkaFixture.connect();
                Sink sink = connection.sink("out", options());
                Source source =
                        connection.source("in-" + topic, 0, options("topics", topic), handler)) {
            send(sink, KafkaFixture.record(topic, "k", "one"));
            handler.awaitRecords(1);

            KafkaFixture.BROKER.kill();
            try {
                await().until(handler.acks.getFirst()::isCancelled);
            } finally {
                KafkaFixture.BROKER.restart();
            }

            handler.awaitRecords(2).acks.getLast().complete(null);
        }
        assertThat(handler.payloads()).containsExactly("one", "one");
    }

    @Test
    void deadLettersCorruptRecordAndContinues() throws Exception {
        String topic = KafkaFixture.createTopic(1);
        var handler = new RecordingRecordHandler(true);
        try (BrokerConnection connection = KafkaFixture.connect();
                Sink sink = connection.sink("out", options())) {
            for (String text : List.of("one", "two", "three")) {
                send(sink, KafkaFixture.record(topic, "k", text));
            }
            KafkaFixture.BROKER.corruptRecord(topic, "two");

            try (Source source =
                    connection.source("in-" + topic, 0, options("topics", topic), handler)) {
                handler.awaitRecords(2);
                await().until(() -> source.lag() == 0);
            }
        }

        assertThat(handler.payloads()).containsExactly("one", "three");
        assertThat(handler.deadLetterCauses).singleElement().asString().contains("is invalid");
    }

    @Test
    void namesUnreadablePartitionAndReadsTheOthers() throws Exception {
        String damaged = KafkaFixture.createTopic(1);
        String healthy = KafkaFixture.createTopic(1);
        var handler = new RecordingRecordHandler(true);
        ConfigReader from = options("topics", List.of(damaged, healthy), "damaged", "wait");
        try (BrokerConnection connection = KafkaFixture.connect();
                Sink sink = connection.sink("out", options())) {
            send(sink, KafkaFixture.record(damaged, "k", "corrupt"));
            send(sink, KafkaFixture.record(damaged, "k", "behind"));
            KafkaFixture.BROKER.corruptRecord(damaged, "corrupt");

            try (Source source = connection.source("in-" + damaged, 0, from, handler)) {
                await().during(Duration.ofSeconds(3))
                        .until(
                                () ->
                                        source.partialError().orElse("").contains(damaged + "-0")
                                                && source.lag() == 2);
                send(sink, KafkaFixture.record(healthy, "k", "other"));

                assertThat(handler.awaitRecords(1).payloads()).containsExactly("other");
                assertThat(source.currentError()).isEmpty();
            }
        }
    }

    @Test
    void deadLettersOversizedRecordsAndDeliversTheRestOfTheirBatch() throws Exception {
        String topic = KafkaFixture.createTopic(1);
        var crowded = new ProducerRecord<byte[], byte[]>(topic, new byte[1]);
        for (int i = 0; i <= 4096; i++) {
            crowded.headers().add("", null);
        }
        var bytes = new ByteArraySerializer();
        Map<String, Object> config =
                Map.of(
                        "bootstrap.servers",
                        KafkaFixture.BROKER.plainEndpoint(),
                        "compression.type",
                        "gzip",
                        "linger.ms",
                        60_000,
                        "batch.size",
                        20 << 20,
                        "max.request.size",
                        20 << 20,
                        "enable.idempotence",
                        false);
        try (var producer = new KafkaProducer<>(config, bytes, bytes)) {
            producer.send(new ProducerRecord<>(topic, new byte[1_100_000]));
            producer.send(crowded);
            // These exceed the limit of one poll.
            for (int i = 0; i < 12; i++) {
                producer.send(new ProducerRecord<>(topic, new byte[1_000_000]));
            }
        }
        var handler = new RecordingRecordHandler(true);
        ConfigReader options = options("topics", topic, "message_bytes_max", "1MiB");
        try (BrokerConnection connection = KafkaFixture.connect();
                Source ignored = connection.source("in-" + topic, 0, options, handler)) {
            handler.awaitRecords(12);
        }

        assertThat(handler.records)
                .extracting(record -> record.options().integer("offset", -1))
                .containsExactly(2L, 3L, 4L, 5L, 6L, 7L, 8L, 9L, 10L, 11L, 12L, 13L);
        assertThat(handler.deadLetterCauses)
                .satisfiesExactly(
                        cause -> assertThat(cause).contains("message_bytes_max"),
                        cause -> assertThat(cause).contains("4097 headers"));
    }

    @Test
    void reportsErrorWhileOnlyTopicIsMissing() throws Exception {
        var handler = new RecordingRecordHandler(true);
        try (BrokerConnection connection = KafkaFixture.connect();
                Source source =
                        connection.source(
                                "in-absent",
                                0,
                                options("topics", "absent", "begin", "latest"),
                                handler)) {
            assertThat(source.currentError()).contains("topic absent does not exist");

            KafkaFixture.BROKER.createTopic("absent", 1);
            KafkaFixture.BROKER.produce("absent", "first");

            handler.awaitPayload("first");
            assertThat(source.currentError()).isEmpty();
        }
    }

    @Test
    void offersTopicAliasesToMappings() throws Exception {
        ConfigReader settings =
                ConfigReader.of(
                        Map.of(
                                "endpoints", KafkaFixture.BROKER.plainEndpoint(),
                                "topics", Map.of("wamp_events", "events")));
        try (BrokerConnection connection =
                        new KafkaConnector(OutboundService.standalone()).open("kafka", settings);
                Sink sink = connection.sink("out", options("partition", null))) {
            assertThat(connection.context())
                    .isEqualTo(Map.of("kafka", Map.of("topics", Map.of("wamp_events", "events"))));
            assertThat(send(sink, KafkaFixture.record(KafkaFixture.createTopic(1), "k", "x")))
                    .isEqualTo(SendResult.ACCEPTED);
        }
        assertThat(settings.unusedKeys()).isEmpty();
    }

    @Test
    void identifiesInvalidOption() {
        assertThatThrownBy(() -> KafkaFixture.connect(Map.of("endpoints", "localhost")))
                .isInstanceOf(ConfigException.class)
                .hasMessageContaining("endpoints");
        try (BrokerConnection connection = KafkaFixture.connect()) {
            assertThatThrownBy(() -> connection.sink("out", options("required_acks", "some")))
                    .isInstanceOf(ConfigException.class)
                    .hasMessageContaining("required_acks");
        }
    }

    @Test
    void deliversAllRecordsInOrderAcrossBrokerRestart() throws Exception {
        String topic = KafkaFixture.createTopic(1);
        var sent = new ArrayList<String>();
        var results = new ArrayList<CompletionStage<SendResult>>();
        var handler = new RecordingRecordHandler(true);
        try (BrokerConnection connection = KafkaFixture.connect();
                Sink sink = connection.sink("out", options());
                Source ignored =
                        connection.source("in-" + topic, 0, options("topics", topic), handler)) {
            send(sink, KafkaFixture.record(topic, "k", "before"));
            KafkaFixture.BROKER.kill();
            try {
                for (int i = 0; i < 100; i++) {
                    sent.add("during " + i);
                    results.add(sink.send(KafkaFixture.record(topic, "k", "during " + i)));
                }
            } finally {
                KafkaFixture.BROKER.restart();
            }

            for (int i = 0; i < results.size(); i++) {
                SendResult result =
                        results.get(i)
                                .toCompletableFuture()
                                .get(Timeouts.WAIT_MILLIS, TimeUnit.MILLISECONDS);
                // the first attempt may have succeeded, so duplicates are possible
                if (!result.equals(SendResult.ACCEPTED)) {
                    send(sink, KafkaFixture.record(topic, "k", sent.get(i)));
                }
            }
            await().until(() -> new HashSet<>(handler.payloads()).size() > sent.size());
        }

        assertThat(handler.payloads().stream().distinct().filter(text -> !text.equals("before")))
                .containsExactlyElementsOf(sent);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void rejoinsAfterLosingMembershipWithUncommittedOffsets(boolean isPaused) throws Exception {
        String topic = KafkaFixture.createTopic(1);
        String group = "patchbay-in-" + topic;
        var handler = new RecordingRecordHandler(false);
        // Without a heartbeat, it is the commit that notices the loss.
        Map<String, Object> settings =
                Map.of(
                        "endpoints",
                        KafkaFixture.BROKER.plainEndpoint(),
                        "properties",
                        Map.of("heartbeat.interval.ms", 100_000, "session.timeout.ms", 300_000));
        String large = "x".repeat(600_000); // makes the response buffer grow

        try (Admin admin =
                        Admin.create(
                                Map.of("bootstrap.servers", KafkaFixture.BROKER.plainEndpoint()));
                BrokerConnection connection = KafkaFixture.connect(settings);
                Sink sink = connection.sink("out", options());
                Source source =
                        connection.source("in-" + topic, 0, options("topics", topic), handler)) {
            send(sink, KafkaFixture.record(topic, "k", "first"));
            handler.awaitRecords(1);
            if (isPaused) {
                source.pause();
            }

            admin.removeMembersFromConsumerGroup(group, new RemoveMembersFromConsumerGroupOptions())
                    .all()
                    .get();
            handler.acks.getFirst().complete(null);

            await().until(
                            () ->
                                    !admin.describeConsumerGroups(List.of(group))
                                            .all()
                                            .get()
                                            .get(group)
                                            .members()
                                            .isEmpty());
            send(sink, KafkaFixture.record(topic, "k", large));
            if (isPaused) {
                await().until(() -> source.lag() == 2);
                source.resume();
            }
            handler.awaitPayload(large);
            await().until(() -> source.currentError().isEmpty());
            handler.acks.forEach(ack -> ack.complete(null));
        }
    }

    @Test
    void freesAndRefetchesRecordsThatWaitForMemory() throws Exception {
        String topic = KafkaFixture.createTopic(1);
        var recorder = new RecordingRecordHandler(true);
        var room = new Semaphore(3);
        var handler =
                new RecordHandler() {
                    @Override
                    public boolean isFull() {
                        return false;
                    }

                    @Override
                    public void reportLoss(long count, String cause) {}

                    @Override
                    public boolean tryReserve(long bytes, Runnable onAvailable) {
                        return room.tryAcquire();
                    }

                    @Override
                    public CompletionStage<Void> accept(BridgeRecord record) {
                        return recorder.accept(record);
                    }

                    @Override
                    public CompletionStage<Void> deadLetter(BridgeRecord record, String cause) {
                        throw new AssertionError(cause);
                    }
                };
        List<String> values = IntStream.range(0, 10).mapToObj(i -> i + "x".repeat(20_000)).toList();
        long share = MemoryPolicy.KAFKA_FETCHES.bytes();
        var patiently = await();

        try (BrokerConnection connection = KafkaFixture.connect();
                Sink sink = connection.sink("out", options())) {
            for (String value : values) {
                send(sink, KafkaFixture.record(topic, "k", value));
            }
            try (Source source = connection.source(topic, 0, options("topics", topic), handler)) {
                patiently.until(
                        () -> KafkaFixture.committedOffset("patchbay-" + topic, topic) == 3);
                ClientMemory.FETCHES.adjust(2 * share);
                try {
                    patiently.until(() -> ClientMemory.FETCHES.excess() == share);
                    room.release(100);
                    patiently.until(
                            source::partialError, Optional.of(ClientMemory.SHORTAGE)::equals);
                } finally {
                    ClientMemory.FETCHES.adjust(-2 * share);
                }

                assertThat(recorder.awaitRecords(10).payloads()).isEqualTo(values);
            }
        }
    }

    @Test
    void reportsFailureOfConsumerThread() throws Exception {
        String topic = KafkaFixture.createTopic(1);
        var failing =
                new RecordHandler() {
                    @Override
                    public boolean isFull() {
                        return false;
                    }

                    @Override
                    public void reportLoss(long count, String cause) {}

                    @Override
                    public CompletionStage<Void> accept(BridgeRecord record) {
                        throw new NoClassDefFoundError("gone");
                    }

                    @Override
                    public CompletionStage<Void> deadLetter(BridgeRecord record, String cause) {
                        throw new AssertionError(cause);
                    }

                    @Override
                    public boolean tryReserve(long bytes, Runnable onAvailable) {
                        return true;
                    }
                };

        try (BrokerConnection connection = KafkaFixture.connect();
                Sink sink = connection.sink("out", options());
                Source source =
                        connection.source("in-" + topic, 0, options("topics", topic), failing)) {
            send(sink, KafkaFixture.record(topic, "k", "x"));

            await().until(source::hasFailed);
            assertThat(source.currentError()).get().asString().contains("gone");
        }
        assertThat(KafkaFixture.committedOffset("patchbay-in-" + topic, topic)).isNotPositive();
    }

    @Test
    void refusesRestOfBatchWhenMissingTopicAppears() throws Exception {
        try (BrokerConnection connection = KafkaFixture.connect();
                Sink sink = connection.sink("out", options())) {

            BridgeRecord first = KafkaFixture.record("late", "k", "first");
            assertThat(sink.send(first).toCompletableFuture().get())
                    .isEqualTo(SendResult.refused("topic late does not exist"));

            KafkaFixture.BROKER.createTopic("late", 1);

            assertThat(sendOnce(sink, KafkaFixture.record("late", "k", "second")))
                    .as("a later record must not overtake")
                    .isInstanceOf(SendResult.Failure.class);
            assertThat(send(sink, first)).isEqualTo(SendResult.ACCEPTED);
        }
    }

    @Test
    void consumesTopicsByPatternFromTimeAndReportsLagWhilePaused() throws Exception {
        String topic = KafkaFixture.createTopic(1);
        var handler = new RecordingRecordHandler(true);
        ConfigReader from =
                options("topic_pattern", topic + "|nothing.*", "begin", "2020-01-01T00:00:02Z");

        try (BrokerConnection connection = KafkaFixture.connect();
                Sink sink = connection.sink("out", options())) {
            sendNumbersAtSeconds(sink, topic, 4);
            try (Source source = connection.source("in-" + topic, 0, from, handler)) {
                assertThat(handler.awaitRecords(2).payloads()).containsExactly("2", "3");

                source.pause();
                await().until(
                                () -> {
                                    sendNumbersAtSeconds(sink, topic, 1);
                                    return source.lag() >= 3;
                                });
            }
        }
    }

    @Test
    void resetsOffsetsToPositionOrTime() throws Exception {
        String topic = KafkaFixture.createTopic(1);
        Map<Object, Long> expected =
                Map.of(
                        "earliest",
                        0L,
                        "latest",
                        4L,
                        1L,
                        1L,
                        99L,
                        4L,
                        "2020-01-01T01:00:02+01:00",
                        2L,
                        "2100-01-01T00:00:00Z",
                        4L);

        try (BrokerConnection connection = KafkaFixture.connect();
                Sink sink = connection.sink("out", options())) {
            sendNumbersAtSeconds(sink, topic, 4);
            for (var entry : expected.entrySet()) {
                assertThat(
                                connection.resetOffsets(
                                        "in-" + topic,
                                        options("topics", topic),
                                        options("to", entry.getKey())))
                        .containsExactly(
                                Map.of(
                                        "topic",
                                        topic,
                                        "partition",
                                        0L,
                                        "offset",
                                        entry.getValue()));
                assertThat(KafkaFixture.committedOffset("patchbay-in-" + topic, topic))
                        .isEqualTo(entry.getValue());
            }
            assertThatThrownBy(
                            () ->
                                    connection.resetOffsets(
                                            "in",
                                            options("topics", topic),
                                            options("to", "yesterday")))
                    .isInstanceOf(ConfigException.class);
        }
    }

    /** Sends the numbers from 0, each with a timestamp that many seconds into 2020. */
    private static void sendNumbersAtSeconds(Sink sink, String topic, int count) {
        for (int i = 0; i < count; i++) {
            byte[] text = Integer.toString(i).getBytes(UTF_8);
            send(
                    sink,
                    new BridgeRecord(
                            topic + i,
                            topic,
                            null,
                            List.of(),
                            text,
                            null,
                            1_577_836_800_000L + i * 1000L,
                            Dict.EMPTY));
        }
    }

    private static SendResult sendTo(Map<String, Object> settings, String topic) throws Exception {
        try (BrokerConnection connection = KafkaFixture.connect(settings);
                Sink sink = connection.sink("out", options())) {
            return send(sink, KafkaFixture.record(topic, "k", "x"));
        }
    }

    /** Sends a record and retries it, as the bridge does, until it is accepted or rejected. */
    private static SendResult send(Sink sink, BridgeRecord record) {
        return await().until(() -> sendOnce(sink, record), result -> !isTransient(result));
    }

    private static SendResult sendOnce(Sink sink, BridgeRecord record) throws Exception {
        CompletableFuture<SendResult> result = sink.send(record).toCompletableFuture();
        sink.flush();
        return result.get(Timeouts.WAIT_MILLIS, TimeUnit.MILLISECONDS);
    }

    private static String rejectionCause(SendResult result) {
        assertThat(result).hasFieldOrPropertyWithValue("kind", SendResult.Kind.INVALID);
        return ((SendResult.Failure) result).cause();
    }

    private static Map<String, Object> credentials(String mechanism, String password) {
        return Map.of(
                "endpoints",
                KafkaFixture.BROKER.saslEndpoint(),
                "sasl",
                mechanism,
                "username",
                KafkaBroker.USER,
                "password",
                password);
    }

    private static ConfigReader options(Object... entries) {
        var options = new HashMap<String, Object>();
        for (int i = 0; i < entries.length; i += 2) {
            options.put((String) entries[i], entries[i + 1]);
        }
        return ConfigReader.of(options);
    }

    private static boolean isTransient(SendResult result) {
        return result instanceof SendResult.Failure failure
                && failure.kind() != SendResult.Kind.INVALID
                && !failure.isRefused();
    }
}
