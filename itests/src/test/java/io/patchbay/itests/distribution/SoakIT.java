package io.patchbay.itests.distribution;

import io.patchbay.itests.brokers.KafkaBroker;
import io.patchbay.itests.brokers.MqttBroker;
import io.patchbay.testsupport.TestCertificate;

import org.assertj.core.api.SoftAssertions;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;

/**
 * Runs {@link SoakWorkload} on three nodes, and checks that their resources level off and that
 * nothing acknowledged is lost. The first third of the run is the warm-up, which needs ten minutes.
 * See {@code bench/README.md}.
 */
@Tag("extended")
@EnabledIfSystemProperty(named = "soak.minutes", matches = ".+")
class SoakIT {
    private static final Duration SAMPLE_INTERVAL = Duration.ofSeconds(15);

    private final int minutes = Integer.parseInt(System.getProperty("soak.minutes"));
    private final Path output =
            Path.of("target", "soak-" + Instant.now().getEpochSecond()).toAbsolutePath();

    @Test
    void resourcesLevelOffAndNothingAcknowledgedIsLost() throws Exception {
        TestCertificate identity = TestCertificate.create(folder("tls"), "localhost");
        try (var kafka =
                        KafkaBroker.start(folder("kafka"), identity.certificate(), identity.key());
                var mqtt =
                        MqttBroker.start(
                                MqttBroker.Kind.MOSQUITTO,
                                folder("mqtt"),
                                identity.certificate(),
                                identity.key());
                RouterProcess n1 = node("n1", "");
                RouterProcess n2 = node("n2", "127.0.0.1:" + n1.port("cluster"));
                RouterProcess n3 = node("n3", "127.0.0.1:" + n1.port("cluster"));
                var activities = new SoakActivities()) {
            List<RouterProcess> nodes = List.of(n1, n2, n3);
            var resources = new SoakResources(nodes, output, minutes);
            var workload = new SoakWorkload(nodes, kafka, mqtt);
            // The first sample starts the management agents, which is slow under load.
            resources.sample(0);
            workload.start(activities);

            long start = System.nanoTime();
            for (double minute = 0; minute < minutes; minute = (System.nanoTime() - start) / 60e9) {
                resources.sample(minute);
                resources.plot();
                Files.writeString(output.resolve("summary.txt"), activities.summary());
                Thread.sleep(SAMPLE_INTERVAL);
                if (resources.third(minute) < 3) {
                    activities.resetProgress();
                }
            }

            var checks = new SoftAssertions();
            checks.assertThat(activities.stalled()).as("stalled in the last third").isEmpty();
            checks.assertThat(resources.growth()).as("growth after the warm-up").isEmpty();
            String deliveries = workload.verify(checks);
            String summary = activities.summary() + deliveries;
            Files.writeString(output.resolve("summary.txt"), summary);
            System.out.println(summary + "The samples, plot and logs are in " + output);
            checks.assertAll();
        }
    }

    private Path folder(String name) throws IOException {
        return Files.createDirectories(output.resolve(name));
    }

    private RouterProcess node(String name, String seeds) throws IOException {
        var node = new RouterProcess("-Xmx256m", SoakResources.JVM_OPTION);
        node.withBase(folder(name))
                // Restores the default interval for watching files.
                .withConfig("patchbay.properties", "")
                .withTimeout(Duration.ofMinutes(10))
                .withEnv("PATCHBAY_NODE_NAME", name)
                .withEnv("PATCHBAY_CLUSTER_SEEDS", seeds)
                .withConfig("io.patchbay.deployer.cfg", "api.enabled = true")
                .withFeature("kafka", true)
                .withFeature("mqtt", true);
        return node.start();
    }
}
