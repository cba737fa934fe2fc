package io.patchbay.bridge.failover;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.stream.IntStream;
import java.util.stream.LongStream;

class FailoverTest {
    private static final Duration REPLICATION_DELAY = Duration.ofMillis(50);
    private static final List<String> NAMES = List.of("n1", "n2", "n3");

    @TempDir Path directory;

    private SimulatedCluster cluster;

    @BeforeEach
    void open() {
        cluster = new SimulatedCluster(directory);
    }

    /** Drains the queues of all running nodes. */
    private void sendAll() throws IOException {
        for (String name : NAMES) {
            var member = cluster.running(name);
            if (member.isPresent()) {
                member.get().send(Integer.MAX_VALUE);
            }
        }
    }

    @Test
    void followerSendsOnlyUnsentEventsInOrderAfterLeaderCrash() throws Exception {
        SimulatedCluster.Member first = cluster.start("n1");
        cluster.start("n2");
        cluster.start("n3");
        first.publish(LongStream.range(0, 3000).toArray());
        first.send(1000);
        cluster.advance(REPLICATION_DELAY);
        assertThat(first.replicationStatus().unreplicatedBytes()).isZero();

        cluster.kill("n1");
        cluster.advanceSeconds(4);
        sendAll();
        assertThat(cluster.received).hasSize(1000);
        cluster.advanceSeconds(4);
        sendAll();

        assertThat(cluster.received).isEqualTo(LongStream.range(0, 3000).boxed().toList());
        assertThat(cluster.ids).doesNotHaveDuplicates();
    }

    @Test
    void sendsBacklogOnceWhenClusterIsUnboundBeforeChannelsClose() throws Exception {
        SimulatedCluster.Member first = cluster.start("n1");
        cluster.start("n2");
        first.publish(1, 2, 3);
        cluster.advance(REPLICATION_DELAY);

        first.replicator().disconnect(first);
        first.publish(4);
        cluster.advance(REPLICATION_DELAY);
        first.stop();
        cluster.advanceSeconds(8);
        sendAll();

        assertThat(cluster.received).containsExactly(1L, 2L, 3L, 4L);
    }

    @Test
    void restartedLeaderSkipsEventsTakenOver() throws Exception {
        SimulatedCluster.Member first = cluster.start("n1");
        cluster.start("n2");
        first.publish(1, 2, 3);
        cluster.advance(REPLICATION_DELAY);
        first.publish(4, 5);
        cluster.kill("n1");
        cluster.advanceSeconds(8);
        sendAll();
        assertThat(cluster.received).containsExactly(1L, 2L, 3L);

        SimulatedCluster.Member restarted = cluster.start("n1");
        restarted.publish(6);
        sendAll();

        assertThat(cluster.received).containsExactly(1L, 2L, 3L, 4L, 5L, 6L);
        assertThat(cluster.running("n2").orElseThrow().replicationStatus().replicaBytes())
                .containsOnlyKeys("n1");
    }

    @Test
    void restartedLeaderWaitsForFollowerUntilTimeout() throws Exception {
        SimulatedCluster.Member first = cluster.start("n1");
        cluster.start("n2");
        first.publish(1, 2);
        cluster.advance(REPLICATION_DELAY);
        cluster.kill("n1");
        cluster.kill("n2");

        SimulatedCluster.Member restarted = cluster.start("n1");
        restarted.send(10);
        assertThat(cluster.received).isEmpty();
        cluster.advanceSeconds(11);
        restarted.send(10);

        assertThat(cluster.received).containsExactly(1L, 2L);
    }

    @Test
    void defersFailoverWhileFollowerQueueIsFull() throws Exception {
        SimulatedCluster.Member first = cluster.start("n1");
        SimulatedCluster.Member second = cluster.start("n2");
        first.publish(1, 2);
        cluster.advance(REPLICATION_DELAY);
        second.setFull(true);
        cluster.kill("n1");
        cluster.advanceSeconds(8);
        sendAll();
        assertThat(cluster.received).isEmpty();

        second.setFull(false);
        cluster.advanceSeconds(1);
        sendAll();

        assertThat(cluster.received).containsExactly(1L, 2L);
    }

    @Test
    void restartedLeaderSendsEventsNotYetTakenOver() throws Exception {
        SimulatedCluster.Member first = cluster.start("n1");
        SimulatedCluster.Member second = cluster.start("n2");
        first.publish(1, 2);
        cluster.advance(REPLICATION_DELAY);
        second.setFull(true);
        cluster.kill("n1");
        cluster.advanceSeconds(8);

        cluster.start("n1").send(10);

        assertThat(cluster.received).containsExactly(1L, 2L);
    }

    @Test
    void replacesFailedFollower() throws Exception {
        SimulatedCluster.Member first = cluster.start("n1");
        cluster.start("n2");
        cluster.start("n3");
        first.publish(1, 2, 3);
        first.send(1);
        cluster.advance(REPLICATION_DELAY);
        String follower = first.replicationStatus().follower();
        String other = follower.equals("n2") ? "n3" : "n2";

        cluster.kill(follower);
        cluster.advanceSeconds(1);
        assertThat(first.replicationStatus().follower()).isEqualTo(other);
        first.send(1);
        cluster.advance(REPLICATION_DELAY);
        cluster.start(follower); // its stale replica is released
        cluster.advanceSeconds(1);
        assertThat(first.replicationStatus().follower()).isEqualTo(other);
        cluster.kill("n1");
        cluster.advanceSeconds(8);
        sendAll();

        assertThat(cluster.received).containsExactly(1L, 2L, 3L);
    }

    @Test
    void followerWithShorterReplicaDoesNotTakeOver() throws Exception {
        SimulatedCluster.Member first = cluster.start("n1");
        cluster.start("n2");
        cluster.start("n3");
        first.publish(1, 2, 3);
        cluster.advance(REPLICATION_DELAY);
        String follower = first.replicationStatus().follower();
        cluster.kill(follower);
        first.publish(4);
        cluster.advance(REPLICATION_DELAY);
        cluster.kill("n1");
        cluster.start(follower);

        cluster.advanceSeconds(8);
        sendAll();

        assertThat(cluster.received).containsExactly(1L, 2L, 3L, 4L);
    }

    @Test
    void followerTakesOverAfterLeaderLosesDisk() throws Exception {
        SimulatedCluster.Member first = cluster.start("n1");
        cluster.start("n2");
        first.publish(1, 2, 3);
        cluster.advance(REPLICATION_DELAY);
        cluster.kill("n1");
        cluster.wipeDisk("n1");

        SimulatedCluster.Member restarted = cluster.start("n1");
        restarted.publish(4);
        cluster.advanceSeconds(2);
        sendAll();

        cluster.advance(REPLICATION_DELAY);
        assertThat(cluster.received).containsExactlyInAnyOrder(1L, 2L, 3L, 4L);
        assertThat(cluster.running("n2").orElseThrow().replicationStatus().replicaBytes())
                .isEqualTo(Map.of("n1", 0L));
    }

    @Test
    void replicationStageCompletesWhenReplicatedOrNoFollowerExists() throws Exception {
        SimulatedCluster.Member first = cluster.start("n1");
        first.publish(1);
        assertThat(first.replication().whenReplicated()).isCompleted();
        cluster.start("n2");
        first.publish(2);
        var replicated = first.replication().whenReplicated();
        assertThat(replicated).isNotCompleted();

        cluster.advance(REPLICATION_DELAY);

        assertThat(replicated).isCompleted();
        first.publish(3);
        replicated = first.replication().whenReplicated();
        cluster.kill("n2");
        cluster.advance(REPLICATION_DELAY);
        assertThat(replicated).isCompleted();
    }

    @Test
    void followerSendsRemainingEventsAfterGracefulStop() throws Exception {
        SimulatedCluster.Member first = cluster.start("n1");
        cluster.start("n2");
        first.publish(1, 2, 3);
        first.send(1);
        cluster.advance(REPLICATION_DELAY);
        first.send(1);

        first.stop();
        cluster.advanceSeconds(8);
        sendAll();

        assertThat(cluster.received).containsExactly(1L, 2L, 3L);
    }

    @Test
    void takesOverAndDeletesReplicaOfRemovedNode() throws Exception {
        SimulatedCluster.Member first = cluster.start("n1");
        SimulatedCluster.Member second = cluster.start("n2");
        first.publish(1);
        cluster.advance(REPLICATION_DELAY);
        cluster.kill("n1");

        cluster.removed.add("n1");
        cluster.advanceSeconds(1);
        sendAll();

        assertThat(cluster.received).containsExactly(1L);
        assertThat(second.replicationStatus().replicaBytes()).isEmpty();
    }

    /**
     * Runs random crashes, restarts, partitions and deliveries, then kills one node permanently.
     */
    @ParameterizedTest
    @MethodSource("seeds")
    @Tag("slow")
    void losesNoEventsUnderRandomFailures(int seed) throws Exception {
        var random = new Random(seed);
        var published = new ArrayList<Long>();
        long incidents = QueueDurabilityTest.incidents();
        for (int step = 0; step < 60; step++) {
            String name = NAMES.get(random.nextInt(3));
            String other = NAMES.get(random.nextInt(3));
            var member = cluster.running(name);
            if (member.isEmpty()) {
                cluster.start(name);
                continue;
            }
            switch (random.nextInt(10)) {
                case 0 -> cluster.kill(name);
                case 1 -> cluster.partition(name, other);
                case 2 -> cluster.running(other).ifPresent(running -> cluster.connect(name, other));
                case 3, 4 -> member.get().send(random.nextInt(5));
                case 5 -> cluster.advanceSeconds(random.nextInt(8));
                case 6 -> cluster.advance(Duration.ofMillis(random.nextInt(12)));
                default -> {
                    long number = published.size();
                    member.get().publish(number);
                    published.add(number);
                }
            }
        }

        for (String name : NAMES) {
            if (cluster.running(name).isEmpty()) {
                cluster.start(name);
            }
            NAMES.forEach(
                    other ->
                            cluster.running(other)
                                    .ifPresent(running -> cluster.connect(name, other)));
        }
        cluster.advanceSeconds(20);
        for (String name : NAMES) {
            assertThat(cluster.running(name).orElseThrow().replicationStatus().unreplicatedBytes())
                    .isZero();
        }
        cluster.kill(NAMES.get(random.nextInt(3)));
        cluster.advanceSeconds(10);
        sendAll();

        assertThat(cluster.received).containsAll(published);
        assertThat(QueueDurabilityTest.incidents()).isEqualTo(incidents);
    }

    static IntStream seeds() {
        return IntStream.range(0, Integer.getInteger("takeover.seeds", 20));
    }

    @Test
    void resumesFollowingAfterReplicaWriteError() throws Exception {
        Path obstacle = Files.createDirectories(directory.resolve("n2")).resolve("replicas");
        Files.createFile(obstacle);
        SimulatedCluster.Member first = cluster.start("n1");
        cluster.start("n2");
        first.publish(1, 2, 3);
        cluster.advanceSeconds(1);
        assertThat(first.replicationStatus().follower()).isEmpty();

        Files.delete(obstacle);
        cluster.advanceSeconds(31);
        cluster.kill("n1");
        cluster.advanceSeconds(8);
        sendAll();

        assertThat(cluster.received).containsExactly(1L, 2L, 3L);
    }
}
