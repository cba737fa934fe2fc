package io.patchbay.bridge.failover;

import static org.assertj.core.api.Assertions.assertThat;

import io.patchbay.bridge.queue.DeadLetter;

import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.stream.LongStream;

class QueueMoverTest {
    private SimulatedCluster cluster;

    @BeforeEach
    void create(@TempDir Path directory) {
        cluster = new SimulatedCluster(directory);
    }

    private List<String> leave(SimulatedCluster.Member node, String... remaining) {
        cluster.leaving.add(node.self().name());
        List<String> pending = List.of("not asked");
        for (int i = 0; i < 10 && !pending.isEmpty(); i++) {
            var answer = node.replicator().handOver(Set.of(remaining));
            cluster.advanceSeconds(1);
            pending = answer.resultNow();
        }
        return pending;
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 5})
    void movesEventsAndDeadLettersOnce(int failoverSeconds) throws IOException {
        cluster.failoverTimeout = Duration.ofSeconds(failoverSeconds);
        var first = cluster.start("n1");
        var second = cluster.start("n2");
        second.publish(1);
        first.publish(2, 3);
        first.deadLetters.add(
                List.of(DeadLetter.of("kept", new byte[1]), DeadLetter.of("purged", new byte[1])),
                false);
        first.deadLetters.remove(List.of(first.deadLetters.ids().getLast()));
        cluster.advanceSeconds(1);

        assertThat(leave(first, "n2")).isEmpty();
        cluster.kill("n1");
        cluster.removed.add("n1");
        cluster.kill("n2");
        second = cluster.start("n2");
        cluster.advanceSeconds(11);
        second.send(10);

        assertThat(cluster.received).containsExactly(1L, 2L, 3L);
        assertThat(second.deadLetters.list(-1, 10))
                .extracting(DeadLetter::cause)
                .containsExactly("kept");
    }

    @Test
    void waitsForNodeWithRoom() throws IOException {
        var first = cluster.start("n1");
        var second = cluster.start("n2");
        first.publish(1);
        second.setFull(true);

        assertThat(leave(first, "n2"))
                .singleElement()
                .asString()
                .contains("n2 cannot take them: full");

        var third = cluster.start("n3");
        assertThat(leave(first, "n2", "n3")).isEmpty();
        assertThat(third.outbox.size()).isOne();
    }

    @Test
    void movedDeadLettersDoNotCountTowardLimit() throws IOException {
        var first = cluster.start("n1");
        var second = cluster.start("n2");
        first.deadLetters.add(List.of(DeadLetter.of("a", new byte[600_000])), false);
        second.deadLetters.add(List.of(DeadLetter.of("b", new byte[600_000])), false);

        assertThat(leave(first, "n2")).isEmpty();
        assertThat(second.deadLetters.size()).isEqualTo(2);
    }

    @Test
    void movesQueueThatDrainsSlowly() throws IOException {
        var first = cluster.start("n1");
        var second = cluster.start("n2");
        first.publish(LongStream.range(0, 50).toArray());
        cluster.leaving.add("n1");
        for (int i = 0; i < 32; i++) {
            assertThat(second.outbox.size() == 0).isEqualTo(i <= 30);
            first.send(1);
            var answer = first.replicator().handOver(Set.of("n2"));
            cluster.advanceSeconds(1);
            assertThat(answer).isCompleted();
        }

        assertThat(first.outbox.size()).isZero();
    }

    @Test
    void movesNothingToLeavingNode() throws IOException {
        var first = cluster.start("n1");
        cluster.start("n2");
        first.publish(1);
        cluster.leaving.add("n2");

        assertThat(leave(first, "n2")).singleElement().asString().endsWith("it is leaving");
    }

    @Test
    void passesOnDeadLettersOfNodeThatWasRemovedBeforeRestart() throws IOException {
        var first = cluster.start("n1");
        cluster.start("n2");
        first.deadLetters.add(List.of(DeadLetter.of("a", new byte[1])), false);
        cluster.advanceSeconds(1);
        cluster.kill("n1");
        cluster.kill("n2");
        cluster.removed.add("n1");
        var second = cluster.start("n2");
        var third = cluster.start("n3");

        assertThat(leave(second, "n3")).isEmpty();
        assertThat(third.deadLetters.size()).isOne();
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void movesOnlyUnfinishedEvents(boolean isRestarted) throws IOException {
        var first = cluster.start("n1");
        var second = cluster.start("n2");
        first.publish(1, 2, 3, 4);
        first.outbox.next(); // stays in flight
        first.send(2);
        cluster.advanceSeconds(1);
        if (isRestarted) {
            first.stop();
            first = cluster.start("n1");
        }

        assertThat(leave(first, "n2")).isEmpty();
        second.send(10);

        assertThat(cluster.received).containsExactly(2L, 3L, 1L, 4L);
        assertThat(first.outbox.size()).isZero();
    }
}
