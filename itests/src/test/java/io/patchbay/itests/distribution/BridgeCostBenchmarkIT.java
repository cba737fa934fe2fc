package io.patchbay.itests.distribution;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.patchbay.itests.brokers.KafkaBroker;
import io.patchbay.itests.brokers.MqttBroker;
import io.patchbay.itests.client.Client;
import io.patchbay.itests.client.Format;
import io.patchbay.itests.client.Wamp;
import io.patchbay.testsupport.TestCertificate;

import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.IntFunction;
import java.util.function.IntUnaryOperator;
import java.util.stream.IntStream;

/**
 * Measures the memory, threads and idle CPU time of many mappings with a heap of 256 MiB. Not part
 * of the build; see {@code bench/README.md}.
 */
@Tag("extended")
@Tag("benchmark")
@Timeout(value = 30, unit = TimeUnit.MINUTES)
class BridgeCostBenchmarkIT {
    private static final int TOPICS = Integer.getInteger("benchmark.topics", 10);
    private static final int BURST = 300;
    private static final int UNACKNOWLEDGED = 2000;
    private static final String VALUE = "x".repeat(256);

    private static TestCertificate identity;
    private static KafkaBroker broker;
    private static KafkaTopics kafka;

    private final RouterProcess router = new RouterProcess("-Xmx256m", "-XX:TieredStopAtLevel=4");

    @BeforeAll
    static void startBroker(@TempDir Path folder) throws Exception {
        identity = TestCertificate.create(folder, "localhost");
        broker = KafkaBroker.start(folder, identity.certificate(), identity.key());
        kafka = new KafkaTopics(broker);
    }

    @AfterAll
    static void stopBroker() {
        broker.close();
    }

    @AfterEach
    void stopRouter() {
        router.close();
    }

    @Test
    void sendsBurstsOf500Mappings() throws Exception {
        kafka.create(IntStream.range(0, TOPICS).mapToObj(i -> "wide" + i).toList(), 48);
        startKafkaLink(500, i -> outbound(i, "wide" + i % TOPICS));
        long start = System.nanoTime();
        publish(500 * BURST, i -> i / BURST);
        report("500 outbound Kafka mappings", start);
    }

    /** Each mapping has its own consumer group, so all read the whole topic. */
    @Test
    void drainsBacklogsOf200Mappings() throws Exception {
        kafka.create(List.of("backlog"));
        var text = new StringSerializer();
        try (var producer =
                new KafkaProducer<>(
                        Map.of("bootstrap.servers", broker.plainEndpoint()), text, text)) {
            for (int i = 0; i < 1500; i++) {
                producer.send(new ProducerRecord<>("backlog", "x".repeat(10_000))).get();
            }
        }
        long start = System.nanoTime();
        startKafkaLink(200, i -> inbound("backlog"));
        awaitMetric("delivered_total", 200 * 1500);
        report("200 inbound Kafka mappings with 15 MB each", start);
    }

    @Test
    void countsThreadsOf200MqttMappings(@TempDir Path folder) throws Exception {
        assumeTrue(MqttBroker.checkMosquitto());
        try (MqttBroker mqtt =
                MqttBroker.start(
                        MqttBroker.Kind.MOSQUITTO,
                        folder,
                        identity.certificate(),
                        identity.key())) {
            long start = System.nanoTime();
            start("mqtt", "endpoint", "127.0.0.1:" + mqtt.port(), 200, i -> inbound("in" + i));
            awaitMetric("mapping_up", 200);
            report("200 inbound MQTT mappings", start);
        }
    }

    /** Publishes acknowledged events, and waits until they are delivered. */
    private void publish(int count, IntUnaryOperator mapping) throws Exception {
        try (Client client =
                Client.overRawSocket(router.port("rawsocket-default"), Format.MSGPACK)) {
            for (int first = 0; first < count; first += UNACKNOWLEDGED) {
                int end = Math.min(count, first + UNACKNOWLEDGED);
                for (int i = first; i < end; i++) {
                    client.request(
                            Wamp.PUBLISH,
                            Map.of("acknowledge", true),
                            "m" + mapping.applyAsInt(i),
                            List.of(VALUE),
                            Map.of("key", "k" + i % 1000));
                }
                for (int i = first; i < end; i++) {
                    client.expect(Wamp.PUBLISHED);
                }
            }
        }
        awaitMetric("delivered_total", count);
    }

    private static double cpuMicros(ProcessHandle process) {
        return process.info().totalCpuDuration().orElseThrow().toNanos() / 1e3;
    }

    private void awaitMetric(String name, double value) {
        RouterProcess.eventually()
                .atMost(Duration.ofMinutes(10))
                .pollInterval(Duration.ofSeconds(1))
                .failFast("the router has exited", () -> !router.isRunning())
                .until(() -> router.metric("patchbay_bridge_" + name), it -> it >= value);
    }

    private void report(String name, long startNanos) throws Exception {
        double seconds = (System.nanoTime() - startNanos) / 1e9;
        Thread.sleep(3000); // lets idle threads end
        double before = cpuMicros(router.handle());
        Thread.sleep(3000);
        double idleCores = (cpuMicros(router.handle()) - before) / 3e6;
        String pid = Long.toString(router.handle().pid());
        List<String> threads =
                run("jcmd", pid, "Thread.print").stream()
                        .filter(line -> line.startsWith("\""))
                        .toList();
        long ours =
                threads.stream().filter(line -> line.matches("\"(bridge-|kafka-poll).*")).count();
        long heap =
                Long.parseLong(
                        run("jcmd", pid, "GC.class_histogram").getLast().replaceAll(".* ", ""));
        System.out.printf(
                "%s: %.0f s; when idle, %d MiB of live heap, %.2f cores, %d threads, %d of them of the bridges%n",
                name, seconds, heap >> 20, idleCores, threads.size(), ours);
        assertThat(router.metric("patchbay_bridge_failed_total")).isZero();
        assertThat(router.log()).doesNotContain("OutOfMemoryError");
    }

    /** Runs a tool of the JDK, and returns its output. */
    private static List<String> run(String... command) throws IOException {
        command[0] = Path.of(System.getProperty("java.home"), "bin", command[0]).toString();
        try (var output =
                new ProcessBuilder(command).redirectErrorStream(true).start().inputReader()) {
            return output.lines().toList();
        }
    }

    private static String outbound(int number, String topic) {
        return """
                "match": {"realm": "realm1", "topic": "m%d"},
                "action": {"topic": "%s", "key": "{{event.kwargs.key}}", "value": "{{event.args |> head}}",
                           "options": {"encoding": "string"}}
                """
                .formatted(number, topic);
    }

    private static String inbound(String topic) {
        return """
                "from": {"topics": "%s", "encoding": "raw"},
                "action": {"type": "wamp_publish", "realm": "realm1", "topic": "com.bench"}
                """
                .formatted(topic);
    }

    private void startKafkaLink(int count, IntFunction<String> fields) throws IOException {
        start("kafka", "endpoints", broker.plainEndpoint(), count, fields);
        awaitMetric("mapping_up", count);
    }

    private void start(
            String connector, String key, String address, int count, IntFunction<String> fields)
            throws IOException {
        String mapping = "{\"name\": \"m%d\", \"link\": \"link\", %s}";
        List<String> mappings =
                IntStream.range(0, count)
                        .mapToObj(i -> mapping.formatted(i, fields.apply(i)))
                        .toList();
        String file =
                """
                {"links": [{"name": "link", "connector": "%s", "%s": "%s"}], "mappings": %s}
                """
                        .formatted(connector, key, address, mappings);
        router.withFeature(connector, true)
                .withTimeout(Duration.ofMinutes(5))
                .withConfig("bridges.json", file)
                .start();
    }
}
