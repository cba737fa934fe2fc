package io.patchbay.itests.distribution;

import static io.patchbay.itests.distribution.RouterProcess.eventually;

import io.patchbay.itests.brokers.KafkaCluster;
import io.patchbay.itests.brokers.MqttBroker;
import io.patchbay.itests.client.Caller;
import io.patchbay.itests.client.Client;
import io.patchbay.itests.client.Format;
import io.patchbay.json.Json;
import io.patchbay.testsupport.TestCertificate;

import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.ByteArraySerializer;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentLinkedDeque;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.stream.Stream;

/** The router, brokers and clients that the cells of {@link BridgeFaultsIT} share. */
final class FaultFixture implements AutoCloseable {
    private final Deque<AutoCloseable> resources = new ConcurrentLinkedDeque<>();
    private Path folder;
    private TestCertificate identity;
    private KafkaCluster kafka;
    private Admin kafkaAdmin;
    private KafkaProducer<byte[], byte[]> kafkaProducer;
    private RouterProcess router;
    private AdminClient admin;
    private String token;
    private int wampPort;

    /** Starts Kafka, and a router with all shipped connectors. */
    void start(Path directory) throws Exception {
        folder = directory;
        identity = TestCertificate.create(folder, "localhost");
        router = RouterProcess.in(folder, "-Xmx1g", "-XX:+UseSerialGC");
        try (Stream<Path> jars = Files.list(router.home().resolve("connectors"))) {
            jars.forEach(router::withPlugin);
        }
        try (var thread = Executors.newSingleThreadExecutor()) {
            Future<?> started = thread.submit(() -> router.start());
            startKafka();
            started.get();
        }
        connect();
    }

    private void startKafka() throws Exception {
        kafka = closeLater(new KafkaCluster(folder));
        kafkaAdmin = closeLater(Admin.create(Map.of("bootstrap.servers", kafka.endpoint())));
        // Creates the topic of the consumer offsets on the broker that stays up.
        kafkaAdmin.listConsumerGroupOffsets("any").all().get();
        kafka.startSecondBroker();
        var bytes = new ByteArraySerializer();
        kafkaProducer =
                closeLater(
                        new KafkaProducer<>(
                                Map.of("bootstrap.servers", kafka.endpoint()), bytes, bytes));
    }

    private void connect() throws IOException {
        admin = AdminClient.of(router);
        token = Files.readString(router.base().resolve("data/admin-token")).strip();
        wampPort = router.port("rawsocket-default");
    }

    void restartRouter() throws Exception {
        router.terminate();
        router.exitCode();
        router.start();
        connect();
    }

    void configure(List<?> links, List<?> mappings) throws IOException {
        byte[] json = Json.write(Map.of("links", links, "mappings", mappings));
        Files.move(
                Files.write(folder.resolve("bridges.json"), json),
                router.etc("bridges.json"),
                StandardCopyOption.ATOMIC_MOVE);
    }

    /** Opens a session, with retries because a router that starts many mappings answers late. */
    Client join() {
        return closeLater(
                eventually()
                        .atMost(Duration.ofMinutes(2))
                        .dontCatchUncaughtExceptions()
                        .until(
                                () -> Client.overRawSocket(wampPort, Format.MSGPACK),
                                Objects::nonNull));
    }

    /** Calls the admin API and returns the parsed response. */
    Object request(String method, String path) throws Exception {
        return AdminClient.expect(200, admin.send(method, path, token, null));
    }

    List<Map<String, Object>> list(String path) throws Exception {
        return Caller.list(request("GET", path)).stream().map(Caller::dict).toList();
    }

    /** Returns the messages of the problems of a link and a mapping, by kind. */
    Map<String, String> problems(String link, String mapping) throws Exception {
        var messages = new HashMap<String, String>();
        for (Map<String, Object> problem : list("/problems")) {
            if (link.equals(problem.get("subject")) || mapping.equals(problem.get("subject"))) {
                messages.put((String) problem.get("kind"), (String) problem.get("message"));
            }
        }
        return messages;
    }

    MqttBroker startMosquitto(String name) throws IOException {
        return closeLater(
                MqttBroker.start(
                        MqttBroker.Kind.MOSQUITTO,
                        Files.createDirectory(folder.resolve(name)),
                        identity.certificate(),
                        identity.key()));
    }

    KafkaCluster kafka() {
        return kafka;
    }

    Admin kafkaAdmin() {
        return kafkaAdmin;
    }

    KafkaProducer<byte[], byte[]> kafkaProducer() {
        return kafkaProducer;
    }

    /** Waits until the first broker serves a new topic. */
    void awaitKafkaTopic(String topic) {
        var request = Map.of(new TopicPartition(topic, 0), OffsetSpec.latest());
        eventually()
                .dontCatchUncaughtExceptions()
                .ignoreExceptions()
                .untilAsserted(() -> kafkaAdmin.listOffsets(request).all().get());
    }

    /**
     * Stops the second broker and waits until the first knows. A broker applies metadata in order,
     * so all earlier changes to topics and ACLs are then in effect.
     */
    void stopSecondKafkaBroker() {
        kafka.stopSecondBroker();
        eventually().until(() -> kafkaAdmin.describeCluster().nodes().get().size() == 1);
    }

    <T extends AutoCloseable> T closeLater(T resource) {
        resources.push(resource);
        return resource;
    }

    @Override
    public void close() throws Exception {
        if (router != null) {
            // Each cell has checked its own counters, and a failure here would hide their reports.
            router.kill();
            router.close();
        }
        for (AutoCloseable resource : resources) {
            resource.close();
        }
    }
}
