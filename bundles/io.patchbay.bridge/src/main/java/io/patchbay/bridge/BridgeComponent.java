package io.patchbay.bridge;

import io.patchbay.api.bridge.BridgeConnector;
import io.patchbay.api.cluster.ChannelUser;
import io.patchbay.api.cluster.Cluster;
import io.patchbay.api.cluster.Expulsion;
import io.patchbay.api.cluster.Node;
import io.patchbay.api.config.InvalidSetting;
import io.patchbay.api.config.SecretProvider;
import io.patchbay.api.config.Secrets;
import io.patchbay.api.health.ReadyCheck;
import io.patchbay.api.management.ManagementError;
import io.patchbay.api.management.ManagementEvents;
import io.patchbay.api.management.ManagementProcedure;
import io.patchbay.api.management.ManagementProcedures;
import io.patchbay.api.metrics.MetricSource;
import io.patchbay.api.serializer.Serializer;
import io.patchbay.api.session.EventTaps;
import io.patchbay.api.session.LocalSessions;
import io.patchbay.api.store.Store;
import io.patchbay.api.transport.Connection;
import io.patchbay.api.transport.Peer;
import io.patchbay.bridge.queue.Formats;
import io.patchbay.bridge.spec.InvalidSpec;
import io.patchbay.bridge.spec.MappingSpec;
import io.patchbay.bridge.spec.Names;
import io.patchbay.bridge.takeover.Replicator;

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
import org.osgi.service.metatype.annotations.AttributeDefinition;
import org.osgi.service.metatype.annotations.Designate;
import org.osgi.service.metatype.annotations.ObjectClassDefinition;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.nio.file.Path;
import java.util.Collection;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executors;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;

/**
 * The bridges as OSGi sees them. Begins with what it knows from files, before there is a store, so
 * that events are collected as soon as there are realms.
 */
@Component(
        name = BridgeComponent.PID,
        immediate = true,
        service = {
            ManagementProcedures.class,
            MetricSource.class,
            ReadyCheck.class,
            ChannelUser.class,
            Expulsion.class,
            Runnable.class
        },
        property = "patchbay.shutdown=sources")
@Designate(ocd = BridgeComponent.Config.class)
public final class BridgeComponent
        implements ManagementProcedures,
                MetricSource,
                ReadyCheck,
                ChannelUser,
                Expulsion,
                Runnable,
                BridgeProcedures.Control {
    static final String PID = "io.patchbay.bridge";

    /** {@code etc/io.patchbay.bridge.cfg}. */
    @ObjectClassDefinition(name = "Patchbay bridges")
    @interface Config {
        @AttributeDefinition(description = "Links and mappings, relative to the base directory")
        String file() default "etc/bridges.json";

        @AttributeDefinition(description = "Where queues are, relative to the base directory")
        String folder() default "data/bridge";

        @AttributeDefinition(
                description =
                        "After so long without a node another one sends what it had queued; 0 ="
                                + " never")
        int takeover_timeout_ms() default 5_000;
    }

    private static final Logger LOG = LoggerFactory.getLogger(BridgeComponent.class);
    private static final long READY_POLL_MILLIS = 50;

    private final ScheduledExecutorService worker =
            Executors.newSingleThreadScheduledExecutor(
                    task -> Thread.ofPlatform().name("patchbay-bridge").daemon().unstarted(task));
    private final Map<String, Serializer> serializers = new ConcurrentHashMap<>();
    private final Secrets secrets = new Secrets();
    private final DiskLoop disk = new DiskLoop("patchbay-bridge-replicas");
    private final Owners owners = new Owners();
    private final StateEvents stateEvents = new StateEvents();
    private final Complaints complaints =
            new Complaints((mapping, cause) -> LOG.warn("Mapping {}: {}", mapping, cause));
    private final BundleContext bundle;
    private final Path base;
    private final Specs specs;
    private final Replicator replicator;
    private final Bridges bridges;
    private final BridgeProcedures procedures;
    private BridgeSettings settings;
    private WatchedFile file;
    private volatile boolean isRoutingReady;
    private volatile @Nullable Store store;
    private Store.@Nullable Listening listening;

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
        this.base = Path.of(Optional.ofNullable(bundle.getProperty("patchbay.base")).orElse("."));
        this.settings = settings(properties, base);
        this.file = new WatchedFile(settings.file());
        this.specs = new Specs(settings.folder());
        String agent = "Patchbay-" + bundle.getBundle().getVersion();
        Formats formats = name -> Optional.ofNullable(serializers.get(name));
        this.replicator =
                new Replicator(
                        settings.folder().resolve("_replicas"),
                        formats,
                        settings.takeoverTimeout(),
                        disk);
        var around =
                new Surroundings(
                        sessions,
                        taps,
                        () -> isRoutingReady,
                        formats,
                        settings.folder(),
                        specs::origin,
                        Map.of("node", "patchbay", "agent", agent),
                        owners,
                        replicator);
        secrets.add(new SecretFiles(base.resolve("etc/secrets")));
        this.bridges = new Bridges(around, new LinkSecrets(secrets));
        this.procedures = new BridgeProcedures(this, task -> Thread.ofVirtual().start(task));
        file.check();
        apply();
        worker.scheduleWithFixedDelay(this::look, 1, 1, TimeUnit.SECONDS);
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
            if (routingChecksPass()) {
                follow();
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
                    && !owners.isSearching()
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
            return check != null && check.waitingFor().isEmpty();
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

    private static BridgeSettings settings(Map<String, Object> properties, Path base) {
        try {
            return BridgeSettings.of(properties, base);
        } catch (InvalidSetting e) {
            LOG.error("{}; the default configuration is in force", e.getMessage());
            return BridgeSettings.of(Map.of(), base);
        }
    }

    /** Links and the file change at once, and mappings go on. */
    @Modified
    void modified(Map<String, Object> properties) {
        try {
            BridgeSettings changed = BridgeSettings.of(properties, base);
            worker.execute(() -> change(changed));
        } catch (InvalidSetting e) {
            LOG.error("{}; the previous configuration stays in force", e.getMessage());
        }
    }

    private void change(BridgeSettings changed) {
        if (!changed.folder().equals(settings.folder())
                || !changed.takeoverTimeout().equals(settings.takeoverTimeout())) {
            LOG.warn("{}: another folder or timeout takes effect at the next start", PID);
        }
        if (!changed.file().equals(settings.file())) {
            file = new WatchedFile(changed.file());
            file.check();
        }
        settings = changed;
        apply();
    }

    private void apply() {
        specs.configure(settings.links(), file.content());
        bridges.apply(specs.links(), specs.mappings());
    }

    private void look() {
        try {
            if (file.check()) {
                apply();
            }
            replicator.look();
            stateEvents.tell(bridges, events);
            for (Mapping mapping : bridges.mappings()) {
                complaints.hear(mapping.spec().name(), mapping.complaint(), System.nanoTime());
            }
        } catch (RuntimeException e) {
            LOG.error("The bridges could not be looked after", e);
        }
    }

    @Deactivate
    void deactivate() {
        worker.shutdown();
        bridges.close();
        replicator.close();
        disk.close();
    }

    @Reference(cardinality = ReferenceCardinality.MULTIPLE, policy = ReferencePolicy.DYNAMIC)
    void addSecrets(SecretProvider provider) {
        secrets.add(provider);
    }

    void removeSecrets(SecretProvider provider) {
        secrets.remove(provider);
    }

    @Reference(cardinality = ReferenceCardinality.MULTIPLE, policy = ReferencePolicy.DYNAMIC)
    void addSerializer(Serializer serializer) {
        serializers.put(serializer.name(), serializer);
    }

    void removeSerializer(Serializer serializer) {
        serializers.remove(serializer.name(), serializer);
    }

    @Reference(cardinality = ReferenceCardinality.MULTIPLE, policy = ReferencePolicy.DYNAMIC)
    void addConnector(BridgeConnector connector, Map<String, Object> properties) {
        bridges.add(name(properties), connector);
    }

    /** Waits until its links are closed, while its bundle is still there. */
    void removeConnector(BridgeConnector connector, Map<String, Object> properties) {
        try {
            bridges.remove(name(properties), connector);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private static String name(Map<String, Object> properties) {
        return Names.connector(String.valueOf(properties.get(BridgeConnector.NAME)));
    }

    @Reference(
            cardinality = ReferenceCardinality.OPTIONAL,
            policy = ReferencePolicy.DYNAMIC,
            policyOption = ReferencePolicyOption.GREEDY)
    void addCluster(Cluster cluster) {
        owners.connect(cluster);
        replicator.connect(cluster);
    }

    void removeCluster(Cluster cluster) {
        owners.disconnect(cluster);
        bridges.awaitSourcesSettled(); // while the links to other nodes are still open
        replicator.disconnect(cluster);
    }

    @Override
    public String name() {
        return replicator.name();
    }

    @Override
    public Peer open(Connection channel, Node node, int index) {
        return replicator.open(channel, node, index);
    }

    @Override
    public void expel(String node) {
        replicator.expel(node);
    }

    @Reference(
            cardinality = ReferenceCardinality.OPTIONAL,
            policy = ReferencePolicy.DYNAMIC,
            policyOption = ReferencePolicyOption.GREEDY)
    void addStore(Store added) {
        store = added;
        listening =
                added.listen(
                        changes -> {
                            if (changes.stream().anyMatch(it -> it.map().startsWith("bridge."))) {
                                settled();
                            }
                        });
        settled();
    }

    void removeStore(Store removed) {
        Store.Listening ending = listening;
        if (store == removed && ending != null) {
            ending.close();
            store = null;
        }
    }

    @Override
    public CompletionStage<Void> settled() {
        try {
            return CompletableFuture.runAsync(this::follow, worker);
        } catch (RejectedExecutionException e) {
            return CompletableFuture.completedStage(null); // it is all over
        }
    }

    private void follow() {
        Store current = store;
        if (current != null) {
            specs.read(current);
            bridges.apply(specs.links(), specs.mappings());
        }
    }

    @Override
    public Specs specs() {
        return specs;
    }

    @Override
    public Bridges bridges() {
        return bridges;
    }

    @Override
    public Store store() {
        Store current = store;
        if (current == null) {
            throw ManagementError.because(
                    ManagementError.INTERNAL_ERROR, "the store is not there now");
        }
        return current;
    }

    @Override
    public void check(MappingSpec spec) throws InvalidSpec {
        if (bridges.isOpen(spec.link())) {
            dryRun(spec).compile();
        }
    }

    @Override
    public Map<String, Object> check(MappingSpec spec, Map<String, Object> sample)
            throws InvalidSpec, Unsendable {
        return dryRun(spec).show(sample);
    }

    private DryRun dryRun(MappingSpec spec) {
        return new DryRun(
                spec, bridges.words(spec.link()), specs.origin(), bridges.around().formats());
    }

    @Override
    public Collection<ManagementProcedure> procedures() {
        return procedures.procedures();
    }

    @Override
    public void collect(Sink sink) {
        BridgeMetrics.collect(bridges, sink);
    }

    /** Once the mappings are loaded, only those that say so are waited for. */
    @Override
    public Optional<String> waitingFor() {
        if (!isRoutingReady && routingChecksPass()) {
            return Optional.of("the stored bridge mappings are being loaded");
        }
        return bridges.mappings().stream()
                .filter(mapping -> mapping.spec().isAwaited() && !mapping.trouble().isEmpty())
                .map(mapping -> "mapping " + mapping.spec().name() + ": " + mapping.trouble())
                .findFirst();
    }
}
