package io.patchbay.itests.storm;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.patchbay.itests.brokers.Prerequisite;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;
import org.opentest4j.TestAbortedException;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.stream.IntStream;

/**
 * Whatever happens to the nodes of a cluster and the network between them, no client hears anything
 * twice or in the wrong order, each call has one answer, and soon after the end all is in order.
 * The build has a short storm; {@code docs/clustering.md} says how to have a long one.
 */
class StormIT {
    private static final int NODES = Integer.getInteger("storm.nodes", 3);
    private static final Duration LENGTH = Duration.ofSeconds(Long.getLong("storm.seconds", 12));

    /** The usual one brings a bit of everything within the usual length. */
    private static final long SEED = Long.getLong("storm.seed", 1986);

    private static final Path FIRST =
            Path.of(
                    System.getProperty(
                            "storm.previous", System.getProperty("patchbay.distribution")));

    /** In the build the routers share two processors with other tests. */
    private static final Duration PATIENCE =
            Duration.ofSeconds(Long.getLong("storm.recovery.seconds", 60));

    @TempDir(cleanup = CleanupMode.ON_SUCCESS)
    private Path folder;

    @Test
    void clientsHearWhatTheyMustWhateverHappensToTheNodes() throws Exception {
        var complaints = new Complaints();
        List<Talker> talkers = new ArrayList<>();
        try (Hosts hosts = hosts();
                Storm storm = new Storm(hosts, NODES, folder, FIRST, new Random(SEED));
                Clerk clerk = new Clerk(storm.addresses())) {
            List<String> procedures =
                    IntStream.range(0, 2 * NODES).mapToObj(i -> "com.storm.of" + i).toList();
            List<String> called = new ArrayList<>(procedures);
            called.add(Talker.SHARED);
            for (int i = 0; i < procedures.size(); i++) {
                var node = storm.addresses().get(i % NODES);
                talkers.add(new Talker(node, procedures.get(i), called, complaints));
            }

            storm.rage(LENGTH);
            storm.end();

            long end = System.nanoTime();
            clerk.rest();
            talkers.forEach(Talker::fallSilent);
            await().atMost(PATIENCE)
                    .pollInterval(Duration.ofMillis(200))
                    .untilAsserted(() -> assertThat(storm.disorder(talkers, clerk)).isEmpty());
            System.out.printf(
                    "All in order after %d ms; %d grants were followed%n",
                    Duration.ofNanos(System.nanoTime() - end).toMillis(), clerk.size());
            assertThat(clerk.size()).isPositive();
            assertThat(complaints.all()).isEmpty();
        } finally {
            talkers.forEach(Talker::close);
        }
    }

    private static Hosts hosts() {
        try {
            return Hosts.make(NODES);
        } catch (IOException e) {
            System.err.println("Cannot create network namespaces: " + e.getMessage());
            throw new TestAbortedException(Prerequisite.NETWORK_NAMESPACES.reportMissing(), e);
        }
    }
}
