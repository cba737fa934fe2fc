package io.patchbay.core;

import io.patchbay.api.access.Authorizer;
import io.patchbay.api.auth.AuthMethod;
import io.patchbay.api.cluster.Cluster;
import io.patchbay.api.cluster.ClusterProtocol;
import io.patchbay.api.cluster.Node;
import io.patchbay.api.config.ConfigException;
import io.patchbay.api.health.ReadyCheck;
import io.patchbay.api.listener.ListenerRegistration;
import io.patchbay.api.management.ManagementProcedure;
import io.patchbay.api.management.ManagementProcedures;
import io.patchbay.api.metrics.MetricSource;
import io.patchbay.api.realm.RealmDirectory;
import io.patchbay.api.serializer.Serializer;
import io.patchbay.api.session.EventTaps;
import io.patchbay.api.session.Identity;
import io.patchbay.api.session.LocalSession;
import io.patchbay.api.session.LocalSessions;
import io.patchbay.api.session.LocalSessions.RealmListener;
import io.patchbay.api.session.RawSession;
import io.patchbay.api.session.RawSessionHandler;
import io.patchbay.api.session.Session;
import io.patchbay.api.session.SessionTerminator;
import io.patchbay.api.store.Store;
import io.patchbay.api.transport.Connection;
import io.patchbay.api.transport.ConnectionAcceptor;
import io.patchbay.api.transport.ConnectionHandler;
import io.patchbay.api.transport.ConnectionInfo;
import io.patchbay.api.transport.EventLoopExecutor;
import io.patchbay.api.transport.Transport;
import io.patchbay.core.broker.EventHistoryStore;
import io.patchbay.core.cluster.InitialSyncCheck;
import io.patchbay.core.cluster.PeerNodes;
import io.patchbay.core.cluster.RoutingProtocol;
import io.patchbay.core.connection.Handshake;
import io.patchbay.core.connection.HandshakeService;
import io.patchbay.core.connection.WampConnectionHandler;
import io.patchbay.core.local.LocalRealmSessions;
import io.patchbay.core.meta.MetaApi;
import io.patchbay.core.meta.MetaEvents;
import io.patchbay.core.meta.RoutingProcedures;
import io.patchbay.core.realm.Realm;
import io.patchbay.core.realm.Realms;
import io.patchbay.core.runtime.Limits;
import io.patchbay.core.runtime.LoopRegistry;
import io.patchbay.core.runtime.LoopState;
import io.patchbay.core.runtime.RouterCounters;
import io.patchbay.core.session.RouterHost;
import io.patchbay.support.concurrent.DedicatedEventLoop;
import io.patchbay.wamp.Dict;
import io.patchbay.wamp.MatchPolicy;
import io.patchbay.wamp.Uri;
import io.patchbay.wamp.WampError;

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
import org.osgi.service.metatype.annotations.AttributeDefinition;
import org.osgi.service.metatype.annotations.Designate;
import org.osgi.service.metatype.annotations.ObjectClassDefinition;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.time.Duration;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;

/**
 * The OSGi component of the router. Accepts connections from transports and dynamically binds
 * serializers, authentication methods and authorizers.
 */
@Component(
        name = Router.PID,
        immediate = true,
        service = {
            ConnectionAcceptor.class,
            LocalSessions.class,
            EventTaps.class,
            ManagementProcedures.class,
            SessionTerminator.class,
            ClusterProtocol.class,
            MetricSource.class,
            ReadyCheck.class,
            Runnable.class
        },
        property = {"patchbay.shutdown=drain", ReadyCheck.ROUTING})
@Designate(ocd = Router.Config.class)
public final class Router
        implements ConnectionAcceptor,
                LocalSessions,
                EventTaps,
                ManagementProcedures,
                SessionTerminator,
                MetricSource,
                ReadyCheck,
                Runnable,
                ClusterProtocol,
                RouterHost {

    static final String PID = "io.patchbay.core";

    /** The settings in {@code etc/io.patchbay.core.cfg}. */
    @ObjectClassDefinition(name = "Patchbay core")
    @interface Config {
        @AttributeDefinition(
                description = "Handshake timeout, from the first byte to WELCOME, in milliseconds")
        int hello_timeout_ms() default 10_000;

        @AttributeDefinition(
                description = "Time to wait for the client's reply to GOODBYE, in milliseconds")
        int goodbye_timeout_ms() default 2_000;

        @AttributeDefinition(
                description = "Time to wait for in-flight calls during shutdown, in milliseconds")
        int shutdown_grace_ms() default 5_000;

        @AttributeDefinition(description = "Bytes that may always be queued for one client")
        int outbound_limit_bytes() default 4 << 20;

        @AttributeDefinition(description = "How long a client over that limit may read nothing")
        int slow_consumer_timeout_ms() default 10_000;

        @AttributeDefinition(
                description =
                        "Maximum number of pending calls, and of pending invocations, per session")
        int calls_pending_max() default 100_000;

        @AttributeDefinition(
                description =
                        "Timeout for calls that do not specify one, in milliseconds; 0 disables it")
        int call_timeout_ms() default 0;

        @AttributeDefinition(
                description = "Upper limit for all call timeouts, in milliseconds; 0 disables it")
        int call_timeout_max_ms() default 0;

        @AttributeDefinition(description = "Maximum number of subscriptions per session")
        int subscriptions_max() default 200_000;

        @AttributeDefinition(description = "Maximum number of registrations per session")
        int registrations_max() default 200_000;

        @AttributeDefinition(description = "Maximum number of client connections")
        int connections_max() default 1_000_000;

        @AttributeDefinition(
                description = "Maximum number of outbound bytes queued per channel to another node")
        int peer_outbound_limit_bytes() default 16 << 20;

        @AttributeDefinition(
                description =
                        "Load balancing scope of shared registrations: cluster (all"
                                + " callees) or node (prefer local callees)")
        String calls_balancing_scope() default "cluster";

        @AttributeDefinition(
                description = "Request ID validation: strict (must be sequential) or loose")
        String request_ids() default "loose";
    }

    private static final Logger LOG = LoggerFactory.getLogger(Router.class);

    /**
     * Commonly deployed serializers. The first serializer in the resulting order encodes payloads
     * that have no format of their own.
     */
    private static final List<String> PREFERRED_SERIALIZERS = List.of("json", "cbor", "msgpack");

    private static final Comparator<Serializer> SERIALIZER_ORDER =
            Comparator.comparing(serializer -> -PREFERRED_SERIALIZERS.indexOf(serializer.name()));

    private final Map<String, Serializer> serializers = new ConcurrentHashMap<>();
    private final List<Authorizer> authorizers = new CopyOnWriteArrayList<>();
    private final List<Transport> transports = new CopyOnWriteArrayList<>();
    private final Set<WampConnectionHandler> handlers = ConcurrentHashMap.newKeySet();
    private final LoopRegistry loops = new LoopRegistry();
    private final RouterCounters counters = new RouterCounters();
    private final EventHistoryStore historyStore = new EventHistoryStore(this::serializers);
    private final PeerNodes peerNodes = new PeerNodes(this::realms);
    private final Realms realms =
            new Realms(historyStore, peerNodes, MetaEvents::new, MetaApi::new);
    private final RoutingProcedures routingProcedures = new RoutingProcedures(realms);
    private final RoutingProtocol routingProtocol = new RoutingProtocol(this, realms, peerNodes);
    private final InitialSyncCheck initialSyncCheck = new InitialSyncCheck(peerNodes);
    private final HandshakeService handshakeService;
    private final DedicatedEventLoop localLoop = new DedicatedEventLoop("patchbay-local");
    private final LocalSessions localSessions;
    private volatile CoreSettings settings = CoreSettings.DEFAULT;
    private final Map<RealmDirectory, ListenerRegistration> directoryListeners =
            new ConcurrentHashMap<>();
    private final Map<Cluster, ListenerRegistration> clusters = new ConcurrentHashMap<>();
    private volatile boolean draining;

    /**
     * Creates the router, falling back to the defaults if the configuration is invalid. An
     * exception would be thrown and logged again on every service lookup.
     */
    @Activate
    public Router(BundleContext bundle, Map<String, Object> properties) {
        this.handshakeService =
                new HandshakeService(realms, "Patchbay-" + bundle.getBundle().getVersion());
        this.localSessions = new LocalRealmSessions(realms, handshakeService, this, localLoop);
        configure(properties, "using the default configuration");
    }

    /**
     * Applies a configuration update without closing sessions. An invalid update is logged and
     * ignored.
     */
    @Modified
    void modified(Map<String, Object> properties) {
        if (configure(properties, "keeping the previous configuration")) {
            LOG.info("Configuration changed");
        }
    }

    private boolean configure(Map<String, Object> properties, String fallback) {
        try {
            settings = CoreSettings.of(properties);
            return true;
        } catch (ConfigException e) {
            LOG.error("{}; {}", e.getMessage(), fallback);
            return false;
        }
    }

    @Deactivate
    void deactivate() {
        endSessions(List.copyOf(handlers), WampError.SYSTEM_SHUTDOWN);
        realms.close();
        localLoop.stop();
    }

    @Reference(cardinality = ReferenceCardinality.MULTIPLE, policy = ReferencePolicy.DYNAMIC)
    void addSerializer(Serializer serializer) {
        serializers.put(serializer.name(), serializer);
        realms.restoreEvents();
    }

    /** Unbinds a serializer and closes only the sessions that use it. */
    void removeSerializer(Serializer serializer) {
        synchronized (handlers) {
            serializers.remove(serializer.name(), serializer);
        }
        endSessions(
                handlers.stream().filter(handler -> handler.format() == serializer).toList(),
                WampError.SYSTEM_SHUTDOWN);
        for (LoopState state : loops.all()) {
            state.loop().execute(() -> state.codecs().evict(serializer));
        }
    }

    @Reference(cardinality = ReferenceCardinality.MULTIPLE, policy = ReferencePolicy.DYNAMIC)
    void addAuthMethod(AuthMethod method, Map<String, Object> properties) {
        handshakeService.add(String.valueOf(properties.get(AuthMethod.NAME)), method);
    }

    void removeAuthMethod(AuthMethod method) {
        handshakeService.remove(method);
    }

    /**
     * Binds the realm directory. Realms stay open while no directory is bound and are reconciled
     * with the next one.
     */
    @Reference(
            cardinality = ReferenceCardinality.OPTIONAL,
            policy = ReferencePolicy.DYNAMIC,
            policyOption = ReferencePolicyOption.GREEDY)
    void addDirectory(RealmDirectory directory) {
        directoryListeners.put(directory, directory.watch(realms.directoryListener()));
        handshakeService.setRealmCreator(directory::autoCreate);
    }

    void removeDirectory(RealmDirectory directory) {
        ListenerRegistration registration = directoryListeners.remove(directory);
        if (registration != null) {
            registration.close();
        }
        if (directoryListeners.isEmpty()) {
            handshakeService.setRealmCreator(null);
        }
    }

    /** Binds the store that holds the durable event history. */
    @Reference(
            cardinality = ReferenceCardinality.OPTIONAL,
            policy = ReferencePolicy.DYNAMIC,
            policyOption = ReferencePolicyOption.GREEDY)
    void addStore(Store store) {
        historyStore.setStore(store);
        realms.restoreEvents();
    }

    void removeStore(Store store) {
        historyStore.unsetStore(store);
        if (store.isDiscarded()) {
            // Sessions admitted by the discarded credentials must not continue in the new cluster.
            List.copyOf(directoryListeners.keySet()).forEach(this::removeDirectory);
            realms.directoryListener().onSnapshot(List.of());
        }
    }

    @Reference(cardinality = ReferenceCardinality.MULTIPLE, policy = ReferencePolicy.DYNAMIC)
    void addAuthorizer(Authorizer authorizer) {
        authorizers.add(authorizer);
    }

    void removeAuthorizer(Authorizer authorizer) {
        authorizers.remove(authorizer);
    }

    @Reference(cardinality = ReferenceCardinality.MULTIPLE, policy = ReferencePolicy.DYNAMIC)
    void addTransport(Transport transport) {
        transports.add(transport);
    }

    void removeTransport(Transport transport) {
        transports.remove(transport);
    }

    @Override
    public Collection<Serializer> serializers() {
        return serializers.values().stream().sorted(SERIALIZER_ORDER).toList();
    }

    @Override
    public Optional<ConnectionHandler> open(Connection connection, Serializer serializer) {
        // Prevents shutdown or serializer removal from missing a connection that is being
        // accepted.
        synchronized (handlers) {
            if (draining
                    || handlers.size() >= settings.limits().maxConnections()
                    || serializers.get(serializer.name()) != serializer) {
                return Optional.empty();
            }
            LoopState state = loops.acquire(connection.loop());
            var handler =
                    new WampConnectionHandler(
                            connection,
                            serializer,
                            state,
                            this,
                            handshakeService,
                            this::onConnectionClosed);
            handlers.add(handler);
            return Optional.of(handler);
        }
    }

    private void onConnectionClosed(WampConnectionHandler handler) {
        handlers.remove(handler);
        loops.release(handler.loop());
    }

    @Override
    public Optional<LocalSession> open(Uri realm, Identity identity) {
        return localSessions.open(realm, identity);
    }

    @Override
    public Optional<RawSession> open(
            Uri realm,
            Identity identity,
            Dict roles,
            EventLoopExecutor loop,
            RawSessionHandler client) {
        return localSessions.open(realm, identity, roles, loop, client);
    }

    @Override
    public String name() {
        return routingProtocol.name();
    }

    @Override
    public int channels() {
        return routingProtocol.channels();
    }

    /** Opens a routing channel to another node. */
    @Override
    public ConnectionHandler open(Connection channel, Node node, int index) {
        return routingProtocol.open(channel, node, index);
    }

    @Override
    public @Nullable Serializer serializer(String name) {
        return serializers.get(name);
    }

    @Override
    public LoopState acquireLoop(EventLoopExecutor loop) {
        return loops.acquire(loop);
    }

    @Override
    public void releaseLoop(EventLoopExecutor loop) {
        loops.release(loop);
    }

    /** Binds the cluster service, which is absent on a standalone router. */
    @Reference(cardinality = ReferenceCardinality.OPTIONAL, policy = ReferencePolicy.DYNAMIC)
    void addCluster(Cluster cluster) {
        peerNodes.setLocalNodeName(cluster.self().name());
        clusters.put(cluster, cluster.watch(reachableNodes -> setIsolated(cluster.isIsolated())));
    }

    /** Unbinds the cluster service. The local node name is unchanged until another one is bound. */
    void removeCluster(Cluster cluster) {
        ListenerRegistration registration = clusters.remove(cluster);
        if (registration != null) {
            registration.close();
        }
    }

    /**
     * Closes and rejects sessions outside the master realm while this node is isolated, because
     * their access may have been revoked on other nodes.
     */
    private void setIsolated(boolean isolated) {
        handshakeService.setIsolated(isolated);
        if (isolated) {
            for (Realm realm : realms.all()) {
                if (!realm.uri().equals(RealmDirectory.MASTER)) {
                    realm.killSessions(
                            session -> true,
                            WampError.UNAVAILABLE,
                            Dict.of("message", Handshake.ISOLATED));
                }
            }
        }
    }

    @Override
    public CompletionStage<LocalSession> join(
            Uri realm,
            Dict hello,
            String signature,
            ConnectionInfo connection,
            Optional<EventLoopExecutor> loop) {
        return localSessions.join(realm, hello, signature, connection, loop);
    }

    @Override
    public Optional<Session> find(Uri realm, long id) {
        return localSessions.find(realm, id);
    }

    @Override
    public ListenerRegistration watch(RealmListener listener) {
        return localSessions.watch(listener);
    }

    @Override
    public Tap openTap(
            Identity owner, Uri realm, MatchPolicy match, Uri topic, EventTaps.TapHandler sink) {
        return realms.taps().openTap(owner, realm, match, topic, sink);
    }

    @Override
    public void closeSuspendedTaps(Identity owner) {
        realms.taps().closeSuspendedTaps(owner);
    }

    @Override
    public Collection<ManagementProcedure> procedures() {
        return routingProcedures.procedures();
    }

    @Override
    public int terminate(Uri realm, Predicate<Session> filter, Uri reason, String message) {
        return realms.find(realm)
                .map(found -> found.killSessions(filter, reason, Dict.of("message", message)))
                .orElse(0);
    }

    /**
     * Drains the router: rejects new connections and calls, waits for in-flight calls, then sends
     * GOODBYE to all clients.
     */
    @Override
    public void run() {
        synchronized (handlers) {
            draining = true;
        }
        transports.forEach(Transport::stopAccepting);
        LOG.info(
                "Stopping: {} sessions, {} calls in flight",
                counters.openSessions(),
                counters.openCalls());
        await(() -> counters.openCalls() == 0, settings.shutdownGrace());
        endSessions(List.copyOf(handlers), WampError.SYSTEM_SHUTDOWN);
    }

    /**
     * Sends GOODBYE and blocks until the connections close, for at most the GOODBYE timeout plus
     * one second.
     */
    private void endSessions(Collection<WampConnectionHandler> closing, Uri reason) {
        closing.forEach(handler -> handler.loop().execute(() -> handler.shutDown(reason)));
        await(
                () -> closing.stream().noneMatch(handlers::contains),
                settings.limits().goodbyeTimeout().plusSeconds(1));
    }

    private static void await(BooleanSupplier condition, Duration timeout) {
        long deadline = System.nanoTime() + timeout.toNanos();
        while (!condition.getAsBoolean() && System.nanoTime() - deadline < 0) {
            LockSupport.parkNanos(2_000_000);
        }
    }

    @Override
    public void collect(Sink sink) {
        counters.collect(sink);
        loops.collect(sink);
        sink.counter(
                "patchbay_tap_rejected_total",
                "Events rejected because their sink was stopped",
                realms.taps().rejectedEvents());
        sink.gauge("patchbay_connections_active", "Open WAMP client connections", handlers.size());
        for (Realm realm : realms.all()) {
            String name = realm.uri().toString();
            sink.gauge(
                    "patchbay_realm_sessions",
                    "Open sessions in the realm",
                    realm.sessionCount(),
                    "realm",
                    name);
            sink.gauge(
                    "patchbay_realm_subscriptions",
                    "Subscriptions in the realm",
                    realm.broker().subscriptionCount(),
                    "realm",
                    name);
            sink.gauge(
                    "patchbay_realm_retained_events",
                    "Retained events in the realm",
                    realm.broker().retainedCount(),
                    "realm",
                    name);
            sink.gauge(
                    "patchbay_realm_retained_bytes",
                    "Estimated size of the realm's retained events in bytes",
                    realm.broker().retainedBytes(),
                    "realm",
                    name);
            sink.gauge(
                    "patchbay_realm_history_events",
                    "Events in the realm's event history on this node",
                    realm.broker().history().count(),
                    "realm",
                    name);
            sink.gauge(
                    "patchbay_realm_history_bytes",
                    "Estimated size of the realm's event history on this node in bytes",
                    realm.broker().history().bytes(),
                    "realm",
                    name);
            sink.gauge(
                    "patchbay_realm_registrations",
                    "Registrations in the realm",
                    realm.dealer().registrationCount(),
                    "realm",
                    name);
        }
    }

    @Override
    public Optional<String> waitingFor() {
        if (draining) {
            return Optional.of("the router is shutting down");
        }
        if (!realms.areLoaded()) {
            return Optional.of("the realms are not loaded yet");
        }
        if (serializers.isEmpty()) {
            return Optional.of("no serializer is deployed");
        }
        Optional<String> pendingSync =
                clusters.keySet().stream()
                        .flatMap(cluster -> initialSyncCheck.waitingFor(cluster).stream())
                        .findFirst();
        return pendingSync.or(
                () ->
                        transports.stream().allMatch(transport -> transport.addresses().isEmpty())
                                ? Optional.of("no transport is listening")
                                : Optional.empty());
    }

    @Override
    public Limits limits() {
        return settings.limits();
    }

    @Override
    public Limits channelLimits() {
        return settings.channelLimits();
    }

    @Override
    public boolean prefersLocalCallees() {
        return settings.prefersLocalCallees();
    }

    @Override
    public RouterCounters counters() {
        return counters;
    }

    @Override
    public List<Authorizer> authorizers() {
        return authorizers;
    }

    @Override
    public boolean isDraining() {
        return draining;
    }

    private Realms realms() {
        return realms;
    }
}
