package io.patchbay.core;

import io.patchbay.api.access.Authorizer;
import io.patchbay.api.auth.AuthMethod;
import io.patchbay.api.intercept.Interceptor;
import io.patchbay.api.listener.ListenerRegistration;
import io.patchbay.api.metrics.MetricSource;
import io.patchbay.api.serializer.Serializer;
import io.patchbay.api.transport.EventLoopExecutor;
import io.patchbay.api.transport.Transport;
import io.patchbay.core.broker.EventLogBinding;
import io.patchbay.core.cluster.PeerNodes;
import io.patchbay.core.cluster.RoutingProtocol;
import io.patchbay.core.connection.HandshakeService;
import io.patchbay.core.connection.ServingGate;
import io.patchbay.core.local.LocalRealmSessions;
import io.patchbay.core.meta.MetaApi;
import io.patchbay.core.meta.MetaEvents;
import io.patchbay.core.meta.PresenceBinding;
import io.patchbay.core.realm.Realm;
import io.patchbay.core.realm.RealmRegistry;
import io.patchbay.core.runtime.LoopState;
import io.patchbay.spi.cluster.Cluster;
import io.patchbay.spi.cluster.ClusterProtocol;
import io.patchbay.spi.cluster.DataHolder;
import io.patchbay.spi.cluster.Node;
import io.patchbay.spi.deploy.Deployment;
import io.patchbay.spi.deploy.RequiredPlugin;
import io.patchbay.spi.history.EventLogs;
import io.patchbay.spi.presence.PresenceService;
import io.patchbay.spi.realm.RealmDirectory;
import io.patchbay.spi.store.Store;
import io.patchbay.support.concurrent.DedicatedEventLoop;
import io.patchbay.support.concurrent.Handover;
import io.patchbay.support.concurrent.LoopWatchdog;
import io.patchbay.support.plugin.PluginGuard;
import io.patchbay.support.reload.LiveSettings;
import io.patchbay.wamp.Dict;
import io.patchbay.wamp.WampError;

import org.jspecify.annotations.Nullable;
import org.osgi.framework.Bundle;
import org.osgi.framework.BundleContext;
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

import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArraySet;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;

/**
 * Assembles the router, applies its configuration and dynamically binds the services that it uses.
 * {@link RouterServices} publishes the services that it provides.
 */
@Component(name = Router.PID, immediate = true, service = Router.class)
public final class Router {

    static final String PID = "io.patchbay.core";

    private static final Logger LOG = LoggerFactory.getLogger(Router.class);

    /** Limits {@code shutdown.grace} when only this bundle stops, as deployments time out. */
    private static final Duration MAX_STOP_GRACE = Duration.ofSeconds(5);

    /** Short, because no client can rejoin until this bundle has stopped. */
    private static final Duration STOP_GOODBYE_TIMEOUT = Duration.ofMillis(500);

    /** The time in which a new cluster bundle must reach its peers before sessions are closed. */
    private static final Duration REJOIN_TIMEOUT = Duration.ofSeconds(10);

    private final LiveSettings<CoreSettings> settings = new LiveSettings<>(CoreSettings.class);
    private final Set<Transport> transports = new CopyOnWriteArraySet<>();
    private final RouterContext context =
            new RouterContext((realm, nanos) -> realms().countTaskTime(realm, nanos));
    private final EventLogBinding eventLogs = new EventLogBinding(context::serializer);
    private final AtomicReference<@Nullable PresenceBinding> presence = new AtomicReference<>();
    private final PeerNodes peerNodes = new PeerNodes(this::realms);
    private final RealmRegistry realms =
            new RealmRegistry(
                    context.memory(),
                    eventLogs,
                    peerNodes,
                    MetaEvents::new,
                    realm -> new MetaApi(realm, presence::get));
    private final AtomicReference<@Nullable Store> records = new AtomicReference<>();
    private final HandshakeService handshakeService;
    private final ClientConnections connections;
    private final RouterHandover handover;
    private final DedicatedEventLoop localLoop = new DedicatedEventLoop("patchbay-local");
    private final ListenerRegistration localLoopWatch;
    private final DirectoryBinding directory;
    private final Map<Cluster, ListenerRegistration> clusters = new ConcurrentHashMap<>();

    /** Creates the router. Fails if the configuration is invalid. */
    @Activate
    public Router(BundleContext bundle, Map<String, Object> properties) {
        this.handshakeService =
                new HandshakeService(realms, "Patchbay-" + bundle.getBundle().getVersion());
        handshakeService.setPluginsDeployed(context::pluginsDeployed);
        this.connections = new ClientConnections(context, handshakeService);
        this.handover = new RouterHandover(context, realms, peerNodes, handshakeService.gate());
        applySettings(settings.load(properties));
        this.localLoopWatch = LoopWatchdog.watch(localLoop);
        this.directory = new DirectoryBinding(realms, handshakeService, context, localLoop);
    }

    /** Applies a configuration update without closing sessions. */
    @Modified
    void modified(Map<String, Object> properties) {
        settings.update(properties, this::applySettings);
    }

    @Deactivate
    void deactivate() {
        context.authorizerRegistry().close();
        context.interceptorRegistry().close();
        directory.close();
        connections.closeAll(STOP_GOODBYE_TIMEOUT);
        peerNodes.close();
        realms.close();
        settings.close();
        localLoopWatch.close();
        localLoop.stopAndAwait();
    }

    @Reference(cardinality = ReferenceCardinality.MULTIPLE, policy = ReferencePolicy.DYNAMIC)
    void addSerializer(Serializer serializer, Map<String, Object> properties) {
        context.addSerializer(serializer, properties);
    }

    /** Unbinds a serializer and closes only the sessions that use it. */
    void removeSerializer(Serializer serializer) {
        List<Serializer> formats = context.removeSerializer(serializer);
        connections.close(handler -> PluginGuard.unwrap(handler.format()) == serializer);
        for (LoopState state : context.loops().all()) {
            state.controlExecutor().execute(() -> formats.forEach(state.codecs()::evict));
        }
    }

    @Reference(cardinality = ReferenceCardinality.MULTIPLE, policy = ReferencePolicy.DYNAMIC)
    void addAuthMethod(AuthMethod method, Map<String, Object> properties) {
        handshakeService.add(String.valueOf(properties.get(AuthMethod.NAME)), method, properties);
    }

    void removeAuthMethod(AuthMethod method) {
        handshakeService.remove(method);
    }

    @Reference(cardinality = ReferenceCardinality.MULTIPLE, policy = ReferencePolicy.DYNAMIC)
    void addDeployment(Deployment deployment) {
        handshakeService.deployments().add(deployment);
    }

    void removeDeployment(Deployment deployment) {
        handshakeService.deployments().remove(deployment);
    }

    @Reference(
            cardinality = ReferenceCardinality.OPTIONAL,
            policy = ReferencePolicy.DYNAMIC,
            policyOption = ReferencePolicyOption.GREEDY)
    void addDirectory(RealmDirectory added) {
        directory.bind(added);
    }

    void removeDirectory(RealmDirectory removed) {
        directory.unbind(removed);
    }

    @Reference(cardinality = ReferenceCardinality.OPTIONAL, policy = ReferencePolicy.DYNAMIC)
    void addEventLogs(EventLogs service) {
        eventLogs.bind(service);
    }

    void removeEventLogs(EventLogs service) {
        eventLogs.unbind(service);
    }

    @Reference(cardinality = ReferenceCardinality.OPTIONAL, policy = ReferencePolicy.DYNAMIC)
    void addPresence(PresenceService service) {
        // The loop stays acquired, because it lives as long as this router.
        presence.set(new PresenceBinding(service, context.acquireLoop(localLoop)));
        realms.all().forEach(realm -> realm.meta().onPresenceServiceChanged());
    }

    void removePresence(PresenceService service) {
        presence.updateAndGet(bound -> bound != null && bound.service() == service ? null : bound);
        realms.all().forEach(realm -> realm.meta().onPresenceServiceChanged());
    }

    /** Binds the store, which tells whether this node has caught up with the others. */
    @Reference(
            cardinality = ReferenceCardinality.OPTIONAL,
            policy = ReferencePolicy.DYNAMIC,
            policyOption = ReferencePolicyOption.GREEDY)
    void addStore(Store store) {
        records.set(store);
    }

    void removeStore(Store store) {
        records.compareAndSet(store, null);
        if (store.isDiscarded()) {
            // Sessions admitted by the discarded credentials must not continue in the new cluster.
            directory.discard();
        }
    }

    @Reference(cardinality = ReferenceCardinality.MULTIPLE, policy = ReferencePolicy.DYNAMIC)
    void addAuthorizer(Authorizer authorizer, ServiceReference<Authorizer> reference) {
        addAuthorizerOf(bundleOf(reference), authorizer);
    }

    private static String bundleOf(ServiceReference<?> reference) {
        Bundle provider = reference.getBundle(); // null if already unregistered
        return provider == null ? "" : provider.getSymbolicName();
    }

    void addAuthorizerOf(String bundle, Authorizer authorizer) {
        context.authorizerRegistry().add(authorizer, bundle);
        Authorizer guarded = PluginGuard.guard(Authorizer.class, authorizer);
        realms.all().forEach(realm -> realm.reauthorize(guarded));
    }

    void removeAuthorizer(Authorizer authorizer) {
        context.authorizerRegistry().remove(authorizer);
    }

    @Reference(cardinality = ReferenceCardinality.MULTIPLE, policy = ReferencePolicy.DYNAMIC)
    void addInterceptor(Interceptor interceptor, ServiceReference<Interceptor> reference) {
        context.interceptorRegistry().add(interceptor, bundleOf(reference));
    }

    void removeInterceptor(Interceptor interceptor) {
        context.interceptorRegistry().remove(interceptor);
    }

    @Reference(cardinality = ReferenceCardinality.MULTIPLE, policy = ReferencePolicy.DYNAMIC)
    void addRequiredPlugin(RequiredPlugin requirement) {
        switch (requirement.kind()) {
            case AUTHORIZER -> context.authorizerRegistry().require(requirement);
            case INTERCEPTOR -> context.interceptorRegistry().require(requirement);
        }
    }

    void removeRequiredPlugin(RequiredPlugin requirement) {
        switch (requirement.kind()) {
            case AUTHORIZER -> context.authorizerRegistry().release(requirement);
            case INTERCEPTOR -> context.interceptorRegistry().release(requirement);
        }
    }

    @Reference(cardinality = ReferenceCardinality.MULTIPLE, policy = ReferencePolicy.DYNAMIC)
    void addTransport(Transport transport) {
        transports.add(PluginGuard.guard(Transport.class, transport));
    }

    void removeTransport(Transport transport) {
        transports.remove(PluginGuard.guard(Transport.class, transport));
    }

    /** Binds the cluster service, which is absent on a standalone router. */
    @Reference(cardinality = ReferenceCardinality.OPTIONAL, policy = ReferencePolicy.DYNAMIC)
    void addCluster(Cluster cluster) {
        peerNodes.setLocalNodeName(cluster.self().name());
        handshakeService.gate().bind(cluster, this::isSynced, peerNodes::progress, localLoop);
        handshakeService.gate().update();
        // A new cluster bundle is isolated until it has reconnected, which must not end sessions.
        var isRejoining = new AtomicBoolean(cluster.isIsolated());
        Runnable update =
                () -> {
                    boolean isolated = cluster.isIsolated();
                    handshakeService.gate().update();
                    handover.resetIfCanceled();
                    if (!isolated) {
                        isRejoining.set(false);
                    } else if (!isRejoining.get()) {
                        closeIsolatedSessions();
                    }
                };
        var timer =
                localLoop.schedule(
                        () -> {
                            if (isRejoining.getAndSet(false) && cluster.isIsolated()) {
                                closeIsolatedSessions();
                            }
                        },
                        REJOIN_TIMEOUT);
        ListenerRegistration listener = cluster.watch(reachableNodes -> update.run());
        clusters.put(
                cluster,
                () -> {
                    timer.cancel();
                    listener.close();
                });
    }

    /** Returns whether the records and the routes of another node have been received. */
    private boolean isSynced(Node node) {
        Store store = records.get();
        return store != null && store.isSyncedWith(node.name()) && peerNodes.isSynced(node);
    }

    /** Unbinds the cluster service. The local node name is unchanged until another one is bound. */
    void removeCluster(Cluster cluster) {
        handshakeService.gate().unbind(cluster);
        ListenerRegistration registration = clusters.remove(cluster);
        if (registration != null) {
            registration.close();
        }
    }

    /** Ends the isolation, which only the cluster bundle could otherwise end. */
    void onClusterAbsent() {
        handshakeService.gate().onClusterAbsent();
        handover.resetIfCanceled();
    }

    /** Closes the sessions outside the master realm, whose access other nodes may have revoked. */
    private void closeIsolatedSessions() {
        for (Realm realm : realms.all()) {
            if (!realm.uri().equals(RealmDirectory.MASTER)) {
                realm.killAllSessions(
                        WampError.UNAVAILABLE, Dict.of("message", ServingGate.ISOLATED));
            }
        }
    }

    /**
     * Drains the router: rejects new connections and calls, waits for in-flight calls, then closes
     * all connections.
     */
    void drain(Duration timeout) {
        long start = System.nanoTime();
        context.startDraining();
        for (Transport transport : transports) {
            try {
                transport.stopAccepting();
            } catch (RuntimeException e) {
                PluginGuard.logFailure(
                        LOG, "Transport failed to stop accepting connections", transport, e);
            }
        }
        awaitCalls(Collections.min(List.of(context.settings().shutdownGrace(), timeout)));
        connections.handOver(
                () -> connections.close(handler -> true),
                timeout.minusNanos(System.nanoTime() - start));
    }

    /**
     * Drains like {@link #drain}, but faster and without closing listeners that outlive this
     * bundle.
     */
    void drainForBundleStop() {
        if (!context.isDraining()) {
            context.startDraining();
            awaitCalls(
                    Collections.min(List.of(context.settings().shutdownGrace(), MAX_STOP_GRACE)));
            connections.handOver(
                    () -> connections.closeAll(STOP_GOODBYE_TIMEOUT), Handover.BUNDLE_TIMEOUT);
        }
    }

    private void awaitCalls(Duration timeout) {
        LOG.info(
                "Shutting down the router with {} open sessions; waiting for {} calls in flight",
                context.counters().openSessions(),
                context.counters().openCalls());
        connections.awaitCalls(timeout);
    }

    /** Returns why the router is not ready, or empty if it is. */
    Optional<String> unmetCondition() {
        if (context.isDraining()) {
            return Optional.of("the router is shutting down");
        }
        if (!realms.areLoaded()) {
            return Optional.of(directory.pendingReason());
        }
        Optional<String> missingPlugin =
                context.authorizerRegistry()
                        .unmetCondition()
                        .or(context.interceptorRegistry()::unmetCondition);
        if (missingPlugin.isPresent()) {
            return missingPlugin;
        }
        if (context.serializers().isEmpty()) {
            return Optional.of("no serializer is deployed");
        }
        return handshakeService
                .gate()
                .unmetCondition()
                .or(
                        () ->
                                transports.stream().noneMatch(Router::isListening)
                                        ? Optional.of("no transport is listening")
                                        : Optional.empty());
    }

    private static boolean isListening(Transport transport) {
        try {
            return !transport.addresses().isEmpty();
        } catch (RuntimeException e) {
            PluginGuard.logFailure(LOG, "Transport failed to report its addresses", transport, e);
            return false;
        }
    }

    DirectoryBinding directory() {
        return directory;
    }

    RouterContext context() {
        return context;
    }

    EventLoopExecutor localLoop() {
        return localLoop;
    }

    EventLogBinding eventLogs() {
        return eventLogs;
    }

    Optional<Store> store() {
        return Optional.ofNullable(records.get());
    }

    RealmRegistry realms() {
        return realms;
    }

    ClientConnections connections() {
        return connections;
    }

    List<DataHolder> newDataHolders() {
        return handover.holders();
    }

    LocalRealmSessions newLocalSessions() {
        return new LocalRealmSessions(realms, handshakeService, context, localLoop);
    }

    ClusterProtocol newRoutingProtocol() {
        return new RoutingProtocol(context, realms, peerNodes);
    }

    MetricSource newMetrics() {
        return new RouterMetrics(context, connections, realms, handshakeService);
    }

    private void applySettings(CoreSettings changed) {
        context.setSettings(changed);
        handshakeService.setDefaultRealm(changed.defaultRealm().orElse(null));
    }
}
