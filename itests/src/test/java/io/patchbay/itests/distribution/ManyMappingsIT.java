package io.patchbay.itests.distribution;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertAll;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.patchbay.api.bridge.BridgeRecord;
import io.patchbay.itests.brokers.KafkaBroker;
import io.patchbay.itests.brokers.MqttBroker;
import io.patchbay.itests.brokers.MqttWireClient;
import io.patchbay.itests.client.Caller;
import io.patchbay.itests.client.Client;
import io.patchbay.itests.client.Format;
import io.patchbay.itests.client.Wamp;
import io.patchbay.testsupport.TestCertificate;

import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.StringSerializer;
import org.awaitility.core.ConditionFactory;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.net.SocketTimeoutException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * Starts a node with more mappings than fit, and with more waiting records than its heap could
 * hold. All routes share the node, because the limit applies to their sum. The heap is small to
 * keep the test short; {@code -Dmappings.heap=256} sets it in MiB.
 */
@Tag("load")
class ManyMappingsIT {
    private static final int HEAP_MIB = Integer.getInteger("mappings.heap", 96);

    /** The heap holds about 2.5 mappings per MiB. */
    private static final int MAPPINGS = 3 * HEAP_MIB;

    private static final String PADDING = "x".repeat(400_000);

    /**
     * One connector and direction. The fields are JSON in which NAME stands for the mapping's name.
     */
    private record Route(String name, String link, String fields, Sender sender) {
        boolean isOutbound() {
            return fields.contains("\"match\"");
        }
    }

    private interface Sender {
        void send(String mapping, String text) throws Exception;
    }

    private final Deque<AutoCloseable> resources = new ArrayDeque<>();
    private final List<String> links = new ArrayList<>();
    private final Map<String, Route> mappings = new TreeMap<>();

    /** The labels of the records that have arrived at any destination. */
    private final Set<String> received = ConcurrentHashMap.newKeySet();

    private final RouterProcess router = new RouterProcess("-Xmx" + HEAP_MIB + "m");
    private WebhookServer webhooks;
    private KafkaTopics kafka;
    private Caller client;

    @TempDir private Path folder;

    private List<Route> routes() throws Exception {
        webhooks = closeLater(new WebhookServer());
        addLink("http", "url", webhooks.url());

        TestCertificate identity = TestCertificate.create(folder, "localhost");
        MqttBroker mqtt =
                closeLater(
                        MqttBroker.start(
                                MqttBroker.Kind.MOSQUITTO,
                                Files.createDirectory(folder.resolve("mqtt")),
                                identity.certificate(),
                                identity.key()));
        MqttWireClient subscriber = closeLater(new MqttWireClient(mqtt.port()).subscribe("out"));
        MqttWireClient device = closeLater(new MqttWireClient(mqtt.port()));
        receive(() -> subscriber.next().text());
        router.withFeature("mqtt", true);
        addLink("mqtt", "endpoint", "127.0.0.1:" + mqtt.port());

        Sender toKafka = startKafka(identity);

        return List.of(
                outbound("kafka"),
                inbound("kafka", toKafka),
                outbound("http"),
                outbound("mqtt"),
                inbound(
                        "mqtt",
                        (topic, text) ->
                                device.publish(
                                        MqttWireClient.Message.of(topic, '"' + text + '"'))));
    }

    private Sender startKafka(TestCertificate identity) throws Exception {
        KafkaBroker broker =
                closeLater(
                        KafkaBroker.start(
                                Files.createDirectory(folder.resolve("kafka")),
                                identity.certificate(),
                                identity.key()));
        router.withFeature("kafka", true);
        addLink("kafka", "endpoints", broker.plainEndpoint());
        kafka = new KafkaTopics(broker);
        kafka.create(List.of("out"), 48);
        KafkaTopics.Reader reader = closeLater(kafka.read("out"));
        var count = new AtomicInteger();
        receive(
                () -> {
                    List<BridgeRecord> records = reader.records();
                    if (records.size() == count.get()) {
                        throw new SocketTimeoutException();
                    }
                    return new String(records.get(count.getAndIncrement()).payload(), UTF_8);
                });
        var text = new StringSerializer();
        var producer =
                closeLater(
                        new KafkaProducer<>(
                                Map.of("bootstrap.servers", broker.plainEndpoint()), text, text));
        return (topic, value) ->
                producer.send(new ProducerRecord<>(topic, '"' + value + '"')).get();
    }

    @Test
    void reportsShortageAndLosesNothing() throws Exception {
        assumeTrue(MqttBroker.checkMosquitto());
        configure(routes());
        kafka.create(mappings.keySet().stream().filter(it -> it.endsWith("kafka_in")).toList());
        closeLater(router).start();
        client = join();
        List<String> running = awaitStarted();
        eventually().until(() -> bridgeThreads() < running.size() / 4);

        // The web server is down and there is no callee, so most records wait.
        webhooks.respondWith(503);
        var expected = new HashSet<>(running);
        for (String name : running) {
            mappings.get(name).sender.send(name, name + " " + PADDING);
        }
        awaitShortage();

        assertNoDeadLetters();
        router.kill();
        router.start();
        client = join();
        awaitShortage();
        client.publish("com.example.unmapped", 1L);
        String healthy =
                running.stream().filter(it -> it.endsWith("mqtt_out")).findAny().orElseThrow();
        mappings.get(healthy).sender.send(healthy, "overtaking " + PADDING);
        eventually().until(() -> received.contains("overtaking"));

        assertNoDeadLetters();
        webhooks.respondWith(204);
        startCallee();
        eventually()
                .untilAsserted(
                        () -> {
                            while (!webhooks.hooks().isEmpty()) {
                                onReceived(webhooks.hooks().removeFirst().body());
                            }
                            expected.removeAll(received);
                            assertThat(expected).as("undelivered").isEmpty();
                        });
        assertNoDeadLetters();
        assertThat(router.log()).doesNotContain("OutOfMemoryError");
    }

    /** Checks the mappings that do not fit, and returns the others once they are running. */
    private List<String> awaitStarted() throws Exception {
        Set<String> refused =
                eventually().until(() -> blockedBy("memory limit reached"), it -> !it.isEmpty());
        assertThat(refused).map(mappings::get).containsAll(mappings.values());
        for (String name : refused) {
            if (mappings.get(name).isOutbound()) {
                assertThat(client.publishError(name)).isEqualTo("wamp.error.unavailable");
            }
        }
        List<String> running =
                mappings.keySet().stream().filter(it -> !refused.contains(it)).toList();
        assertThat(running).hasSizeGreaterThan(2 * HEAP_MIB);
        // A broker discards records until the mapping has subscribed.
        for (String name : running) {
            if (!mappings.get(name).isOutbound()) {
                eventually()
                        .until(
                                () ->
                                        router.getAsAdmin("/bridges/" + name + "/status")
                                                .contains("\"running\""));
            }
        }
        return running;
    }

    private void assertNoDeadLetters() throws Exception {
        assertThat(router.metric("patchbay_bridge_failed_total")).as("dead letters").isZero();
    }

    private void awaitShortage() {
        eventually()
                .until(
                        () ->
                                router.problems("bridge_mapping_degraded").values().stream()
                                        .anyMatch(it -> it.contains("waiting for memory")));
    }

    private Set<String> blockedBy(String cause) throws Exception {
        Map<String, String> blocked = router.problems("bridge_mapping_blocked");
        blocked.values().removeIf(error -> !error.contains(cause));
        return blocked.keySet();
    }

    private long bridgeThreads() throws IOException {
        String jcmd = Path.of(System.getProperty("java.home"), "bin", "jcmd").toString();
        try (var dump =
                new ProcessBuilder(jcmd, Long.toString(router.handle().pid()), "Thread.print")
                        .start()
                        .inputReader()) {
            long count =
                    dump.lines().filter(line -> line.matches("\"(bridge-|kafka-poll).*")).count();
            assertThat(count).as("the threads of the links").isPositive();
            return count;
        }
    }

    private Route outbound(String link) {
        String fields =
                """
                "match": {"realm": "realm1", "topic": "NAME"},
                "action": {"topic": "out", "value": "{{event.args |> head}}"}
                """;
        return new Route(link + "_out", link, fields, (topic, text) -> client.publish(topic, text));
    }

    private static Route inbound(String link, Sender sender) {
        String fields =
                """
                "from": {"topics": "NAME"},
                "action": {"type": "wamp_call", "realm": "realm1", "procedure": "com.example.in"}
                """;
        return new Route(link + "_in", link, fields, sender);
    }

    private void addLink(String connector, String key, String address) {
        links.add(
                "{\"name\": \"%1$s\", \"connector\": \"%1$s\", \"%2$s\": \"%3$s\"}"
                        .formatted(connector, key, address));
    }

    private void configure(List<Route> routes) {
        var specs = new ArrayList<String>();
        for (int i = 0; i < MAPPINGS; i++) {
            Route route = routes.get(i % routes.size());
            String name = "m%04d_%s".formatted(i, route.name);
            mappings.put(name, route);
            specs.add(
                    """
                    {"name": "%s", "link": "%s", "retry": {"min": "1s", "max": "2s"}, %s}
                    """
                            .formatted(name, route.link, route.fields.replace("NAME", name)));
        }
        router.withTimeout(Duration.ofMinutes(5))
                .withConfig(
                        "bridges.json",
                        """
                        {"id": "com.example.bridges",
                         "links": %s, "mappings": %s}
                        """
                                .formatted(links, specs));
    }

    private Caller join() throws IOException {
        return closeLater(Caller.join(router.port("rawsocket-default"), "realm1", "anonymous"));
    }

    private void startCallee() throws IOException {
        Client callee =
                closeLater(Client.overRawSocket(router.port("rawsocket-default"), Format.MSGPACK));
        callee.register("com.example.in");
        receive(
                () -> {
                    List<Object> invocation = callee.expect(Wamp.INVOCATION);
                    callee.send(Wamp.YIELD, invocation.get(1), Map.of());
                    return (String) Caller.list(invocation.get(4)).getFirst();
                });
    }

    /** Collects records in the background until their connection is closed. */
    private void receive(Callable<String> next) {
        Thread.ofPlatform()
                .daemon()
                .start(
                        () -> {
                            while (true) {
                                try {
                                    onReceived(next.call());
                                } catch (SocketTimeoutException e) {
                                    // The destination is idle.
                                } catch (Exception | AssertionError closed) {
                                    return;
                                }
                            }
                        });
    }

    private void onReceived(String text) {
        received.add(text.substring(0, text.indexOf(' ')).replace("\"", ""));
    }

    private ConditionFactory eventually() {
        return RouterProcess.eventually()
                .atMost(Duration.ofMinutes(3))
                .failFast("the router has exited", () -> !router.isRunning());
    }

    private <T extends AutoCloseable> T closeLater(T resource) {
        resources.push(resource);
        return resource;
    }

    @AfterEach
    void stop() {
        assertAll(resources.stream().map(resource -> resource::close));
    }
}
