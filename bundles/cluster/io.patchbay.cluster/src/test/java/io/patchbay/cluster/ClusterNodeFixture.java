package io.patchbay.cluster;

import static io.patchbay.testsupport.Timeouts.await;

import static org.assertj.core.api.Assertions.assertThat;

import io.patchbay.api.metrics.MetricSource.Sink;
import io.patchbay.cluster.handshake.HandshakeRejectedException.Reason;
import io.patchbay.net.EventLoops;
import io.patchbay.spi.cluster.ClusterIdentity;
import io.patchbay.spi.cluster.ClusterIdentity.Claim;
import io.patchbay.spi.cluster.ClusterIdentity.Resignation;
import io.patchbay.spi.cluster.ClusterIdentity.Verdict;
import io.patchbay.spi.cluster.ClusterProtocol;
import io.patchbay.spi.cluster.Node;

import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.DoubleAdder;

/** A running cluster node with its own event loops and an ephemeral port. */
final class ClusterNodeFixture implements ClusterIdentity, AutoCloseable {

    private final EventLoops loops = new EventLoops(Map.of("io.threads", 2));
    private final Map<String, Object> properties = new HashMap<>();
    private final AtomicBoolean shutdownRequested = new AtomicBoolean();
    private final ClusterComponent cluster;
    private volatile Claim claim = Claim.EMPTY;
    private volatile Members members =
            new Members(ConcurrentHashMap.newKeySet(), ConcurrentHashMap.newKeySet(), Set.of());

    /**
     * @param settings alternating keys and values
     */
    ClusterNodeFixture(Path base, String name, String... settings) {
        this(base, name, Optional.empty(), settings);
    }

    /** Starts a node whose store may already replicate under another name. */
    ClusterNodeFixture(Path base, String name, Optional<String> memberName, String... settings) {
        properties.putAll(Map.of("node.name", name, "port", "0"));
        put(settings);
        cluster =
                new ClusterComponent(
                        loops,
                        base.resolve(name),
                        properties,
                        memberName,
                        ThreadLocalRandom.current().nextLong(Long.MAX_VALUE),
                        () -> shutdownRequested.set(true));
        cluster.addIdentity(this);
    }

    @Override
    public Claim claim() {
        return claim;
    }

    void claim(Claim next) {
        claim = next;
        cluster.announceIdentity();
    }

    @Override
    public Verdict negotiate(Claim peer) {
        return claim.id().isEmpty() || peer.id().isEmpty() || claim.equals(peer)
                ? Verdict.ACCEPT
                : Verdict.MISMATCH;
    }

    @Override
    public Members members() {
        return members;
    }

    @Override
    public Optional<String> memberName() {
        return Optional.of(self().name());
    }

    /** Uses the member list of another node, as replication would. */
    ClusterNodeFixture sharingMembersWith(ClusterNodeFixture other) {
        members = other.members;
        return this;
    }

    @Override
    public CompletionStage<Void> expel(String node) {
        members.active().remove(node);
        members.removed().add(node);
        return CompletableFuture.completedStage(null);
    }

    ClusterComponent cluster() {
        return cluster;
    }

    Node self() {
        return cluster.self();
    }

    /** Returns the advertised address. */
    String address() {
        return cluster.address().orElseThrow();
    }

    boolean isShutdownRequested() {
        return shutdownRequested.get();
    }

    /** Returns the number of connections rejected for the given reason. */
    int rejectedCount(Reason reason) {
        return (int) count("patchbay_cluster_handshakes_rejected_total", reason.label());
    }

    /**
     * Returns the sum of the metric's samples that have the given label, or of all if it is empty.
     */
    double count(String counter, String label) {
        var sum = new DoubleAdder();
        cluster.collect(
                new Sink() {
                    @Override
                    public void counter(String name, String help, double value, String... labels) {
                        if (name.equals(counter)
                                && (label.isEmpty() || List.of(labels).contains(label))) {
                            sum.add(value);
                        }
                    }

                    @Override
                    public void gauge(String name, String help, double value, String... labels) {
                        counter(name, help, value, labels);
                    }
                });
        return sum.sum();
    }

    ClusterNodeFixture withProtocol(ClusterProtocol protocol) {
        cluster.addProtocol(protocol, Map.of());
        return this;
    }

    /** Applies a configuration update. */
    void modify(String... settings) {
        put(settings);
        cluster.modified(properties);
    }

    /** Waits until exactly the given nodes and this one are reachable. */
    void awaitReachable(ClusterNodeFixture... others) {
        var names = new TreeSet<>(Set.of(self().name()));
        for (ClusterNodeFixture other : others) {
            names.add(other.self().name());
        }
        await().untilAsserted(() -> assertThat(reachableNames()).isEqualTo(names));
    }

    /** Waits for the end of the discovery, which can follow the first link with a delay. */
    void awaitReady() {
        await().untilAsserted(() -> assertThat(cluster.unmetCondition()).isEmpty());
    }

    Set<String> reachableNames() {
        var names = new TreeSet<String>();
        cluster.reachableNodes().forEach(node -> names.add(node.name()));
        return names;
    }

    /** Stops the node without notifying its peers. */
    void crash() {
        loops.close();
    }

    @Override
    public void close() {
        cluster.deactivate();
        loops.close();
    }

    private void put(String... settings) {
        for (int i = 0; i < settings.length; i += 2) {
            properties.put(settings[i], settings[i + 1]);
        }
    }

    @Override
    public CompletionStage<Void> resign(Set<String> remaining) {
        throw new UnsupportedOperationException();
    }

    @Override
    public CompletionStage<Resignation> resignation() {
        return CompletableFuture.completedStage(Resignation.NONE);
    }
}
