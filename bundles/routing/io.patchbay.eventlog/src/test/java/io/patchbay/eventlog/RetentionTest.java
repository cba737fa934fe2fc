package io.patchbay.eventlog;

import static io.patchbay.eventlog.SimulatedCluster.LOG;

import static org.assertj.core.api.Assertions.assertThat;

import io.patchbay.eventlog.SimulatedCluster.SimulatedNode;
import io.patchbay.spi.realm.HistoryRule;
import io.patchbay.spi.store.Change;
import io.patchbay.support.disk.DataCatalog;
import io.patchbay.support.health.NodeHealth;
import io.patchbay.support.health.Problem;
import io.patchbay.support.health.ProblemKind;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Set;

/** Only a deliberate edit or real time shortens a log. */
class RetentionTest {
    private static final Duration MAX_AGE = Duration.ofMinutes(10);

    @TempDir Path root;
    private SimulatedCluster cluster;
    private SimulatedNode a;
    private SimulatedNode b;

    private static HistoryRule rule(int events, long revision) {
        return new HistoryRule(LOG.match(), LOG.uri(), events, 1 << 20, MAX_AGE, false)
                .withRevisions(revision, 0);
    }

    private void startCluster(int size) {
        cluster = new SimulatedCluster(root, size, rule(100, 5));
        a = cluster.nodes.getFirst();
        b = cluster.nodes.getLast();
    }

    @AfterEach
    void close() {
        cluster.close();
    }

    private void publish(SimulatedNode node, int count) {
        for (int i = 0; i < count; i++) {
            node.publish(i, new byte[1]);
        }
        cluster.advance(Duration.ofSeconds(1));
    }

    private static List<String> problems(ProblemKind kind) {
        return NodeHealth.problems().stream()
                .filter(problem -> problem.kind() == kind)
                .map(Problem::message)
                .toList();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void expiresEventsInRealTimeAfterStepForward(boolean isCorrected) {
        startCluster(1);
        publish(a, 10);
        a.clockOffset = Duration.ofHours(2);
        cluster.advance(Duration.ofSeconds(6));
        a.clockOffset = isCorrected ? Duration.ZERO : a.clockOffset;
        cluster.advance(MAX_AGE.minusMinutes(1));
        assertThat(a.heldEvents()).isEqualTo(10);

        publish(a, 1);
        cluster.advance(Duration.ofMinutes(2));
        assertThat(a.heldEvents()).isOne();

        cluster.advance(MAX_AGE);
        assertThat(a.heldEvents()).isZero();
    }

    @Test
    void keepsEventsOnAllNodesAfterStepBackward() {
        startCluster(2);
        a.clockOffset = Duration.ofHours(-2);
        publish(a, 10);
        a.clockOffset = Duration.ZERO;
        cluster.advance(Duration.ofMinutes(1));

        assertThat(cluster.nodes).allMatch(node -> node.heldEvents() == 10);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void countsDowntimeOnlyAfterStartPeriod(boolean isClockWrong) {
        startCluster(1);
        publish(a, 10);
        a.stop();
        a.clockOffset = Duration.ofHours(2);
        cluster.heal();
        cluster.advance(Duration.ofMinutes(1));
        a.clockOffset = isClockWrong ? Duration.ZERO : a.clockOffset;
        cluster.advance(RetentionClock.START_PERIOD);

        assertThat(a.heldEvents()).isEqualTo(isClockWrong ? 10 : 0);
    }

    @Test
    void reportsCopyThatWrongClockHasShortenedUntilItIsCopiedAgain() throws IOException {
        startCluster(2);
        publish(b, 10);
        a.stop();
        a.clockOffset = Duration.ofHours(2);
        cluster.heal();
        cluster.advance(RetentionClock.START_PERIOD.plusSeconds(30));

        assertThat(a.heldEvents()).isZero();
        assertThat(problems(ProblemKind.HISTORY_DIFFERS))
                .singleElement()
                .asString()
                .contains("node n0", a.logDirectory().getFileName().toString());
        var handOver = b.service.handOverTo(Set.of(a.name));
        cluster.settle();
        assertThat(handOver.resultNow()).singleElement().asString().contains("node n0 has evicted");

        a.stop();
        a.clockOffset = Duration.ZERO;
        LogDirectory.delete(a.logDirectory());
        cluster.heal();
        cluster.advance(Duration.ofSeconds(30));

        assertThat(a.heldEvents()).isEqualTo(10);
        assertThat(problems(ProblemKind.HISTORY_DIFFERS)).isEmpty();
    }

    @Test
    void reportsNoDifferenceWhileBothNodesEvict() {
        startCluster(2);
        a.clockOffset = Duration.ofSeconds(4);
        for (int second = 0; second < MAX_AGE.toSeconds() + 60; second += 10) {
            publish(second % 20 == 0 ? a : b, second < 100 ? 20 : 1);
            cluster.advance(Duration.ofSeconds(9));
            assertThat(problems(ProblemKind.HISTORY_DIFFERS)).isEmpty();
        }
    }

    @Test
    void reportsNoDifferenceForOldEventsThatFitBesideLargeOnes() {
        startCluster(2);
        publish(a, 3);
        a.stop();
        for (int i = 0; i < 3; i++) {
            b.publish(i, new byte[400_000]);
            cluster.settle();
        }
        cluster.heal();
        cluster.advance(Duration.ofMinutes(1));

        assertThat(problems(ProblemKind.HISTORY_DIFFERS)).isEmpty();
    }

    @Test
    void reportsEventsEvictedByNodeThatRaisesLimitLater() {
        startCluster(2);
        publish(a, 100);
        cluster.rule = rule(1000, 6);
        a.loadLogs();
        a.publish(1, new byte[1]);
        cluster.settle();
        b.loadLogs();
        cluster.advance(Duration.ofMinutes(1));

        assertThat(problems(ProblemKind.HISTORY_DIFFERS)).hasSize(1);
    }

    @Test
    void keepsLimitsAfterRestoreUntilLowerOnesAreConfirmed() {
        startCluster(2);
        publish(a, 10);
        cluster.rule = rule(3, 4);
        cluster.store.commit(
                List.of(
                        Change.remove(
                                DataCatalog.CREATIONS,
                                "history." + a.logDirectory().getFileName())));
        a.stop();
        cluster.heal();
        b.loadLogs();
        cluster.advance(Duration.ofSeconds(2));
        b.loseDisk();
        cluster.heal();
        cluster.advance(Duration.ofSeconds(2));

        assertThat(cluster.nodes).allMatch(node -> node.heldEvents() == 10);
        assertThat(problems(ProblemKind.HISTORY_LIMITS_KEPT))
                .singleElement()
                .asString()
                .contains("events_max 100");

        // An edit of the restored rule, a restore of that backup again, and one of a later rule.
        for (HistoryRule unconfirmed : List.of(rule(4, 6), rule(3, 4), rule(3, 7))) {
            cluster.rule = unconfirmed;
            cluster.nodes.forEach(SimulatedNode::loadLogs);
            cluster.advance(Duration.ofSeconds(2));

            assertThat(cluster.nodes).allMatch(node -> node.heldEvents() == 10);
            assertThat(problems(ProblemKind.HISTORY_LIMITS_KEPT)).hasSize(1);
        }

        cluster.rule = rule(3, 8).withRevisions(8, 8);
        cluster.nodes.forEach(SimulatedNode::loadLogs);
        cluster.advance(Duration.ofSeconds(2));

        assertThat(cluster.nodes).allMatch(node -> node.heldEvents() == 3);
        assertThat(problems(ProblemKind.HISTORY_LIMITS_KEPT)).isEmpty();
    }
}
