package io.patchbay.bridge;

import io.patchbay.api.bridge.BridgeConnector;
import io.patchbay.api.bridge.ConverterFactory;
import io.patchbay.api.bridge.Sink;
import io.patchbay.api.config.ConfigException;
import io.patchbay.api.config.SecretProvider;
import io.patchbay.api.health.ReadyCheck;
import io.patchbay.api.listener.ListenerRegistration;
import io.patchbay.api.management.ManagementError;
import io.patchbay.api.management.ManagementEvents;
import io.patchbay.api.management.ManagementProcedure;
import io.patchbay.api.management.ManagementProcedures;
import io.patchbay.api.metrics.MetricSource;
import io.patchbay.api.serializer.Serializer;
import io.patchbay.api.session.EventTaps;
import io.patchbay.api.session.LocalSessions;
import io.patchbay.api.transport.Connection;
import io.patchbay.api.transport.ConnectionHandler;
import io.patchbay.bridge.config.BridgeSettings;
import io.patchbay.bridge.config.BridgeSpecRepository;
import io.patchbay.bridge.config.FileSecretProvider;
import io.patchbay.bridge.config.LinkSecretResolver;
import io.patchbay.bridge.convert.ConversionContext;
import io.patchbay.bridge.convert.ConversionException;
import io.patchbay.bridge.convert.LoopDetector;
import io.patchbay.bridge.convert.TemplateContext;
import io.patchbay.bridge.failover.QueueReplicator;
import io.patchbay.bridge.mapping.BridgeContext;
import io.patchbay.bridge.mapping.ConverterRegistry;
import io.patchbay.bridge.mapping.RunningMapping;
import io.patchbay.bridge.mapping.ShardAssignment;
import io.patchbay.bridge.queue.FormatLookup;
import io.patchbay.bridge.spec.BridgeSpecFile;
import io.patchbay.bridge.spec.LinkSpec;
import io.patchbay.bridge.spec.MappingSpec;
import io.patchbay.bridge.spec.SpecNames;
import io.patchbay.bridge.support.MappingStats;
import io.patchbay.expression.InvalidExpressionException;
import io.patchbay.json.InvalidJsonException;
import io.patchbay.spi.cluster.Cluster;
import io.patchbay.spi.cluster.ClusterProtocol;
import io.patchbay.spi.cluster.Node;
import io.patchbay.spi.cluster.NodeRemovalListener;
import io.patchbay.spi.store.Store;
import io.patchbay.support.concurrent.DedicatedEventLoop;
import io.patchbay.support.plugin.PluginGuard;
import io.patchbay.support.plugin.Providers;
import io.patchbay.support.reload.FileReloader;
import io.patchbay.support.reload.LiveSettings;
import io.patchbay.support.secret.SecretReferences;

import org.jspecify.annotations.Nullable;
import org.osgi.framework.BundleContext;
import org.osgi.framework.InvalidSyntaxException;
import org.osgi.framework.ServiceReference;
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

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collection;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executors;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/**
 * The Declarative Services component of the bridge. It starts from the specifications on disk
 * without waiting for the store, so that events are queued as soon as realms exist.
 */
@Component(
        name = BridgeSettings.PID,
        immediate = true,
        service = {
            ManagementProcedures.class,
            MetricSource.class,
            ReadyCheck.class,
            ClusterProtocol.class,
            NodeRemovalListener.class,
            Runnable.class
        },
        property = "patchbay.shutdown=sources")
public final class BridgeComponent
        implements ManagementProcedures,
                MetricSource,
                ReadyCheck,
                ClusterProtocol,
                NodeRemovalListener,
                Runnable,
                BridgeProcedures.Control {
    private static final Logger LOG = LoggerFactory.getLogger(BridgeComponent.class);
    private static final long READY_POLL_MILLIS = 50;
    private static final long WORKER_STOP_TIMEOUT_S = 1;

    private final ScheduledExecutorService worker =
            Executors.newSingleThreadScheduledExecutor(
                    task -> Thread.ofPlatform().name("patchbay-bridge").daemon().unstarted(task));
    private final Providers<Serializer> serializers = new Providers<>(Serializer.class);
    private final SecretReferences secrets = new SecretReferences();
    private final DedicatedEventLoop diskLoop = new DedicatedEventLoop("patchbay-bridge-replicas");
    private final ShardAssignment shardAssignment = new ShardAssignment();
    private final MappingStatePublisher stateEvents = new MappingStatePublisher();
    private final MappingErrorLogger errorLogger =
            new MappingErrorLogger(
                    (mapping, cause) ->
                            LOG.warn("Mapping {} reports an error: {}", mapping, cause));
    private final BundleContext bundle;
    private final Path base;
    private final QueueDirectoryLock directoryLock;
    private final BridgeSpecRepository specs;
    private final QueueReplicator replicator;
    private final LinkAndMappingManager bridges;
    private final BridgeProcedures procedures;
    private final SpecValidator validator;
    private final LiveSettings<BridgeSettings> liveSettings;
    private volatile BridgeSettings settings;
    private volatile FileReloader reloader;
    private volatile BridgeSpecFile file = BridgeSpecFile.EMPTY;

    /** An error in the configuration in force that a plug-in found when it was installed. */
    private volatile Optional<String> connectorError = Optional.empty();

    private volatile Optional<String> converterError = Optional.empty();

    private volatile boolean isRoutingReady;

    /** Whether the core knows that all mappings, including the stored ones, have their taps. */
    private volatile boolean isAttached;

    private volatile @Nullable Store store;
    private @Nullable ListenerRegistration storeRegistration;

    @Reference(
            cardinality = ReferenceCardinality.OPTIONAL,
            policy = ReferencePolicy.DYNAMIC,
            policyOption = ReferencePolicyOption.GREEDY)
    private volatile @Nullable ManagementEvents events;

    @Activate
    public BridgeComponent(
            BundleContext bundle,
            Map<String, Object> properties,
            @Reference LocalSessions sessions,
            @Reference EventTaps taps) {
        this.bundle = bundle;
        this.base = LiveSettings.baseDirectory(bundle);
        this.liveSettings = new LiveSettings<>(BridgeSettings.class, base);
        this.settings = liveSettings.load(properties);
        this.reloader = new FileReloader(settings.file(), this::loadFile);
        this.directoryLock = new QueueDirectoryLock(settings.directory());
        this.specs = new BridgeSpecRepository(settings.directory());
        String agent = "Patchbay-" + bundle.getBundle().getVersion();
        FormatLookup formats = name -> Optional.ofNullable(serializers.get(name));
        this.replicator =
                new QueueReplicator(
                        settings.directory().resolve("_replicas"),
                        formats,
                        settings.failoverTimeout(),
                        diskLoop);
        var context =
                new BridgeContext(
                        sessions,
                        taps,
                        () -> isRoutingReady,
                        formats,
                        settings.directory(),
                        specs::origin,
                        Map.of("node", "patchbay", "agent", agent),
                        shardAssignment,
                        replicator,
                        new ConverterRegistry(
                                base,
                                new LinkSecretResolver(secrets),
                                () -> settings.connectorTimeout()));
        secrets.add(new FileSecretProvider(base.resolve("etc/secrets")), Providers.BUILT_IN);
        this.bridges =
                new LinkAndMappingManager(
                        context,
                        new LinkSecretResolver(secrets),
                        () -> settings.connectorTimeout());
        this.validator = new SpecValidator(bridges, new LinkSecretResolver(secrets), this::dryRun);
        this.procedures = new BridgeProcedures(this, task -> Thread.ofVirtual().start(task));
        try {
            reloader.poll();
            if (reloader.unmetCondition().isPresent()) {
                applyConfiguration(); // the stored mappings still queue their events
            }
        } catch (RuntimeException | LinkageError e) {
            deactivate();
            throw e;
        }
        worker.scheduleWithFixedDelay(this::runMaintenance, 1, 1, TimeUnit.SECONDS);
        worker.execute(this::enableSourcesWhenReady);
    }

    /**
     * Lets inbound mappings publish once the stored mappings and the subscriptions on other nodes
     * are known.
     */
    private void enableSourcesWhenReady() {
        if (worker.isShutdown()) {
            return;
        }
        long delayMillis = READY_POLL_MILLIS;
        try {
            if (!isAttached && store != null && reloader.unmetCondition().isEmpty()) {
                applyStoredSpecs();
            }
            if (routingChecksPass()) {
                applyStoredSpecs();
                isRoutingReady = true;
                return;
            }
        } catch (RuntimeException e) {
            LOG.error("Failed to enable inbound mappings; retrying", e);
            delayMillis = TimeUnit.SECONDS.toMillis(5);
        }
        worker.schedule(this::enableSourcesWhenReady, delayMillis, TimeUnit.MILLISECONDS);
    }

    /** Looks the checks up, because a bound reference would omit a component that is activating. */
    private boolean routingChecksPass() {
        try {
            return store != null
                    && configurationError().isEmpty()
                    && !shardAssignment.isSearching()
                    && bundle
                            .getServiceReferences(ReadyCheck.class, "(" + ReadyCheck.ROUTING + ")")
                            .stream()
                            .allMatch(this::passes);
        } catch (InvalidSyntaxException e) {
            throw new IllegalStateException(e);
        }
    }

    private boolean passes(ServiceReference<ReadyCheck> reference) {
        ReadyCheck check = bundle.getService(reference);
        try {
            return check != null
                    && PluginGuard.guard(ReadyCheck.class, check).unmetCondition().isEmpty();
        } finally {
            bundle.ungetService(reference);
        }
    }

    /**
     * Stops the inbound mappings. The launcher calls this before the router closes its sessions.
     */
    @Override
    public void run() {
        bridges.stopSources();
    }

    /**
     * Applies changes to the links and the file path immediately, without restarting unchanged
     * mappings.
     */
    @Modified
    void modified(Map<String, Object> properties) {
        worker.execute(() -> liveSettings.update(properties, this::applySettings));
    }

    private void applySettings(BridgeSettings changed) {
        changed.links().forEach(validator::validateLink);
        if (!changed.file().equals(settings.file())) {
            changed.requireFile(base);
            reloader = new FileReloader(changed.file(), this::loadFile);
        }
        settings = changed;
        reloader.retryIfRejected();
        reloader.reloadIfAccepted();
        applyConfiguration();
    }

    private void loadFile(Path path) throws IOException, InvalidJsonException {
        settings.requireFile(base);
        BridgeSpecFile loaded =
                Files.notExists(path)
                        ? BridgeSpecFile.EMPTY
                        : BridgeSpecFile.read(Files.readAllBytes(path));
        validate(loaded, true);
        if (Files.notExists(path) && !loaded.equals(file)) {
            LOG.warn(
                    "Bridge file {} no longer exists; removing its {} links and {} mappings",
                    path,
                    file.links().size(),
                    file.mappings().size());
        } else if (!loaded.equals(file)) {
            LOG.info("Loaded bridge file {} with {} mappings", path, loaded.mappings().size());
        }
        file = loaded;
        specs.declare(settings.links(), loaded);
        applyConfiguration();
    }

    private void validate(BridgeSpecFile candidate, boolean checkTemplates) {
        var links = new HashMap<>(specs.linkRepository().all());
        for (LinkSpec link :
                Stream.concat(settings.links().stream(), candidate.links().stream()).toList()) {
            validator.validateLink(link);
            links.put(link.name(), link);
        }
        for (MappingSpec mapping : candidate.mappings()) {
            if (checkTemplates) {
                validator.validateMapping(mapping, links.get(mapping.link()));
            } else {
                validator.validateOptions(mapping, links.get(mapping.link()));
            }
        }
        // The candidate replaces the current file, and takes precedence over stored mappings.
        var mappings = new HashMap<>(specs.mappingRepository().all());
        file.mappings().forEach(mapping -> mappings.remove(mapping.name()));
        candidate.mappings().forEach(mapping -> mappings.put(mapping.name(), mapping));
        validator.validateClientIds(mappings.values(), links, candidate.mappings()::contains);
    }

    private synchronized void updateConnectorError() {
        connectorError = errorOf(() -> validate(file, false));
    }

    private void updateConverterError() {
        converterError = errorOf(() -> file.mappings().forEach(validator::validateConverters));
    }

    private Optional<String> errorOf(Runnable validation) {
        try {
            validation.run();
            return Optional.empty();
        } catch (ConfigException e) {
            String files = settings.file() + " or " + BridgeSettings.PID + ".cfg";
            String error = "Invalid bridge configuration in " + files + ": " + e.getMessage();
            LOG.error("{}; the router is not ready until it is corrected", error);
            return Optional.of(error);
        }
    }

    private Optional<String> configurationError() {
        return reloader.unmetCondition().or(() -> connectorError).or(() -> converterError);
    }

    private void applyConfiguration() {
        specs.configure(settings.links(), file);
        bridges.apply(specs.links(), specs.mappings());
        if (connectorError.isPresent()) {
            updateConnectorError();
        }
        if (converterError.isPresent()) {
            updateConverterError();
        }
    }

    private void runMaintenance() {
        try {
            reloader.poll();
            if (store != null) {
                specs.compareFiles();
            }
            bridges.retryFailedStarts();
            bridges.reportFailingLinks();
            replicator.tick();
            stateEvents.publishChanges(bridges, events);
            for (RunningMapping mapping : bridges.mappings()) {
                errorLogger.update(
                        mapping.spec().name(), mapping.currentOrRecentError(), System.nanoTime());
            }
        } catch (RuntimeException e) {
            LOG.error("Periodic bridge maintenance failed; retrying in one second", e);
        }
    }

    @Deactivate
    void deactivate() {
        liveSettings.close();
        worker.shutdown();
        specs.close();
        try (directoryLock) {
            bridges.close();
            replicator.close();
            diskLoop.stopAndAwait();
            if (!worker.awaitTermination(WORKER_STOP_TIMEOUT_S, TimeUnit.SECONDS)) {
                worker.shutdownNow();
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    @Reference(cardinality = ReferenceCardinality.MULTIPLE, policy = ReferencePolicy.DYNAMIC)
    void addSecrets(SecretProvider provider, Map<String, Object> properties) {
        secrets.add(provider, properties);
    }

    void removeSecrets(SecretProvider provider) {
        secrets.remove(provider);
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
        updateConnectorError();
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
        bridges.mappings().forEach(RunningMapping::onConverterAdded);
        try {
            // Compiling schemas on this thread could exceed the bundle's activation timeout.
            worker.execute(this::updateConverterError);
        } catch (RejectedExecutionException e) {
            LOG.debug("Skipping the validation of converter settings during shutdown", e);
        }
    }

    void removeConverter(ConverterFactory factory) {
        bridges.context().converters().remove(factory);
    }

    private static String connectorName(Map<String, Object> properties) {
        return SpecNames.normalize(String.valueOf(properties.get(BridgeConnector.NAME)));
    }

    @Reference(
            cardinality = ReferenceCardinality.OPTIONAL,
            policy = ReferencePolicy.DYNAMIC,
            policyOption = ReferencePolicyOption.GREEDY)
    void addCluster(Cluster cluster) {
        if (isRoutingReady) {
            // A replaced cluster bundle must learn the subscriptions on other nodes first.
            isRoutingReady = false;
            worker.schedule(this::enableSourcesWhenReady, READY_POLL_MILLIS, TimeUnit.MILLISECONDS);
        }
        shardAssignment.connect(cluster);
        replicator.connect(cluster);
    }

    void removeCluster(Cluster cluster) {
        shardAssignment.disconnect(cluster);
        bridges.awaitSourcesSettled(); // while the links to other nodes are still open
        replicator.disconnect(cluster);
    }

    @Override
    public String name() {
        return replicator.name();
    }

    @Override
    public ConnectionHandler open(Connection channel, Node node, int index) {
        return replicator.open(channel, node, index);
    }

    @Override
    public void onNodeRemoved(String node) {
        replicator.onNodeRemoved(node);
    }

    @Reference(
            cardinality = ReferenceCardinality.OPTIONAL,
            policy = ReferencePolicy.DYNAMIC,
            policyOption = ReferencePolicyOption.GREEDY)
    void addStore(Store added) {
        specs.attach(added);
        store = added;
        storeRegistration =
                added.listen(
                        changes -> {
                            if (changes.stream().anyMatch(it -> it.map().startsWith("bridge."))) {
                                reconcile();
                            }
                        });
        reconcile();
    }

    void removeStore(Store removed) {
        ListenerRegistration registration = storeRegistration;
        if (store == removed && registration != null) {
            registration.close();
            store = null;
        }
    }

    @Override
    public CompletionStage<Void> reconcile() {
        try {
            return CompletableFuture.runAsync(this::applyStoredSpecs, worker);
        } catch (RejectedExecutionException e) {
            return CompletableFuture.completedStage(null); // already deactivated
        }
    }

    private void applyStoredSpecs() {
        Store current = store;
        if (current != null) {
            specs.load(current);
            bridges.apply(specs.links(), specs.mappings());
            if (!isAttached && reloader.unmetCondition().isEmpty()) {
                bridges.markAttached();
                isAttached = true;
            }
        }
    }

    @Override
    public BridgeSpecRepository specs() {
        return specs;
    }

    @Override
    public LinkAndMappingManager bridges() {
        return bridges;
    }

    @Override
    public Store store() {
        Store current = store;
        if (current == null) {
            throw ManagementError.exception(
                    ManagementError.INTERNAL_ERROR, "the store is unavailable");
        }
        return current;
    }

    @Override
    public SpecValidator validator() {
        return validator;
    }

    @Override
    public Map<String, Object> preview(MappingSpec spec, Map<String, Object> sample)
            throws InvalidExpressionException, ConversionException {
        return dryRun(spec).preview(sample);
    }

    private MappingDryRun dryRun(MappingSpec spec) {
        TemplateContext templates = bridges.templateContext(spec.link());
        var loopDetector = new LoopDetector(specs::origin, spec.link());
        FormatLookup formats = bridges.context().formats();
        return new MappingDryRun(
                spec,
                new ConversionContext(templates, loopDetector, formats, new MappingStats()),
                bridges.context().converters());
    }

    @Override
    public Collection<ManagementProcedure> procedures() {
        return procedures.procedures();
    }

    @Override
    public void collect(Sink sink) {
        BridgeMetrics.collect(bridges, sink);
        specs.collect(sink);
    }

    /** Requires a valid configuration, and no errors in the mappings that set {@code ready}. */
    @Override
    public Optional<String> unmetCondition() {
        Optional<String> error = configurationError();
        if (error.isPresent()) {
            return error;
        }
        if (!isRoutingReady && routingChecksPass()) {
            return Optional.of("the stored bridge mappings are being loaded");
        }
        return bridges.mappings().stream()
                .filter(mapping -> mapping.spec().isRequiredForReadiness())
                .filter(mapping -> !mapping.currentError().isEmpty())
                .map(mapping -> "mapping " + mapping.spec().name() + ": " + mapping.currentError())
                .findFirst();
    }
}
