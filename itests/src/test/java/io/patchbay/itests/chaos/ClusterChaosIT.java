package io.patchbay.itests.chaos;

import static io.patchbay.itests.distribution.RouterProcess.eventually;
import static io.patchbay.testsupport.Timeouts.await;

import static org.assertj.core.api.Assertions.assertThat;

import static java.util.stream.Collectors.counting;
import static java.util.stream.Collectors.groupingBy;

import io.patchbay.itests.brokers.Prerequisite;
import io.patchbay.itests.client.Background;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.ResourceLock;
import org.opentest4j.TestAbortedException;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;

/**
 * Verifies that resets, short cuts and clock steps lose no event. Under more severe faults, no
 * client receives duplicated or reordered messages, every call gets exactly one response, revoked
 * access does not return, and the cluster converges afterwards, including presence. The {@link
 * HistoryChecker} verifies the logins, refreshes, revocations and events of all phases. The Maven
 * profile {@code chaos} runs five nodes for ten minutes.
 */
@Tag("extended")
@ResourceLock(VirtualHosts.RESOURCE)
class ClusterChaosIT {
    static final int NODES = Integer.getInteger("chaos.nodes", 3);
    private static final Duration DURATION = Duration.ofSeconds(Long.getLong("chaos.seconds", 9));

    static final long SEED = Long.getLong("chaos.seed", 1986);

    private static final Path INITIAL_BUILD =
            Path.of(
                    System.getProperty(
                            "chaos.previous", System.getProperty("patchbay.distribution")));

    /** Generous because the routers share two CPUs with other tests during the build. */
    static final Duration RECOVERY_TIMEOUT =
            Duration.ofSeconds(Long.getLong("chaos.recovery.seconds", 60));

    @TempDir(cleanup = CleanupMode.ON_SUCCESS)
    private Path folder;

    @Test
    void preservesDeliveryGuaranteesAndConvergesUnderFaults() throws Exception {
        var violations = new Violations();
        List<RoutingWorkload> workloads = new ArrayList<>();
        var history = new History();
        List<NumberedEventWorkload> subscribers = new ArrayList<>();
        try (VirtualHosts hosts = hosts();
                ChaosCluster cluster =
                        new ChaosCluster(
                                hosts, NODES, folder, INITIAL_BUILD, new Random(SEED), history);
                Workers workers = new Workers();
                GrantWorkload grants = new GrantWorkload(cluster.startAll().addresses());
                PresenceWorkload presence = new PresenceWorkload(cluster.addresses());
                RevocationWorkload revocations =
                        new RevocationWorkload(cluster.addresses(), violations)) {
            List<String> procedures =
                    IntStream.range(0, 2 * NODES).mapToObj(i -> "com.chaos.of" + i).toList();
            List<String> targets = new ArrayList<>(procedures);
            targets.add(RoutingWorkload.SHARED_PROCEDURE);
            for (int i = 0; i < procedures.size(); i++) {
                var node = cluster.addresses().get(i % NODES);
                workloads.add(new RoutingWorkload(node, procedures.get(i), targets, violations));
            }

            var credentials = new CredentialWorkload(cluster.addresses(), history);
            var retained = new RetainedWorkload(cluster.addresses(), history);
            credentials.start(workers);
            retained.start(workers);
            presence.start(workers);
            for (int i = 0; i < NODES; i++) {
                subscribers.add(new NumberedEventWorkload(cluster.addresses(), i, history));
                subscribers.getLast().start(workers);
            }

            try (var streams = new EventStreams(cluster.addresses(), violations)) {
                streams.awaitDelivery();
                cluster.injectTransientFaults(DURATION.dividedBy(3), streams::awaitDelivery);
            }
            assertThat(violations.all()).as("violations under transient faults").isEmpty();
            try (var probe = new RouteProbe(cluster.addresses(), 1, history)) {
                revokeWhileNodeIsDown(cluster, credentials, probe);
            }
            cluster.isolateBeyondResumeTimeout(NODES - 1);
            try (var streams = new EventStreams(cluster.addresses(), new Violations())) {
                streams.awaitDelivery();
            }
            cluster.injectSevereFaults(DURATION.minus(DURATION.dividedBy(3)));
            cluster.heal();

            long healedAt = System.nanoTime();
            workers.stop();
            grants.stop();
            revocations.stop();
            workloads.forEach(RoutingWorkload::stopSending);
            await().atMost(RECOVERY_TIMEOUT)
                    .pollInterval(Duration.ofMillis(200))
                    .untilAsserted(
                            () ->
                                    assertThat(
                                                    cluster.findInconsistency(
                                                            workloads, grants, revocations))
                                            .isEmpty());
            await().atMost(RECOVERY_TIMEOUT)
                    .untilAsserted(() -> assertThat(presence.findInconsistency()).isEmpty());
            System.out.printf(
                    "Converged after %d ms; %d grants and %d revocations verified%n",
                    Duration.ofNanos(System.nanoTime() - healedAt).toMillis(),
                    grants.size(),
                    revocations.size());
            assertThat(grants.size()).isPositive();
            assertThat(revocations.size()).isPositive();
            assertThat(violations.all()).isEmpty();
            checkHistory(history, credentials, retained);
        } finally {
            subscribers.forEach(NumberedEventWorkload::close);
            workloads.forEach(RoutingWorkload::close);
        }
    }

    private static void revokeWhileNodeIsDown(
            ChaosCluster cluster, CredentialWorkload credentials, RouteProbe probe)
            throws IOException {
        CredentialWorkload.Credential ticket = credentials.issueTicketOn(0);
        eventually().until(() -> credentials.isAnswered(ticket, 1));
        cluster.restartAlone(
                0,
                () -> eventually().until(() -> credentials.revoke(ticket, 1)),
                () -> {
                    Runnable lookUp = () -> awaitAnswer(() -> probe.isAnswered(0));
                    var lookup = CompletableFuture.runAsync(lookUp, Background::start);
                    awaitAnswer(() -> credentials.isAnswered(ticket, 0));
                    lookup.join();
                });
    }

    private static void awaitAnswer(Callable<Boolean> request) {
        await().atMost(RECOVERY_TIMEOUT.multipliedBy(3))
                .pollInterval(Duration.ofMillis(20))
                .until(request);
    }

    /** Repeats the final reads until the nodes have converged. Earlier violations remain. */
    private static void checkHistory(
            History history, CredentialWorkload credentials, RetainedWorkload retained)
            throws IOException {
        long deadline = System.nanoTime() + RECOVERY_TIMEOUT.toNanos();
        List<History.Entry> entries;
        List<HistoryChecker.Violation> found;
        do {
            entries = new ArrayList<>(credentials.observe());
            entries.addAll(retained.observe());
            entries.addAll(history.entries());
            found = HistoryChecker.check(entries);
        } while (!found.isEmpty() && System.nanoTime() - deadline < 0);
        Map<String, Long> counts =
                entries.stream()
                        .collect(groupingBy(ClusterChaosIT::kind, TreeMap::new, counting()));
        System.out.println("History: " + counts);
        assertThat(found.stream().collect(groupingBy(HistoryChecker.Violation::guarantee)))
                .isEmpty();
        assertThat(counts)
                .containsKeys(
                        "TICKET_LOGIN ACCEPTED",
                        "TICKET_LOGIN REFUSED",
                        "TOKEN_LOGIN ACCEPTED",
                        "TOKEN_LOGIN REFUSED",
                        "REFRESH ACCEPTED",
                        "Lookup",
                        "RetainedUpdate",
                        "SubscribeThenCall",
                        "Gap");
    }

    private static String kind(History.Entry entry) {
        return switch (entry) {
            case History.Use use -> use.action() + " " + use.answer();
            case History.Revocation done when done.isAcknowledged() -> done.method();
            default -> entry.getClass().getSimpleName();
        };
    }

    static VirtualHosts hosts() {
        try {
            SkewedClock.library();
            return VirtualHosts.create(NODES);
        } catch (IOException e) {
            System.err.println("Cannot create the virtual hosts: " + e.getMessage());
            throw new TestAbortedException(Prerequisite.NETWORK_NAMESPACES.reportMissing(), e);
        }
    }
}
