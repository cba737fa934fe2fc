package io.patchbay.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.patchbay.api.cluster.ChannelUser;
import io.patchbay.api.cluster.ClusterIdentity;
import io.patchbay.api.cluster.Node;
import io.patchbay.api.metrics.MetricSource.Sink;
import io.patchbay.cluster.Refused.Reason;
import io.patchbay.transport.netty.EventLoops;

import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.DoubleAdder;

/** A node that runs on loops of its own, at any free port. */
final class StartedNode implements ClusterIdentity, AutoCloseable {
    /** Generous: the machine may be busy. */
    static final Duration PATIENCE = Duration.ofSeconds(60);

    private final EventLoops loops = new EventLoops(Map.of("loops", 2));
    private final Map<String, Object> properties = new HashMap<>();
    private final AtomicBoolean gaveUp = new AtomicBoolean();
    private final ClusterComponent cluster;
    private volatile Claim claim = Claim.EMPTY;

    /**
     * @param settings keys and values in turn
     */
    StartedNode(Path base, String name, String... settings) {
        properties.putAll(Map.of("name", name, "port", "0"));
        put(settings);
        cluster =
                new ClusterComponent(loops, base.resolve(name), properties, () -> gaveUp.set(true));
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

    ClusterComponent cluster() {
        return cluster;
    }

    Node self() {
        return cluster.self();
    }

    /** Where others reach it. */
    String address() {
        return cluster.address().orElseThrow();
    }

    /** Whether it will not be part of the cluster. */
    boolean gaveUp() {
        return gaveUp.get();
    }

    /** How many connections it has turned away for that reason. */
    int refused(Reason reason) {
        return (int) count("patchbay_cluster_refused_total", reason.label());
    }

    /** The sum of the samples of that counter with that label. */
    private double count(String counter, String label) {
        var sum = new DoubleAdder();
        cluster.collect(
                new Sink() {
                    @Override
                    public void counter(String name, String help, double value, String... labels) {
                        if (name.equals(counter) && labels[1].equals(label)) {
                            sum.add(value);
                        }
                    }

                    @Override
                    public void gauge(String name, String help, double value, String... labels) {}
                });
        return sum.sum();
    }

    StartedNode with(ChannelUser user) {
        cluster.addUser(user);
        return this;
    }

    /** Changes some settings, as a changed file would. */
    void modify(String... settings) {
        put(settings);
        cluster.modified(properties);
    }

    /** Returns once exactly these can be reached. */
    void awaitPresent(StartedNode... others) {
        var names = new TreeSet<>(Set.of(self().name()));
        for (StartedNode other : others) {
            names.add(other.self().name());
        }
        await().atMost(PATIENCE).untilAsserted(() -> assertThat(present()).isEqualTo(names));
    }

    Set<String> present() {
        var names = new TreeSet<String>();
        cluster.present().forEach(node -> names.add(node.name()));
        return names;
    }

    /** Ends without a word. */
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
}
