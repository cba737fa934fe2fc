package io.patchbay.eventlog;

import io.patchbay.api.bridge.Sink;
import io.patchbay.api.health.ReadyCheck;
import io.patchbay.api.management.ManagementProcedure;
import io.patchbay.api.management.ManagementProcedures;
import io.patchbay.api.metrics.MetricSource;
import io.patchbay.spi.cluster.Cluster;
import io.patchbay.spi.cluster.ClusterProtocol;
import io.patchbay.spi.cluster.DataHolder;
import io.patchbay.spi.cluster.Node;
import io.patchbay.spi.history.EventLogs;
import io.patchbay.spi.realm.RealmDirectory;
import io.patchbay.spi.store.MergeRule;
import io.patchbay.spi.store.Store;
import io.patchbay.support.concurrent.DedicatedEventLoop;
import io.patchbay.support.concurrent.Handover;
import io.patchbay.support.reload.LiveSettings;
import io.patchbay.wamp.Uri;

import org.jspecify.annotations.Nullable;
import org.osgi.framework.BundleContext;
import org.osgi.framework.ServiceRegistration;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Deactivate;
import org.osgi.service.component.annotations.Modified;
import org.osgi.service.component.annotations.Reference;
import org.osgi.service.component.annotations.ReferenceCardinality;
import org.osgi.service.component.annotations.ReferencePolicy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.Collection;
import java.util.Hashtable;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;

/** The Declarative Services component that runs the {@link EventLogService}. */
@Component(
        name = EventLogSettings.PID,
        immediate = true,
        // Without the rule, the latest acknowledgement wins, and a write would make that permanent.
        reference =
                @Reference(
                        name = "mergeRule",
                        service = MergeRule.class,
                        target = "(component.name=" + SubscriptionMergeRule.NAME + ")"),
        service = {ManagementProcedures.class, MetricSource.class, DataHolder.class})
public final class EventLogComponent implements ManagementProcedures, MetricSource, DataHolder {
    private final DedicatedEventLoop loop = new DedicatedEventLoop("patchbay-eventlog");
    private final Set<Cluster> clusters = ConcurrentHashMap.newKeySet();
    private final LiveSettings<EventLogSettings> settings;
    private final EventLogService service;
    private @Nullable CompletableFuture<ServiceRegistration<ClusterProtocol>> protocol;
    private @Nullable ServiceRegistration<EventLogs> registration;
    private @Nullable ServiceRegistration<ReadyCheck> readyCheck;

    @Reference(cardinality = ReferenceCardinality.OPTIONAL, policy = ReferencePolicy.DYNAMIC)
    private volatile @Nullable RealmDirectory realms;

    @Activate
    public EventLogComponent(
            BundleContext bundle, Map<String, Object> properties, @Reference Store store) {
        settings = new LiveSettings<>(EventLogSettings.class, LiveSettings.baseDirectory(bundle));
        settings.load(properties);
        service =
                new EventLogService(
                        settings::get,
                        store,
                        new StoredMembership(store, clusters),
                        loop,
                        InstantSource.system(),
                        systemBootId(),
                        LiveSettings.baseDirectory(bundle).resolve("data/catalog/history"));
    }

    /** Registers the services by hand, because they must be withdrawn in a certain order. */
    @Activate
    void activate(BundleContext bundle) {
        service.catalog().setRealmDeletions(this::isRealmDeleted);
        service.start();
        readyCheck =
                bundle.registerService(
                        ReadyCheck.class, (ReadyCheck) service::unmetCondition, new Hashtable<>());
        registration = bundle.registerService(EventLogs.class, service, new Hashtable<>());
        protocol = service.whenLoaded().thenApply(loaded -> registerProtocol(bundle));
    }

    private ServiceRegistration<ClusterProtocol> registerProtocol(BundleContext bundle) {
        return bundle.registerService(ClusterProtocol.class, service, new Hashtable<>());
    }

    /** Without Linux's boot ID, every crash counts as one of the operating system. */
    private static String systemBootId() {
        try {
            return Keys.hex(Keys.of(Files.readString(Path.of("/proc/sys/kernel/random/boot_id"))));
        } catch (IOException e) {
            return UUID.randomUUID().toString();
        }
    }

    private Optional<Boolean> isRealmDeleted(Uri realm, long generation) {
        return Optional.ofNullable(realms).flatMap(it -> it.isDeleted(realm, generation));
    }

    @Modified
    void modified(Map<String, Object> properties) {
        settings.update(properties, changed -> {});
    }

    /** Keeps the channels open until the other nodes have the last events. */
    @Deactivate
    void deactivate() {
        if (registration != null) {
            registration.unregister();
        }
        service.handOver();
        Handover.await(service::describeUnconfirmedSeals, () -> true, Handover.BUNDLE_TIMEOUT);
        service.close();
        if (protocol != null) {
            protocol.thenAccept(ServiceRegistration::unregister);
        }
        if (readyCheck != null) {
            readyCheck.unregister();
        }
        loop.stopAndAwait();
        settings.close();
    }

    @Reference(cardinality = ReferenceCardinality.OPTIONAL, policy = ReferencePolicy.DYNAMIC)
    void addCluster(Cluster cluster) {
        clusters.add(cluster);
    }

    void removeCluster(Cluster cluster) {
        clusters.remove(cluster);
    }

    @Override
    public Collection<ManagementProcedure> procedures() {
        return new HistoryProcedures(service).procedures();
    }

    @Override
    public DataHolder.Kind kind() {
        return DataHolder.Kind.HISTORY;
    }

    @Override
    public CompletionStage<List<String>> handOver(Set<String> remaining) {
        return service.handOverTo(remaining);
    }

    @Override
    public CopyCheck checkCopies() {
        return service.checkCopies();
    }

    @Override
    public void collect(Sink sink) {
        service.metrics().collect(sink);
    }

    /** The store knows the members that are down, and the node's name without a cluster bundle. */
    private record StoredMembership(Store store, Set<Cluster> clusters) implements Membership {
        @Override
        public String self() {
            return clusters.stream()
                    .map(cluster -> cluster.self().name())
                    .findAny()
                    .orElseGet(store::nodeName);
        }

        @Override
        public Set<String> members() {
            return store.peerNames();
        }

        @Override
        public Set<String> removed() {
            return store.removedNodeNames();
        }

        @Override
        public Set<String> reachable() {
            String self = self();
            return clusters.stream()
                    .flatMap(cluster -> cluster.reachableNodes().stream())
                    .map(Node::name)
                    .filter(name -> !name.equals(self))
                    .collect(Collectors.toSet());
        }
    }
}
