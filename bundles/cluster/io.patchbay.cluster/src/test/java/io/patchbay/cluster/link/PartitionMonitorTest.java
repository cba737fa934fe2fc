package io.patchbay.cluster.link;

import static org.assertj.core.api.Assertions.assertThat;

import io.patchbay.api.metrics.MetricSource.Sink;
import io.patchbay.cluster.config.ClusterSettings;
import io.patchbay.cluster.link.MembershipListeners.View;
import io.patchbay.spi.cluster.Node;
import io.patchbay.testkit.ManualLoop;

import org.junit.jupiter.api.Test;

import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;

class PartitionMonitorTest {
    private static final Node A = new Node("a", 1);
    private static final Node B = new Node("b", 1);
    private static final Node C = new Node("c", 1);

    private final ManualLoop loop = new ManualLoop();
    private final MembershipListeners listeners =
            new MembershipListeners(loop, new View(Set.of(A), true, true));
    private final PartitionMonitor monitor =
            new PartitionMonitor(
                    listeners, loop, new ClusterSettings.Quorum(2, Duration.ofSeconds(5)));

    private void advanceSeconds(int seconds) {
        loop.advance(Duration.ofSeconds(seconds));
    }

    private boolean isIsolated() {
        return listeners.view().isolated();
    }

    private double metric(String name) {
        Map<String, Double> metrics = new HashMap<>();
        monitor.collect(
                new Sink() {
                    @Override
                    public void counter(String name, String help, double value, String... labels) {}

                    @Override
                    public void gauge(String name, String help, double value, String... labels) {
                        metrics.put(name, value);
                    }
                });
        return metrics.get(name);
    }

    @Test
    void isolatesAfterGracePeriodUntilQuorumReturns() {
        monitor.start(A, false);
        assertThat(isIsolated()).isTrue();
        advanceSeconds(60);
        assertThat(isIsolated()).isTrue();

        monitor.onMembershipChanged(Set.of(A, B), 2, false);
        assertThat(isIsolated()).isFalse();
        monitor.onMembershipChanged(Set.of(A), 2, false);
        advanceSeconds(3);
        monitor.onMembershipChanged(Set.of(A, B), 2, false);
        monitor.onMembershipChanged(Set.of(A), 2, false);
        advanceSeconds(4);
        assertThat(isIsolated()).isFalse();
        advanceSeconds(1);

        assertThat(isIsolated()).isTrue();
        assertThat(metric("patchbay_cluster_isolated")).isOne();
    }

    @Test
    void staysIsolatedAcrossReconfiguration() {
        monitor.start(A, false);

        monitor.stop(A);
        assertThat(isIsolated()).isTrue();
        new PartitionMonitor(listeners, loop, new ClusterSettings.Quorum(2, Duration.ofSeconds(5)))
                .start(A, true);

        assertThat(isIsolated()).isTrue();
    }

    @Test
    void staysIsolatedAfterPauseBeyondGracePeriod() {
        monitor.start(A, false);
        monitor.onMembershipChanged(Set.of(A, B), 2, false);
        assertThat(monitor.isolateAfterPause(A, Duration.ofSeconds(5))).isFalse();
        assertThat(isIsolated()).isFalse();

        assertThat(monitor.isolateAfterPause(A, Duration.ofSeconds(6))).isTrue();
        monitor.onMembershipChanged(Set.of(A, B), 2, false);

        assertThat(isIsolated()).isTrue();
    }

    @Test
    void ignoresPauseWithoutMinimum() {
        monitor.start(A, false);
        monitor.setQuorum(new ClusterSettings.Quorum(1, Duration.ofSeconds(5)));

        assertThat(monitor.isolateAfterPause(A, Duration.ofHours(1))).isFalse();
        assertThat(isIsolated()).isFalse();
    }

    @Test
    void reportsPartitionWithoutMajority() {
        monitor.start(A, true);
        monitor.onMembershipChanged(Set.of(A, B, C), 3, false);
        monitor.onMembershipChanged(Set.of(A, B), 3, false);
        advanceSeconds(60);
        assertThat(metric("patchbay_cluster_partitioned")).isZero();

        monitor.onMembershipChanged(Set.of(A), 3, false);
        advanceSeconds(60);
        assertThat(metric("patchbay_cluster_partitioned")).isOne();

        monitor.onMembershipChanged(Set.of(A, C), 3, false);
        advanceSeconds(60);
        assertThat(metric("patchbay_cluster_partitioned")).isZero();
    }
}
