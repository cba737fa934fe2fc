package io.patchbay.cluster;

import io.patchbay.api.cluster.ChannelUser;
import io.patchbay.api.cluster.Cluster;
import io.patchbay.api.cluster.ClusterIdentity;
import io.patchbay.api.cluster.Expulsion;
import io.patchbay.api.cluster.Node;
import io.patchbay.api.config.InvalidSetting;
import io.patchbay.api.config.Settings;
import io.patchbay.api.health.ReadyCheck;
import io.patchbay.api.metrics.MetricSource;
import io.patchbay.cluster.Watchers.View;
import io.patchbay.transport.netty.EventLoops;
import io.patchbay.transport.netty.ListenerSettings;
import io.patchbay.transport.netty.NettyLoop;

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
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicReference;

/** This node as one of a cluster. */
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
        @AttributeDefinition(description = "Name of this node, which it keeps; empty = the host's")
        String name() default "";

        @AttributeDefinition(description = "Name that all nodes of the cluster have in common")
        String cluster() default "patchbay";

        @AttributeDefinition(
                description =
                        "Where other nodes may be: host, host:port, srv:NAME, file:PATH; by commas")
        String seeds() default "";

        @AttributeDefinition(description = "Address to listen on; beyond loopback it takes TLS")
        String host() default "127.0.0.1";

        @AttributeDefinition(description = "TCP port; -1 = none: the node stays alone")
        int port() default ClusterSettings.PORT;

        @AttributeDefinition(
                description = "Host or host:port where others reach this node; empty = host")
        String address() default "";

        @AttributeDefinition(description = "After so long without finding anybody it serves alone")
        int search_timeout_ms() default 30_000;

        @AttributeDefinition(description = "Initialise a new cluster even if seeds are unreachable")
        boolean bootstrap_force() default false;

        @AttributeDefinition(
                description =
                        "A node that reaches fewer, itself included, serves no clients; 0 = it"
                                + " always does")
        int nodes_min() default 0;

        @AttributeDefinition(description = "How long it may reach fewer")
        int nodes_min_timeout_ms() default 10_000;

        @AttributeDefinition(
                description = "A node that is away for longer is forgotten, in seconds; 0 = never")
        int absence_limit_s() default 0;

        @AttributeDefinition(description = "A node silent so long is asked whether it is there")
        int heartbeat_interval_ms() default 1_000;

        @AttributeDefinition(description = "How long it may take to answer")
        int heartbeat_timeout_ms() default 2_500;

        @AttributeDefinition(description = "Largest message between nodes")
        int message_limit_bytes() default 33_554_432;

        @AttributeDefinition(description = "What may wait for a node on one channel")
        long queue_limit_bytes() default 536_870_912;

        @AttributeDefinition(description = "PEM file with the certificate of this node")
        String tls_certificate_file() default "";

        @AttributeDefinition(description = "PEM file with its private key, PKCS#8")
        String tls_key_file() default "";

        @AttributeDefinition(description = "PEM file with the authority of the cluster")
        String tls_client_ca_file() default "";
    }

    private final EventLoops loops;
    private final NettyLoop clock;
    private final Path base;
    private final Node self;
    private final Watchers watchers;
    private final List<ChannelUser> users = new ArrayList<>();
    private final Runnable giveUp;
    private final List<String> joined = new ArrayList<>();
    private final List<Expulsion> expulsions = new CopyOnWriteArrayList<>();
    private Map<String, Object> properties = Map.of();
    private @Nullable ClusterSettings settings;
    private volatile @Nullable Membership membership;
    private volatile boolean isStandalone;
    private final AtomicReference<@Nullable ClusterIdentity> identity = new AtomicReference<>();
    private volatile String problem = "";

    @Activate
    public ClusterComponent(
            @Reference EventLoops loops, BundleContext bundle, Map<String, Object> properties) {
        this(
                loops,
                Path.of(Optional.ofNullable(bundle.getProperty("patchbay.base")).orElse(".")),
                properties,
                () -> stop(bundle));
    }

    /**
     * @param giveUp called, once or more, if this node cannot be part of the cluster that it found
     */
    ClusterComponent(EventLoops loops, Path base, Map<String, Object> properties, Runnable giveUp) {
        this.giveUp = giveUp;
        this.loops = loops;
        this.clock = loops.next();
        this.base = base;
        String name = Settings.of(PID, Config.class, properties).text("name");
        this.self =
                new Node(
                        name.isEmpty() ? HostName.get() : name,
                        new SecureRandom().nextLong(Long.MAX_VALUE));
        this.watchers = new Watchers(clock, new View(Set.of(self), true, true));
        modified(properties);
    }

    /** What is wrong is told once; then the former configuration stays in force. */
    @Modified
    synchronized void modified(Map<String, Object> changed) {
        properties = changed;
        try {
            var next = ClusterSettings.of(Settings.of(PID, Config.class, properties), base);
            ClusterSettings former = settings;
            settings = next;
            if (membership != null && former != null && next.differsInSeedsOnly(former)) {
                membership.lookAt(next.seeds().and(joined));
                return;
            }
            if (membership != null) {
                membership.close();
                membership = null;
            }
            isStandalone = false;
            problem = "";
            next.listener()
                    .ifPresentOrElse(
                            listener -> open(next.withSeeds(joined), listener), this::beAlone);
        } catch (InvalidSetting e) {
            LOG.error("{}", e.getMessage());
            problem = e.getMessage();
        }
    }

    private void open(ClusterSettings settings, ListenerSettings listener) {
        try {
            membership =
                    new Membership(
                            loops,
                            clock,
                            self,
                            settings,
                            listener,
                            folder(),
                            users,
                            watchers,
                            this::identity,
                            this::conflict,
                            this::tooLongAway);
        } catch (InvalidSetting e) {
            boolean hasOthers =
                    !settings.seeds().entries().isEmpty()
                            || settings.minimum().nodes() > 1
                            || !new KnownNodes(folder().resolve("nodes")).read().isEmpty();
            if (hasOthers) {
                throw e;
            }
            // Another router may have that port: this one needs none to serve alone.
            LOG.warn("{}; no other node can link with this one", e.getMessage());
            beAlone();
        }
    }

    /** There are no others, and none are looked for. */
    private void beAlone() {
        isStandalone = true;
        watchers.change(new View(Set.of(self), false, false));
    }

    private Path folder() {
        return base.resolve("data").resolve("cluster");
    }

    /** Two nodes of one name would be taken for one: the later one does not start. */
    private void conflict(String where) {
        giveUp(where + ": give this node another name");
    }

    @Override
    public void giveUp(String why) {
        problem = why;
        LOG.error("Cluster: {}; this router ends", why);
        giveUp.run();
    }

    private static void stop(BundleContext bundle) {
        Thread.ofPlatform()
                .name("patchbay-cluster-stop")
                .start(
                        () -> {
                            try {
                                bundle.getBundle(Constants.SYSTEM_BUNDLE_LOCATION).stop();
                            } catch (BundleException e) {
                                LOG.error("The router does not stop", e);
                            }
                        });
    }

    /** Looks for others at one more address, until the router ends. */
    synchronized void join(String address) {
        joined.add(address);
        modified(properties);
    }

    /** Ends the links with all others; none are made before a change, or the next start. */
    synchronized void leave() {
        joined.clear();
        if (membership != null) {
            membership.links().forgetAll();
            membership.close();
            membership = null;
            beAlone();
        }
    }

    private void tooLongAway(String name) {
        Thread.ofVirtual()
                .name("patchbay-cluster-forget")
                .start(
                        () -> {
                            if (forget(name)) {
                                LOG.warn(
                                        "Cluster: {} was away for too long and is forgotten", name);
                            }
                        });
    }

    /**
     * Looks no more for a node that is gone for good: it must not come back with what it had.
     * Returns whether it was known.
     */
    synchronized boolean forget(String name) {
        boolean known = membership != null && membership.links().forget(name);
        if (known) {
            expulsions.forEach(expulsion -> expulsion.expel(name));
        }
        return known;
    }

    @Reference(cardinality = ReferenceCardinality.MULTIPLE, policy = ReferencePolicy.DYNAMIC)
    void addExpulsion(Expulsion expulsion) {
        expulsions.add(expulsion);
    }

    void removeExpulsion(Expulsion expulsion) {
        expulsions.remove(expulsion);
    }

    @Reference(cardinality = ReferenceCardinality.OPTIONAL, policy = ReferencePolicy.DYNAMIC)
    synchronized void addIdentity(ClusterIdentity added) {
        identity.set(added);
        if (membership != null && settings != null) {
            membership.lookAt(settings.seeds().and(joined));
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
        Membership running = membership;
        if (running != null) {
            return running.links().bootstrapBlocker(emptyNodes);
        }
        return isStandalone ? Optional.empty() : Optional.of("the cluster listener is not open");
    }

    @Override
    public void announceIdentity() {
        Membership running = membership;
        if (running != null) {
            running.links().announceBootstrapState();
        }
    }

    /** Those to nodes that cannot be reached now, too. */
    synchronized List<Link> links() {
        return membership == null ? List.of() : membership.links().all();
    }

    @Deactivate
    synchronized void deactivate() {
        if (membership != null) {
            membership.close();
        }
    }

    @Reference(cardinality = ReferenceCardinality.MULTIPLE, policy = ReferencePolicy.DYNAMIC)
    synchronized void addUser(ChannelUser user) {
        users.add(user);
        if (membership != null) {
            membership.links().add(user);
        }
    }

    synchronized void removeUser(ChannelUser user) {
        users.remove(user);
        if (membership != null) {
            membership.links().remove(user);
        }
    }

    /** Where others reach this node; empty if they cannot. */
    synchronized Optional<String> address() {
        return Optional.ofNullable(membership).map(running -> running.links().self().address());
    }

    @Override
    public Node self() {
        return self;
    }

    @Override
    public Set<Node> present() {
        return watchers.view().present();
    }

    @Override
    public boolean isSearching() {
        return watchers.view().searching();
    }

    @Override
    public boolean isIsolated() {
        return watchers.view().isolated();
    }

    @Override
    public Watch watch(Listener listener) {
        return watchers.watch(listener);
    }

    @Override
    public synchronized void collect(Sink sink) {
        if (membership != null) {
            membership.collect(sink);
        }
    }

    @Override
    public Optional<String> waitingFor() {
        if (!problem.isEmpty()) {
            return Optional.of("the cluster: " + problem);
        }
        if (isIsolated()) {
            return Optional.of("the cluster: too few nodes can be reached to serve clients");
        }
        return isSearching()
                ? Optional.of("the cluster: no other node has answered yet")
                : Optional.empty();
    }
}
