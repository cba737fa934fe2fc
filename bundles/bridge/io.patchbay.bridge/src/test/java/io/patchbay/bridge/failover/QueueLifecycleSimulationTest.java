package io.patchbay.bridge.failover;

import static org.assertj.core.api.Assertions.assertThat;

import io.patchbay.bridge.failover.SimulatedCluster.Member;
import io.patchbay.bridge.queue.DeadLetter;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Random;
import java.util.stream.IntStream;

/**
 * Replaces the nodes of a cluster in turn, and destroys the next disk as soon as the replacement is
 * ready. Meanwhile, nodes restart, stay down until their queues are taken over, and fail to start
 * the mapping. A node that is ready too early loses events, and one that waits in vain times out.
 */
@Tag("slow")
class QueueLifecycleSimulationTest {
    private static final int REPLACEMENTS = 4;
    private static final int FAULTS_PER_REPLACEMENT = 6;

    @TempDir Path directory;

    private final List<String> names = new ArrayList<>(List.of("n1", "n2", "n3"));
    private final List<Long> published = new ArrayList<>();
    private final List<String> causes = new ArrayList<>();
    private SimulatedCluster cluster;
    private Random random;

    static IntStream seeds() {
        return IntStream.range(0, Integer.getInteger("simulation.seeds", 10));
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void replacementIsReadyOnlyWhenNextDiskMayBeLost(int seed) throws IOException {
        random = new Random(seed);
        cluster = new SimulatedCluster(directory);
        repairAll();
        for (String name : names) {
            awaitReady(name);
            addEvents(node(name));
        }
        cluster.advanceSeconds(1);

        for (int i = 0; i < REPLACEMENTS; i++) {
            String replacement = replace(random.nextInt(names.size()), "m" + i);
            for (int fault = 0; fault < FAULTS_PER_REPLACEMENT && !isReady(replacement); fault++) {
                injectFault(names.get(random.nextInt(names.size())));
            }
            if (!isReady(replacement)) {
                repairAll();
                awaitReady(replacement);
            }
        }

        repairAll();
        for (String name : names) {
            awaitReady(name);
        }
        cluster.advanceSeconds(10);
        var stored = new HashSet<String>();
        for (String name : names) {
            node(name).send(Integer.MAX_VALUE);
            node(name).deadLetters.list(-1, 1000).forEach(entry -> stored.add(entry.cause()));
        }
        assertThat(cluster.received).containsAll(published);
        assertThat(stored).containsAll(causes);
    }

    private void addEvents(Member member) throws IOException {
        for (int i = 0; i < 3; i++) {
            published.add((long) published.size());
            member.publish(published.getLast());
        }
        causes.add("cause " + causes.size());
        member.deadLetters.add(List.of(DeadLetter.of(causes.getLast(), new byte[10])), false);
    }

    /** Destroys the disk of a node, and returns the name of its replacement. */
    private String replace(int index, String newName) throws IOException {
        String lost = names.get(index);
        // As the guide requires, all nodes are up. The mapping need not run on them.
        for (String name : names) {
            if (random.nextInt(3) == 0) {
                restart(name, random.nextBoolean());
            }
        }
        cluster.kill(lost);
        cluster.wipeDisk(lost);
        if (random.nextBoolean()) {
            cluster.removed.add(lost);
            names.set(index, newName);
        }
        cluster.start(names.get(index));
        return names.get(index);
    }

    private void injectFault(String name) throws IOException {
        switch (random.nextInt(4)) {
            case 0 -> restart(name, false);
            case 1 -> restart(name, true);
            case 2 -> {
                cluster.kill(name);
                cluster.advanceSeconds(random.nextInt(10));
                cluster.start(name);
            }
            default -> cluster.advanceSeconds(random.nextInt(3));
        }
    }

    private void restart(String name, boolean isMappingFailing) throws IOException {
        cluster.kill(name);
        if (isMappingFailing) {
            cluster.startWithFailingMapping(name);
        } else {
            cluster.start(name);
        }
    }

    private void repairAll() throws IOException {
        for (String name : names) {
            if (cluster.running(name).isEmpty()) {
                cluster.start(name);
            } else if (!node(name).isMappingRunning()) {
                node(name).loadMappings();
            }
        }
    }

    private void awaitReady(String name) {
        for (int i = 0; !isReady(name); i++) {
            assertThat(i).as("%s", node(name).replicator().unmetCondition()).isLessThan(30);
            cluster.advanceSeconds(1);
        }
    }

    private boolean isReady(String name) {
        return node(name).replicator().unmetCondition().isEmpty();
    }

    private Member node(String name) {
        return cluster.running(name).orElseThrow();
    }
}
