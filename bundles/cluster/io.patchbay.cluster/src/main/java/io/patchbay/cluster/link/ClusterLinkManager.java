package io.patchbay.cluster.link;

import io.patchbay.api.metrics.MetricSource.Sink;
import io.patchbay.api.transport.ConnectionHandler;
import io.patchbay.cluster.channel.ChannelKey;
import io.patchbay.cluster.channel.ChannelResources;
import io.patchbay.cluster.config.ClusterSettings;
import io.patchbay.cluster.config.HostPortFormat;
import io.patchbay.cluster.config.NodeContext;
import io.patchbay.cluster.config.SeedList;
import io.patchbay.cluster.handshake.HandshakeRejectedException;
import io.patchbay.cluster.handshake.HandshakeRejectedException.Reason;
import io.patchbay.cluster.handshake.HandshakeRequest;
import io.patchbay.cluster.handshake.InboundHandshake;
import io.patchbay.cluster.handshake.NodeDialer;
import io.patchbay.cluster.wire.ControlMessage;
import io.patchbay.cluster.wire.FrameType;
import io.patchbay.cluster.wire.LinkConnection;
import io.patchbay.cluster.wire.NetworkPath;
import io.patchbay.net.NettyLoop;
import io.patchbay.net.TrafficCounters;
import io.patchbay.spi.cluster.ClusterIdentity;
import io.patchbay.spi.cluster.ClusterIdentity.Claim;
import io.patchbay.spi.cluster.ClusterIdentity.Members;
import io.patchbay.spi.cluster.ClusterIdentity.State;
import io.patchbay.spi.cluster.ClusterProtocol;
import io.patchbay.spi.cluster.Node;
import io.patchbay.spi.cluster.UnknownData;
import io.patchbay.support.health.ProblemKind;
import io.patchbay.support.health.ProblemReporter;
import io.patchbay.support.memory.NodeMemory;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * Maintains the links to all other nodes. The {@link MembershipProtocol} decides which nodes are
 * members; this class admits connections, which either node may open, and publishes which members
 * are reachable. Thread-safe.
 */
public final class ClusterLinkManager implements InboundHandshake.Acceptor {
    private static final Logger LOG = LoggerFactory.getLogger(ClusterLinkManager.class);
    private static final Duration IDENTITY_RETRY_DELAY = Duration.ofMillis(100);

    /** How long each step of a graceful departure may take. */
    private static final Duration LEAVE_TIMEOUT = Duration.ofSeconds(1);

    /** The idle heartbeats of a node are limited to about this many per heartbeat interval. */
    private static final int IDLE_HEARTBEATS = 10;

    /** The keys of the {@link #status} message. */
    static final Set<String> STATUS_KEYS = Set.of("identity", "bootstrap", "time", "leaving");

    final ProtocolChannels channels;
    final IndirectPaths indirectPaths;
    private final NodeContext context;
    private final NodeDialer dialer;
    private final PartitionMonitor reachability;
    private final KnownNodesFile knownNodes;
    private final ClusterBootstrapPolicy bootstrap;
    private final ChannelResources resources;
    private final LinkSupervisor supervisor;
    private final MembershipProtocol swim;

    /** Modified under the lock. */
    private final Map<String, NodeLink> links = new ConcurrentSkipListMap<>();

    private final HandshakeRequest self;
    private Claim announcedClaim = Claim.EMPTY;
    private BootstrapVote announcedVote = BootstrapVote.WAIT;
    private volatile int idleHeartbeatFactor = 1;
    private boolean hasJoined;
    private boolean isLeaving;
    private boolean hasConnected;
    private boolean persistenceDisabled;
    private final ProblemReporter problems = new ProblemReporter();
    private boolean closed;

    public ClusterLinkManager(
            NodeContext context,
            ClusterSettings settings,
            SeedList seeds,
            PartitionMonitor reachability,
            KnownNodesFile knownNodes,
            Function<ClusterLinkManager, MembershipProtocol> swimFactory) {
        int port = ((InetSocketAddress) context.listener().addresses().getFirst()).getPort();
        String address =
                HostPortFormat.isValid(settings.address())
                        ? settings.address()
                        : HostPortFormat.format(settings.address(), port);
        this.self =
                new HandshakeRequest(
                        settings.cluster(), context.self(), address, "", 0, Claim.EMPTY);
        this.context = context;
        this.dialer = new NodeDialer(context.loops(), context.listener(), settings.links());
        this.reachability = reachability;
        this.knownNodes = knownNodes;
        this.bootstrap = new ClusterBootstrapPolicy(settings, seeds, context.identity());
        this.resources = new ChannelResources(settings.links(), NodeMemory.SHARED.internal());
        this.channels = new ProtocolChannels(this, dialer, context.loops(), resources);
        this.indirectPaths = new IndirectPaths(this, settings.links());
        this.supervisor = new LinkSupervisor(this, indirectPaths, channels, settings.links());
        this.swim = swimFactory.apply(this);
    }

    @Override
    public HandshakeRequest self() {
        return handshakeRequest("", 0);
    }

    /** Applies the changed conditions for initializing a cluster. */
    public synchronized void configure(ClusterSettings settings) {
        bootstrap.configure(settings);
        announceBootstrapState();
    }

    /** Creates the handshake request for an outbound connection. */
    HandshakeRequest handshakeRequest(String protocol, int index) {
        return new HandshakeRequest(
                self.cluster(), self.node(), self.address(), protocol, index, bootstrap.claim());
    }

    /**
     * Tries to connect to an address where a node may be listening.
     *
     * @param name the name of the node that must answer; empty for any
     */
    public void probe(String address, String name, Consumer<HandshakeRejectedException> onFailure) {
        connect(address, name, () -> {}, onFailure);
    }

    /** Dials the node of a link, and then runs the callback under the lock. */
    void dial(NodeLink link, Runnable onComplete) {
        connect(
                link.address(),
                link.name(),
                onComplete,
                e -> LOG.debug("Cluster: failed to connect to node {}", link.name(), e));
    }

    private void connect(
            String address,
            String name,
            Runnable onComplete,
            Consumer<HandshakeRejectedException> onFailure) {
        if (!bootstrap.isIdentityLoaded()) {
            runUnlessClosed(onComplete); // the callers retry
            return;
        }
        dialer.connect(
                context.loops().next(),
                address,
                name,
                handshakeRequest(HandshakeRequest.CONTROL, 0),
                (remote, connection) -> {
                    runUnlessClosed(onComplete);
                    try {
                        return onConnected(admit(remote), remote.node(), connection);
                    } finally {
                        seedAnswered(address, remote.node().name());
                    }
                },
                rejection -> {
                    runUnlessClosed(onComplete);
                    seedAnswered(address, rejection.responder());
                    onFailure.accept(rejection);
                });
    }

    /** Returns whether this node is connected to the node that last answered at the address. */
    public synchronized boolean isSeedConnected(String address) {
        NodeLink link = links.get(bootstrap.seeds().nodeAt(address));
        return link != null && link.isConnected();
    }

    private synchronized void seedAnswered(String address, String node) {
        bootstrap.seeds().answered(address, node);
        announceBootstrapState();
    }

    public synchronized void seedsResolved(Map<String, List<String>> addressesByHost) {
        bootstrap.seeds().resolved(addressesByHost);
        announceBootstrapState();
    }

    public synchronized Optional<String> bootstrapBlocker(Set<String> emptyNodes) {
        if (closed) {
            return Optional.of("the cluster listener is closed");
        }
        return bootstrap.blocker(self, expected(), emptyNodes).or(this::joinBlocker);
    }

    /** A member that this node has not contacted yet may hold data. */
    private Optional<String> joinBlocker() {
        return isJoining() ? Optional.of("waiting for the membership table") : Optional.empty();
    }

    /** Returns whether this node is waiting to initialize a cluster or to join one. */
    public boolean isBootstrapping() {
        return bootstrap.claim().state() == State.EMPTY;
    }

    boolean isJoining() {
        return hasConnected && !hasJoined;
    }

    /** Sends a status message to all peers if this node's claim or vote has changed. */
    public synchronized void announceBootstrapState() {
        Claim claim = bootstrap.claim();
        BootstrapVote vote = isJoining() ? BootstrapVote.WAIT : bootstrap.vote(self, expected());
        if (!closed && (!claim.equals(announcedClaim) || vote != announcedVote)) {
            announcedClaim = claim;
            announcedVote = vote;
            broadcastStatus();
        }
    }

    /** Refuses a peer whose records belong to another cluster. Called with the lock held. */
    private void checkIdentity(String name, String address, Claim claim)
            throws HandshakeRejectedException {
        switch (bootstrap.negotiate(claim)) {
            case ACCEPT -> announceBootstrapState();
            case RETRY -> throw Reason.NOT_NOW.exception("the store is not available yet");
            case PEER_MUST_RESET -> {
                // A refusal is not authenticated, so present the claim in a new handshake.
                if (HostPortFormat.isValid(address)) {
                    schedule(() -> probe(address, name, rejection -> {}), IDENTITY_RETRY_DELAY);
                }
                throw Reason.NOT_NOW.exception(name + " must first discard its generated records");
            }
            case MISMATCH -> {
                String format =
                        "cluster ID mismatch: %s has %s, %s has %s; see docs/concepts/replication.md";
                throw Reason.CLUSTER.exception(
                        format.formatted(name, claim.id(), self.node(), bootstrap.claim().id()));
            }
        }
    }

    /** Adds a node that was known before this node started. */
    public synchronized void addNode(String name, KnownNodesFile.Entry entry) {
        if (!name.equals(self.node().name())) {
            NodeLink link = getOrCreateLink(name, entry.address());
            markKnown(link);
            if (link.peer() == null) {
                link.earlierAbsence = entry.absence().orElse(null);
            }
        }
    }

    /** Clears the persisted nodes and stops persisting, so that none are known after a restart. */
    public synchronized void clearKnownNodes() {
        persistenceDisabled = true;
        knownNodes.save(Map.of());
    }

    /** Removes a node and stops dialing it. Returns whether it was known. */
    public synchronized boolean removeNode(String name) {
        NodeLink link = links.get(name);
        boolean isKnown = link != null && link.isKnown;
        if (link != null && link.hasMembers()) {
            // The membership protocol would not report the member again if it returned.
            link.isKnown = false;
            link.terminateChannels("the node was removed");
        } else if (link != null) {
            discard(link, "the node was removed");
        }
        publishMembership();
        return isKnown;
    }

    private void discard(NodeLink link, String reason) {
        links.remove(link.name());
        link.close(reason);
    }

    /**
     * Lists the members of the store that this node has had no path to, and returns the listed
     * nodes that the cluster has removed. The store is read under the lock, so that a node is not
     * listed again after {@link #removeNode}.
     */
    public synchronized List<String> synchronizeMembers() {
        Members members = context.identity().get().map(ClusterIdentity::members).orElse(null);
        if (members == null || closed) {
            return List.of();
        }
        saveKnownNodes(); // the absence of departed nodes grows
        int listed = all().size();
        for (String name : members.active()) {
            if (!name.equals(self.node().name())) {
                getOrCreateLink(name, "").isKnown = true;
            }
        }
        if (all().size() != listed) {
            publishMembership();
        }
        // A node with a path is rejoining with an empty store, or will be told to shut down.
        return all().stream()
                .filter(link -> link.paths.current() == null && link.node() == null)
                .map(NodeLink::name)
                .filter(members.removed()::contains)
                .toList();
    }

    /**
     * Returns whether this node reaches more than half of the members, so that the other side of a
     * partition cannot decide otherwise. A node that has left and is no longer a seed was scaled
     * away, and does not count.
     */
    public synchronized boolean hasMajority() {
        List<NodeLink> voters = all().stream().filter(link -> !isScaledAway(link)).toList();
        long reachable = voters.stream().filter(link -> link.node() != null).count() + 1;
        return 2 * reachable > voters.size() + 1;
    }

    private boolean isScaledAway(NodeLink link) {
        return link.isDeparted() && !bootstrap.seeds().includes(link.name(), link.address());
    }

    /** Returns the nodes that have been absent for the timeout, or none without a majority. */
    public synchronized List<String> evictionCandidates(Duration timeout) {
        return hasMajority() && !isJoining()
                ? all().stream()
                        .filter(link -> link.isAbsentFor(timeout))
                        .map(NodeLink::name)
                        .toList()
                : List.of();
    }

    /** Handles a new member, or new metadata of a member. */
    public synchronized void onMemberUpdated(Member member) {
        if (!closed && !member.node().name().equals(self.node().name())) {
            NodeLink link = getOrCreateLink(member.node().name(), member.address());
            link.putMember(member);
            link.delayOpen(Duration.ZERO);
            reconcile(link);
        }
    }

    /** Handles a member that has left gracefully or has been declared dead. */
    public synchronized void onMemberRemoved(Node node, String id, boolean hasLeft) {
        NodeLink link = links.get(node.name());
        if (link == null || !link.removeMember(id)) {
            return;
        }
        boolean isGone = node.equals(link.peer()) && link.member() == null;
        if (isGone && hasLeft) {
            LOG.info("Cluster: node {} has left", node);
            discard(link, "the node has left");
            NodeLink departed = getOrCreateLink(link.name(), link.address());
            departed.isKnown = link.isKnown;
            departed.hasLeft = true;
            publishMembership();
        } else {
            if (isGone) {
                LOG.warn("Cluster: the failure detector has removed node {}", node);
            }
            reconcile(link);
        }
    }

    /** Called when the membership protocol has contacted the members that it first learned of. */
    public synchronized void onJoined() {
        hasJoined = true;
        publishMembership();
    }

    /** Sends a membership message, which waits briefly if there is no path to the node yet. */
    public void sendMembershipMessage(String name, String address, byte[] message) {
        NodeLink existing = links.get(name);
        NetworkPath path = existing == null ? null : existing.paths.current();
        if (path != null) {
            path.send(FrameType.SWIM, message);
            return;
        }
        synchronized (this) {
            if (!closed) {
                NodeLink link = getOrCreateLink(name, address);
                link.enqueueMembershipMessage(message);
                reconcile(link);
            }
        }
    }

    /** Sends a membership message to a random connected node, if there is one. */
    public void sendMembershipMessageToAny(byte[] message) {
        List<NetworkPath> paths = directPaths();
        if (!paths.isEmpty()) {
            paths.get(ThreadLocalRandom.current().nextInt(paths.size()))
                    .send(FrameType.SWIM, message);
        }
    }

    List<NetworkPath> directPaths() {
        return links.values().stream()
                .map(link -> link.paths.direct())
                .filter(Objects::nonNull)
                .toList();
    }

    /** Counts input from a newer node that the named protocol has skipped. */
    public void onSkipped(String protocol, UnknownData data) {
        resources.skipped.increment(protocol, data);
    }

    MembershipProtocol swim() {
        return swim;
    }

    public synchronized void add(ClusterProtocol protocol) {
        channels.add(protocol);
        swim.setProtocols(channels.names());
        for (NodeLink link : links.values()) {
            link.delayOpen(Duration.ZERO);
            reconcile(link);
        }
    }

    @SuppressWarnings("FutureReturnValueIgnored") // closing never fails
    public synchronized void remove(ClusterProtocol protocol) {
        if (channels.remove(protocol)) {
            swim.setProtocols(channels.names());
            ProtocolChannels.closeGracefully(links.values(), other -> other == protocol);
        }
    }

    /** Returns the links to the known nodes that have an address and have not left. */
    public List<NodeLink> expected() {
        return all().stream().filter(NodeLink::isExpected).toList();
    }

    /** Returns the links to all known nodes, including unreachable ones and those that left. */
    public List<NodeLink> all() {
        return links.values().stream().filter(link -> link.isKnown).toList();
    }

    @Nullable NodeLink find(String name) {
        return links.get(name);
    }

    public void collect(Sink sink) {
        resources.collect(sink);
        indirectPaths.collect(sink);
        all().forEach(link -> link.collect(sink));
    }

    /**
     * Delivers the pending messages, announces the departure and closes the links. Blocks until the
     * other nodes have reacted, for a few seconds at most.
     */
    public void close() {
        synchronized (this) {
            closed = true;
            problems.close();
            dialer.close();
            reachability.stop(self.node());
        }
        knownNodes.write();
        if (!await(ProtocolChannels.closeGracefully(links.values(), protocol -> true))) {
            LOG.warn(
                    "Cluster: closing links before all nodes have received the last messages; their subscribers get a gap event");
        }
        swim.close();
        // A node disconnects when it learns of the departure.
        var disconnects = links.values().stream().map(link -> link.paths.disconnected());
        await(CompletableFuture.allOf(disconnects.toArray(CompletableFuture<?>[]::new)));
        synchronized (this) {
            for (NodeLink link : links.values()) {
                link.terminateChannels("this node is leaving");
                link.paths.abort();
            }
        }
    }

    /** Returns whether the future has completed in time. */
    private static boolean await(CompletableFuture<?> future) {
        try {
            future.get(LEAVE_TIMEOUT.toNanos(), TimeUnit.NANOSECONDS);
            return true;
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } catch (ExecutionException | TimeoutException e) {
            LOG.debug("Cluster: not all nodes have reacted to the departure", e);
        }
        return false;
    }

    @Override
    public @Nullable NettyLoop requiredLoop(HandshakeRequest request) {
        var key = new ChannelKey(request.protocol(), request.index());
        return request.protocol().equals(HandshakeRequest.CONTROL)
                ? null
                : channels.loopOf(request.node().name(), key);
    }

    @Override
    public synchronized Supplier<ConnectionHandler> accept(
            HandshakeRequest request, LinkConnection connection) throws HandshakeRejectedException {
        if (bootstrap.mustAwaitSeed(self, expected(), request)) {
            throw Reason.NOT_NOW.exception(self.node() + " is empty, and waits for its seeds");
        }
        NodeLink link = admit(request);
        return request.protocol().equals(HandshakeRequest.CONTROL)
                ? () -> onConnected(link, request.node(), connection)
                : channels.acceptDedicated(request, connection);
    }

    /** Checks the identity that a node presents on a new path, and returns its link. */
    synchronized NodeLink admit(HandshakeRequest remote) throws HandshakeRejectedException {
        Node node = remote.node();
        if (closed) {
            throw Reason.NOT_NOW.exception(self.node() + " is shutting down");
        }
        if (node.equals(self.node())) {
            throw Reason.SELF.exception("the node connected to itself");
        }
        if (node.name().equals(self.node().name())) {
            throw rejectLocalNameConflict(remote);
        }
        checkIdentity(node.name(), remote.address(), remote.claim());
        NodeLink link = getOrCreateLink(node.name(), remote.address());
        if (!node.equals(link.peer())) {
            NetworkPath path = link.paths.current();
            if (path != null) {
                path.connection().ping(); // the previous process may have crashed
                throw nameTaken(node, link.address());
            }
            link.onRestarted(node);
            bootstrap.seeds().forget(node.name());
        }
        link.setAddress(remote.address());
        link.setVersion(remote.negotiatedVersion());
        markKnown(link);
        return link;
    }

    private void markKnown(NodeLink link) {
        link.isKnown = true;
        link.hasLeft = false;
        link.earlierAbsence = null;
    }

    /**
     * Rejects a peer that has this node's name. If both are still discovering, the one with the
     * lower boot ID yields.
     */
    private HandshakeRejectedException rejectLocalNameConflict(HandshakeRequest request) {
        return reachability.isDiscovering() && request.node().bootId() > self.node().bootId()
                ? Reason.NOT_NOW.exception("a node name conflict is not resolved yet")
                : nameTaken(self.node(), self.address());
    }

    private static HandshakeRejectedException nameTaken(Node existing, String address) {
        return Reason.NAME_TAKEN.exception(
                "node name '%s' is already in use at %s".formatted(existing.name(), address));
    }

    /** Makes a connection that has completed its handshake the path of an admitted node. */
    private synchronized ConnectionHandler onConnected(
            NodeLink link, Node node, LinkConnection connection) {
        if (!isActive(link) || !node.equals(link.peer())) {
            connection.abort(); // the link has changed since the admission
            return new SharedConnectionHandler(this, link, connection);
        }
        if (!connection.info().secure() && !hasConnected) {
            LOG.warn(
                    "Cluster: TLS is not configured, so local processes can connect to"
                            + " this node without a certificate; see docs/guides/clustering.md");
        }
        hasConnected = true;
        dialer.onConnected(node.name(), link.address(), connection);
        if (!link.isConnected()) {
            LOG.info("Cluster: linked with {} at {}", node, link.address());
        }
        connection.establish(link.traffic, () -> idleHeartbeatFactor);
        link.paths.add(connection);
        swim.start();
        publishMembership();
        reconcile(link);
        return new SharedConnectionHandler(this, link, connection);
    }

    synchronized void onConnectionClosed(NodeLink link, LinkConnection connection) {
        if (link.paths.remove(connection) && !link.isConnected() && !closed) {
            LOG.info("Cluster: the link with node {} is down", link.name());
        }
        reconcile(link);
        links.keySet().forEach(name -> onIndirectPathFailed(name, connection));
    }

    /** Drops the indirect path to the named node if it uses the connection. */
    synchronized void onIndirectPathFailed(String name, LinkConnection connection) {
        NodeLink link = links.get(name);
        if (link != null && indirectPaths.drop(link, connection)) {
            reconcile(link);
        }
    }

    /** Handles a status message, and cuts the node off at once if it has joined another cluster. */
    synchronized void onStatus(NodeLink link, ControlMessage message)
            throws HandshakeRejectedException {
        if (message.has("identity") && bootstrap.isIdentityLoaded()) {
            try {
                checkIdentity(link.name(), link.address(), HandshakeRequest.claimOf(message));
            } catch (HandshakeRejectedException e) {
                link.onPeerRejected();
                reconcile(link);
                throw e;
            }
        }
        if (message.has("leaving")) {
            link.leaving = List.of(message.get("leaving").split(" "));
            publishLeaving();
        }
        if (message.has("bootstrap")) {
            link.vote(BootstrapVote.parse(message.get("bootstrap")));
        }
        if (message.getLong("time") > 0) {
            link.updateClockSkew(message.getLong("time") - System.currentTimeMillis());
        }
    }

    void reconcile(NodeLink link) {
        supervisor.reconcile(link);
    }

    /** Called when a link has no path and needs none. Discovery still dials known nodes. */
    void onLinkIdle(NodeLink link) {
        link.paths.discardQueued();
        if (!link.isKnown) {
            links.remove(link.name());
        }
    }

    boolean isActive(NodeLink link) {
        return !closed && links.get(link.name()) == link;
    }

    /** Returns whether this node's choice wins if both nodes act at the same time. */
    boolean takesPrecedence(NodeLink link) {
        return self.node().name().compareTo(link.name()) < 0;
    }

    /** Runs a task on the timer loop, preserving the submission order of each thread. */
    public void executeSerially(Runnable task) {
        context.timerLoop().execute(task);
    }

    /** Runs a task under the lock after a delay, unless this manager is closed by then. */
    void schedule(Runnable task, Duration delay) {
        context.timerLoop().schedule(() -> runUnlessClosed(task), delay);
    }

    private synchronized void runUnlessClosed(Runnable task) {
        if (!closed) {
            task.run();
        }
    }

    private NodeLink getOrCreateLink(String name, String address) {
        NodeLink link =
                links.computeIfAbsent(
                        name,
                        absent ->
                                new NodeLink(name, address, new TrafficCounters(context.loops())));
        if (!link.isExpected() && !address.isEmpty()) {
            link.setAddress(address);
        }
        return link;
    }

    /** Sends the status message to all nodes that have a path. */
    public synchronized void broadcastStatus() {
        ControlMessage status = status();
        for (NodeLink link : links.values()) {
            NetworkPath path = link.activePath();
            if (path != null) {
                path.send(status);
            }
        }
    }

    /**
     * Builds the status message: the cluster identity, the bootstrap vote, the leaving nodes and
     * the time.
     */
    synchronized ControlMessage status() {
        return ControlMessage.of("identity", bootstrap.claim().encode())
                .with("bootstrap", announcedVote.name())
                .with("leaving", String.join(" ", reachability.listeners().leaving()))
                .with("time", System.currentTimeMillis());
    }

    /** Publishes and persists the reachable and known nodes. Called with the lock held. */
    void publishMembership() {
        if (closed) {
            return;
        }
        List<NodeLink> known = expected();
        var reachable = new HashSet<Node>();
        reachable.add(self.node());
        known.stream().map(NodeLink::node).filter(Objects::nonNull).forEach(reachable::add);
        idleHeartbeatFactor = Math.ceilDiv(reachable.size(), IDLE_HEARTBEATS);
        publishLeaving();
        reachability.onMembershipChanged(Set.copyOf(reachable), known.size() + 1, isJoining());
        reportUnreachable(known);
        saveKnownNodes();
        announceBootstrapState();
    }

    /** Announces whether this node is being decommissioned. */
    public synchronized void setLeaving(boolean value) {
        isLeaving = value;
        publishLeaving();
    }

    private void publishLeaving() {
        var names = new TreeSet<String>();
        all().stream()
                .filter(link -> link.leaving.contains(link.name()))
                .forEach(link -> names.add(link.name()));
        if (isLeaving) {
            names.add(self.node().name());
        }
        if (!closed && !names.equals(reachability.listeners().leaving())) {
            reachability.listeners().setLeaving(names);
            broadcastStatus();
        }
    }

    /** Returns whether a reachable node has confirmed that this one is leaving. */
    public synchronized boolean hasConfirmedLeaving(String name) {
        NodeLink link = links.get(name);
        return link != null && link.node() != null && link.leaving.contains(self.node().name());
    }

    private void reportUnreachable(List<NodeLink> known) {
        var messages = new TreeMap<String, String>();
        for (NodeLink link : known) {
            if (link.node() == null) {
                messages.put(link.name(), "it does not respond at " + link.address());
            }
        }
        problems.replaceAll(ProblemKind.NODE_UNREACHABLE, messages);
    }

    private void saveKnownNodes() {
        if (persistenceDisabled) {
            return;
        }
        var entries = new TreeMap<String, KnownNodesFile.Entry>();
        all().forEach(link -> entries.put(link.name(), link.toEntry()));
        entries.values().removeIf(entry -> entry.address().isEmpty());
        knownNodes.save(entries);
    }
}
