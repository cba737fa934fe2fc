package io.patchbay.cluster;

import io.patchbay.api.config.ComponentConfig;
import io.patchbay.api.config.ConfigException;
import io.patchbay.api.config.ConfigReader;
import io.patchbay.api.health.ReadyCheck;
import io.patchbay.api.listener.ListenerRegistration;
import io.patchbay.api.metrics.MetricSource;
import io.patchbay.cluster.config.ClusterSettings;
import io.patchbay.cluster.config.HostName;
import io.patchbay.cluster.config.NodeContext;
import io.patchbay.cluster.link.KnownNodesFile;
import io.patchbay.cluster.link.NodeLink;
import io.patchbay.cluster.membership.MembershipListeners;
import io.patchbay.cluster.membership.MembershipListeners.View;
import io.patchbay.cluster.membership.MembershipRuntime;
import io.patchbay.cluster.swim.ReactorThreads;
import io.patchbay.cluster.swim.SwimGossip;
import io.patchbay.net.EventLoops;
import io.patchbay.spi.cluster.Cluster;
import io.patchbay.spi.cluster.ClusterIdentity;
import io.patchbay.spi.cluster.ClusterProtocol;
import io.patchbay.spi.cluster.Gossip;
import io.patchbay.spi.cluster.Node;
import io.patchbay.spi.cluster.NodeRemovalListener;
import io.patchbay.support.plugin.Providers;

import org.jspecify.annotations.Nullable;
import org.osgi.framework.BundleContext;
import org.osgi.framework.BundleException;
import org.osgi.framework.Constants;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Deactivate;
import org.osgi.service.component.annotations.Modified;
import org.osgi.service.component.annotations.Reference;
import org.osgi.service.component.annotations.ReferenceCardinality;
import org.osgi.service.component.annotations.ReferencePolicy;
import org.osgi.service.metatype.annotations.AttributeDefinition;
import org.osgi.service.metatype.annotations.Designate;
import org.osgi.service.metatype.annotations.ObjectClassDefinition;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicReference;

/** The Declarative Services component that implements {@link Cluster} for the local node. */
@Component(
        name = ClusterComponent.PID,
        configurationPid = ClusterComponent.PID,
        immediate = true,
        service = {Cluster.class, MetricSource.class, ReadyCheck.class, ClusterComponent.class})
@Designate(ocd = ClusterComponent.Config.class)
public final class ClusterComponent implements Cluster, MetricSource, ReadyCheck {
    static final String PID = "io.patchbay.cluster";

    private static final Logger LOG = LoggerFactory.getLogger(ClusterComponent.class);

    @ObjectClassDefinition(name = "Cluster")
    @interface Config {
        @AttributeDefinition(
                description =
                        "Unique, stable name of this node. If empty, the host name is used."
                                + " Requires a restart.")
        String node_name() default "";

        @AttributeDefinition(
                description =
                        "Cluster name, which must be the same on all nodes. Requires a restart.")
        String cluster_name() default "patchbay";

        @AttributeDefinition(
                description =
                        "Comma-separated seed nodes: `HOST`, `HOST:PORT`, `srv:NAME` or"
                                + " `srv:NAME@SERVER` (DNS SRV record), or `file:PATH` (one seed per"
                                + " line).")
        String seeds() default "";

        @AttributeDefinition(
                description =
                        "Address to listen on. An address other than loopback requires TLS"
                                + " certificates.")
        String host() default "127.0.0.1";

        @AttributeDefinition(
                description = "TCP port. 0 selects a free port; -1 disables clustering.")
        int port() default ClusterSettings.DEFAULT_PORT;

        @AttributeDefinition(
                description =
                        "`HOST` or `HOST:PORT` at which other nodes reach this node. If empty,"
                                + " the listen address is used. Required if `host` is `0.0.0.0` and the"
                                + " machine has several addresses.")
        String advertised_address() default "";

        @AttributeDefinition(
                description =
                        "Time after which a node that has data but reaches no seed serves"
                                + " clients on its own, in milliseconds. Discovery continues.")
        int discovery_timeout_ms() default 30_000;

        @AttributeDefinition(
                description =
                        "Whether empty nodes initialize a new cluster although a seed is"
                                + " unreachable.")
        boolean bootstrap_force() default false;

        @AttributeDefinition(
                description =
                        "Number of reachable nodes, including this one, that is required to"
                                + " serve clients. 0 means no minimum.")
        int nodes_min() default 0;

        @AttributeDefinition(
                description =
                        "Time that the node may stay below `nodes.min` before it stops serving"
                                + " clients, in milliseconds.")
        int nodes_min_timeout_ms() default 10_000;

        @AttributeDefinition(
                description =
                        "Time after which an unreachable node is removed, as by `patchbay"
                                + " cluster forget`, in seconds. 0 means never.")
        int node_eviction_timeout_s() default 0;

        @AttributeDefinition(
                description =
                        "Idle time before a connection to another node is probed, in"
                                + " milliseconds.")
        int heartbeat_interval_ms() default 1_000;

        @AttributeDefinition(
                description =
                        "Time without a response to the probe before the connection is closed,"
                                + " in milliseconds.")
        int heartbeat_timeout_ms() default 2_500;

        @AttributeDefinition(
                description =
                        "Longest outage that loses no events, in milliseconds, at most 600000."
                                + " Use the same value on all nodes.")
        int resume_timeout_ms() default 10_000;

        @AttributeDefinition(
                description =
                        "Total size of the events that are buffered for unreachable nodes, in"
                                + " bytes.")
        long resume_buffer_bytes() default 67_108_864;

        @AttributeDefinition(
                description =
                        "Maximum size of a message between nodes, in bytes, at least 65536."
                                + " Records larger than half of it are not replicated.")
        int message_limit_bytes() default 33_554_432;

        @AttributeDefinition(
                description =
                        "Maximum size of the outbound queue of one channel, in bytes. The"
                                + " channel is closed when it is exceeded.")
        long queue_limit_bytes() default 536_870_912;

        @AttributeDefinition(
                description =
                        "PEM file with this node's certificate, which must be issued to the"
                                + " node name. It is reloaded when it changes.")
        String tls_certificate_file() default "";

        @AttributeDefinition(
                description = "PEM file with this node's private key, in PKCS#8 format.")
        String tls_key_file() default "";

        @AttributeDefinition(
                description =
                        "PEM file with the certificate of the CA that issued the certificates"
                                + " of all nodes.")
        String tls_client_ca_file() default "";
    }

    private final NodeContext context;
    private final CancellableEventLoop timerLoop;
    private final Path base;
    private final Node self;
    private final MembershipListeners listeners;
    private final Providers<ClusterProtocol> protocols = new Providers<>(ClusterProtocol.class);
    private final SwimGossip gossip = new SwimGossip();
    private final Runnable shutdownAction;
    private final List<String> joinedSeeds = new ArrayList<>();
    private final List<NodeRemovalListener> removalListeners = new CopyOnWriteArrayList<>();

    private @Nullable ClusterSettings settings;
    private volatile @Nullable MembershipRuntime membership;
    private volatile boolean isStandalone;
    private final AtomicReference<@Nullable ClusterIdentity> identity = new AtomicReference<>();
    private volatile String currentError = "";

    @Activate
    public ClusterComponent(
            @Reference EventLoops loops, BundleContext bundle, Map<String, Object> properties) {
        this(
                loops,
                Path.of(Optional.ofNullable(bundle.getProperty("patchbay.base")).orElse(".")),
                properties,
                () -> stopFramework(bundle));
    }

    /**
     * @param shutdownAction shuts down the router if this node cannot be a member of the cluster;
     *     may be called more than once
     */
    ClusterComponent(
            EventLoops loops, Path base, Map<String, Object> properties, Runnable shutdownAction) {
        this.shutdownAction = shutdownAction;
        this.base = base;
        this.self = new Node(nodeName(properties), new SecureRandom().nextLong(Long.MAX_VALUE));
        this.timerLoop = new CancellableEventLoop(loops.next());
        this.listeners = new MembershipListeners(timerLoop, new View(Set.of(self), true, true));
        Path nodesFile = base.resolve("data").resolve("cluster").resolve("nodes");
        this.context = new NodeContext(self, loops, timerLoop, nodesFile, this::identity);
        modified(properties);
    }

    /**
     * Applies a configuration. If it fails validation, logs the error and keeps the previous one.
     */
    @Modified
    synchronized void modified(Map<String, Object> properties) {
        try {
            ConfigReader reader = ComponentConfig.read(PID, Config.class, properties);
            if (!nodeName(properties).equals(self.name())) {
                throw reader.invalid("node.name", self.name() + " (a new name requires a restart)");
            }
            apply(ClusterSettings.of(reader, base));
        } catch (ConfigException e) {
            reportConfigError(e);
        }
    }

    private static String nodeName(Map<String, Object> properties) {
        String name = properties.getOrDefault("node.name", "").toString().strip();
        return name.isEmpty() ? HostName.get() : name;
    }

    private void reportConfigError(ConfigException e) {
        boolean isRunning = membership != null || isStandalone;
        String effect = isRunning ? "keeping the previous one" : "the node stays unready";
        LOG.error("Invalid cluster configuration: {}; {}", e.getMessage(), effect);
        if (!isRunning) {
            currentError = e.getMessage();
        }
    }

    /** Applies valid settings, and restores the previous ones if the listener cannot be opened. */
    private void apply(ClusterSettings next) {
        ClusterSettings previous = settings;
        MembershipRuntime running = membership;
        if (running == null || previous == null) {
            start(next, true);
        } else if (next.equals(previous.withSeeds(next.seeds()))) {
            // Only the seeds differ, so the links can stay open.
            settings = next;
            running.updateSeeds(next.seeds().plus(joinedSeeds));
        } else {
            LOG.warn(
                    "Cluster: closing all links to apply the changed configuration; calls to other nodes fail and events between nodes are lost until the links are back");
            running.close();
            membership = null;
            try {
                start(next, false);
            } catch (ConfigException e) {
                start(previous, true);
                throw e;
            }
        }
    }

    private void start(ClusterSettings next, boolean allowStandalone) {
        if (next.listener().isPresent()) {
            open(next.withSeeds(next.seeds().plus(joinedSeeds)), allowStandalone);
        } else {
            runStandalone();
        }
        isStandalone = membership == null;
        settings = next;
        currentError = "";
    }

    private void open(ClusterSettings settings, boolean allowStandalone) {
        try {
            membership =
                    new MembershipRuntime(
                            context,
                            settings,
                            protocols.asMap().values(),
                            listeners,
                            gossip,
                            this::onNameConflict,
                            this::evict);
        } catch (ConfigException e) {
            boolean expectsPeers =
                    !settings.seeds().entries().isEmpty()
                            || settings.quorum().nodes() > 1
                            || !new KnownNodesFile(context.nodesFile()).read().isEmpty();
            if (expectsPeers || !allowStandalone) {
                throw e;
            }
            // Another router may be using the port, and a standalone node does not need it.
            LOG.warn("{}; running standalone without a cluster listener", e.getMessage());
            runStandalone();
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
        currentError = reason;
        LOG.error("Cluster: {}; shutting down this router", reason);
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
        Thread.ofPlatform().name("patchbay-cluster-stop").start(stop);
    }

    /** Adds a seed address until the router stops. */
    synchronized void join(String address) {
        joinedSeeds.add(address);
        try {
            if (settings != null) {
                apply(settings);
            }
        } catch (ConfigException e) {
            reportConfigError(e);
        }
    }

    /**
     * Closes all links. No new links are opened until the next join, configuration change or
     * restart.
     */
    synchronized void leave() {
        joinedSeeds.clear();
        if (membership != null) {
            membership.links().clearKnownNodes();
            membership.close();
            membership = null;
            runStandalone();
        }
    }

    private void evict(String name) {
        if (removeNode(name)) {
            LOG.warn("Cluster: evicted node {} because it exceeded the eviction timeout", name);
        }
    }

    /**
     * Removes a node permanently. The node must discard its data before it rejoins.
     *
     * @return whether the node was known
     */
    synchronized boolean removeNode(String name) {
        boolean known = membership != null && membership.links().removeNode(name);
        if (known) {
            removalListeners.forEach(listener -> listener.onNodeRemoved(name));
        }
        return known;
    }

    @Reference(cardinality = ReferenceCardinality.MULTIPLE, policy = ReferencePolicy.DYNAMIC)
    void addRemovalListener(NodeRemovalListener listener) {
        removalListeners.add(listener);
    }

    void removeRemovalListener(NodeRemovalListener listener) {
        removalListeners.remove(listener);
    }

    @Reference(cardinality = ReferenceCardinality.OPTIONAL, policy = ReferencePolicy.DYNAMIC)
    synchronized void addIdentity(ClusterIdentity added) {
        identity.set(added);
        if (membership != null && settings != null) {
            membership.updateSeeds(settings.seeds().plus(joinedSeeds));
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
        if (membership != null) {
            membership.close();
        }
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
    public ListenerRegistration watch(Listener listener) {
        return listeners.watch(listener);
    }

    @Override
    public Gossip gossip() {
        return gossip;
    }

    @Override
    public void collect(Sink sink) {
        MembershipRuntime running = membership;
        if (running != null) {
            gossip.collect(sink);
            running.collect(sink);
        }
    }

    @Override
    public Optional<String> unmetCondition() {
        if (!currentError.isEmpty()) {
            return Optional.of("the cluster: " + currentError);
        }
        if (isIsolated()) {
            return Optional.of("the cluster: too few nodes are reachable to serve clients");
        }
        return isDiscovering()
                ? Optional.of("the cluster: no other node has been discovered yet")
                : Optional.empty();
    }

    /** Validates a configuration for {@code patchbay config check}. */
    static void checkConfiguration(Map<String, Object> properties, Path base) {
        ClusterSettings.of(ComponentConfig.read(PID, Config.class, properties), base);
    }
}
