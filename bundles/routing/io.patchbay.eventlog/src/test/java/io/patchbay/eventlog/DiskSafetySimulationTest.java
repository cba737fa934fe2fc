package io.patchbay.eventlog;

import static org.assertj.core.api.Assertions.assertThat;

import io.patchbay.api.session.WampException;
import io.patchbay.eventlog.SimulatedCluster.SimulatedNode;
import io.patchbay.spi.cluster.DataHolder.CopyCheck;
import io.patchbay.support.disk.DataOwner;
import io.patchbay.support.disk.Disk;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;

/**
 * Asks nodes whether their disks may be lost while others lag, are cut off, cannot write or run
 * without the bundle, and destroys the disk at the first yes. {@code -Dsimulation.seeds} sets the
 * number of runs.
 */
@Tag("slow")
class DiskSafetySimulationTest {
    private static final int STEPS = 130;

    /** Large enough that a copy takes several responses. */
    private static final int EVENT_BYTES = 400_000;

    private int wipes;
    private int refusals;

    @Test
    void yesCoversAcknowledgedEventsAndServingNodeStaysReady(@TempDir Path root)
            throws IOException {
        for (int seed = 0; seed < Integer.getInteger("simulation.seeds", 3); seed++) {
            Path directory = root.resolve("seed" + seed);
            try (var cluster =
                    new SimulatedCluster(
                            directory, 2 + seed % 2, SimulatedCluster.prefixRule(1000, 1 << 30))) {
                new Run(seed, cluster).run();
            }
            LogDirectory.delete(directory);
        }
        assertThat(wipes).as("disks destroyed").isGreaterThan(5);
        assertThat(refusals).as("negative answers").isGreaterThan(5);
    }

    private final class Run {
        final String name;
        final SimulatedCluster cluster;
        final Random random;
        final Map<Long, CompletableFuture<Void>> publications = new HashMap<>();

        final Set<Long> uncovered = new HashSet<>();
        final Set<SimulatedNode> serving = new HashSet<>();

        SimulatedNode asked;
        CopyCheck check;
        Set<Long> covered;

        Run(int seed, SimulatedCluster cluster) {
            this.name = "seed " + seed;
            this.cluster = cluster;
            this.random = new Random(seed);
        }

        void run() {
            for (int step = 0; step < STEPS; step++) {
                act(pick(), pick());
                for (int tasks = random.nextInt(12); tasks > 0; tasks--) {
                    pick().loop.step();
                    checkReadiness();
                }
                ask();
            }
            cluster.heal();
            cluster.advance(Duration.ofSeconds(20));
            for (SimulatedNode node : cluster.nodes) {
                assertThat(node.uncopied(node.service.checkCopies())).as(name).isEmpty();
                assertThat(readAll(node)).as(name).containsAll(acknowledged());
            }
        }

        SimulatedNode pick() {
            return cluster.nodes.get(random.nextInt(cluster.nodes.size()));
        }

        void act(SimulatedNode node, SimulatedNode other) {
            int action = random.nextInt(23);
            if (action < 3) {
                cluster.heal();
            } else if (action < 6) {
                cluster.advance(Duration.ofSeconds(6)); // acknowledges without the nodes that lag
            } else if (!node.isUp()) {
                return;
            } else if (action < 8) {
                node.stall(other);
            } else if (action < 9) {
                node.unlink(other);
            } else if (action < 10 && node != asked) {
                serving.remove(node);
                node.kill(); // the node still counts as running, as if only the bundle had stopped
            } else if (action < 20) {
                publish(node, action < 13 ? EVENT_BYTES : 1);
            } else if (action < 21) {
                publish(node, 1);
                askWithFullDisks();
            } else {
                publish(node, 1);
                runWithFailingDisk(other);
            }
        }

        void publish(SimulatedNode node, int bytes) {
            long id = publications.size();
            publications.put(id, node.publish(id, new byte[bytes]));
        }

        /** All nodes share one budget, so they write their accepted events, but no copies. */
        void askWithFullDisks() {
            DataOwner owner = EventLog.ownerOf(cluster.log);
            try (Disk disk = Disk.open(pick().directory)) {
                // The credit allows a reservation beyond the size of any disk.
                Disk.Lease credit = disk.tryReserve(owner, -(1L << 56), Disk.Purpose.DRAIN);
                Disk.Lease full = disk.tryReserve(owner, 1L << 55, Disk.Purpose.DRAIN);
                credit.close();
                try (full) {
                    cluster.advance(Duration.ofSeconds(6));
                    ask();
                }
            }
        }

        /** An interrupt makes each operation of a file channel throw an IOException. */
        void runWithFailingDisk(SimulatedNode failing) {
            for (int i = 0; i < 10; i++) {
                for (SimulatedNode node : cluster.nodes) {
                    if (node == failing) {
                        Thread.currentThread().interrupt();
                    }
                    try {
                        node.loop.step();
                    } finally {
                        Thread.interrupted();
                    }
                }
            }
        }

        void checkReadiness() {
            assertThat(serving)
                    .as("%s: the nodes that were ready", name)
                    .allMatch(SimulatedNode::isReady);
            cluster.nodes.stream()
                    .filter(node -> node.isUp() && node.isReady())
                    .forEach(serving::add);
        }

        Set<Long> acknowledged() {
            var ids = new HashSet<>(publications.keySet());
            ids.removeIf(id -> publications.get(id).state() != Future.State.SUCCESS);
            ids.removeAll(uncovered);
            return ids;
        }

        void ask() {
            if (asked == null) {
                SimulatedNode node = pick();
                if (!node.isUp() || random.nextInt(4) > 0) {
                    return;
                }
                asked = node;
                check = node.service.checkCopies();
                covered = acknowledged();
            }
            var answer = check.poll(asked.members()).toCompletableFuture();
            while (!answer.isDone()) {
                asked.loop.step();
            }
            if (!answer.resultNow().isEmpty()) {
                refusals++;
                return;
            }
            publications.keySet().stream()
                    .filter(id -> !covered.contains(id))
                    .forEach(uncovered::add);
            serving.remove(asked);
            asked.loseDisk();
            cluster.advance(Duration.ofMillis(10)); // the epochs of a new disk follow the clock
            asked = null;
            wipes++;
        }

        /** Skips the gaps that lost disks leave. */
        List<Long> readAll(SimulatedNode node) {
            var ids = new ArrayList<Long>();
            String position = "earliest";
            while (true) {
                var answer = node.read(position, 1000, null);
                cluster.settle();
                if (answer.isCompletedExceptionally()) {
                    var gap = (WampException) WampException.unwrap(answer.exceptionNow());
                    assertThat(gap.error()).isEqualTo(Errors.GAP);
                    position = (String) gap.payload().kwargs().get("oldest");
                    continue;
                }
                answer.resultNow().events().forEach(event -> ids.add(event.publication()));
                position = answer.resultNow().position();
                if (!answer.resultNow().hasMore()) {
                    return ids;
                }
            }
        }
    }
}
