package io.patchbay.store.replication;

import io.patchbay.api.health.ReadyCheck;
import io.patchbay.api.listener.ListenerRegistration;
import io.patchbay.api.management.ManagementProcedure;
import io.patchbay.api.management.ManagementProcedures;
import io.patchbay.api.metrics.MetricSource;
import io.patchbay.api.transport.ConnectionHandler;
import io.patchbay.spi.cluster.Cluster;
import io.patchbay.spi.cluster.ClusterChannel;
import io.patchbay.spi.cluster.ClusterIdentity;
import io.patchbay.spi.cluster.ClusterProtocol;
import io.patchbay.spi.cluster.DataHolder;
import io.patchbay.spi.cluster.Node;
import io.patchbay.spi.deploy.BundleAbsenceWatcher;
import io.patchbay.spi.deploy.PendingStart;
import io.patchbay.spi.store.LocalStore;
import io.patchbay.spi.store.MergeRule;
import io.patchbay.spi.store.Store;
import io.patchbay.store.replication.replica.DisseminationSettings;

import org.jspecify.annotations.Nullable;
import org.osgi.framework.BundleContext;
import org.osgi.framework.ServiceRegistration;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Deactivate;
import org.osgi.service.component.annotations.Reference;
import org.osgi.service.component.annotations.ReferenceCardinality;
import org.osgi.service.component.annotations.ReferencePolicy;
import org.osgi.service.component.annotations.ReferencePolicyOption;

import java.util.Collection;
import java.util.Hashtable;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.Stream;

/**
 * The Declarative Services component that registers the replicated {@link Store} once it can be
 * used.
 */
@Component(
        name = "io.patchbay.store.replication",
        immediate = true,
        property = ReadyCheck.ROUTING,
        service = {ManagementProcedures.class, MetricSource.class, ReadyCheck.class})
public final class ReplicationComponent
        implements ClusterProtocol, ManagementProcedures, MetricSource, ReadyCheck {
    private final BundleContext bundle;
    private final LocalStore local;
    private final MergeRuleRegistry rules = new MergeRuleRegistry();
    private final Map<Cluster, ListenerRegistration> clusterRegistrations =
            new ConcurrentHashMap<>();
    private volatile @Nullable ReplicationLifecycle replication;
    private final AtomicReference<@Nullable ServiceRegistration<Store>> registration =
            new AtomicReference<>();
    private final AtomicReference<@Nullable Cluster> currentCluster = new AtomicReference<>();
    private final List<ServiceRegistration<?>> clusterServices = new CopyOnWriteArrayList<>();
    private volatile boolean isStandalone;
    private volatile @Nullable ListenerRegistration clusterPresence;
    private final PendingStart pendingStart;

    @Activate
    public ReplicationComponent(BundleContext bundle, @Reference LocalStore local) {
        this.bundle = bundle;
        this.local = local;
        this.pendingStart = new PendingStart(bundle);
        pendingStart.setPending(true);
    }

    @Activate
    void activate() {
        clusterPresence =
                BundleAbsenceWatcher.whenAbsent(bundle, "io.patchbay.cluster", this::runStandalone);
    }

    /** Serves the local records without waiting for other nodes. */
    private void runStandalone() {
        isStandalone = true;
        ensureStarted("").updateMembership(Set.of(), false);
    }

    private synchronized ReplicationLifecycle ensureStarted(String node) {
        ReplicationLifecycle started = replication;
        if (started == null) {
            started =
                    new ReplicationLifecycle(
                            local, rules, DisseminationSettings.DEFAULT, node, new Context());
            replication = started;
            // Not declared as component services: a starting cluster would then activate this
            // component in a cycle, after which Declarative Services may never bind the cluster.
            register(ClusterProtocol.class, this);
            register(ClusterIdentity.class, started);
            register(DataHolder.class, started);
        }
        return started;
    }

    private <T> void register(Class<T> type, T service) {
        clusterServices.add(bundle.registerService(type, service, new Hashtable<>()));
    }

    private void unregisterStore() {
        ServiceRegistration<Store> registered = registration.getAndSet(null);
        if (registered != null) {
            registered.unregister();
        }
    }

    private final class Context implements ReplicationLifecycle.BootstrapContext {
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
        public void publishStore(Store store) {
            registration.set(bundle.registerService(Store.class, store, new Hashtable<>()));
            pendingStart.setPending(false);
        }

        @Override
        public void shutdownNode(String reason) {
            clusterRegistrations.keySet().forEach(cluster -> cluster.shutdownNode(reason));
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
        isStandalone = false;
        ReplicationLifecycle started = ensureStarted(cluster.self().name());
        started.setNodeName(cluster.self().name());
        Cluster.Listener listener =
                nodes ->
                        started.updateMembership(
                                peerNames(cluster, nodes), cluster.isDiscovering());
        ListenerRegistration gossip = started.bindGossip(cluster.gossip());
        ListenerRegistration membership = cluster.watch(listener);
        clusterRegistrations.put(
                cluster,
                () -> {
                    membership.close();
                    gossip.close();
                });
    }

    private static Set<String> peerNames(Cluster cluster, Set<Node> nodes) {
        Stream<String> names = nodes.stream().map(Node::name);
        return Set.copyOf(names.filter(name -> !name.equals(cluster.self().name())).toList());
    }

    void removeCluster(Cluster cluster) {
        currentCluster.compareAndSet(cluster, null);
        ListenerRegistration clusterRegistration = clusterRegistrations.remove(cluster);
        if (clusterRegistration != null) {
            clusterRegistration.close();
        }
    }

    @Reference(cardinality = ReferenceCardinality.MULTIPLE, policy = ReferencePolicy.DYNAMIC)
    void addRule(MergeRule rule, Map<String, Object> properties) {
        rules.add(rule, properties);
        currentReplication().ifPresent(ReplicationLifecycle::reevaluateConflicts);
    }

    void removeRule(MergeRule rule) {
        rules.remove(rule);
    }

    private Optional<ReplicationLifecycle> currentReplication() {
        return Optional.ofNullable(replication);
    }

    @Override
    public String name() {
        return "replica";
    }

    @Override
    public ConnectionHandler open(ClusterChannel channel, Node node, int index) {
        return currentReplication().orElseThrow().openChannel(channel, node.name());
    }

    @Override
    public Collection<ManagementProcedure> procedures() {
        return new ConflictProcedure(
                        () -> currentReplication().flatMap(ReplicationLifecycle::replicator))
                .procedures();
    }

    @Override
    public Optional<String> unmetCondition() {
        ReplicationLifecycle running = replication;
        return running == null
                ? Optional.of("the store is waiting for the cluster service")
                : running.unmetCondition().or(this::pendingRegistration);
    }

    /** The store's consumers register their own checks while the store is being registered. */
    private Optional<String> pendingRegistration() {
        return registration.get() == null
                ? Optional.of("the components that use the store are starting")
                : Optional.empty();
    }

    @Override
    public void collect(Sink sink) {
        currentReplication().ifPresent(running -> ReplicationMetrics.collect(running, sink));
    }

    /** Unregisters the store first, so that its consumers stop before replication does. */
    @Deactivate
    void deactivate() {
        Optional.ofNullable(clusterPresence).ifPresent(ListenerRegistration::close);
        currentReplication().ifPresent(ReplicationLifecycle::stopPublishing);
        pendingStart.close();
        unregisterStore();
        clusterServices.forEach(ServiceRegistration::unregister);
        currentReplication().ifPresent(ReplicationLifecycle::close);
    }
}
