package io.patchbay.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.patchbay.api.listener.ListenerRegistration;
import io.patchbay.api.session.WampException;
import io.patchbay.spi.cluster.Cluster;
import io.patchbay.spi.cluster.ClusterIdentity;
import io.patchbay.spi.cluster.ClusterIdentity.Resignation;
import io.patchbay.spi.cluster.DataHolder;
import io.patchbay.spi.cluster.Node;
import io.patchbay.support.health.NodeHealth;
import io.patchbay.support.health.Problem;
import io.patchbay.support.health.ProblemKind;

import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.atomic.AtomicLong;

class DecommissionTest {
    @TempDir private Path data;
    private final FakeNode node = new FakeNode();
    private Decommission decommission;

    private static final class FakeNode implements Cluster, ClusterIdentity, Decommission.Host {
        final Set<String> members = new HashSet<>(Set.of("n1", "n2"));
        final Set<Node> reachable = new HashSet<>(Set.of(new Node("n2", 1)));
        boolean isPeerLeaving;
        boolean isPeerAware = true;
        int minimum;
        Resignation resignation = Resignation.NONE;

        @Override
        public Node self() {
            return new Node("n1", 1);
        }

        @Override
        public Set<Node> reachableNodes() {
            return reachable;
        }

        @Override
        public boolean isDiscovering() {
            return false;
        }

        @Override
        public boolean isIsolated() {
            return false;
        }

        @Override
        public boolean isLeaving(String name) {
            return isPeerLeaving;
        }

        @Override
        public int minimumNodes() {
            return minimum;
        }

        @Override
        public ListenerRegistration watch(Cluster.Listener listener) {
            throw new UnsupportedOperationException();
        }

        @Override
        public ClusterIdentity.Members members() {
            return new ClusterIdentity.Members(members, Set.of(), Set.of());
        }

        @Override
        public CompletionStage<Void> expel(String name) {
            throw new UnsupportedOperationException();
        }

        @Override
        public Optional<String> memberName() {
            throw new UnsupportedOperationException();
        }

        @Override
        public ClusterIdentity.Claim claim() {
            throw new UnsupportedOperationException();
        }

        @Override
        public ClusterIdentity.Verdict negotiate(ClusterIdentity.Claim peer) {
            throw new UnsupportedOperationException();
        }

        @Override
        public CompletionStage<Resignation> resignation() {
            return CompletableFuture.completedStage(resignation);
        }

        @Override
        public Optional<ClusterIdentity> identity() {
            return Optional.of(this);
        }

        @Override
        public boolean hasConfirmedLeaving(String name) {
            return isPeerAware;
        }

        @Override
        public CompletionStage<Void> resign(Set<String> remaining) {
            resignation = Resignation.PENDING;
            return CompletableFuture.completedStage(null);
        }

        @Override
        public void shutdownNode(String reason) {}

        @Override
        public void onStateChanged() {}
    }

    @BeforeEach
    void restart() {
        // Discards all tasks, so that only the test runs the steps.
        var executor = new ScheduledThreadPoolExecutor(0, (task, pool) -> {});
        executor.shutdown();
        decommission = new Decommission(node, node, data, executor);
        for (DataHolder.Kind kind : DataHolder.Kind.values()) {
            answer(kind, CompletableFuture.completedStage(List.of()));
        }
    }

    private void answer(DataHolder.Kind kind, CompletionStage<List<String>> answer) {
        decommission.holders.addFirst(DataHolder.of(kind, remaining -> answer));
    }

    private static void assertRefused(Runnable action, String reason) {
        assertThatThrownBy(action::run)
                .isInstanceOfSatisfying(
                        WampException.class, e -> assertThat(e.text()).contains(reason));
    }

    private void assertStays(String reason) {
        decommission.step();
        assertThat(decommission.status().reasons()).singleElement().asString().contains(reason);
        assertThat(node.resignation).isEqualTo(Resignation.NONE);
    }

    @Test
    void doesNotStartOrContinueOnceForgotten() {
        decommission.start();
        node.resignation = Resignation.EXPELLED;
        decommission.step();

        assertThat(decommission.state()).isEqualTo(Decommission.State.MEMBER);
        assertRefused(decommission::start, "remove data/store*");
    }

    @ParameterizedTest
    @EnumSource
    void waitsForHolderThatHasDataOrFailsOrIsStopped(DataHolder.Kind kind) throws IOException {
        decommission.start();
        answer(kind, CompletableFuture.completedStage(List.of("3 things")));
        assertStays("3 things");
        answer(kind, CompletableFuture.failedStage(new IOException("bad disk")));
        assertStays("bad disk");
        decommission.holders.removeIf(holder -> holder.kind() == kind);
        Files.writeString(
                Files.createDirectories(data.resolve("catalog"))
                        .resolve(kind.name().toLowerCase(Locale.ROOT)),
                "damaged");
        assertStays("does not run");

        decommission.cancel();
        assertRefused(decommission::start, "does not run");
    }

    @Test
    void doesNotAnnounceLeavingWhileHolderRefuses() {
        var holder =
                new DataHolder() {
                    @Override
                    public Kind kind() {
                        return Kind.RELAYS;
                    }

                    @Override
                    public Optional<String> refusalToLeave() {
                        return Optional.of("3 buffered things");
                    }

                    @Override
                    public CompletionStage<List<String>> handOver(Set<String> remaining) {
                        throw new AssertionError();
                    }
                };
        decommission.holders.add(holder);

        assertRefused(decommission::start, "3 buffered things");
        assertThat(decommission.state()).isEqualTo(Decommission.State.MEMBER);

        decommission.holders.remove(holder);
        decommission.start();
        assertThat(decommission.state()).isEqualTo(Decommission.State.LEAVING);
    }

    private static class StoredData implements DataHolder {
        int stored;
        int copied;

        @Override
        public Kind kind() {
            return Kind.BRIDGE;
        }

        @Override
        public CompletionStage<List<String>> handOver(Set<String> remaining) {
            throw new AssertionError();
        }

        @Override
        public CopyCheck checkCopies() {
            int covered = stored;
            return running ->
                    CompletableFuture.completedStage(
                            copied >= covered ? List.of() : List.of(stored - copied + " things"));
        }
    }

    @Test
    void diskIsSafeOnlyAfterRoundThatBeganAfterQuestion() {
        var holder = new StoredData();
        decommission.holders.addFirst(holder);
        try (var safety = new DiskSafety(node, decommission, () -> 0)) {
            holder.stored = 1;
            safety.step();
            holder.stored = 2;
            CompletableFuture<DiskSafety.Answer> answer = safety.ask(0);
            holder.copied = 1;
            safety.step();
            safety.step();
            assertThat(answer.join().missing()).containsExactly("1 things");

            holder.stored = 3;
            holder.copied = 2;
            CompletableFuture<DiskSafety.Answer> repeated = safety.ask(answer.join().question());
            safety.step();
            assertThat(repeated.resultNow().missing()).isEmpty();
        }
    }

    @Test
    void detachedDataIsNotSafeAndPreventsLeavingButDelaysNoRound() {
        node.reachable.add(node.self());
        String detached = "the history of a is detached; restore its owner";
        decommission.holders.addFirst(
                new StoredData() {
                    @Override
                    public CopyCheck checkCopies() {
                        return running -> CompletableFuture.completedStage(List.of(detached));
                    }
                });
        var nanos = new AtomicLong();
        try (var safety = new DiskSafety(node, decommission, nanos::get)) {
            CompletableFuture<DiskSafety.Answer> answer = safety.ask(0);
            safety.step();
            nanos.addAndGet(Duration.ofMinutes(2).toNanos());
            safety.step();

            assertThat(answer.resultNow().missing()).containsExactly(detached);
            assertRefused(decommission::start, detached);
            assertThat(decommission.state()).isEqualTo(Decommission.State.MEMBER);
            assertThat(answer.resultNow().question()).as("the next round").isEqualTo(2);
            assertThat(unreplicatedProblems()).isEmpty();
        }
    }

    @ParameterizedTest
    @EnumSource
    void lastingUnknownIsProblem(DataHolder.Kind kind) throws IOException {
        node.reachable.add(node.self());
        decommission.holders.removeIf(holder -> holder.kind() == kind);
        Files.writeString(
                Files.createDirectories(data.resolve("catalog"))
                        .resolve(kind.name().toLowerCase(Locale.ROOT)),
                "damaged");
        var nanos = new AtomicLong();
        try (var safety = new DiskSafety(node, decommission, nanos::get)) {
            safety.step();
            assertThat(unreplicatedProblems()).isEmpty();
            nanos.addAndGet(Duration.ofMinutes(1).toNanos());
            safety.step();
            assertThat(unreplicatedProblems()).singleElement().asString().contains("does not run");

            answer(kind, CompletableFuture.completedStage(List.of()));
            nanos.addAndGet(Duration.ofMinutes(1).toNanos());
            safety.step();
            assertThat(unreplicatedProblems()).isEmpty();
        }
    }

    private static List<String> unreplicatedProblems() {
        return NodeHealth.problems().stream()
                .filter(problem -> problem.kind() == ProblemKind.DATA_UNREPLICATED)
                .map(Problem::message)
                .toList();
    }

    @Test
    void leavesWithoutRelayBundle() {
        decommission.holders.removeIf(holder -> holder.kind() == DataHolder.Kind.RELAYS);

        decommission.start();
        decommission.step();

        assertThat(node.resignation).isEqualTo(Resignation.PENDING);
    }

    @Test
    void refusesWithoutEnoughNodes() {
        node.reachable.clear();
        assertRefused(decommission::start, "n2 is unreachable");
        node.minimum = 2;
        assertRefused(decommission::start, "nodes.min");
        node.members.remove("n2");
        assertRefused(decommission::start, "no other node");
    }

    @Test
    void waitsForPeerThatFailsMeanwhile() {
        decommission.start();
        node.reachable.clear();
        assertStays("n2 is unreachable");
    }

    @Test
    void givesUpIfTheLastPeerLeavesAtTheSameTime() {
        node.isPeerAware = false;
        decommission.start();
        assertStays("notifying n2");
        node.isPeerAware = true;
        node.isPeerLeaving = true;
        assertStays("no other node");
        restart();
        assertThat(decommission.state()).isEqualTo(Decommission.State.MEMBER);
    }

    @Test
    void honorsCancellationDuringTheLastCheck() {
        decommission.start();
        decommission.holders.addFirst(
                DataHolder.of(
                        DataHolder.Kind.RECORDS,
                        remaining -> {
                            decommission.cancel();
                            return CompletableFuture.completedStage(List.of());
                        }));
        assertStays("canceled");
    }

    @Test
    void continuesAfterRestartAndStaysRemoved() {
        decommission.start();
        restart();
        decommission.holders.removeIf(holder -> holder.kind() == DataHolder.Kind.BRIDGE);
        decommission.step();
        decommission.step();
        assertThat(decommission.state()).isEqualTo(Decommission.State.LEAVING);
        assertRefused(decommission::cancel, "was decommissioned");

        node.resignation = Resignation.CONFIRMED;
        decommission.step();
        restart();
        assertThat(decommission.state()).isEqualTo(Decommission.State.REMOVED);
    }

    @Test
    void startsWhileDataIsStillBeingCopied() {
        var holder = new StoredData();
        holder.stored = 1;
        decommission.holders.addFirst(holder);

        decommission.start();

        assertThat(decommission.state()).isEqualTo(Decommission.State.LEAVING);
    }
}
