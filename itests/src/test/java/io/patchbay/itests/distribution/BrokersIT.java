package io.patchbay.itests.distribution;

import static io.patchbay.itests.distribution.RouterProcess.eventually;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.patchbay.itests.brokers.KafkaBroker;
import io.patchbay.itests.brokers.MqttBroker;
import io.patchbay.itests.brokers.MqttWireClient;
import io.patchbay.itests.client.Background;
import io.patchbay.itests.client.Caller;
import io.patchbay.itests.client.Client;
import io.patchbay.itests.client.Exercises;
import io.patchbay.itests.client.Format;
import io.patchbay.itests.client.OperationCoverage;
import io.patchbay.itests.client.PluginJar;
import io.patchbay.itests.client.Wamp;
import io.patchbay.testsupport.TestCertificate;

import org.awaitility.core.ConditionFactory;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.SocketTimeoutException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Tests the bridge against real Kafka and MQTT brokers, observed through the brokers' own tools.
 */
class BrokersIT {
    private static final String KAFKA = "io.patchbay.bridge.kafka";
    private static final String MQTT = "io.patchbay.bridge.mqtt";
    private static final Pattern TOUR =
            Pattern.compile("```json\n(\\{ \"id\": \"tour\".*?)```", Pattern.DOTALL);

    /** Uses every producer option of a Bondy bridge specification. */
    private static final String BONDY_SPEC =
            """
            {"id": "main", "meta": {},
             "links": [{"name": "kafka", "endpoints": "%s", "topics": {"wamp_events": "orders"}}],
             "mappings": [{
               "link": "kafka", "meta": {"description": "Orders"},
               "match": {"realm": "realm1", "topic": "com.example.orders",
                 "options": {"match": "exact"}},
               "action": {"type": "produce_sync", "topic": "{{kafka.topics.wamp_events}}",
                 "key": "{{event.args |> nth(2)}}", "value": "{{event.args |> head}}",
                 "options": {"acknowledge": true, "required_acks": "all",
                   "partition": null, "encoding": "json",
                   "partitioner": {"algorithm": "fnv32a", "value": "{{event.args |> nth(2)}}"}}}}]}
            """;

    private static final String BIDIRECTIONAL_SPEC =
            """
            {"links": [{"name": "kafka", "connector": "kafka", "endpoints": "%s",
               "properties": {"reconnect.backoff.max.ms": 500, "session.timeout.ms": 6000}}],
             "mappings": [
               {"name": "orders", "link": "kafka", "retry": {"max": "1s"},
                "match": {"realm": "realm1", "topic": "com.example.orders"},
                "action": {"topic": "outage", "key": "{{event.args |> nth(2)}}",
                  "value": "{{event.args |> head}}"}},
               {"name": "work", "link": "kafka", "retry": {"max": "1s"},
                "from": {"topics": "work"},
                "action": {"type": "wamp_call", "realm": "realm1",
                  "procedure": "com.example.work"}}]}
            """;

    private static KafkaBroker kafka;
    private static TestCertificate kafkaIdentity;

    @TempDir private Path folder;

    @BeforeAll
    static void startKafka(@TempDir Path shared) throws Exception {
        kafkaIdentity = TestCertificate.create(shared, "localhost");
        kafka = KafkaBroker.start(shared, kafkaIdentity.certificate(), kafkaIdentity.key());
    }

    @AfterAll
    static void stopKafka() {
        kafka.close();
    }

    @Test
    @Tag("smoke")
    void documentedExampleBridgesMqttAndKafka() throws Exception {
        kafka.createTopic("events", 1);
        kafka.createTopic("commands", 1);
        Path events = folder.resolve("events.txt");
        var commands = new CopyOnWriteArrayList<String>();
        TestCertificate identity = TestCertificate.create(folder, "localhost");
        try (var mqtt =
                        MqttBroker.start(
                                MqttBroker.preferredKind(),
                                folder,
                                identity.certificate(),
                                identity.key());
                RouterProcess router = RouterProcess.in(folder);
                var consumer = kafka.consume("events", events);
                var sensor = new MqttWireClient(mqtt.port());
                var subscriber =
                        new MqttWireClient(mqtt.port()).subscribe("com/example/commands")) {
            FaultRoute.readInBackground(() -> commands.add(subscriber.next().text()));
            router.deploy(KAFKA);
            router.deploy(MQTT);
            Files.writeString(router.etc("bridges.json"), tour(mqtt));
            router.start();

            eventually()
                    .until(
                            () -> {
                                sensor.publish(
                                        MqttWireClient.Message.of(
                                                "sensors/kitchen", "{\"celsius\": 21}"));
                                return lines(events).contains("{\"celsius\":21}");
                            });
            eventually()
                    .until(
                            () -> {
                                kafka.produce("commands", "{\"light\": \"on\"}");
                                return commands.contains("{\"light\":\"on\"}");
                            });
        }
    }

    private static String tour(MqttBroker mqtt) throws IOException {
        Matcher page =
                TOUR.matcher(Files.readString(Path.of("../distribution/docs/guides/bridges.md")));
        assertThat(page.find()).isTrue();
        return page.group(1)
                .replace("localhost:9092", kafka.plainEndpoint())
                .replace("localhost:1883", "127.0.0.1:" + mqtt.port());
    }

    @Test
    void redeploysKafkaConnectorUnderLoadWithoutLoss() throws Exception {
        kafka.createTopic("orders", 3);
        try (RouterProcess router = RouterProcess.in(folder);
                var consumer = new KafkaTopics(kafka).read("orders")) {
            Files.writeString(
                    router.etc("bridges.json"), BONDY_SPEC.formatted(kafka.plainEndpoint()));
            assertLosslessRedeploy(router, KAFKA, "kafka", consumer::values);
        }
    }

    @Test
    @Tag("extended")
    void logsInWithEveryMechanismAcrossUpdatesAndKeepsGroups() throws Exception {
        try (RouterProcess router =
                RouterProcess.in(folder).withEnv("PATCHBAY_ADMIN_PASSWORD", AdminClient.PASSWORD)) {
            new KafkaLogins(kafka, kafkaIdentity, router).run();
        }
    }

    @Test
    @Exercises("bondy.bridge.offsets.reset")
    void carriesArbitraryKafkaRecordsAndConsumesThemAgainAfterOffsetReset() throws Exception {
        try (RouterProcess router =
                        RouterProcess.in(folder, "-Xmx256m")
                                .withEnv("PATCHBAY_ADMIN_PASSWORD", AdminClient.PASSWORD);
                var collector = new OtlpCollector()) {
            router.deploy(KAFKA);
            Files.writeString(
                    router.etc("bridges.json"),
"""
{"links": [{"name": "kafka", "connector": "kafka", "endpoints": "%s",
   "properties": {"metadata.max.age.ms": 500}}],
 "mappings": [%s]}
"""
                            .formatted(kafka.plainEndpoint(), KafkaRoundTrip.MAPPINGS));
            router.start();
            var roundTrip = new KafkaRoundTrip(new KafkaTopics(kafka), router);
            int count = roundTrip.run();

            AdminClient admin = AdminClient.of(router);
            Map<String, Object> position = Map.of("to", "earliest");
            AdminClient.expect(
                    400, admin.send("PUT", "/bridges/load/offsets", AdminClient.ADMIN, position));
            admin.sendOk("PUT", "/bridges/load/paused");
            assertThat(Caller.list(admin.sendOk("PUT", "/bridges/load/offsets", position)))
                    .hasSize(3);
            OperationCoverage.markCovered("bondy.bridge.offsets.reset"); // the path calls it
            admin.sendOk("DELETE", "/bridges/load/paused");

            eventually().until(() -> roundTrip.count("load", "delivered") == 2L * count);

            assertTraceReachesKafkaHeader(router, collector);
        }
    }

    /** Installs tracing at runtime and publishes an event that the mapping {@code copy} sends. */
    private static void assertTraceReachesKafkaHeader(RouterProcess router, OtlpCollector collector)
            throws Exception {
        collector.attach(router);
        router.awaitLog("Exporting traces to 127.0.0.1");
        try (Client client =
                        Client.overRawSocket(router.port("rawsocket-default"), Format.MSGPACK);
                var copies = new KafkaTopics(kafka).read("copies")) {
            client.request(
                    Wamp.PUBLISH,
                    Map.of(),
                    "com.example.any",
                    List.of("traced"),
                    Map.of("key", "k", "headers", List.of()));

            String header =
                    eventually()
                            .until(
                                    () ->
                                            copies.records().stream()
                                                    .map(record -> record.headerText("traceparent"))
                                                    .filter(Objects::nonNull)
                                                    .findFirst(),
                                    Optional::isPresent)
                            .orElseThrow();
            OtlpCollector.ExportedSpan send = collector.awaitSpan(header.split("-")[2]);
            assertThat(send.name()).isEqualTo("send copies");
            assertThat(collector.awaitSpan(send.parent()).name())
                    .isEqualTo("publish com.example.any");
        }
    }

    /** See {@code bench/README.md} for how to set the duration and rate. */
    @Test
    void losesNothingWhenBrokerRouterAndCalleeCrash() throws Exception {
        int rate = Integer.getInteger("outage.rate", 200);
        int seconds = Integer.getInteger("outage.seconds", 4);
        int count = rate * seconds;
        ConditionFactory longWait =
                eventually()
                        .atMost(Duration.ofSeconds(60 + 5 * seconds))
                        .pollInterval(Duration.ofMillis(500));
        kafka.createTopic("outage", 3);
        kafka.createTopic("work", 3);
        kafka.produceSequence("work", count);
        List<String> received;
        var acknowledged = new HashSet<String>();
        List<String> processed = Collections.synchronizedList(new ArrayList<>());
        try (RouterProcess router = RouterProcess.in(folder);
                var consumer = new KafkaTopics(kafka).read("outage")) {
            router.deploy(KAFKA);
            Files.writeString(
                    router.etc("bridges.json"),
                    BIDIRECTIONAL_SPEC.formatted(kafka.plainEndpoint()));
            router.start();
            try (var publisher = new NumberPublisher(router);
                    Client callee = startCallee(router, processed, count / 4)) {
                longWait.until(() -> processed.size() == count / 4);
                kafka.kill();
                Thread load = publisher.publishAtRate(rate, 0, count);
                while (publisher.acknowledged().size() < count / 2) {
                    assertThat(load.join(Duration.ofMillis(10))).isFalse();
                }
                router.kill();
                load.join();
                acknowledged.addAll(publisher.acknowledged());
            }
            router.start();
            try (var publisher = new NumberPublisher(router);
                    Client callee = startCallee(router, processed, Integer.MAX_VALUE)) {
                publisher.publishAtRate(rate, count, count / 2).join();
                acknowledged.addAll(publisher.acknowledged());
                assertThat(acknowledged).hasSizeGreaterThanOrEqualTo(count);
                kafka.restart();

                longWait.until(() -> new HashSet<>(consumer.values()).containsAll(acknowledged));
                longWait.until(() -> new HashSet<>(List.copyOf(processed)).size() == count);
            }
            received = consumer.values();
        }
        NumberPublisher.assertInOrder(received);
        NumberPublisher.assertInOrder(processed);
        System.out.printf(
                "%d events acknowledged, %d records received; %d records sent, %d calls%n",
                acknowledged.size(), received.size(), count, processed.size());
    }

    /**
     * Starts a callee that records its invocations and disconnects without YIELD when it reaches
     * the limit.
     */
    private static Client startCallee(RouterProcess router, List<String> processed, int limit)
            throws IOException {
        Client callee = join(router);
        callee.register("com.example.work");
        Background.start(
                () -> {
                    try {
                        while (processed.size() < limit) {
                            handleInvocation(callee, processed, limit);
                        }
                        callee.close();
                    } catch (IOException | AssertionError e) {
                        // The callee or the router closed the connection.
                    }
                });
        return callee;
    }

    private static void handleInvocation(Client callee, List<String> processed, int limit)
            throws IOException {
        try {
            List<Object> call = callee.expect(Wamp.INVOCATION);
            processed.add(String.valueOf(((List<?>) call.get(4)).getFirst()));
            if (processed.size() < limit) {
                callee.send(Wamp.YIELD, call.get(1), Map.of());
            }
        } catch (SocketTimeoutException e) {
            // No calls arrive while the broker is down.
        }
    }

    @Test
    void redeploysMqttConnectorUnderLoadWithoutLoss() throws Exception {
        assumeTrue(MqttBroker.checkMosquitto(), "Mosquitto is not installed");
        Path output = folder.resolve("orders.txt");
        TestCertificate identity = TestCertificate.create(folder, "localhost");
        try (var mqtt =
                        MqttBroker.start(
                                MqttBroker.Kind.MOSQUITTO,
                                folder,
                                identity.certificate(),
                                identity.key());
                RouterProcess router = RouterProcess.in(folder);
                var subscriber = mqtt.subscribe("orders", output)) {
            Files.writeString(
                    router.etc("bridges.json"),
                    """
                    {"links": [
                       {"name": "mqtt", "connector": "mqtt", "endpoint": "127.0.0.1:%d"}],
                     "mappings": [{
                       "name": "orders", "link": "mqtt",
                       "match": {"realm": "realm1", "topic": "com.example.orders"},
                       "action": {"topic": "orders", "value": "{{event.args |> head}}"}}]}
                    """
                            .formatted(mqtt.port()));
            assertLosslessRedeploy(router, MQTT, "mqtt", () -> numbers(output));
        }
    }

    private static Client join(RouterProcess router) throws IOException {
        return Client.overRawSocket(router.port("rawsocket-default"), Format.MSGPACK);
    }

    private static void assertLosslessRedeploy(
            RouterProcess router, String connector, String link, Supplier<List<String>> output)
            throws Exception {
        router.deploy(connector);
        router.start();
        try (var publisher = new NumberPublisher(router)) {
            var stopped = new AtomicBoolean();
            Thread load = publisher.publishUntil(stopped);
            eventually().until(() -> output.get().size() > 50);

            router.markLog();
            router.undeploy(connector);
            router.awaitLog("Link " + link + " is closed");
            int countBefore = output.get().size();
            router.deploy(connector);
            eventually().until(() -> output.get().size() > countBefore + 50);
            router.markLog();
            Files.write(
                    router.deployed(connector),
                    PluginJar.withVersion(router.shipped(connector), "0.2.0"));
            router.awaitLog("Link " + link + " is closed");
            router.awaitLog("Link " + link + " is open");
            stopped.set(true);
            load.join();

            eventually().until(() -> output.get().containsAll(publisher.acknowledged()));
            NumberPublisher.assertInOrder(output.get());
        }
    }

    /** Returns the numeric lines, skipping the consumer's own log output. */
    private static List<String> numbers(Path output) {
        return lines(output).stream().filter(line -> line.matches("[0-9]+")).toList();
    }

    /** Returns the non-blank lines that have been written completely. */
    private static List<String> lines(Path output) {
        try {
            String text = Files.readString(output);
            return text.substring(0, text.lastIndexOf('\n') + 1)
                    .lines()
                    .filter(line -> !line.isBlank())
                    .toList();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
