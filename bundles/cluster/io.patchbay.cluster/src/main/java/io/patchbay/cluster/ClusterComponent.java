package io.patchbay.cluster;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.netty.channel.Channel;
import io.patchbay.api.config.ConfigException;
import io.patchbay.api.health.ReadyCheck;
import io.patchbay.api.listener.ListenerRegistration;
import io.patchbay.api.management.ManagementError;
import io.patchbay.api.metrics.MetricSource;
import io.patchbay.api.metrics.MetricSource.Sink;
import io.patchbay.api.session.WampException;
import io.patchbay.cluster.config.ClusterSettings;
import io.patchbay.cluster.config.HostName;
import io.patchbay.cluster.config.NodeContext;
import io.patchbay.cluster.config.SeedList;
import io.patchbay.cluster.link.KnownNodesFile;
import io.patchbay.cluster.link.MembershipListeners;
import io.patchbay.cluster.link.MembershipListeners.View;
import io.patchbay.cluster.link.NodeLink;
import io.patchbay.cluster.membership.MembershipRuntime;
import io.patchbay.cluster.swim.ReactorThreads;
import io.patchbay.cluster.swim.SwimGossip;
import io.patchbay.net.EventLoops;
import io.patchbay.net.SocketListener;
import io.patchbay.spi.cluster.Cluster;
import io.patchbay.spi.cluster.Cluster.Listener;
import io.patchbay.spi.cluster.ClusterIdentity;
import io.patchbay.spi.cluster.ClusterProtocol;
import io.patchbay.spi.cluster.DataHolder;
import io.patchbay.spi.cluster.Gossip;
import io.patchbay.spi.cluster.Node;
import io.patchbay.spi.cluster.ProtocolVersions;
import io.patchbay.spi.deploy.ShutdownParticipant;
import io.patchbay.support.concurrent.Threads;
import io.patchbay.support.plugin.Providers;
import io.patchbay.support.reload.LiveSettings;
import io.patchbay.wamp.WampError;

import org.jspecify.annotations.Nullable;
import org.osgi.framework.BundleContext;
import org.osgi.framework.BundleException;
import org.osgi.framework.Constants;
import org.osgi.framework.ServiceReference;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Deactivate;
import org.osgi.service.component.annotations.Modified;
import org.osgi.service.component.annotations.Reference;
import org.osgi.service.component.annotations.ReferenceCardinality;
import org.osgi.service.component.annotations.ReferencePolicy;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.Collectors;

/** The Declarative Services component that implements {@link Cluster} for the local node. */
@Component(
        name = ClusterComponent.PID,
        configurationPid = ClusterComponent.PID,
        immediate = true,
        service = {
            Cluster.class,
            MetricSource.class,
            ReadyCheck.class,
            ShutdownParticipant.class,
            ClusterComponent.class
        })
public final class ClusterComponent
        implements Cluster, MetricSource, ReadyCheck, ShutdownParticipant {
    static final String PID = ClusterSettings.PID;

    private static final Logger LOG = LoggerFactory.getLogger(ClusterComponent.class);

    private final NodeContext context;
    private final CancellableEventLoop timerLoop;
    private final Path base;
    private final Node self;

    /** The name in the settings at activation. */
    private final String configuredName;

    private final MembershipListeners listeners;
    private final Providers<ClusterProtocol> protocols = new Providers<>(ClusterProtocol.class);
    private final SwimGossip gossip = new SwimGossip();
    private final Runnable shutdownAction;
    private final List<String> joinedSeeds = new ArrayList<>();
    private final ScheduledExecutorService handoverThread =
            Executors.newSingleThreadScheduledExecutor(Threads.factory("patchbay-handover"));
    private final Decommission decommission;
    private final DiskSafety diskSafety;
    private final Future<?> diskSafetyTimer;
    private final LiveSettings<ClusterSettings> settings;
    private final SocketListener socketListener;

    private volatile @Nullable MembershipRuntime membership;
    private volatile boolean isStandalone;
    private final AtomicReference<@Nullable ClusterIdentity> identity = new AtomicReference<>();
    private volatile String shutdownReason = "";

    @Activate
    public ClusterComponent(
            @Reference EventLoops loops, BundleContext bundle, Map<String, Object> properties) {
        this(
                loops,
                LiveSettings.baseDirectory(bundle),
                properties,
                memberName(bundle),
                bootId(bundle),
                () -> stopFramework(bundle));
    }

    /**
     * The ID survives an update of this bundle, as the sessions do. Otherwise the other nodes would
     * take the update for a restart, and publish the testaments of those sessions.
     */
    private static long bootId(BundleContext bundle) {
        String framework = bundle.getProperty(Constants.FRAMEWORK_UUID);
        return UUID.nameUUIDFromBytes(framework.getBytes(UTF_8)).getMostSignificantBits() >>> 1;
    }

    /** The name is needed before Declarative Services binds the identity. */
    private static Optional<String> memberName(BundleContext bundle) {
        ServiceReference<ClusterIdentity> reference =
                bundle.getServiceReference(ClusterIdentity.class);
        if (reference == null) {
            return Optional.empty();
        }
        try {
            return Optional.ofNullable(bundle.getService(reference))
                    .flatMap(ClusterIdentity::memberName);
        } finally {
            bundle.ungetService(reference);
        }
    }

    /**
     * @param memberName the name under which the store already replicates. It is kept, because the
     *     other nodes would miss that member and evict it.
     * @param shutdownAction shuts down the router if this node cannot be a member of the cluster;
     *     may be called more than once
     */
    ClusterComponent(
            EventLoops loops,
            Path base,
            Map<String, Object> properties,
            Optional<String> memberName,
            long bootId,
            Runnable shutdownAction) {
        this.shutdownAction = shutdownAction;
        this.base = base;
        this.configuredName = nodeName(properties);
        this.self = new Node(memberName.orElse(configuredName), bootId);
        if (!self.name().equals(configuredName)) {
            LOG.warn(
                    "Cluster: continuing as node {}; the name {} takes effect after a restart",
                    self.name(),
                    configuredName);
        }
        this.timerLoop = new CancellableEventLoop(loops.next());
        this.listeners = new MembershipListeners(timerLoop, new View(Set.of(self), true, true));
        Path nodesFile = base.resolve("data").resolve("cluster").resolve("nodes");
        this.settings = new LiveSettings<>(ClusterSettings.class, base);
        this.socketListener = new SocketListener(loops, this::accept);
        this.context =
                new NodeContext(self, loops, socketListener, timerLoop, nodesFile, this::identity);
        this.decommission =
                new Decommission(
                        this, new DecommissionHost(), base.resolve("data"), handoverThread);
        this.diskSafety = new DiskSafety(this, decommission, System::nanoTime);
        applyDecommissionState();
        modified(properties);
        decommission.resume();
        long interval = DiskSafety.STEP_INTERVAL.toMillis();
        this.diskSafetyTimer =
                handoverThread.scheduleWithFixedDelay(
                        diskSafety::step, interval, interval, TimeUnit.MILLISECONDS);
    }

    private final class DecommissionHost implements Decommission.Host {
        @Override
        public Optional<ClusterIdentity> identity() {
            return ClusterComponent.this.identity();
        }

        @Override
        public boolean hasConfirmedLeaving(String node) {
            MembershipRuntime running = membership;
            return running != null && running.links().hasConfirmedLeaving(node);
        }

        @Override
        public void onStateChanged() {
            applyDecommissionState();
        }
    }

    private synchronized void applyDecommissionState() {
        boolean isLeaving = decommission.state() != Decommission.State.MEMBER;
        if (isRemoved()) {
            closeLinks();
        }
        if (membership == null) {
            listeners.setLeaving(isLeaving ? Set.of(self.name()) : Set.of());
        } else {
            membership.links().setLeaving(isLeaving);
        }
    }

    private boolean isRemoved() {
        return decommission.state() == Decommission.State.REMOVED;
    }

    Decommission decommission() {
        return decommission;
    }

    DiskSafety diskSafety() {
        return diskSafety;
    }

    @Override
    public void handOver(Duration timeout) {
        diskSafety.handOver(timeout, handoverThread);
    }

    @Modified
    synchronized void modified(Map<String, Object> properties) {
        settings.update(properties, this::apply);
    }

    /** Does not validate, because the name is needed even if the other settings are invalid. */
    private static String nodeName(Map<String, Object> properties) {
        String name = properties.getOrDefault("node.name", "").toString().strip();
        return name.isEmpty() ? HostName.get() : name;
    }

    private void apply(ClusterSettings next) {
        if (isRemoved()) {
            return; // discovery never ends, so the outdated records are not served
        }
        // The rest of such a file, for example its certificate, is meant for the new name.
        String name = next.nodeName().orElseGet(HostName::get);
        if (!name.equals(self.name()) && !name.equals(configuredName)) {
            String expected = self.name() + " (a new name requires a restart)";
            throw new ConfigException(PID + ".cfg", "node.name", name, expected);
        }
        socketListener.configure(next.listener(), this::closeLinksForNewAddress);
        if (membership != null && !next.address().equals(settings.get().address())) {
            closeLinksForNewAddress();
        }
        if (membership != null) {
            membership.configure(next, seeds(next));
        } else if (next.port() >= 0 && openListener(next)) {
            startMembership(next);
        } else {
            runStandalone();
        }
    }

    private SeedList seeds(ClusterSettings configured) {
        return new SeedList(configured.seeds(), ClusterSettings.DEFAULT_PORT, base)
                .plus(joinedSeeds);
    }

    private void closeLinksForNewAddress() {
        LOG.warn(
                "Cluster: closing all links to apply the changed address; calls to other nodes fail and events between nodes are lost until the links are back");
        closeLinks();
    }

    private void closeLinks() {
        if (membership != null) {
            membership.close();
            membership = null;
        }
    }

    /** Returns false if the port is unavailable to a node that does not need it. */
    private boolean openListener(ClusterSettings next) {
        try {
            socketListener.open();
            return true;
        } catch (ConfigException e) {
            boolean expectsPeers =
                    !seeds(next).entries().isEmpty()
                            || next.quorum().nodes() > 1
                            || !new KnownNodesFile(context.nodesFile()).read().isEmpty();
            if (expectsPeers) {
                throw e;
            }
            LOG.warn("{}; running standalone without a cluster listener", e.getMessage());
            return false;
        }
    }

    private void startMembership(ClusterSettings next) {
        SeedList seeds = seeds(next);
        var runtime =
                new MembershipRuntime(
                        context,
                        next,
                        seeds,
                        protocols.asMap().values(),
                        listeners,
                        gossip,
                        this::onNameConflict,
                        this::evict,
                        this::removeNode,
                        this::onPaused);
        runtime.links().setLeaving(decommission.state() != Decommission.State.MEMBER);
        membership = runtime;
        isStandalone = false;
        runtime.start(!seeds.entries().isEmpty());
    }

    /** Closing the links blocks, so it needs a thread of its own. */
    private void onPaused(MembershipRuntime runtime) {
        Threads.start("patchbay-cluster-rejoin", () -> rejoin(runtime));
    }

    private synchronized void rejoin(MembershipRuntime runtime) {
        if (!runtime.isClosed()) {
            closeLinks();
            startMembership(settings.get());
        }
    }

    @SuppressWarnings("FutureReturnValueIgnored") // the result of closing is irrelevant
    private void accept(SocketListener source, Channel channel, boolean overLimit) {
        MembershipRuntime running = membership;
        if (running == null) {
            channel.close(); // the other node dials again
        } else {
            running.accept(source, channel, overLimit);
        }
    }

    /** Publishes a view with only the local node and no discovery in progress. */
    private void runStandalone() {
        isStandalone = true;
        listeners.update(new View(Set.of(self), false, false));
    }

    /**
     * Shuts down this node because a running node has the same name and the two would be
     * indistinguishable.
     */
    private void onNameConflict(String message) {
        shutdownNode(message + "; give this node a different name");
    }

    @Override
    public void shutdownNode(String reason) {
        shutdownReason = reason;
        if (isRemoved()) {
            LOG.info("Cluster: {}; shutting down this router", reason);
        } else {
            LOG.error("Cluster: {}; shutting down this router", reason);
        }
        shutdownAction.run();
    }

    private static void stopFramework(BundleContext bundle) {
        Runnable stop =
                () -> {
                    try {
                        bundle.getBundle(Constants.SYSTEM_BUNDLE_LOCATION).stop();
                    } catch (BundleException e) {
                        LOG.error("Failed to stop the OSGi framework", e);
                    }
                };
        Threads.start("patchbay-cluster-stop", stop);
    }

    /**
     * Adds a seed address until the router stops.
     *
     * @throws WampException if this node cannot listen for other nodes; the address is not added
     */
    synchronized void join(String address) {
        ClusterSettings current = settings.find().orElse(null);
        if (current == null || current.port() < 0) {
            throw joinFailure("clustering is disabled; set port in " + PID + ".cfg");
        }
        if (isRemoved()) {
            throw joinFailure(Decommission.REMOVED_MESSAGE);
        }
        joinedSeeds.add(address);
        try {
            apply(current);
        } catch (ConfigException e) {
            joinedSeeds.removeLast();
            throw joinFailure(String.valueOf(e.getMessage()));
        }
    }

    private static WampException joinFailure(String reason) {
        return ManagementError.exception(
                WampError.UNAVAILABLE, "this node cannot join a cluster: " + reason);
    }

    /**
     * Closes all links. No new links are opened until the next join, configuration change or
     * restart.
     */
    synchronized void leave() {
        joinedSeeds.clear();
        if (membership != null) {
            membership.links().clearKnownNodes();
            closeLinks();
            socketListener.disconnect();
            runStandalone();
        }
    }

    /** An eviction that fails is repeated at the next check. */
    private void evict(String name) {
        forget(name)
                .thenRun(
                        () ->
                                LOG.warn(
                                        "Cluster: evicted node {} because it exceeded the eviction timeout",
                                        name));
    }

    /** Removes a node from the whole cluster. It must discard its data before it rejoins. */
    CompletionStage<Void> forget(String name) {
        ClusterIdentity loaded = identity.get();
        return loaded == null
                ? CompletableFuture.failedStage(
                        ManagementError.exception(WampError.UNAVAILABLE, "the store is not loaded"))
                : loaded.expel(name).thenRun(() -> removeNode(name));
    }

    /** See {@link io.patchbay.cluster.link.ClusterLinkManager#hasMajority}. */
    boolean hasMajority() {
        MembershipRuntime running = membership;
        return running == null || running.links().hasMajority();
    }

    /**
     * Drops this node's state for a node that the cluster has removed; returns whether it had any.
     */
    boolean removeNode(String name) {
        MembershipRuntime running = membership;
        boolean known = running != null && running.links().removeNode(name);
        if (known) {
            LOG.info("Cluster: node {} was removed from the cluster", name);
        }
        return known;
    }

    @Reference(cardinality = ReferenceCardinality.MULTIPLE, policy = ReferencePolicy.DYNAMIC)
    void addDataHolder(DataHolder holder) {
        decommission.holders.addIfAbsent(holder);
    }

    void removeDataHolder(DataHolder holder) {
        decommission.holders.remove(holder);
    }

    @Reference(cardinality = ReferenceCardinality.OPTIONAL, policy = ReferencePolicy.DYNAMIC)
    synchronized void addIdentity(ClusterIdentity added) {
        identity.set(added);
        if (membership != null) {
            membership.configure(settings.get(), seeds(settings.get()));
        }
    }

    void removeIdentity(ClusterIdentity removed) {
        identity.compareAndSet(removed, null);
    }

    /** Empty while the store is not loaded; no new links are made then. */
    Optional<ClusterIdentity> identity() {
        return Optional.ofNullable(identity.get());
    }

    @Override
    public Optional<String> bootstrapBlocker(Set<String> emptyNodes) {
        MembershipRuntime running = membership;
        if (running != null) {
            return running.links().bootstrapBlocker(emptyNodes);
        }
        return isStandalone ? Optional.empty() : Optional.of("the cluster listener is not open");
    }

    @Override
    public void announceIdentity() {
        MembershipRuntime running = membership;
        if (running != null) {
            running.links().announceBootstrapState();
        }
    }

    /** Returns all links, including those to unreachable nodes. */
    List<NodeLink> links() {
        MembershipRuntime running = membership;
        return running == null ? List.of() : running.links().all();
    }

    @Deactivate
    void deactivateBundle() {
        deactivate();
        ReactorThreads.shutDown();
    }

    /** Stops this node, but not the threads that it shares with other nodes in the class loader. */
    synchronized void deactivate() {
        diskSafetyTimer.cancel(false);
        decommission.close();
        diskSafety.close();
        if (membership != null) {
            membership.close();
        }
        socketListener.close();
        settings.close();
        timerLoop.cancelTimers();
    }

    @Reference(cardinality = ReferenceCardinality.MULTIPLE, policy = ReferencePolicy.DYNAMIC)
    void addProtocol(ClusterProtocol protocol, Map<String, Object> properties) {
        changeProtocols(
                () ->
                        protocols.addAll(
                                protocol, properties, () -> Map.of(protocol.name(), protocol)));
    }

    void removeProtocol(ClusterProtocol protocol) {
        changeProtocols(() -> protocols.remove(protocol));
    }

    /** Applies a change, and updates the links for each name whose selected protocol differs. */
    private synchronized void changeProtocols(Runnable change) {
        Collection<ClusterProtocol> before = protocols.asMap().values();
        change.run();
        Collection<ClusterProtocol> after = protocols.asMap().values();
        if (membership != null) {
            before.stream().filter(it -> !after.contains(it)).forEach(membership.links()::remove);
            after.stream().filter(it -> !before.contains(it)).forEach(membership.links()::add);
        }
    }

    /** Returns the advertised address, or empty if this node is not listening. */
    Optional<String> address() {
        return Optional.ofNullable(membership).map(running -> running.links().self().address());
    }

    @Override
    public Node self() {
        return self;
    }

    @Override
    public Set<Node> reachableNodes() {
        return listeners.view().reachableNodes();
    }

    @Override
    public boolean isDiscovering() {
        return listeners.view().discovering();
    }

    @Override
    public boolean isIsolated() {
        return listeners.view().isolated();
    }

    @Override
    public int minimumNodes() {
        return isStandalone ? 0 : settings.find().map(found -> found.quorum().nodes()).orElse(0);
    }

    @Override
    public ListenerRegistration watch(Listener listener) {
        return listeners.watch(listener);
    }

    @Override
    public int protocolVersion() {
        return links().stream()
                .mapToInt(NodeLink::version)
                .min()
                .orElse(ProtocolVersions.SUPPORTED.newest());
    }

    @Override
    public Set<String> unreachableNodeNames() {
        Set<String> names =
                links().stream().map(NodeLink::name).collect(Collectors.toCollection(TreeSet::new));
        reachableNodes().forEach(node -> names.remove(node.name()));
        return names;
    }

    @Override
    public Set<String> removedNodeNames() {
        var names = new TreeSet<String>();
        identity().ifPresent(loaded -> names.addAll(loaded.members().removed()));
        // A listed node is still leaving, or is rejoining with an empty store.
        links().forEach(link -> names.remove(link.name()));
        names.remove(self.name());
        return names;
    }

    @Override
    public boolean isLeaving(String node) {
        return listeners.leaving().contains(node);
    }

    @Override
    public Gossip gossip() {
        return gossip;
    }

    @Override
    public void collect(Sink sink) {
        socketListener.collect(sink);
        MembershipRuntime running = membership;
        if (running != null) {
            gossip.collect(sink);
            running.collect(sink);
        }
    }

    @Override
    public Optional<String> unmetCondition() {
        if (!shutdownReason.isEmpty()) {
            return Optional.of("the cluster: " + shutdownReason);
        }
        if (isLeaving(self.name())) {
            return Optional.of(
                    "the cluster: "
                            + (isRemoved()
                                    ? Decommission.REMOVED_MESSAGE
                                    : "this node is being decommissioned"));
        }
        if (settings.find().isEmpty()) {
            return Optional.of("the cluster: " + settings.error().orElse("no settings"));
        }
        if (isIsolated()) {
            return Optional.of("the cluster: too few nodes are reachable to serve clients");
        }
        return isDiscovering()
                ? Optional.of("the cluster: no other node has been discovered yet")
                : Optional.empty();
    }
}
