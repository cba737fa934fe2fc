package io.patchbay.eventlog;

import static org.assertj.core.api.Assertions.assertThat;

import io.patchbay.eventlog.SimulatedCluster.SimulatedNode;
import io.patchbay.spi.history.LogId;
import io.patchbay.spi.realm.HistoryRule;
import io.patchbay.support.disk.DataCatalog;
import io.patchbay.wamp.MatchPolicy;
import io.patchbay.wamp.Uri;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.CompletableFuture;

/**
 * Drives the {@link io.patchbay.support.disk.CopyLifecycle} of three nodes, with their real files
 * and protocol, through new rules, edits, purges, lost disks and dead members. A node can be killed
 * between any two tasks of its loop. {@code -Dsimulation.seeds} sets the number of runs.
 */
@Tag("slow")
class LifecycleSimulationTest {
    private static final int STEPS = 120;
    private static final int LOGS = 4;

    /** Large enough that a copy takes several responses. */
    private static final int EVENT_BYTES = 400_000;

    private static final HistoryRule RULE =
            new HistoryRule(
                    MatchPolicy.EXACT, SimulatedCluster.TOPIC, 1000, 1 << 30, Duration.ZERO, false);

    private int checkedCopies;
    private int checkedWaits;

    @Test
    void nodeIsReadyExactlyWhenItHasTheData(@TempDir Path root) throws IOException {
        for (int seed = 0; seed < Integer.getInteger("simulation.seeds", 4); seed++) {
            Path directory = root.resolve("seed" + seed);
            try (var cluster = new SimulatedCluster(directory, 3, RULE)) {
                new Run(seed, cluster).run();
            }
            LogDirectory.delete(directory);
        }
        assertThat(checkedCopies).as("copies compared").isGreaterThan(20);
        assertThat(checkedWaits).as("justified waits").isPositive();
    }

    private final class Run {
        final String name;
        final SimulatedCluster cluster;
        final Random random;

        /**
         * The rules of the realm, which a node applies when it starts and at once while it runs.
         */
        final Set<LogId> rules = new LinkedHashSet<>();

        /** The logs that have ever existed. */
        final Set<LogId> created = new HashSet<>();

        /** For each node, the logs that predate its disk and that it may not have copied. */
        final Map<SimulatedNode, Set<LogId>> owed = new HashMap<>();

        Run(int seed, SimulatedCluster cluster) {
            this.name = "seed " + seed;
            this.cluster = cluster;
            this.random = new Random(seed);
            rules.add(cluster.log);
            created.add(cluster.log);
            cluster.nodes.forEach(node -> owed.put(node, new HashSet<>()));
        }

        void run() {
            for (int step = 0; step < STEPS; step++) {
                act(pick(cluster.nodes));
                for (int tasks = random.nextInt(8); tasks > 0; tasks--) {
                    pick(cluster.nodes).loop.step();
                }
                if (random.nextInt(4) == 0) {
                    check();
                }
            }
            cluster.nodes.stream().filter(node -> !node.isUp()).forEach(this::start);
            check();
            assertThat(cluster.nodes)
                    .as("%s: all members are up", name)
                    .allMatch(SimulatedNode::isReady);
        }

        <T> T pick(List<T> choices) {
            return choices.get(random.nextInt(choices.size()));
        }

        List<SimulatedNode> running() {
            return cluster.nodes.stream().filter(SimulatedNode::isUp).toList();
        }

        LogId randomLog() {
            int number = random.nextInt(LOGS);
            return number == 0
                    ? cluster.log
                    : new LogId(cluster.log.realm(), 0, MatchPolicy.EXACT, Uri.of("log" + number));
        }

        void act(SimulatedNode node) {
            int action = random.nextInt(20);
            if (!node.isUp()) {
                if (action < 6) {
                    start(node);
                } else if (action < 8) {
                    forgetOrReplace(node, action == 6);
                }
            } else if (action < 7) {
                publish(node);
            } else if (action < 10) {
                edit(randomLog());
            } else if (action < 12) {
                purge(node);
            } else if (action < 15) {
                node.kill();
            } else if (action < 16) {
                node.stop();
            } else {
                boolean losesDisk = action < 18;
                node.kill();
                if (losesDisk) {
                    forgetOrReplace(node, false);
                }
                start(node);
            }
        }

        void forgetOrReplace(SimulatedNode node, boolean isForgotten) {
            node.directory = node.newDirectory();
            owed.put(node, null);
            if (isForgotten) {
                cluster.removedNodes.add(node.name);
            }
        }

        void start(SimulatedNode node) {
            cluster.removedNodes.remove(node.name);
            if (owed.get(node) == null) {
                owed.put(node, new HashSet<>(created));
            }
            node.startWithoutLogs();
            apply(node);
            node.linkAll();
        }

        void apply(SimulatedNode node) {
            rules.forEach(log -> node.service.open(log, RULE));
            node.service.retainOnly(Set.copyOf(rules));
        }

        void publish(SimulatedNode node) {
            for (LogId log : rules) {
                node.service.append(
                        List.of(log),
                        1,
                        log.uri(),
                        new byte[random.nextInt(3) == 0 ? EVENT_BYTES : 1]);
            }
        }

        void edit(LogId log) {
            if (!rules.remove(log)) {
                rules.add(log);
                created.add(log);
            }
            running().forEach(this::apply);
        }

        /** Purges whatever is detached, which must not affect a log that is in use. */
        void purge(SimulatedNode node) {
            if (random.nextBoolean() && !rules.isEmpty()) {
                node.service.purge(cluster.log.realm(), "exact", pick(List.copyOf(rules)).uri());
                return;
            }
            cluster.advance(Duration.ofSeconds(2));
            Map<LogId, Long> before = events(node);
            DataCatalog.listDetached().forEach(data -> DataCatalog.purgeDetached(data.id()));
            cluster.advance(Duration.ofSeconds(2));
            assertThat(events(node)).as("%s: logs in use after a purge", name).isEqualTo(before);
        }

        Map<LogId, Long> events(SimulatedNode node) {
            CompletableFuture<List<LogStatus>> logs = node.service.statusOf(cluster.log.realm());
            cluster.settle();
            var events = new HashMap<LogId, Long>();
            logs.resultNow().forEach(log -> events.put(log.id(), log.events()));
            return events;
        }

        /** Lets the nodes finish what they can, and checks readiness in both directions. */
        void check() {
            checkWhenTheyBecomeReady();
            cluster.advance(Duration.ofSeconds(10));
            for (SimulatedNode node : running()) {
                if (node.isReady()) {
                    if (cluster.nodes.stream().allMatch(SimulatedNode::isUp)) {
                        owed.get(node).removeAll(rules); // a serving node may still be copying
                    }
                    for (SimulatedNode other : running()) {
                        assertThat(events(node))
                                .as("%s: %s", name, node.name)
                                .isEqualTo(events(other));
                    }
                } else {
                    checkWait(node);
                }
            }
        }

        /**
         * Compares the files of each waiting node with the others at the task that ends its wait.
         */
        void checkWhenTheyBecomeReady() {
            List<SimulatedNode> waiting = new ArrayList<>(running());
            waiting.removeIf(SimulatedNode::isReady);
            // A node that waits itself may get more from the others later.
            List<SimulatedNode> sources =
                    running().stream().filter(SimulatedNode::isReady).toList();
            var expected = new HashMap<SimulatedNode, Map<Path, Long>>();
            sources.forEach(source -> expected.put(source, segmentSizes(source)));
            for (boolean isBusy = true; isBusy; ) {
                isBusy = false;
                for (SimulatedNode node : cluster.nodes) {
                    isBusy |= node.loop.step();
                    if (node.isUp() && node.isReady() && waiting.remove(node)) {
                        expected.forEach((source, sizes) -> checkCopy(node, source, sizes));
                    }
                }
            }
        }

        void checkCopy(SimulatedNode node, SimulatedNode source, Map<Path, Long> expected) {
            Map<Path, Long> actual = segmentSizes(node);
            Map<Path, Long> current = segmentSizes(source);
            expected.forEach(
                    (segment, size) -> {
                        if (current.containsKey(segment)
                                && isInUse(segment)
                                && owed.get(node).stream().anyMatch(log -> isOf(segment, log))) {
                            assertThat(actual.getOrDefault(segment, 0L))
                                    .as(
                                            "%s: %s is ready without %s of %s",
                                            name, node.name, segment, source.name)
                                    .isGreaterThanOrEqualTo(size);
                            checkedCopies++;
                        }
                    });
        }

        boolean isInUse(Path segment) {
            return rules.stream().anyMatch(log -> isOf(segment, log));
        }

        static boolean isOf(Path segment, LogId log) {
            return segment.getName(0).toString().equals(Keys.hex(Keys.ofLog(log)));
        }

        static Map<Path, Long> segmentSizes(SimulatedNode node) {
            var sizes = new HashMap<Path, Long>();
            try {
                node.segments()
                        .forEach(
                                file ->
                                        sizes.put(
                                                node.directory.relativize(file),
                                                file.toFile().length()));
            } catch (IOException e) {
                throw new AssertionError(e);
            }
            return sizes;
        }

        /** A node may wait only for a dead member, and only for a log that predates its disk. */
        void checkWait(SimulatedNode node) {
            String reason = node.service.unmetCondition().orElseThrow();
            assertThat(owed.get(node))
                    .as("%s: %s: %s", name, node.name, reason)
                    .containsAnyElementsOf(rules);
            assertThat(cluster.nodes)
                    .as("%s: %s: %s", name, node.name, reason)
                    .anyMatch(
                            other ->
                                    !other.isUp()
                                            && !cluster.removedNodes.contains(other.name)
                                            && reason.contains("cluster forget " + other.name));
            checkedWaits++;
        }
    }
}
