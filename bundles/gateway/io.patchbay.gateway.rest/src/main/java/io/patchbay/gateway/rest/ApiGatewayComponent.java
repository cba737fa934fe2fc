package io.patchbay.gateway.rest;

import io.patchbay.api.bridge.Sink;
import io.patchbay.api.contract.Catalog;
import io.patchbay.api.gateway.GatewayActionHandler;
import io.patchbay.api.health.ReadyCheck;
import io.patchbay.api.http.HttpRoute;
import io.patchbay.api.http.LoginEndpoints;
import io.patchbay.api.listener.ListenerRegistration;
import io.patchbay.api.management.ManagementProcedure;
import io.patchbay.api.management.ManagementProcedures;
import io.patchbay.api.metrics.MetricSource;
import io.patchbay.api.outbound.Outbound;
import io.patchbay.api.serializer.Serializer;
import io.patchbay.api.session.LocalSessions;
import io.patchbay.gateway.rest.action.ForwardAction;
import io.patchbay.gateway.rest.action.StaticAction;
import io.patchbay.gateway.rest.action.UpstreamClients;
import io.patchbay.gateway.rest.action.WampCallAction;
import io.patchbay.gateway.rest.action.WampPublishAction;
import io.patchbay.gateway.rest.traffic.CircuitBreakerRegistry;
import io.patchbay.spi.cluster.Cluster;
import io.patchbay.spi.store.Change;
import io.patchbay.spi.store.Store;
import io.patchbay.support.concurrent.Threads;
import io.patchbay.support.plugin.Providers;
import io.patchbay.support.reload.FileOwnership;
import io.patchbay.support.reload.FileReloader;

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
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.nio.file.Path;
import java.time.Duration;
import java.util.Collection;
import java.util.Hashtable;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;

/**
 * The API gateway component. Serves the loaded APIs on the public listener and provides their
 * management procedures.
 */
@Component(
        immediate = true,
        service = {ManagementProcedures.class, MetricSource.class, ReadyCheck.class})
public final class ApiGatewayComponent implements ManagementProcedures, MetricSource, ReadyCheck {

    private static final Logger LOG = LoggerFactory.getLogger(ApiGatewayComponent.class);

    private static final Duration DRAIN_TIMEOUT = Duration.ofSeconds(5);

    private final ScheduledExecutorService worker =
            Executors.newSingleThreadScheduledExecutor(Threads.factory("gateway"));

    private final ExecutorService managementExecutor =
            Executors.newSingleThreadExecutor(Threads.factory("gateway-management"));
    private final Providers<Serializer> serializers = new Providers<>(Serializer.class);
    private final Providers<GatewayActionHandler> actionTypes =
            new Providers<>(GatewayActionHandler.class);
    private final Providers<LoginEndpoints> loginProviders = new Providers<>(LoginEndpoints.class);
    private final GatewayMetrics metrics = new GatewayMetrics();
    private final BundleContext bundle;
    private final List<String> listener;
    private final SessionPool sessionPool;
    private final RealmTracker realmTracker;
    private final ApiRegistry registry;
    private final ApiManagementProcedures procedures;
    private final FileReloader apiFile;
    private final FileOwnership fileOwnership;
    private final ListenerRegistration storeListener;
    private volatile @Nullable Cluster cluster;
    private @Nullable ServiceRegistration<HttpRoute> registration;
    private ListenerRegistration catalogListener = () -> {};
    private boolean deactivated;
    private volatile boolean isStarted;

    @Activate
    public ApiGatewayComponent(
            BundleContext bundle,
            @Reference GatewaySettings settings,
            @Reference LocalSessions sessions,
            @Reference Store store,
            @Reference Outbound outbound) {
        this.bundle = bundle;
        this.listener = settings.listeners();
        Path base = Path.of(Optional.ofNullable(bundle.getProperty("patchbay.base")).orElse("."));

        sessionPool = new SessionPool(sessions, settings.sessionTtl(), System::nanoTime);
        realmTracker = new RealmTracker(sessions);
        var clients = new UpstreamClients(outbound);
        var forward = new ForwardAction(settings.forwardHosts(), clients.health(), clients::stream);
        for (GatewayActionHandler type :
                List.of(
                        new WampCallAction(),
                        new WampPublishAction(),
                        new StaticAction(),
                        forward)) {
            actionTypes.addAll(type, Providers.BUILT_IN, () -> Map.of(type.name(), type));
        }
        var bodyCodec = new BodyCodec(() -> serializers.asMap().values());
        var repository = new ApiSpecRepository(store);
        var breakers = new CircuitBreakerRegistry(System::nanoTime);
        var services =
                new GatewayExchange.Services(
                        sessionPool, bodyCodec, new ResponseRenderer(bodyCodec), breakers, metrics);
        registry =
                new ApiRegistry(
                        repository,
                        actionTypes::asMap,
                        () -> loginProviders.asMap().values(),
                        services,
                        clients,
                        this::nodeCount,
                        realmTracker::isMissing,
                        this::setRouteEnabled);
        procedures =
                new ApiManagementProcedures(registry, repository, realmTracker, managementExecutor);
        storeListener = store.listen(this::onCommit);
        var loader = new ApiFileLoader(registry, repository, store);
        fileOwnership = loader.ownership();
        apiFile =
                new FileReloader(
                        settings.apisFile(),
                        file -> {
                            settings.requireApisFile(base);
                            loader.load(file);
                        });
    }

    /** Loads the APIs once the available plug-ins are bound, and before the deployment ends. */
    @Activate
    void start() {
        isStarted = true;
        apiFile.poll(); // first, because stored APIs may need its secrets
        registry.refresh();
        worker.scheduleWithFixedDelay(
                () -> runLoggingErrors(this::pollFile), 1, 1, TimeUnit.SECONDS);
        worker.scheduleWithFixedDelay(
                () -> runLoggingErrors(sessionPool::evictExpired), 1, 1, TimeUnit.SECONDS);
    }

    private void pollFile() {
        apiFile.poll();
        fileOwnership.poll();
        registry.reportErrors();
    }

    private void onCommit(List<Change> committed) {
        if (committed.stream()
                .anyMatch(change -> change.map().equals(ApiSpecRepository.CURRENT_MAP))) {
            worker.execute(() -> runLoggingErrors(registry::refresh));
        }
    }

    private static void runLoggingErrors(Runnable task) {
        try {
            task.run();
        } catch (RuntimeException e) {
            LOG.error("API gateway background task failed", e);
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
    void addType(GatewayActionHandler type, Map<String, Object> properties) {
        actionTypes.add(type, properties, GatewayActionHandler::name);
        recompile();
    }

    void removeType(GatewayActionHandler type) {
        actionTypes.remove(type);
        recompile();
    }

    @Reference(cardinality = ReferenceCardinality.MULTIPLE, policy = ReferencePolicy.DYNAMIC)
    void addEndpoints(LoginEndpoints provider, Map<String, Object> properties) {
        loginProviders.add(provider, properties, LoginEndpoints::type);
        recompile();
    }

    void removeEndpoints(LoginEndpoints removed) {
        loginProviders.remove(removed);
        recompile();
    }

    @Reference(cardinality = ReferenceCardinality.OPTIONAL, policy = ReferencePolicy.DYNAMIC)
    void setCluster(Cluster current) {
        cluster = current;
    }

    void unsetCluster(Cluster removed) {
        cluster = cluster == removed ? null : cluster;
    }

    @Reference(cardinality = ReferenceCardinality.OPTIONAL, policy = ReferencePolicy.DYNAMIC)
    synchronized void setCatalog(Catalog catalog) {
        catalogListener.close();
        catalogListener = catalog.listen(realm -> onContractsChanged());
        registry.setCatalog(catalog);
        onContractsChanged();
    }

    synchronized void unsetCatalog(Catalog removed) {
        if (removed.equals(registry.catalog())) {
            catalogListener.close();
            registry.setCatalog(null);
            onContractsChanged();
        }
    }

    /** Rebuilds the routes, which include the OpenAPI documents. */
    private void onContractsChanged() {
        if (isStarted && !worker.isShutdown()) {
            worker.execute(() -> runLoggingErrors(registry::refresh));
        }
    }

    private int nodeCount() {
        Cluster current = cluster;
        return current == null ? 1 : current.reachableNodes().size();
    }

    /**
     * Updates the APIs before the deployment of a plug-in ends. Does nothing after deactivation,
     * when references are still being unbound.
     */
    private void recompile() {
        if (isStarted && !worker.isShutdown()) {
            runLoggingErrors(registry::refresh);
            worker.execute(apiFile::retryIfRejected);
        }
    }

    /**
     * Registers or unregisters the HTTP route, so that a gateway without APIs does not hold the
     * listener open.
     */
    private synchronized void setRouteEnabled(boolean enabled) {
        if (enabled && registration == null && !deactivated) {
            var properties = new Hashtable<String, Object>(Map.of(HttpRoute.LISTENER, listener));
            registration =
                    bundle.registerService(
                            HttpRoute.class, new GatewayRoute(registry::routeTable), properties);
        } else if (!enabled && registration != null) {
            registration.unregister();
            registration = null;
        }
    }

    @Override
    public void collect(Sink sink) {
        metrics.collect(sink, registry.ids());
    }

    @Override
    public Optional<String> unmetCondition() {
        return apiFile.unmetCondition();
    }

    @Override
    public Collection<ManagementProcedure> procedures() {
        return procedures.procedures();
    }

    @Deactivate
    void deactivate() {
        storeListener.close();
        fileOwnership.close();
        apiFile.close();
        worker.shutdownNow();
        managementExecutor.shutdown();
        synchronized (this) {
            deactivated = true;
        }
        setRouteEnabled(false);
        registry.close();
        realmTracker.close();
        sessionPool.close();
        // Requests can outlive this component, but not the classes of its bundle.
        if (bundle.getBundle().getState() == Bundle.STOPPING) {
            int remaining = sessionPool.awaitReleased(DRAIN_TIMEOUT);
            if (remaining > 0) {
                LOG.warn("Stopping the API gateway with {} requests still in flight", remaining);
            }
        }
    }
}
