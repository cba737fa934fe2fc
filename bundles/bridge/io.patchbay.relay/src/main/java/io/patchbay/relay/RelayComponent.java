package io.patchbay.relay;

import io.patchbay.api.listener.ListenerRegistration;
import io.patchbay.api.management.ManagementProcedure;
import io.patchbay.api.management.ManagementProcedures;
import io.patchbay.api.metrics.MetricSource;
import io.patchbay.api.outbound.Outbound;
import io.patchbay.api.serializer.Serializer;
import io.patchbay.relay.link.RealmLink;
import io.patchbay.relay.link.RelayCounters;
import io.patchbay.relay.spec.RelaySpec;
import io.patchbay.relay.spec.RelaySpecReader;
import io.patchbay.spi.cluster.Cluster;
import io.patchbay.spi.cluster.DataHolder;
import io.patchbay.spi.session.RawSessions;
import io.patchbay.spi.store.Store;
import io.patchbay.spi.transport.ClientTransport;
import io.patchbay.support.concurrent.Threads;
import io.patchbay.support.metrics.ScopedSink;
import io.patchbay.support.plugin.Providers;
import io.patchbay.support.reload.LiveSettings;
import io.patchbay.support.spec.SpecConfiguration;
import io.patchbay.support.spec.SpecRepository;

import org.jspecify.annotations.Nullable;
import org.osgi.framework.BundleContext;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Deactivate;
import org.osgi.service.component.annotations.Modified;
import org.osgi.service.component.annotations.Reference;
import org.osgi.service.component.annotations.ReferenceCardinality;
import org.osgi.service.component.annotations.ReferencePolicy;
import org.osgi.service.component.annotations.ReferencePolicyOption;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.nio.file.Path;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.RejectedExecutionException;

/** The Declarative Services component that runs router-to-router relays. */
@Component(
        name = RelayComponent.PID,
        configurationPid = RelayComponent.PID,
        immediate = true,
        service = {ManagementProcedures.class, MetricSource.class, DataHolder.class})
public final class RelayComponent implements ManagementProcedures, MetricSource, DataHolder {
    static final String PID = "io.patchbay.relay";
    static final String FILE = PID + ".cfg";

    private static final Logger LOG = LoggerFactory.getLogger(RelayComponent.class);

    /** The sessions and the connection of an idle relay. */
    private static final long RELAY_BYTES = 48 * 1024;

    /** The serializers for connections to remote routers, in order of preference. */
    private static final List<String> PREFERRED_FORMATS = List.of("msgpack", "cbor", "json");

    private final ExecutorService worker =
            Executors.newSingleThreadExecutor(Threads.factory("patchbay-relay"));
    private final Providers<Serializer> serializers = new Providers<>(Serializer.class);
    private final SpecRepository<RelaySpec> specs;
    private final LiveSettings<RelaySettings> settings = new LiveSettings<>(RelaySettings.class);
    private final SpecConfiguration configuration;
    private final Store store;
    private final RelayManager relays;
    private final RelayProcedures procedures;
    private final ListenerRegistration storeRegistration;
    private @Nullable ListenerRegistration clusterRegistration;

    @Activate
    public RelayComponent(
            BundleContext bundle,
            Map<String, Object> properties,
            @Reference RawSessions sessions,
            @Reference ClientTransport transport,
            @Reference Outbound outbound,
            @Reference Store store) {
        Path base = Path.of(Optional.ofNullable(bundle.getProperty("patchbay.base")).orElse("."));
        this.specs = newRepository(base);
        this.store = store;
        String agent = "Patchbay-relay-" + bundle.getBundle().getVersion();
        var context =
                new RealmLink.Context(
                        sessions,
                        transport,
                        this::preferredSerializer,
                        agent,
                        Thread::startVirtualThread);
        this.relays = new RelayManager(context, outbound);
        this.procedures = new RelayProcedures(specs, store, relays, this::reconcile);
        this.storeRegistration = specs.listen(store, this::reconcile);
        this.configuration =
                new SpecConfiguration(store, specs, FILE, "relay.", RelayConfigParser::parse);
        modified(properties);
    }

    @Modified
    void modified(Map<String, Object> properties) {
        settings.update(properties, it -> configuration.update(it.keys(), properties));
        specs.refresh(store);
        reconcile();
    }

    private CompletionStage<Void> reconcile() {
        try {
            return CompletableFuture.runAsync(this::applySpecs, worker);
        } catch (RejectedExecutionException e) {
            return CompletableFuture.completedStage(null); // already deactivated
        }
    }

    private void applySpecs() {
        try {
            specs.refresh(store);
            relays.apply(specs.all());
        } catch (RuntimeException e) {
            LOG.error(
                    "Failed to apply the relay specifications; relays may be outdated or stopped",
                    e);
        }
    }

    @Deactivate
    void deactivate() {
        settings.close();
        configuration.close();
        storeRegistration.close();
        worker.shutdown();
        relays.close();
        specs.quarantine().close();
    }

    private @Nullable Serializer preferredSerializer() {
        return PREFERRED_FORMATS.stream()
                .map(serializers::get)
                .filter(serializer -> serializer != null)
                .findFirst()
                .orElse(null);
    }

    @Reference(cardinality = ReferenceCardinality.MULTIPLE, policy = ReferencePolicy.DYNAMIC)
    void addSerializer(Serializer serializer, Map<String, Object> properties) {
        serializers.add(serializer, properties, Serializer::name);
    }

    void removeSerializer(Serializer serializer) {
        serializers.remove(serializer);
    }

    @Reference(
            cardinality = ReferenceCardinality.OPTIONAL,
            policy = ReferencePolicy.DYNAMIC,
            policyOption = ReferencePolicyOption.GREEDY)
    synchronized void addCluster(Cluster cluster) {
        relays.setCluster(cluster);
        clusterRegistration = cluster.watch(reachableNodes -> reconcile());
    }

    synchronized void removeCluster(Cluster cluster) {
        if (clusterRegistration != null) {
            clusterRegistration.close();
            clusterRegistration = null;
        }
        relays.setCluster(null);
        reconcile();
    }

    @Override
    public Collection<ManagementProcedure> procedures() {
        return procedures.procedures();
    }

    @Override
    public DataHolder.Kind kind() {
        return DataHolder.Kind.RELAYS;
    }

    /** A leaving node stops its relays at once, so waiting in the handover would be too late. */
    @Override
    public Optional<String> refusalToLeave() {
        return describeBuffered().stream().findFirst();
    }

    @Override
    public CompletionStage<List<String>> handOver(Set<String> remaining) {
        return CompletableFuture.completedStage(describeBuffered());
    }

    private List<String> describeBuffered() {
        return relays.links().stream().flatMap(link -> link.describeBuffered().stream()).toList();
    }

    @Override
    public void collect(Sink sink) {
        relays.links().forEach(link -> collect(sink, link));
    }

    private static void collect(Sink target, RealmLink link) {
        String relay = link.relay().name();
        String realm = link.realm().uri().toString();
        var sink = new ScopedSink(target, "patchbay_relay_", "relay", relay, "realm", realm);
        RelayCounters counters = link.counters();
        boolean isUp = link.state() == RealmLink.State.CONNECTED;
        sink.gauge("up", "Whether the relay is connected and forwarding", isUp ? 1 : 0);
        sink.counter(
                "connects_total",
                "Sessions established with the remote router",
                counters.connects.sum());
        for (RelayCounters.Traffic traffic : List.of(counters.out, counters.in)) {
            String[] direction = {"direction", traffic.direction};
            sink.counter(
                    "calls_total", "Calls forwarded `out` or `in`", traffic.calls.sum(), direction);
            sink.counter(
                    "events_total",
                    "Events forwarded `out` or `in`",
                    traffic.events.sum(),
                    direction);
        }
        sink.counter(
                "dropped_total",
                "Events dropped and buffered calls discarded",
                counters.dropped.sum());
        sink.counter(
                "rejected_total",
                "Sampled events that the destination router rejected",
                counters.rejected.sum());
        sink.counter(
                "looped_total",
                "Calls and events discarded by loop detection",
                counters.looped.sum());
    }

    static SpecRepository<RelaySpec> newRepository(Path base) {
        return new SpecRepository<>("relay", "relays", new RelaySpecReader(base)::read)
                .limitedBy(RELAY_BYTES);
    }
}
