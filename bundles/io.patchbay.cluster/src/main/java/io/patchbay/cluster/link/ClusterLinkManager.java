package io.patchbay.cluster.link;

import io.patchbay.api.cluster.ClusterIdentity.Claim;
import io.patchbay.api.cluster.ClusterProtocol;
import io.patchbay.api.cluster.Node;
import io.patchbay.api.transport.CloseReason;
import io.patchbay.api.transport.ConnectionHandler;
import io.patchbay.cluster.config.ClusterSettings;
import io.patchbay.cluster.config.HostPortFormat;
import io.patchbay.cluster.config.NodeContext;
import io.patchbay.cluster.handshake.HandshakeRejectedException;
import io.patchbay.cluster.handshake.HandshakeRejectedException.Reason;
import io.patchbay.cluster.handshake.HandshakeRequest;
import io.patchbay.cluster.handshake.InboundHandshake;
import io.patchbay.cluster.handshake.NodeDialer;
import io.patchbay.cluster.link.NodeLink.ChannelKey;
import io.patchbay.cluster.wire.ControlMessage;
import io.patchbay.cluster.wire.LinkConnection;
import io.patchbay.net.TrafficCounters;
import io.patchbay.support.retry.Backoff;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * Maintains the links to all other nodes. Of each pair, the node whose name sorts first dials. If
 * the other node connects first, its handshake is rejected and it is dialed back. Thread-safe.
 */
public final class ClusterLinkManager implements InboundHandshake.Acceptor {
    /** Placeholder seed address that matches any connected node. */
    public static final String ANY_NODE = "anybody:1";

    private static final Logger LOG = LoggerFactory.getLogger(ClusterLinkManager.class);
    private static final ChannelKey CONTROL = new ChannelKey(HandshakeRequest.CONTROL, 0);
    private static final Backoff BACKOFF =
            new Backoff(Duration.ofMillis(100), Duration.ofSeconds(5));
    private static final int CONNECT_TIMEOUT_S = 3;

    private final NodeContext context;
    private final NodeDialer dialer;
    private final ReachabilityTracker reachability;
    private final KnownNodesFile knownNodes;
    private final ClusterBootstrapPolicy bootstrap;
    private final ProtocolChannels channels;
    private final Function<ClusterLinkManager, MembershipProtocol> swimFactory;
    private final Map<String, NodeLink> links = new TreeMap<>();
    private final Map<String, CompletableFuture<LinkConnection>> pendingConnections =
            new HashMap<>();
    private final Set<Long> departedBootIds = new HashSet<>();

    /**
     * Addresses of nodes that left gracefully. They may return, but do not count as unreachable.
     */
    private final Map<String, String> departedAddresses = new TreeMap<>();

    private @Nullable MembershipProtocol swim;
    private volatile HandshakeRequest self;
    private Claim announcedClaim = Claim.EMPTY;
    private BootstrapVote announcedVote = BootstrapVote.WAIT;
    private boolean plaintextWarningLogged;
    private boolean persistenceDisabled;
    private boolean closed;

    public ClusterLinkManager(
            NodeContext context,
            ClusterSettings settings,
            ReachabilityTracker reachability,
            KnownNodesFile knownNodes,
            Function<ClusterLinkManager, MembershipProtocol> swimFactory) {
        this.self =
                new HandshakeRequest(
                        settings.cluster(), context.self(), settings.address(), "", 0, Claim.EMPTY);
        this.context = context;
        this.dialer =
                new NodeDialer(
                        context.loops(), settings.listener().orElseThrow(), settings.links());
        this.reachability = reachability;
        this.knownNodes = knownNodes;
        this.bootstrap = new ClusterBootstrapPolicy(settings, context.identity());
        this.swimFactory = swimFactory;
        this.channels = new ProtocolChannels(this, dialer);
    }

    @Override
    public HandshakeRequest self() {
        return handshakeRequest("", 0);
    }

    public void setAdvertisedAddress(String address) {
        self = new HandshakeRequest(self.cluster(), self.node(), address, "", 0, self.claim());
    }

    /** Creates the handshake request for an outbound connection. */
    HandshakeRequest handshakeRequest(String protocol, int index) {
        return new HandshakeRequest(
                self.cluster(), self.node(), self.address(), protocol, index, bootstrap.claim());
    }

    /** Tries to open a control connection to an address where a node may be listening. */
    public void probe(String address, Consumer<HandshakeRejectedException> onFailure) {
        if (!bootstrap.isIdentityLoaded()) {
            return; // discovery retries
        }
        dialer.connect(
                address,
                handshakeRequest(HandshakeRequest.CONTROL, 0),
                (remote, connection) -> {
                    seedAnswered(address, remote.node().name());
                    return onAccepted(remote, connection);
                },
                rejection -> {
                    seedAnswered(address, rejection.responder());
                    onFailure.accept(rejection);
                });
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
        return closed
                ? Optional.of("the cluster listener is closed")
                : bootstrap.blocker(self, links.values(), emptyNodes);
    }

    /** Sends a status message to all peers if this node's claim or vote has changed. */
    public synchronized void announceBootstrapState() {
        Claim claim = bootstrap.claim();
        BootstrapVote vote = bootstrap.vote(self, links.values());
        if (!closed && (!claim.equals(announcedClaim) || vote != announcedVote)) {
            announcedClaim = claim;
            announcedVote = vote;
            broadcastStatus();
        }
    }

    /** Refuses a peer whose records belong to another cluster. Called with the lock held. */
    void checkIdentity(String name, String address, Claim claim) throws HandshakeRejectedException {
        switch (bootstrap.negotiate(claim)) {
            case ACCEPT -> announceBootstrapState();
            case RETRY -> throw Reason.NOT_NOW.exception("the store is not available yet");
            case PEER_MUST_RESET -> {
                // A refusal is not authenticated, so present the claim in a new handshake.
                if (HostPortFormat.isValid(address)) {
                    scheduleRetry(() -> probe(address, rejection -> {}), 1);
                }
                throw Reason.NOT_NOW.exception(name + " must first discard its generated records");
            }
            case MISMATCH -> {
                String format =
                        "cluster ID mismatch: %s has %s, %s has %s; see docs/replication.md";
                throw Reason.CLUSTER.exception(
                        format.formatted(name, claim.id(), self.node(), bootstrap.claim().id()));
            }
        }
    }

    /** Adds a node discovered through SWIM, unless that boot ID has already left. */
    public synchronized void addNode(String name, long bootId, String address) {
        if (!departedBootIds.contains(bootId)) {
            addNode(name, address);
        }
    }

    /** Adds a node and, unless it is connected, updates its address and starts dialing. */
    public synchronized void addNode(String name, String address) {
        if (!closed && !name.equals(self.node().name())) {
            NodeLink link = getOrCreateLink(name, address);
            if (link.node() == null) {
                link.setAddress(address);
                dial(link);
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
        NodeLink link = links.remove(name);
        if (link != null) {
            link.withControl(LinkConnection::abort);
        }
        boolean isKnown = departedAddresses.remove(name) != null || link != null;
        saveKnownNodes();
        return isKnown;
    }

    /**
     * Returns the nodes that no node has been connected to within the timeout. Returns none unless
     * this node reaches a majority, because it may itself be partitioned.
     */
    public synchronized List<String> evictionCandidates(Duration timeout) {
        long reachable = connected().size() + 1L;
        return 2 * reachable <= links.size() + 1
                ? List.of()
                : links.values().stream()
                        .filter(link -> link.isUnreachableFor(timeout))
                        .map(NodeLink::name)
                        .toList();
    }

    /** Handles the graceful departure of a node. */
    public synchronized void onNodeLeft(String name, long bootId) {
        NodeLink link = links.get(name);
        departedBootIds.add(bootId);
        if (link != null && (link.node() == null || link.node().bootId() == bootId)) {
            links.remove(name);
            departedAddresses.put(name, link.address());
            saveKnownNodes();
        }
    }

    /**
     * Returns the control connection to the given address, connecting if necessary. The future
     * fails after {@link #CONNECT_TIMEOUT_S} seconds.
     */
    public CompletableFuture<LinkConnection> controlConnection(String address) {
        CompletableFuture<LinkConnection> future;
        synchronized (this) {
            LinkConnection control = findControlConnection(address);
            if (control != null) {
                return CompletableFuture.completedFuture(control);
            }
            future = pendingConnections.get(address);
            if (future != null) {
                return future;
            }
            future =
                    new CompletableFuture<LinkConnection>()
                            .orTimeout(CONNECT_TIMEOUT_S, TimeUnit.SECONDS);
            pendingConnections.put(address, future);
        }
        future.whenComplete((control, failure) -> removePendingConnection(address));
        if (HostPortFormat.isValid(address)) {
            probe(address, rejection -> {});
        }
        return future;
    }

    /** Returns a random matching control connection, or {@code null} if there is none. */
    private @Nullable LinkConnection findControlConnection(String address) {
        List<NodeLink> candidates = connected();
        candidates.removeIf(link -> !address.equals(ANY_NODE) && !address.equals(link.address()));
        return candidates.isEmpty()
                ? null
                : candidates.get(ThreadLocalRandom.current().nextInt(candidates.size())).control();
    }

    /** Returns the links that are up, in a new list. */
    private List<NodeLink> connected() {
        var connected = new ArrayList<>(links.values());
        connected.removeIf(link -> link.node() == null);
        return connected;
    }

    private synchronized void removePendingConnection(String address) {
        pendingConnections.remove(address);
    }

    /** Returns the membership protocol, which is started with the first link. */
    synchronized MembershipProtocol swim() {
        if (swim == null) {
            swim = swimFactory.apply(this);
        }
        return swim;
    }

    public synchronized void add(ClusterProtocol protocol) {
        channels.add(protocol);
        broadcastStatus();
        links.values().forEach(channels::openMissing);
    }

    public synchronized void remove(ClusterProtocol protocol) {
        if (channels.remove(protocol)) {
            broadcastStatus();
            links.values().forEach(link -> link.closeChannels(protocol));
        }
    }

    /** Returns all links, including those to unreachable nodes. */
    public synchronized List<NodeLink> all() {
        return List.copyOf(links.values());
    }

    /** Announces the departure to all nodes and closes the links. */
    public synchronized void close() {
        closed = true;
        if (swim != null) {
            swim.close();
        }
        dialer.close();
        links.values().forEach(link -> link.withControl(ClusterLinkManager::leave));
        reachability.stop(self.node());
    }

    private static void leave(LinkConnection control) {
        control.send(ControlMessage.of("leaving", "true"));
        control.close(CloseReason.GOING_AWAY);
    }

    @Override
    public synchronized Supplier<ConnectionHandler> accept(
            HandshakeRequest request, LinkConnection connection) throws HandshakeRejectedException {
        if (closed) {
            throw Reason.NOT_NOW.exception(self.node() + " is shutting down");
        }
        if (request.node().equals(self.node())) {
            throw Reason.SELF.exception("the node connected to itself");
        }
        if (request.node().name().equals(self.node().name())) {
            throw rejectLocalNameConflict(request);
        }
        checkIdentity(request.node().name(), request.address(), request.claim());
        return request.protocol().equals(HandshakeRequest.CONTROL)
                ? acceptControl(request, connection)
                : channels.accept(links.get(request.node().name()), request, connection);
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

    private Supplier<ConnectionHandler> acceptControl(
            HandshakeRequest request, LinkConnection connection) throws HandshakeRejectedException {
        NodeLink link = getOrCreateLink(request.node().name(), request.address());
        rejectIfConnected(link, request.node());
        if (isDialingSide(link)) {
            link.setAddress(request.address());
            dial(link);
            throw Reason.NOT_NOW.exception("the accepting node will dial back");
        }
        onLinkUp(link, request, connection);
        return () -> {
            connection.send(status());
            return new ControlConnectionHandler(this, link, connection);
        };
    }

    /** Rejects a second connection under the name of a connected node. */
    private static void rejectIfConnected(NodeLink link, Node remote)
            throws HandshakeRejectedException {
        Node existing = link.node();
        if (remote.equals(existing)) {
            throw Reason.NOT_NOW.exception("the node is already connected");
        }
        if (existing != null) {
            throw nameTaken(existing, link.address());
        }
    }

    /** Establishes the link after the remote node has accepted the control connection. */
    private synchronized ConnectionHandler onAccepted(
            HandshakeRequest remote, LinkConnection connection) throws HandshakeRejectedException {
        checkIdentity(remote.node().name(), remote.address(), remote.claim());
        NodeLink link = getOrCreateLink(remote.node().name(), remote.address());
        rejectIfConnected(link, remote.node());
        if (closed) {
            throw Reason.NOT_NOW.exception("this node is shutting down");
        }
        onLinkUp(link, remote, connection);
        connection.send(status());
        return new ControlConnectionHandler(this, link, connection);
    }

    private void onLinkUp(NodeLink link, HandshakeRequest remote, LinkConnection connection) {
        if (!connection.info().secure() && !plaintextWarningLogged) {
            plaintextWarningLogged = true;
            LOG.warn(
                    "Cluster: TLS is not configured, so local processes can connect to"
                            + " this node without a certificate; see docs/clustering.md");
        }
        connection.establish(link.traffic(), 1);
        link.markUp(remote, connection);
        LOG.info("Cluster: linked with {} at {}", remote.node(), remote.address());
        publishMembership();
        CompletableFuture<LinkConnection> pending = pendingConnections.get(remote.address());
        if (pending != null) {
            pending.complete(connection);
        }
        swim().start();
    }

    /** Handles the loss of a control connection and starts reconnecting. */
    synchronized void onLinkDown(NodeLink link, LinkConnection connection) {
        if (link.control() == connection) {
            LOG.info("Cluster: the link with node {} is down", link.name());
            link.markDown();
            publishMembership();
            dial(link);
        }
    }

    /** Handles a status or departure message. */
    synchronized void onControlMessage(NodeLink link, ControlMessage message)
            throws HandshakeRejectedException {
        if (message.has("identity") && bootstrap.isIdentityLoaded()) {
            checkIdentity(link.name(), link.address(), HandshakeRequest.claimOf(message));
        }
        if (message.has("leaving") && link.node() != null) {
            onNodeLeft(link.name(), link.node().bootId());
        }
        if (message.has("users")) {
            link.vote(BootstrapVote.parse(message.get("bootstrap")));
            link.offers(Set.copyOf(List.of(message.get("users").split(","))));
            channels.openMissing(link);
        }
        for (String node : message.get("nodes").split(",")) {
            int separator = node.indexOf('=');
            NodeLink known = separator > 0 ? links.get(node.substring(0, separator)) : null;
            if (known != null) {
                known.markSeen();
            } else if (separator > 0) {
                addNode(node.substring(0, separator), node.substring(separator + 1));
            }
        }
        if (message.getLong("time") > 0) {
            link.updateClockSkew(message.getLong("time") - System.currentTimeMillis());
        }
    }

    /** Returns whether this node opens the connections of the link. */
    boolean isDialingSide(NodeLink link) {
        return self.node().name().compareTo(link.name()) < 0;
    }

    private void dial(NodeLink link) {
        if (!closed
                && links.get(link.name()) == link
                && link.node() == null
                && isDialingSide(link)
                && bootstrap.isIdentityLoaded()
                && link.reserve(CONTROL)) {
            dialer.connect(
                    link.address(),
                    handshakeRequest(HandshakeRequest.CONTROL, 0),
                    (remote, connection) -> {
                        onDialSucceeded(link);
                        return onAccepted(remote, connection);
                    },
                    rejection -> onDialFailed(link, rejection));
        }
    }

    private synchronized void onDialSucceeded(NodeLink link) {
        link.release(CONTROL);
    }

    private synchronized void onDialFailed(NodeLink link, HandshakeRejectedException rejection) {
        link.release(CONTROL);
        LOG.debug(
                "Cluster: failed to connect to node {}: {}; will retry",
                link.name(),
                rejection.getMessage());
        scheduleRetry(() -> dial(link), link.incrementFailures() + 1);
    }

    /** Runs a task on the timer loop, preserving the submission order of each thread. */
    public void executeSerially(Runnable task) {
        context.timerLoop().execute(task);
    }

    /** Runs a task under the lock after the backoff delay of the given attempt, unless closed. */
    void scheduleRetry(Runnable task, int attempt) {
        Duration delay = Duration.ofNanos(BACKOFF.delayNanos(attempt));
        context.timerLoop().schedule(() -> runUnlessClosed(task), delay);
    }

    private synchronized void runUnlessClosed(Runnable task) {
        if (!closed) {
            task.run();
        }
    }

    private NodeLink getOrCreateLink(String name, String address) {
        departedAddresses.remove(name);
        return links.computeIfAbsent(
                name, absent -> new NodeLink(name, address, new TrafficCounters(context.loops())));
    }

    /** Sends the local protocols, connected nodes and current time to all connected nodes. */
    public synchronized void broadcastStatus() {
        ControlMessage status = status();
        links.values().forEach(link -> link.withControl(control -> control.send(status)));
    }

    /**
     * Builds the status message. It lists the connected nodes, so that a new node need not wait for
     * SWIM.
     */
    private synchronized ControlMessage status() {
        var nodes = connected().stream().map(link -> link.name() + "=" + link.address());
        return ControlMessage.of("users", channels.names())
                .with("identity", bootstrap.claim().encode())
                .with("bootstrap", announcedVote.name())
                .with("nodes", String.join(",", nodes.toList()))
                .with("time", System.currentTimeMillis());
    }

    private void publishMembership() {
        var reachable = new HashSet<Node>();
        reachable.add(self.node());
        connected().forEach(link -> reachable.add(link.node()));
        reachability.onMembershipChanged(Set.copyOf(reachable), links.size() + 1);
        saveKnownNodes();
        announceBootstrapState();
    }

    private void saveKnownNodes() {
        if (persistenceDisabled) {
            return;
        }
        var addresses = new TreeMap<>(departedAddresses);
        links.values().forEach(link -> addresses.put(link.name(), link.address()));
        knownNodes.save(addresses);
    }
}
