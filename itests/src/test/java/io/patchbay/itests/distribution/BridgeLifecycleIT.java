package io.patchbay.itests.distribution;

import static io.patchbay.itests.distribution.RouterProcess.eventually;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.patchbay.itests.brokers.MqttBroker;
import io.patchbay.itests.client.Client;
import io.patchbay.itests.client.Format;
import io.patchbay.itests.client.PluginJar;
import io.patchbay.itests.client.Wamp;
import io.patchbay.json.Json;
import io.patchbay.testsupport.TestCertificate;

import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInfo;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.stream.IntStream;

/** Stops, reconfigures and updates an MQTT to WAMP to MQTT pipeline while it has a backlog. */
class BridgeLifecycleIT {
    private static final String CONNECTOR = "io.patchbay.bridge.mqtt";
    private static final String BRIDGE = "io.patchbay.bridge";
    private static final int BACKLOG = 600;

    @TempDir private static Path folder;
    private static MqttBroker mqtt;
    private static AutoCloseable archiver;
    private static RouterProcess router;

    private final Set<String> expected = new HashSet<>();

    /** The source topic, and the prefix of this test's mappings and records. */
    private String topic;

    @BeforeAll
    static void start() throws Exception {
        assumeTrue(MqttBroker.checkMosquitto(), "Mosquitto is not installed");
        TestCertificate identity = TestCertificate.create(folder, "localhost");
        mqtt =
                MqttBroker.start(
                        MqttBroker.Kind.MOSQUITTO, folder, identity.certificate(), identity.key());
        archiver = mqtt.subscribe("archive", folder.resolve("archive.txt"));
        router = RouterProcess.in(folder).withEnv("PATCHBAY_ADMIN_PASSWORD", AdminClient.PASSWORD);
        router.deploy(CONNECTOR);
        configure();
        router.start();
    }

    @AfterAll
    static void stop() throws Exception {
        for (AutoCloseable process : new AutoCloseable[] {router, archiver, mqtt}) {
            if (process != null) {
                process.close();
            }
        }
    }

    @BeforeEach
    void startPipeline(TestInfo test) throws Exception {
        topic = test.getTestMethod().orElseThrow().getName().toLowerCase(Locale.ROOT);
        configure(source("realm1"), sink("realm1"));
        awaitPipeline(topic);
    }

    private void awaitPipeline(String probe) {
        eventually()
                .until(
                        () -> {
                            mqtt.publish(topic, probe);
                            return archived().contains(probe);
                        });
    }

    @Test
    void restart() throws Exception {
        var delivered = new HashSet<String>();
        try (Client subscriber = join(router)) {
            subscriber.subscribe(topic);
            publishBacklog();
            router.terminate();
            for (var message = subscriber.receive();
                    message != null;
                    message = subscriber.receive()) {
                delivered.add(value(message));
            }
        }
        router.exitCode();
        Set<String> archivedBeforeRestart = archived();
        publishBacklog();
        router.start();

        assertThat(archivedBeforeRestart)
                .as("records published at shutdown also reach WAMP subscribers")
                .filteredOn(expected::contains)
                .isSubsetOf(delivered);
        assertNothingLost();
    }

    @Test
    void renameInFile() throws Exception {
        var renamed = new HashMap<>(source("realm1"));
        renamed.put("name", topic + "-renamed");
        publishBacklog();
        configure(renamed, sink("realm1"));
        publishBacklog();

        // The old session is drained beside the new one, so no record is known to be the last.
        eventually().until(() -> archived().containsAll(expected));
    }

    @Test
    void linkChange() throws Exception {
        publishBacklog();
        router.markLog();
        configureWithHost("localhost", source("realm1"), sink("realm1"));
        router.awaitLog("Link mqtt is open");

        assertNothingLost();
    }

    @Test
    void apiChangeAndLateRealm() throws Exception {
        configure();
        awaitRemoved();
        AdminClient admin = AdminClient.of(router);
        admin.sendOk("POST", "/bridges", sink("realm1"));
        admin.sendOk("POST", "/bridges", source("realm1"));
        awaitPipeline(topic + "-added");

        admin.sendOk("PUT", "/bridges/" + topic + "-in", source("late"));
        admin.sendOk("PUT", "/bridges/" + topic + "-out", sink("late"));
        publishBacklog();
        admin.sendOk("POST", "/realms", Map.of("uri", "late"));

        assertNothingLost();
        admin.sendOk("DELETE", "/bridges/" + topic + "-in");
        admin.sendOk("DELETE", "/bridges/" + topic + "-out");
    }

    @Test
    void connectorUpdate() throws Exception {
        byte[] update = PluginJar.withVersion(router.shipped(CONNECTOR), "0.2.0");
        publishBacklog();
        router.markLog();
        replace(router.deployed(CONNECTOR), update);
        router.awaitLog("Link mqtt is open");

        assertNothingLost();
    }

    @Test
    void bridgeBundleUpdate() throws Exception {
        byte[] update;
        try (var files =
                Files.walk(Path.of(System.getProperty("patchbay.distribution"), "system"))) {
            Path jar =
                    files.filter(file -> file.getFileName().toString().startsWith(BRIDGE + "-"))
                            .findFirst()
                            .orElseThrow();
            update = PluginJar.withHeader(jar, "Bundle-Description", "updated");
        }
        try (Client publisher = join(router)) {
            publishBacklog();
            int logStart = router.log().length();
            replace(router.deployed(BRIDGE), update);
            eventually()
                    .until(
                            () -> {
                                String value = topic + expected.size();
                                publisher.request(
                                        Wamp.PUBLISH,
                                        Map.of("acknowledge", true),
                                        topic,
                                        List.of(value));
                                if (publisher.receive().getFirst().equals(Wamp.PUBLISHED)) {
                                    expected.add(value);
                                }
                                return router.log().indexOf("Link mqtt is open", logStart) >= 0;
                            });
        }

        assertNothingLost();
    }

    private Map<String, Object> source(String realm) {
        return Map.of(
                "name",
                topic + "-in",
                "link",
                "mqtt",
                "from",
                Map.of("topics", topic, "encoding", "string"),
                "action",
                Map.of("type", "wamp_publish", "realm", realm));
    }

    private Map<String, Object> sink(String realm) {
        var action =
                Map.of(
                        "topic",
                        "archive",
                        "value",
                        "{{event.args |> head}}",
                        "options",
                        Map.of("encoding", "string"));
        return Map.of(
                "name",
                topic + "-out",
                "link",
                "mqtt",
                "match",
                Map.of("realm", realm, "topic", topic),
                "action",
                action);
    }

    private static void configure(Object... mappings) throws IOException {
        configureWithHost("127.0.0.1", mappings);
    }

    private static void configureWithHost(String host, Object... mappings) throws IOException {
        var link = Map.of("name", "mqtt", "endpoint", host + ":" + mqtt.port());
        var file = Map.of("links", List.of(link), "mappings", List.of(mappings));
        replace(router.etc("bridges.json"), Json.write(file));
    }

    private static void replace(Path file, byte[] content) throws IOException {
        Files.move(
                Files.write(folder.resolve("staged"), content),
                file,
                StandardCopyOption.ATOMIC_MOVE);
    }

    private void awaitRemoved() {
        eventually().until(() -> !router.get("/metrics").body().contains("mapping=\"" + topic));
    }

    /** Records of one topic are written to disk one at a time, so a burst builds a backlog. */
    private void publishBacklog() throws IOException {
        List<String> records =
                IntStream.range(expected.size(), expected.size() + BACKLOG)
                        .mapToObj(number -> topic + number)
                        .toList();
        expected.addAll(records);
        mqtt.publishLines(topic, Files.write(folder.resolve("backlog.txt"), records));
    }

    private void assertNothingLost() throws IOException {
        String last = topic + "-last";
        mqtt.publish(topic, last);
        eventually().until(() -> archived().contains(last));
        expected.removeAll(archived());
        assertThat(expected.size()).as("lost records").isZero();
    }

    private static Set<String> archived() throws IOException {
        return new HashSet<>(Files.readAllLines(folder.resolve("archive.txt")));
    }

    private static Client join(RouterProcess node) throws IOException {
        return Client.overRawSocket(node.port("rawsocket-default"), Format.JSON);
    }

    private static String value(List<Object> event) {
        return (String) ((List<?>) event.get(4)).getFirst();
    }
}
