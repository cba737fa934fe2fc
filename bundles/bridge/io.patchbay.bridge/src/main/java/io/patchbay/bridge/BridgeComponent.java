package io.patchbay.bridge;

import io.patchbay.api.bridge.BridgeConnector;
import io.patchbay.api.bridge.ConverterFactory;
import io.patchbay.api.bridge.Sink;
import io.patchbay.api.health.ReadyCheck;
import io.patchbay.api.management.ManagementEvents;
import io.patchbay.api.management.ManagementProcedure;
import io.patchbay.api.management.ManagementProcedures;
import io.patchbay.api.metrics.MetricSource;
import io.patchbay.api.outbound.Outbound;
import io.patchbay.api.serializer.Serializer;
import io.patchbay.api.session.LocalSessions;
import io.patchbay.bridge.config.BridgeSpecRepository;
import io.patchbay.bridge.config.LinkSecretResolver;
import io.patchbay.bridge.failover.QueueReplicator;
import io.patchbay.bridge.mapping.BridgeContext;
import io.patchbay.bridge.mapping.ConverterRegistry;
import io.patchbay.bridge.mapping.MappingData;
import io.patchbay.bridge.mapping.RunningMapping;
import io.patchbay.bridge.mapping.ShardAssignment;
import io.patchbay.bridge.queue.FormatLookup;
import io.patchbay.bridge.spec.SpecNames;
import io.patchbay.spi.cluster.Cluster;
import io.patchbay.spi.cluster.DataHolder;
import io.patchbay.spi.deploy.ShutdownParticipant;
import io.patchbay.spi.deploy.UpdateCheck;
import io.patchbay.spi.realm.RealmDirectory;
import io.patchbay.spi.session.EventTaps;
import io.patchbay.spi.store.Store;
import io.patchbay.support.concurrent.DedicatedEventLoop;
import io.patchbay.support.health.Cause;
import io.patchbay.support.plugin.Providers;
import io.patchbay.support.reload.LiveSettings;
import io.patchbay.wamp.Uri;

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
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * The Declarative Services component of the bridge. It assembles the parts and binds plug-ins and
 * services to them. It does not wait for the store; see {@link BridgeController}.
 */
@Component(
        name = BridgeSettings.PID,
        immediate = true,
        service = {
            ManagementProcedures.class,
            MetricSource.class,
            ReadyCheck.class,
            ShutdownParticipant.class,
            UpdateCheck.class,
            DataHolder.class,
            BridgeComponent.class
        })
public final class BridgeComponent
        implements ManagementProcedures,
                MetricSource,
                ReadyCheck,
                ShutdownParticipant,
                UpdateCheck,
                DataHolder {

    private static final Logger LOG = LoggerFactory.getLogger(BridgeComponent.class);

    private final Providers<Serializer> serializers = new Providers<>(Serializer.class);
    private final DedicatedEventLoop diskLoop = new DedicatedEventLoop("patchbay-bridge-replicas");
    private final ShardAssignment shardAssignment = new ShardAssignment();
    private final MappingStatePublisher stateEvents = new MappingStatePublisher();
    private final MappingErrorLogger errorLogger =
            new MappingErrorLogger(
                    (mapping, cause) ->
                            LOG.warn("Mapping {} reports an error: {}", mapping, cause));
    private final QueueDirectoryLock directoryLock;
    private final BridgeSpecRepository specs;
    private final QueueReplicator replicator;
    private final LinkAndMappingManager bridges;
    private final BridgeProcedures procedures;
    private final BridgeConfiguration configuration;
    private final BridgeController controller;

    @Reference(
            cardinality = ReferenceCardinality.OPTIONAL,
            policy = ReferencePolicy.DYNAMIC,
            policyOption = ReferencePolicyOption.GREEDY)
    private volatile @Nullable ManagementEvents events;

    @Reference(cardinality = ReferenceCardinality.OPTIONAL, policy = ReferencePolicy.DYNAMIC)
    private volatile @Nullable RealmDirectory realms;

    @Activate
    public BridgeComponent(
            BundleContext bundle,
            Map<String, Object> properties,
            @Reference LocalSessions sessions,
            @Reference EventTaps taps,
            @Reference Outbound outbound) {
        Path base = LiveSettings.baseDirectory(bundle);
        var liveSettings = new LiveSettings<>(BridgeSettings.class, base);
        BridgeSettings settings = liveSettings.load(properties);
        var secretResolver = new LinkSecretResolver(outbound::resolveSecrets);
        this.directoryLock = new QueueDirectoryLock(settings.directory());
        this.specs = new BridgeSpecRepository(settings.directory());
        String agent = "Patchbay-" + bundle.getBundle().getVersion();
        FormatLookup formats = name -> Optional.ofNullable(serializers.get(name));
        this.replicator =
                new QueueReplicator(
                        settings.directory().resolve("_replicas"),
                        id -> specs.realmOf(SpecNames.mappingOf(id)),
                        formats,
                        settings.failoverTimeout(),
                        diskLoop);
        var context =
                new BridgeContext(
                        sessions,
                        taps,
                        this::isRoutingReady,
                        formats,
                        settings.directory(),
                        specs::origin,
                        Map.of("node", "patchbay", "agent", agent),
                        shardAssignment,
                        replicator,
                        new MappingData(
                                settings.directory(),
                                base.resolve("data/catalog/bridge"),
                                sessions,
                                replicator),
                        new ConverterRegistry(base, secretResolver, this::connectorTimeout));
        context.data().catalog().setRealmDeletions(this::isRealmDeleted);
        this.bridges = new LinkAndMappingManager(context, secretResolver, this::connectorTimeout);
        var validator = new SpecValidator(bridges, secretResolver);
        this.configuration =
                new BridgeConfiguration(
                        liveSettings, base, specs, validator, new SpecRedactor(bridges));
        this.controller =
                new BridgeController(configuration, specs, bridges, new StartupChecks(bundle));
        this.procedures =
                new BridgeProcedures(
                        controller, specs, bridges, validator, Thread::startVirtualThread);
        try {
            controller.start(this::monitor);
        } catch (RuntimeException | LinkageError e) {
            deactivate();
            throw e;
        }
    }

    private boolean isRoutingReady() {
        return controller.isRoutingReady();
    }

    private Optional<Boolean> isRealmDeleted(Uri realm, long generation) {
        return Optional.ofNullable(realms).flatMap(it -> it.isDeleted(realm, generation));
    }

    private Duration connectorTimeout() {
        return configuration.settings().connectorTimeout();
    }

    private void monitor() {
        bridges.reloadSecrets();
        List<RunningMapping.Snapshot> snapshots = bridges.reportFailingLinks();
        replicator.tick();
        replicationCondition(); // ends the startup even if nobody asks for readiness
        stateEvents.publishChanges(bridges, snapshots, events);
        for (RunningMapping.Snapshot snapshot : snapshots) {
            errorLogger.update(
                    snapshot.mapping().spec().name(), errorToLog(snapshot), System.nanoTime());
        }
    }

    /** Ignores that a realm is missing, or recently was, only because no realms are loaded. */
    private String errorToLog(RunningMapping.Snapshot snapshot) {
        LocalSessions sessions = bridges.context().sessions();
        Uri realm = Uri.of(snapshot.mapping().spec().realm());
        boolean isMissing =
                sessions.generation(RealmDirectory.MASTER).isPresent()
                        && sessions.generation(realm).isEmpty();
        String error = snapshot.recentError();
        return isMissing || !error.equals(Cause.missingRealm(realm)) ? error : "";
    }

    @Modified
    void modified(Map<String, Object> properties) {
        controller.update(properties);
    }

    @Override
    public void stopSources() {
        bridges.stopSources();
    }

    @Deactivate
    void deactivate() {
        controller.shutdown();
        try (directoryLock) {
            bridges.close();
            replicator.close();
            diskLoop.stopAndAwait();
            controller.awaitTermination();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } finally {
            configuration.close();
            specs.close();
        }
    }

    @Reference(cardinality = ReferenceCardinality.MULTIPLE, policy = ReferencePolicy.DYNAMIC)
    void addSerializer(Serializer serializer, Map<String, Object> properties) {
        serializers.add(serializer, properties, Serializer::name);
    }

    void removeSerializer(Serializer serializer) {
        serializers.remove(serializer);
    }

    @Reference(cardinality = ReferenceCardinality.MULTIPLE, policy = ReferencePolicy.DYNAMIC)
    void addConnector(BridgeConnector connector, Map<String, Object> properties) {
        bridges.addConnector(connectorName(properties), connector, properties);
        configuration.checkWithConnectors();
        specs.onPluginAdded();
    }

    /**
     * Waits briefly until the connector's links are closed, so that they close before its bundle
     * stops.
     */
    void removeConnector(BridgeConnector connector) {
        try {
            bridges.removeConnector(connector);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    @Reference(cardinality = ReferenceCardinality.MULTIPLE, policy = ReferencePolicy.DYNAMIC)
    void addConverter(ConverterFactory factory, Map<String, Object> properties) {
        bridges.context().converters().add(factory, properties);
        controller.onConverterAdded();
        specs.onPluginAdded();
    }

    void removeConverter(ConverterFactory factory) {
        bridges.context().converters().remove(factory);
    }

    @Override
    public Baseline beforeUpdate() {
        return bridges.beforeUpdate();
    }

    @Override
    public Optional<List<Failure>> failures() {
        if (!controller.hasAllLinks()) {
            return Optional.empty();
        }
        return Optional.of(bridges.failures());
    }

    private static String connectorName(Map<String, Object> properties) {
        return String.valueOf(properties.get(BridgeConnector.NAME));
    }

    @Reference(
            cardinality = ReferenceCardinality.OPTIONAL,
            policy = ReferencePolicy.DYNAMIC,
            policyOption = ReferencePolicyOption.GREEDY)
    void addCluster(Cluster cluster) {
        controller.awaitRouting(); // the cluster bundle may have been replaced
        shardAssignment.connect(cluster);
        replicator.connect(cluster);
    }

    void removeCluster(Cluster cluster) {
        shardAssignment.disconnect(cluster);
        bridges.awaitSourcesSettled(); // while the links to other nodes are still open

        replicator.disconnect(cluster);
    }

    @Reference(
            cardinality = ReferenceCardinality.OPTIONAL,
            policy = ReferencePolicy.DYNAMIC,
            policyOption = ReferencePolicyOption.GREEDY)
    void addStore(Store added) {
        shardAssignment.checkMembership(added.peerNames());
        controller.addStore(added);
    }

    void removeStore(Store removed) {
        controller.removeStore(removed);
    }

    BridgeController controller() {
        return controller;
    }

    BridgeSpecRepository specs() {
        return specs;
    }

    LinkAndMappingManager bridges() {
        return bridges;
    }

    @Override
    public Collection<ManagementProcedure> procedures() {
        return procedures.procedures();
    }

    @Override
    public DataHolder.Kind kind() {
        return DataHolder.Kind.BRIDGE;
    }

    @Override
    public CompletionStage<List<String>> handOver(Set<String> remaining) {
        // In the order in which events pass, so that none slips between the checks.
        List<String> inMemory = bridges.describeEventsInMemory();
        return describeData(() -> replicator.handOver(remaining))
                .thenApply(stored -> Stream.concat(inMemory.stream(), stored.stream()).toList());
    }

    @Override
    public CopyCheck checkCopies() {
        CopyCheck queues = replicator.checkCopies();
        return running -> describeData(() -> queues.poll(running));
    }

    /** Describes the data that is not open, and what the replicator finds in the rest. */
    private CompletionStage<List<String>> describeData(
            Supplier<CompletionStage<List<String>>> describeOpen) {
        if (!controller.hasAllMappings()) {
            return CompletableFuture.completedStage(List.of("the bridge is starting"));
        }
        List<String> closed = bridges.describeUnreplicated();
        return describeOpen
                .get()
                .thenApply(open -> Stream.concat(closed.stream(), open.stream()).toList());
    }

    @Override
    public void collect(Sink sink) {
        BridgeMetrics.collect(bridges, sink);
    }

    @Override
    public Optional<String> unmetCondition() {
        return controller.unmetCondition().or(this::replicationCondition);
    }

    /** The mappings and the other nodes are known only when routing is ready. */
    private Optional<String> replicationCondition() {
        return isRoutingReady() ? replicator.unmetCondition() : Optional.empty();
    }
}
