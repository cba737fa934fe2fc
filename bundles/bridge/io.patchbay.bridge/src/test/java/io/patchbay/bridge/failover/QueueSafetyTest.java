package io.patchbay.bridge.failover;

import static org.assertj.core.api.Assertions.assertThat;

import io.patchbay.bridge.failover.SimulatedCluster.Member;
import io.patchbay.spi.cluster.DataHolder.CopyCheck;

import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.stream.IntStream;
import java.util.stream.LongStream;

/** Tests the answer to whether a disk may be lost, and when copies are released. */
class QueueSafetyTest {
    private static final List<String> NAMES = List.of("n1", "n2", "n3");

    private SimulatedCluster cluster;
    private long published;

    @BeforeEach
    void create(@TempDir Path directory) {
        cluster = new SimulatedCluster(directory);
        cluster.deadLetterLimit = 1 << 30;
    }

    static IntStream seeds() {
        return IntStream.range(0, Integer.getInteger("simulation.seeds", 10));
    }

    /** Followers lag, are cut off or lack the bundle, and events become dead letters meanwhile. */
    @ParameterizedTest
    @MethodSource("seeds")
    @Tag("slow")
    void wipingAfterYesLosesNothingThatItCovered(int seed) throws IOException {
        var random = new Random(seed);
        repairAll();
        Member asked = node("n1");
        for (int i = 0; i < 20; i++) {
            act(asked, random);
        }
        long covered = published;
        CopyCheck check = asked.replicator().checkCopies();
        for (int i = 0; !asked.uncopied(check).isEmpty(); i++) {
            assertThat(i).as("%s", asked.uncopied(check)).isLessThan(500);
            act(asked, random);
        }
        cluster.kill("n1");
        cluster.wipeDisk("n1");

        repairAll();
        assertThat(remainingEvents()).containsAll(LongStream.range(0, covered).boxed().toList());
    }

    private void act(Member asked, Random random) throws IOException {
        String other = NAMES.get(1 + random.nextInt(2));
        switch (random.nextInt(12)) {
            case 0 -> {
                cluster.partition("n1", other);
                if (cluster.running(other).isPresent()) {
                    cluster.connect("n1", other);
                    cluster.freeze("n1", other);
                }
            }
            case 1 -> cluster.partition("n1", other);
            case 2 -> {
                cluster.running(other).ifPresent(member -> cluster.kill(other));
                cluster.withoutBridge.add(other);
            }
            case 3 -> reconnectAll();
            case 4 -> cluster.advanceSeconds(1);
            case 5, 6 -> asked.failNext();
            case 7, 8 -> {
                asked.tick();
                cluster.running(other).ifPresent(Member::step);
            }
            default -> asked.publish(published++);
        }
        assertThat(asked.replicator().unmetCondition()).as("a serving node").isEmpty();
    }

    private void reconnectAll() throws IOException {
        cluster.withoutBridge.clear();
        for (String name : NAMES) {
            if (cluster.running(name).isEmpty()) {
                cluster.start(name);
            }
        }
        for (String name : NAMES) {
            cluster.partition("n1", name);
            cluster.connect("n1", name);
        }
    }

    private void repairAll() throws IOException {
        reconnectAll();
        for (int i = 0; i < 15; i++) {
            cluster.advanceSeconds(1);
            NAMES.forEach(name -> node(name).replicator().unmetCondition());
        }
    }

    private Set<Long> remainingEvents() throws IOException {
        var found = new HashSet<Long>();
        for (String name : NAMES) {
            if (cluster.running(name).isPresent()) {
                node(name).send(Integer.MAX_VALUE);
                for (long id : node(name).deadLetters.ids()) {
                    found.add(
                            Long.valueOf(
                                    node(name).deadLetters.list(id - 1, 1).getFirst().cause()));
                }
            }
        }
        found.addAll(cluster.received);
        return found;
    }

    private Member node(String name) {
        return cluster.running(name).orElseThrow();
    }

    @Test
    void doesNotWaitForLaterEvents() throws IOException {
        Member first = cluster.start("n1");
        cluster.start("n2");
        first.publish(1);
        CopyCheck check = first.replicator().checkCopies();
        assertThat(first.uncopied(check))
                .singleElement()
                .asString()
                .matches(
                        "the queue of n1 for mapping orders: \\d+ bytes, which n2 has not confirmed");
        cluster.advanceSeconds(1);

        cluster.freeze("n1", "n2");
        first.publish(2);

        assertThat(first.uncopied(check)).isEmpty();
        assertThat(first.uncopied(first.replicator().checkCopies())).isNotEmpty();
    }

    @Test
    void copyOfStoppedNodeIsNotSafeUnlessAbandoned() throws IOException {
        cluster.start("n1").publish(1);
        Member second = cluster.start("n2");
        cluster.advanceSeconds(1);
        assertThat(second.uncopied(second.replicator().checkCopies())).isEmpty();

        cluster.kill("n1");

        assertThat(second.uncopied(second.replicator().checkCopies()))
                .singleElement()
                .asString()
                .startsWith("the copy of the queue of n1");

        second.replicator().setAbandonedMappings(List.of("orders"));
        assertThat(second.uncopied(second.replicator().checkCopies())).isEmpty();
    }

    @Test
    void keepsCopyOfEventUntilItsDeadLetterHasOne() throws IOException {
        Member first = cluster.start("n1");
        Member second = cluster.start("n2");
        first.publish(0, 1, 2, 3, 4, 5);
        cluster.advanceSeconds(1);
        for (int i = 0; i < 6; i++) {
            first.failNext(); // more than one message of dead letters
        }
        first.tick();
        for (int i = 0; i < 20; i++) {
            first.step();
        }
        for (int i = 0; i < 20; i++) {
            second.step();
        }
        cluster.kill("n1");
        cluster.removed.add("n1");
        cluster.advanceSeconds(5);

        assertThat(remainingEvents()).containsExactlyInAnyOrder(0L, 1L, 2L, 3L, 4L, 5L);
    }

    @ParameterizedTest
    @ValueSource(ints = {4, 6})
    void keepsCopyOfEventsWhoseDeadLettersHaveNoneAtAStop(int failed) throws IOException {
        Member first = cluster.start("n1");
        cluster.start("n2");
        first.publish(0, 1, 2, 3, 4, 5);
        cluster.advanceSeconds(1);
        for (int i = 0; i < failed; i++) {
            first.failNext();
        }

        first.stop();
        cluster.removed.add("n1");
        cluster.advanceSeconds(5);

        assertThat(remainingEvents()).containsExactlyInAnyOrder(0L, 1L, 2L, 3L, 4L, 5L);
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void releasesCopyOfClosedQueueOnlyIfItWasDelivered(boolean isDelivered) throws IOException {
        Member first = cluster.start("n1");
        cluster.start("n2");
        first.publish(1);
        cluster.advanceSeconds(1);
        cluster.kill("n2");
        first.send(isDelivered ? 1 : 0);
        first.stop();
        cluster.advance(Duration.ofMillis(20));

        cluster.startWithFailingMapping("n1");
        Member second = cluster.start("n2");
        cluster.advanceSeconds(1);

        assertThat(second.replicationStatus().replicaBytes()).hasSize(isDelivered ? 0 : 1);
    }

    @Test
    void followerConfirmsNothingThatItFailedToWrite() throws IOException {
        Member first = cluster.start("n1");
        Member second = cluster.start("n2");
        first.publish(1);
        cluster.advanceSeconds(1);
        first.publish(2);
        first.tick();
        for (int i = 0; i < 20; i++) {
            first.step();
            Thread.currentThread().interrupt(); // fails each operation of a file channel
            try {
                second.step();
            } finally {
                Thread.interrupted();
            }
        }
        CopyCheck check = first.replicator().checkCopies();
        cluster.advanceSeconds(5);
        assertThat(first.uncopied(check)).isNotEmpty();

        cluster.advanceSeconds(35);
        assertThat(first.uncopied(check)).isEmpty();
        cluster.kill("n1");
        cluster.removed.add("n1");
        cluster.advanceSeconds(5);
        assertThat(remainingEvents()).containsExactlyInAnyOrder(1L, 2L);
    }
}
