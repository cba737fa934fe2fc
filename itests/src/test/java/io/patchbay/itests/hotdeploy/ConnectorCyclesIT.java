package io.patchbay.itests.hotdeploy;

import static io.patchbay.testsupport.Timeouts.await;

import static org.assertj.core.api.Assertions.assertThat;

import io.patchbay.itests.client.Client;
import io.patchbay.itests.client.Format;
import io.patchbay.itests.client.Wamp;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.FutureTask;
import java.util.concurrent.locks.LockSupport;

/** Replaces a connector with working and faulty jars while a client publishes to its mapping. */
@Tag("extended")
class ConnectorCyclesIT {
    private static final long PUBLISH_INTERVAL_NANOS = 10_000_000;
    private static final String BRIDGES =
            """
            {"id": "cycles",
             "links": [{"name": "file", "connector": "scripted"}],
             "mappings": [{
               "name": "orders", "link": "file",
               "match": {"realm": "realm1", "topic": "com.example.orders"},
               "action": {"value": "{{event.args |> head}}", "options": {"encoding": "string"}}}]}
            """;

    @TempDir private Path base;
    private volatile boolean isPublishing = true;

    @Test
    void faultyConnectorJarsLoseNoEventAndEndNoSession() throws Exception {
        Path etc = Files.createDirectories(base.resolve("etc"));
        Files.writeString(etc.resolve("bridges.json"), BRIDGES);
        Files.writeString(etc.resolve("io.patchbay.bridge.cfg"), "connector.timeout = 500ms");
        Files.writeString(etc.resolve("io.patchbay.deployer.cfg"), "timeout = 3s");
        Path delivered = Files.createFile(base.resolve(ScriptedConnector.DELIVERED));
        Files.createFile(base.resolve(ScriptedConnector.PROGRESS));
        Path distribution = Path.of(System.getProperty("patchbay.distribution"));

        try (var framework =
                new ExamFramework(
                        distribution, base, CyclesProbe.class, ConnectorCyclesProbe.class)) {
            framework.call("writePorts");
            framework.call("trackClassLoaders");
            String[] ports = Files.readString(base.resolve(CyclesProbe.PORTS_FILE)).split(" ");
            try (var publisher = Client.overRawSocket(Integer.parseInt(ports[0]), Format.JSON)) {
                var publishing = new FutureTask<>(() -> publish(publisher));
                Thread.ofPlatform().daemon().start(publishing);
                for (int i = 0; i < ConnectorCyclesProbe.CYCLES && !publishing.isDone(); i++) {
                    framework.call("deployNextVersion");
                }
                isPublishing = false;

                Set<String> missing = publishing.get();
                await().untilAsserted(
                                () -> {
                                    Files.readAllLines(delivered).forEach(missing::remove);
                                    assertThat(missing).isEmpty();
                                });
                publisher.assertSelfCall();
            }
            framework.call("assertConnectorClassLoadersCollected");
            framework.call("assertStacksAreAttributedToBundles");
        }
    }

    /** Returns the published payloads. Fails unless each publication is acknowledged. */
    private Set<String> publish(Client publisher) throws IOException {
        var acknowledged = new HashSet<String>();
        while (isPublishing) {
            String payload = "event-" + acknowledged.size();
            publisher.request(
                    Wamp.PUBLISH,
                    Map.of("acknowledge", true),
                    "com.example.orders",
                    List.of(payload));
            publisher.expect(Wamp.PUBLISHED);
            acknowledged.add(payload);
            LockSupport.parkNanos(PUBLISH_INTERVAL_NANOS);
        }
        return acknowledged;
    }
}
