package io.patchbay.itests.distribution;

import io.patchbay.itests.brokers.KafkaBroker;
import io.patchbay.itests.brokers.KafkaConnect;
import io.patchbay.testsupport.TestCertificate;

import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;

/**
 * Compares the CPU time per record of the Kafka bridge with that of Kafka Connect. Compilation and
 * garbage collection count. Not part of the build; see {@code bench/README.md}.
 */
@Tag("extended")
@Tag("benchmark")
@Timeout(value = 15, unit = TimeUnit.MINUTES)
class KafkaConnectBenchmarkIT {
    private static final String[] JVM_OPTIONS = {"-Xmx256m", "-XX:TieredStopAtLevel=4"};
    private static final int BACKLOG = Integer.getInteger("benchmark.records", 3_000_000);
    private static final int WARM_UP_SECONDS = Integer.getInteger("benchmark.warmup", 25);
    private static final int MEASURED_SECONDS = 10;
    private static final int BURSTS_PER_SECOND = 100;
    private static final int BURST_RECORDS = 200;

    private static KafkaBroker broker;
    private static Admin admin;

    @TempDir private Path folder;

    private interface Burst {
        void send() throws IOException;
    }

    private record Cost(double cpuMicros, double perSecond) {
        @Override
        public String toString() {
            return "%.1f us of CPU per record at %.0f per second".formatted(cpuMicros, perSecond);
        }
    }

    private record Sample(long nanos, long cpuNanos, long records) {
        static Sample of(List<ProcessHandle> processes, long records) {
            long cpu =
                    processes.stream()
                            .mapToLong(it -> it.info().totalCpuDuration().orElseThrow().toNanos())
                            .sum();
            return new Sample(System.nanoTime(), cpu, records);
        }

        Cost since(Sample first) {
            double count = records - first.records;
            return new Cost(
                    (cpuNanos - first.cpuNanos) / 1e3 / count, count * 1e9 / (nanos - first.nanos));
        }
    }

    @BeforeAll
    static void startBroker(@TempDir Path folder) throws Exception {
        TestCertificate identity = TestCertificate.create(folder, "localhost");
        broker = KafkaBroker.start(folder, identity.certificate(), identity.key());
        admin = Admin.create(Map.of("bootstrap.servers", broker.plainEndpoint()));
    }

    @AfterAll
    static void stopBroker() {
        admin.close();
        broker.close();
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 100})
    void sendsToKafka(int mappings) throws Exception {
        Cost ours;
        String topic = newTopic("out" + mappings);
        try (RouterProcess router =
                router(
                        "node",
                        KafkaWorkload.bridges(
                                broker, mappings, i -> KafkaWorkload.outbound(i, topic, 1)))) {
            ours = publish(List.of(router.start()), mappings, topic);
        }
        report("To Kafka", mappings, ours, sendWithConnect(mappings));
    }

    /** The first node takes all events, and the second holds the copies. Both count. */
    @Test
    void sendsToKafkaWithTwoCopies() throws Exception {
        int mappings = 100;
        String topic = newTopic("copies");
        String bridges =
                KafkaWorkload.bridges(broker, mappings, i -> KafkaWorkload.outbound(i, topic, 2));
        try (RouterProcess leader =
                        router("leader", bridges).withEnv("PATCHBAY_CLUSTER_SEEDS", "").start();
                RouterProcess follower =
                        router("follower", bridges)
                                .withEnv(
                                        "PATCHBAY_CLUSTER_SEEDS",
                                        "127.0.0.1:" + leader.port("cluster"))
                                .start()) {
            Cost cost = publish(List.of(leader, follower), mappings, topic);
            System.out.printf("To Kafka, 100 mappings, two copies on two nodes: %s%n", cost);
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 100})
    void receivesFromKafka(int mappings) throws Exception {
        String topic = newTopic("in" + mappings);
        KafkaWorkload.produce(broker, topic, BACKLOG / mappings);
        Cost ours;
        try (RouterProcess router = router("node", "{}").start();
                var workload = new KafkaWorkload(router)) {
            Files.writeString(
                    router.etc("bridges.json"),
                    KafkaWorkload.bridges(broker, mappings, i -> KafkaWorkload.inbound(i, topic)));
            ours = drain(router::handle, workload::received);
        }
        var connectors =
                Collections.nCopies(mappings, KafkaConnect.sink(topic, Path.of("/dev/null")));
        try (var connect = KafkaConnect.start(folder, broker, connectors, JVM_OPTIONS)) {
            long lineBytes = KafkaWorkload.VALUE.length() + 1;
            report(
                    "From Kafka",
                    mappings,
                    ours,
                    drain(connect::handle, () -> writtenBytes(connect.handle()) / lineBytes));
        }
    }

    private RouterProcess router(String name, String bridges) throws IOException {
        RouterProcess router =
                RouterProcess.in(folder.resolve(name), JVM_OPTIONS)
                        .withEnv("PATCHBAY_NODE_NAME", name)
                        .withFeature("kafka", true);
        Files.writeString(router.etc("bridges.json"), bridges);
        Files.delete(
                router.etc("patchbay.properties")); // it shortens the polling of files for tests
        return router;
    }

    private static Cost publish(List<RouterProcess> nodes, int mappings, String topic)
            throws Exception {
        for (RouterProcess node : nodes) {
            await(() -> node.metric("patchbay_bridge_mapping_up") == mappings);
        }
        byte[] burst = KafkaWorkload.burst(mappings, BURST_RECORDS / mappings);
        try (var workload = new KafkaWorkload(nodes.getFirst())) {
            Cost cost =
                    pace(
                            nodes.stream().map(RouterProcess::handle).toList(),
                            topic,
                            () -> workload.publish(burst));
            long published =
                    (long) (WARM_UP_SECONDS + MEASURED_SECONDS) * BURSTS_PER_SECOND * BURST_RECORDS;
            await(() -> endOffset(topic) >= published);
            return cost;
        }
    }

    private Cost sendWithConnect(int connectorCount) throws Exception {
        String topic = newTopic("connect" + connectorCount);
        var files = new ArrayList<OutputStream>();
        var connectors = new ArrayList<Map<String, String>>();
        for (int i = 0; i < connectorCount; i++) {
            Path file = folder.resolve("lines" + i);
            files.add(Files.newOutputStream(file));
            connectors.add(KafkaConnect.source(file, topic));
        }
        byte[] lines =
                (KafkaWorkload.VALUE + "\n")
                        .repeat(BURST_RECORDS / connectorCount)
                        .getBytes(StandardCharsets.UTF_8);
        Burst burst =
                () -> {
                    for (OutputStream file : files) {
                        file.write(lines);
                    }
                };
        try (var connect = KafkaConnect.start(folder, broker, connectors, JVM_OPTIONS)) {
            burst.send();
            await(() -> endOffset(topic) >= BURST_RECORDS);
            return pace(List.of(connect.handle()), topic, burst);
        } finally {
            for (OutputStream file : files) {
                file.close();
            }
        }
    }

    /** Sends bursts at a fixed rate, and measures the records that reach the topic once warm. */
    private static Cost pace(List<ProcessHandle> processes, String topic, Burst burst)
            throws Exception {
        send(burst, WARM_UP_SECONDS);
        Sample first = Sample.of(processes, endOffset(topic));
        send(burst, MEASURED_SECONDS);
        return Sample.of(processes, endOffset(topic)).since(first);
    }

    private static void send(Burst burst, int seconds) throws IOException {
        long start = System.nanoTime();
        for (long i = 1; i <= (long) seconds * BURSTS_PER_SECOND; i++) {
            burst.send();
            LockSupport.parkNanos(
                    start + i * 1_000_000_000 / BURSTS_PER_SECOND - System.nanoTime());
        }
    }

    /** Measures the second half of the backlog, without its end, where mappings finish unevenly. */
    private static Cost drain(Callable<ProcessHandle> process, Callable<Long> done)
            throws Exception {
        await(() -> done.call() >= BACKLOG * 0.5);
        Sample first = Sample.of(List.of(process.call()), done.call());
        await(() -> done.call() >= BACKLOG * 0.97);
        return Sample.of(List.of(process.call()), done.call()).since(first);
    }

    /** Returns what a process has written to files and sockets. Needs Linux. */
    private static long writtenBytes(ProcessHandle process) throws IOException {
        return Files.readAllLines(Path.of("/proc", Long.toString(process.pid()), "io")).stream()
                .filter(line -> line.startsWith("wchar: "))
                .mapToLong(line -> Long.parseLong(line.substring("wchar: ".length())))
                .sum();
    }

    private static void await(Callable<Boolean> condition) {
        RouterProcess.eventually().atMost(Duration.ofMinutes(5)).until(condition);
    }

    private static String newTopic(String name) throws Exception {
        new KafkaTopics(broker).create(List.of(name));
        return name;
    }

    private static long endOffset(String topic) throws Exception {
        var partition = new TopicPartition(topic, 0);
        return admin.listOffsets(Map.of(partition, OffsetSpec.latest()))
                .partitionResult(partition)
                .get()
                .offset();
    }

    private static void report(String direction, int mappings, Cost ours, Cost theirs) {
        System.out.printf(
                "%s, %d mappings: Patchbay %s; Kafka Connect %s; ratio %.2f%n",
                direction, mappings, ours, theirs, ours.cpuMicros / theirs.cpuMicros);
    }
}
