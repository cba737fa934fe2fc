package io.patchbay.eventlog;

import static org.assertj.core.api.Assertions.assertThat;

import io.patchbay.api.session.WampException;
import io.patchbay.eventlog.SimulatedCluster.SimulatedNode;
import io.patchbay.spi.history.LoggedEvent;
import io.patchbay.wamp.Uri;
import io.patchbay.wamp.WampError;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;

/**
 * Checks the guarantee under random schedules and faults: a reader that moves between nodes gets
 * every acknowledged event once and in order, or a gap error. {@code -Dsimulation.seeds} sets the
 * number of runs per scenario.
 */
@Tag("slow")
class SimulationTest {
    private static final int STEPS = 1500;

    enum Scenario {
        /** One node at a time stops or is killed. */
        ROLLING_RESTARTS(false),
        /** Any number of nodes and links fail, but no data is lost. */
        PARTITIONS(false),
        /** The files of one node are damaged, once the others have their events. */
        DAMAGED_MINORITY(false),
        /** Each node is stopped and replaced as soon as the previous one is ready. */
        REPLACEMENTS(false),
        SHORT_RETENTION(true),
        /** Machines crash without having synced, files are damaged, and disks are replaced. */
        DATA_LOSS(true);

        final boolean allowsGaps;

        Scenario(boolean allowsGaps) {
            this.allowsGaps = allowsGaps;
        }
    }

    @ParameterizedTest
    @EnumSource
    void deliversEveryAcknowledgedEventOrReportsGap(Scenario scenario, @TempDir Path root)
            throws IOException {
        int gaps = 0;
        int checked = 0;
        for (int seed = 0; seed < Integer.getInteger("simulation.seeds", 1); seed++) {
            Path directory = Files.createDirectory(root.resolve("seed" + seed));
            int maxEvents = scenario == Scenario.SHORT_RETENTION ? 15 : STEPS;
            try (var cluster =
                    new SimulatedCluster(
                            directory, 3, SimulatedCluster.prefixRule(maxEvents, 1 << 20))) {
                var run = new Run(scenario, seed, cluster);
                run.run();
                gaps += run.gaps;
                checked += run.checked;
            }
            LogDirectory.delete(directory);
        }
        assertThat(checked).as("events delivered").isGreaterThan(100);
        assertThat(gaps > 0).as("gaps reported").isEqualTo(scenario.allowsGaps);
    }

    /** An event, and the sequence whose order must hold for it. */
    private static final class Event {
        final Object sequence;
        boolean isAcknowledged;

        Event(Object sequence) {
            this.sequence = sequence;
        }
    }

    private static final class Run {
        final Scenario scenario;
        final String name;
        final SimulatedCluster cluster;
        final Random random;

        /** The events by publication ID. */
        final List<Event> events = new ArrayList<>();

        final List<Reader> readers = new ArrayList<>();

        int gaps;
        int checked;

        Run(Scenario scenario, int seed, SimulatedCluster cluster) {
            this.scenario = scenario;
            this.name = scenario + " with seed " + seed;
            this.cluster = cluster;
            this.random = new Random(seed);
        }

        void run() throws IOException {
            for (SimulatedNode node : cluster.nodes) {
                CompletableFuture<EventPage> first = node.read(ReadRequest.LATEST, 1, null);
                cluster.settle();
                readers.add(new Reader(first.getNow(null).position()));
            }
            for (int step = 0; step < STEPS; step++) {
                step(randomNode());
            }
            cluster.heal();
            cluster.advance(Duration.ofSeconds(10));
            readers.forEach(Reader::drain);
        }

        SimulatedNode randomNode() {
            return cluster.nodes.get(random.nextInt(cluster.nodes.size()));
        }

        void step(SimulatedNode node) throws IOException {
            int action = random.nextInt(100);
            if (action < 72) {
                node.loop.step();
            } else if (action < 73) {
                cluster.advance(Duration.ofMillis(random.nextInt(2000)));
            } else if (!node.isUp()) {
                restart(node);
            } else if (action < 88) {
                publish(node);
            } else if (action < 98) {
                readers.get(random.nextInt(readers.size())).poll(node);
            } else {
                injectFault(node);
            }
        }

        void restart(SimulatedNode node) {
            if (random.nextInt(10) == 0) {
                node.start();
                node.linkAll();
            }
        }

        void publish(SimulatedNode node) {
            if (random.nextBoolean()) {
                node.publish(Uri.of("com.example.other"), -1, new byte[random.nextInt(2000)]);
            }
            var event = new Event(node.service);
            node.publish(events.size(), new byte[random.nextInt(2000)])
                    .thenRun(() -> event.isAcknowledged = true);
            events.add(event);
        }

        void damage(SimulatedNode node) throws IOException {
            List<Path> files = node.segments();
            if (!files.isEmpty()) {
                FileFault.values()[random.nextInt(FileFault.values().length)].apply(
                        files.get(random.nextInt(files.size())));
            }
        }

        void replace(SimulatedNode node) {
            node.stop();
            cluster.advance(Duration.ofMillis(100));
            node.directory = node.newDirectory();
            node.start();
            node.linkAll();
            for (int steps = 0; !node.isReady(); steps++) {
                assertThat(steps).as("%s: steps until ready", name).isLessThan(STEPS);
                randomNode().loop.step();
            }
        }

        void injectFault(SimulatedNode node) throws IOException {
            switch (scenario) {
                case REPLACEMENTS -> replace(node);
                case DAMAGED_MINORITY -> {
                    cluster.settle();
                    if (random.nextBoolean()) {
                        node.kill();
                        damage(node);
                        cluster.heal();
                    } else {
                        damage(node);
                        cluster.advance(Duration.ofSeconds(15));
                    }
                }
                default -> injectOutage(node);
            }
        }

        void injectOutage(SimulatedNode node) throws IOException {
            if (scenario == Scenario.ROLLING_RESTARTS) {
                cluster.heal();
                publish(node); // dies with the node, or is in some of the copies
                for (int steps = random.nextInt(4); steps > 0; steps--) {
                    node.loop.step();
                }
            }
            int kinds = scenario == Scenario.DATA_LOSS ? 9 : 6;
            switch (random.nextInt(scenario == Scenario.ROLLING_RESTARTS ? 2 : kinds)) {
                case 0 -> node.stop();
                case 1 -> node.kill();
                case 2, 3 -> node.unlink(randomNode());
                case 4 -> node.stall(randomNode());
                case 5 -> node.linkAll();
                case 6 -> node.losePower();
                case 7 -> damage(node);
                default -> {
                    cluster.advance(Duration.ofMillis(100));
                    node.loseDisk();
                    cluster.heal(); // an empty node needs the others before it serves clients
                }
            }
        }

        private final class Reader {
            final Set<Integer> received = new HashSet<>();
            String position;
            CompletableFuture<EventPage> pending;
            boolean isAtEnd;

            /** The first event that the last gap error does not excuse. */
            int firstExpected;

            Reader(String position) {
                this.position = position;
            }

            void poll(SimulatedNode node) {
                if (pending != null && !pending.isDone()) {
                    return;
                }
                if (pending != null && pending.isCompletedExceptionally()) {
                    onError((WampException) WampException.unwrap(pending.exceptionNow()));
                } else if (pending != null) {
                    onPage(pending.join());
                }
                pending = node.read(position, 1 + random.nextInt(20), null);
            }

            void onError(WampException error) {
                isAtEnd = false;
                if (error.error().equals(Errors.GAP)) {
                    assertThat(scenario.allowsGaps).as("%s: a gap without a loss", name).isTrue();
                    gaps++;
                    firstExpected = events.size();
                    position =
                            (String)
                                    error.payload()
                                            .kwargs()
                                            .get(random.nextBoolean() ? "position" : "oldest");
                } else {
                    assertThat(error.error()).isEqualTo(WampError.UNAVAILABLE);
                }
            }

            void onPage(EventPage page) {
                for (LoggedEvent logged : page.events()) {
                    int id = (int) logged.publication();
                    assertThat(received.add(id) || scenario.allowsGaps)
                            .as("%s: duplicate %d", name, id)
                            .isTrue();
                    assertThat(
                                    missingBefore(id)
                                            .filter(
                                                    other ->
                                                            events.get(other).sequence
                                                                    == events.get(id).sequence))
                            .as("%s: events skipped before %d", name, id)
                            .isEmpty();
                    checked++;
                }
                position = page.position();
                isAtEnd = !page.hasMore();
            }

            IntStream missingBefore(int end) {
                return IntStream.range(firstExpected, end)
                        .filter(id -> events.get(id).isAcknowledged && !received.contains(id));
            }

            void drain() {
                poll(randomNode()); // the pending answer predates the repair
                isAtEnd = false;
                for (int reads = 0; !isAtEnd; reads++) {
                    assertThat(reads).as("%s: reads until the end", name).isLessThan(STEPS);
                    cluster.settle();
                    poll(randomNode());
                }
                assertThat(missingBefore(events.size()))
                        .as("%s: events never delivered", name)
                        .isEmpty();
            }
        }
    }
}
