package io.patchbay.replication;

import io.patchbay.api.cluster.ChannelUser;
import io.patchbay.api.cluster.Cluster;
import io.patchbay.api.cluster.ClusterIdentity;
import io.patchbay.api.cluster.Expulsion;
import io.patchbay.api.cluster.Node;
import io.patchbay.api.health.ReadyCheck;
import io.patchbay.api.metrics.MetricSource;
import io.patchbay.api.store.LocalStore;
import io.patchbay.api.store.MergeRule;
import io.patchbay.api.store.Store;
import io.patchbay.api.transport.Connection;
import io.patchbay.api.transport.Peer;

import org.jspecify.annotations.Nullable;
import org.osgi.framework.Bundle;
import org.osgi.framework.BundleContext;
import org.osgi.framework.ServiceRegistration;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Deactivate;
import org.osgi.service.component.annotations.Reference;
import org.osgi.service.component.annotations.ReferenceCardinality;
import org.osgi.service.component.annotations.ReferencePolicy;
import org.osgi.service.component.annotations.ReferencePolicyOption;

import java.util.Hashtable;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The shared store as OSGi sees it: a {@link Store} service, once the records can be used. */
@Component(
        name = "io.patchbay.replication",
        immediate = true,
        property = ReadyCheck.ROUTING,
        service = {ChannelUser.class, Expulsion.class, MetricSource.class, ReadyCheck.class})
public final class ReplicationComponent
        implements ChannelUser, Expulsion, MetricSource, ReadyCheck {
    private final BundleContext bundle;
    private final LocalStore local;
    private final MergeRules rules = new MergeRules();
    private final Map<Cluster, Cluster.Watch> watches = new ConcurrentHashMap<>();
    private volatile @Nullable Replication replication;
    private final AtomicReference<@Nullable ServiceRegistration<Store>> registration =
            new AtomicReference<>();
    private final AtomicReference<@Nullable Cluster> currentCluster = new AtomicReference<>();
    private volatile @Nullable ServiceRegistration<ClusterIdentity> identityRegistration;
    private volatile boolean isStandalone;

    @Activate
    public ReplicationComponent(BundleContext bundle, @Reference LocalStore local) {
        this.bundle = bundle;
        this.local = local;
    }

    /** Without a cluster there is nobody to wait for. */
    @Activate
    synchronized void activate() {
        if (replication == null
                && Stream.of(bundle.getBundles()).noneMatch(ReplicationComponent::hasCluster)) {
            isStandalone = true;
            begin("").present(Set.of(), false);
        }
    }

    private static boolean hasCluster(Bundle other) {
        String provided = other.getHeaders().get("Provide-Capability");
        return provided != null && provided.contains(Cluster.class.getName());
    }

    private synchronized Replication begin(String node) {
        Replication begun = replication;
        if (begun == null) {
            begun = new Replication(local, rules, node, this::open, this::giveUp, new Context());
            replication = begun;
            identityRegistration =
                    bundle.registerService(ClusterIdentity.class, begun, new Hashtable<>());
        }
        return begun;
    }

    private void giveUp(String why) {
        watches.keySet().forEach(cluster -> cluster.giveUp(why));
    }

    private void open(Store store) {
        registration.set(bundle.registerService(Store.class, store, new Hashtable<>()));
    }

    private void unregisterStore() {
        ServiceRegistration<Store> registered = registration.getAndSet(null);
        if (registered != null) {
            registered.unregister();
        }
    }

    private final class Context implements Replication.BootstrapContext {
        @Override
        public Optional<String> blocker(Set<String> emptyNodes) {
            Cluster cluster = currentCluster.get();
            if (cluster != null) {
                return cluster.bootstrapBlocker(emptyNodes);
            }
            return isStandalone
                    ? Optional.empty()
                    : Optional.of("the cluster bundle is not active");
        }

        @Override
        public void announceIdentity() {
            Optional.ofNullable(currentCluster.get()).ifPresent(Cluster::announceIdentity);
        }

        @Override
        public void withdrawStore() {
            unregisterStore();
        }
    }

    @Reference(
            cardinality = ReferenceCardinality.OPTIONAL,
            policy = ReferencePolicy.DYNAMIC,
            policyOption = ReferencePolicyOption.GREEDY)
    void addCluster(Cluster cluster) {
        currentCluster.set(cluster);
        String self = cluster.self().name();
        Replication begun = begin(self);
        Cluster.Watch watch =
                cluster.watch(
                        present ->
                                begun.present(
                                        present.stream()
                                                .map(Node::name)
                                                .filter(node -> !node.equals(self))
                                                .collect(Collectors.toUnmodifiableSet()),
                                        cluster.isSearching()));
        watches.put(cluster, watch);
    }

    void removeCluster(Cluster cluster) {
        currentCluster.compareAndSet(cluster, null);
        Cluster.Watch watch = watches.remove(cluster);
        if (watch != null) {
            watch.close();
        }
    }

    @Reference(cardinality = ReferenceCardinality.MULTIPLE, policy = ReferencePolicy.DYNAMIC)
    void addRule(MergeRule rule) {
        rules.add(rule);
        found().ifPresent(Replication::reconsider);
    }

    void removeRule(MergeRule rule) {
        rules.remove(rule);
    }

    private Optional<Replication> found() {
        return Optional.ofNullable(replication);
    }

    @Override
    public String name() {
        return "replica";
    }

    @Override
    public Peer open(Connection channel, Node node, int index) {
        return found().orElseThrow().open(channel, node.name());
    }

    @Override
    public void expel(String node) {
        found().ifPresent(running -> running.expel(node));
    }

    @Override
    public Optional<String> waitingFor() {
        return replication == null
                ? Optional.of("the store waits for the cluster")
                : found().flatMap(Replication::waitingFor);
    }

    @Override
    public void collect(Sink sink) {
        found().ifPresent(running -> ReplicationMetrics.collect(running, sink));
    }

    /** Whoever uses the store is gone before it ends. */
    @Deactivate
    void deactivate() {
        unregisterStore();
        ServiceRegistration<ClusterIdentity> registered = identityRegistration;
        if (registered != null) {
            registered.unregister();
        }
        found().ifPresent(Replication::close);
    }
}
