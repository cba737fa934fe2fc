package io.patchbay.cluster;

import io.patchbay.api.cluster.ChannelUser;
import io.patchbay.api.cluster.ClusterIdentity.Claim;
import io.patchbay.api.cluster.Node;
import io.patchbay.api.transport.CloseReason;
import io.patchbay.api.transport.Peer;
import io.patchbay.cluster.Link.Slot;
import io.patchbay.cluster.Refused.Reason;
import io.patchbay.transport.netty.EventLoops;
import io.patchbay.transport.netty.NettyLoop;
import io.patchbay.transport.netty.Traffic;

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
import java.util.function.Supplier;

/**
 * The links to all other nodes. Of two nodes the one with the smaller name dials; if the other one
 * learns of it first, it greets and is called back. Any thread.
 */
final class Links implements Reception.Host {
    private static final Logger LOG = LoggerFactory.getLogger(Links.class);
    private static final Slot CONTROL = new Slot(Hello.CONTROL, 0);
    private static final Duration RETRY = Duration.ofMillis(100);
    private static final int RETRY_FACTOR_MAX = 50;
    private static final int REACH_S = 3;

    private final EventLoops loops;
    private final NettyLoop clock;
    private final Caller caller;
    private final LinkSettings settings;
    private final Reach reach;
    private final KnownNodes memory;
    private final Bootstrap bootstrap;
    private final UserChannels channels;
    private final Map<String, Link> links = new TreeMap<>();
    private final Map<String, CompletableFuture<LinkConnection>> awaited = new HashMap<>();
    private final Set<Long> departed = new HashSet<>();

    /** Where those were that have left in order: they may come back, and are not missed. */
    private final Map<String, String> resting = new TreeMap<>();

    private @Nullable Swim swim;
    private volatile Hello self;
    private Claim announcedClaim = Claim.EMPTY;
    private BootstrapVote announcedVote = BootstrapVote.WAIT;
    private boolean warned;
    private boolean forgetful;
    private boolean closed;

    Links(
            Hello self,
            EventLoops loops,
            NettyLoop clock,
            Caller caller,
            LinkSettings settings,
            Reach reach,
            KnownNodes memory,
            Bootstrap bootstrap) {
        this.self = self;
        this.loops = loops;
        this.clock = clock;
        this.caller = caller;
        this.settings = settings;
        this.reach = reach;
        this.memory = memory;
        this.bootstrap = bootstrap;
        this.channels = new UserChannels(this, caller, settings);
    }

    @Override
    public Hello self() {
        return hello("", 0);
    }

    /** Where others are to dial this node. */
    void listensAt(String address) {
        self = new Hello(self.cluster(), self.node(), address, "", 0, self.claim());
    }

    /** What this node says when it opens a connection. */
    Hello hello(String user, int index) {
        return new Hello(
                self.cluster(), self.node(), self.address(), user, index, bootstrap.claim());
    }

    /** There may be a node at that address. */
    void introduce(String address, Consumer<Refused> refused) {
        if (!bootstrap.isIdentityLoaded()) {
            return; // the finder retries
        }
        caller.call(
                address,
                hello(Hello.CONTROL, 0),
                (host, connection) -> {
                    seedAnswered(address, host.node().name());
                    return welcomed(host, connection);
                },
                refusal -> {
                    seedAnswered(address, refusal.responder());
                    refused.accept(refusal);
                });
    }

    private synchronized void seedAnswered(String address, String node) {
        bootstrap.seeds().answered(address, node);
        announceBootstrapState();
    }

    synchronized void seedsResolved(Map<String, List<String>> addressesByHost) {
        bootstrap.seeds().resolved(addressesByHost);
        announceBootstrapState();
    }

    synchronized Optional<String> bootstrapBlocker(Set<String> emptyNodes) {
        return closed
                ? Optional.of("the cluster listener is closed")
                : bootstrap.blocker(self, links.values(), emptyNodes);
    }

    /** Sends a status message to all peers if this node's claim or vote has changed. */
    synchronized void announceBootstrapState() {
        Claim claim = bootstrap.claim();
        BootstrapVote vote = bootstrap.vote(self, links.values());
        if (!closed && (!claim.equals(announcedClaim) || vote != announcedVote)) {
            announcedClaim = claim;
            announcedVote = vote;
            tellStatus();
        }
    }

    /** Refuses a peer whose records belong to another cluster. Called with the lock held. */
    void checkIdentity(String name, String address, Claim claim) throws Refused {
        switch (bootstrap.negotiate(claim)) {
            case ACCEPT -> announceBootstrapState();
            case RETRY -> throw new Refused(Reason.NOT_NOW, "the store is not available yet");
            case PEER_MUST_RESET -> {
                // A refusal is not authenticated, so present the claim in a new handshake.
                if (Addresses.isValid(address)) {
                    later(() -> introduce(address, refused -> {}), 1);
                }
                throw new Refused(Reason.NOT_NOW, name + " must discard its defaults first");
            }
            case MISMATCH ->
                    throw new Refused(
                            Reason.CLUSTER,
                            "cluster ID mismatch: %s has %s, %s has %s; see docs/replication.md"
                                    .formatted(
                                            name, claim.id(), self.node(), bootstrap.claim().id()));
        }
    }

    /** Others have found that run of a node. */
    synchronized void meet(String name, long run, String address) {
        if (!departed.contains(run)) {
            meet(name, address);
        }
    }

    /** There is, or was, a node of that name. */
    synchronized void meet(String name, String address) {
        if (!closed && !name.equals(self.node().name())) {
            Link link = link(name, address);
            if (link.node() == null) {
                link.moveTo(address);
                dial(link);
            }
        }
    }

    /** No node is remembered when this one starts again. */
    synchronized void forgetAll() {
        forgetful = true;
        memory.keep(Map.of());
    }

    /** That node is not to be looked for any more. Returns whether it was known. */
    synchronized boolean forget(String name) {
        Link link = links.remove(name);
        if (link != null && link.control() != null) {
            Link.abort(link.control());
        }
        boolean isKnown = resting.remove(name) != null || link != null;
        remember();
        return isKnown;
    }

    /**
     * The nodes that nobody has been linked with for so long; none if this one is not linked with
     * most of the others, and may be wrong.
     */
    synchronized List<String> away(Duration time) {
        long present = links.values().stream().filter(link -> link.node() != null).count() + 1;
        return 2 * present <= links.size() + 1
                ? List.of()
                : links.values().stream()
                        .filter(link -> link.isAwayFor(time))
                        .map(Link::name)
                        .toList();
    }

    /** That run of a node has left in order. */
    synchronized void left(String name, long run) {
        Link link = links.get(name);
        departed.add(run);
        if (link != null && (link.node() == null || link.node().run() == run)) {
            links.remove(name);
            resting.put(name, link.address());
            remember();
        }
    }

    /**
     * The control connection with the node at that address, once there is one; fails if there is
     * none soon.
     */
    CompletableFuture<LinkConnection> reach(String address) {
        CompletableFuture<LinkConnection> reached;
        synchronized (this) {
            LinkConnection control = linked(address);
            if (control != null) {
                return CompletableFuture.completedFuture(control);
            }
            reached = awaited.get(address);
            if (reached != null) {
                return reached;
            }
            reached = new CompletableFuture<LinkConnection>().orTimeout(REACH_S, TimeUnit.SECONDS);
            awaited.put(address, reached);
        }
        reached.whenComplete((control, failure) -> forgetAwaited(address));
        if (Addresses.isValid(address)) {
            introduce(address, refused -> {});
        }
        return reached;
    }

    /** Of several the one that chance takes. */
    private @Nullable LinkConnection linked(String address) {
        boolean any = address.equals(SwimTransport.ANYBODY);
        var suitable = new ArrayList<LinkConnection>();
        for (Link link : links.values()) {
            if (link.control() != null && (any || address.equals(link.address()))) {
                suitable.add(link.control());
            }
        }
        return suitable.isEmpty()
                ? null
                : suitable.get(ThreadLocalRandom.current().nextInt(suitable.size()));
    }

    private synchronized void forgetAwaited(String address) {
        awaited.remove(address);
    }

    /** The membership protocol, which runs once there is a first link. */
    synchronized Swim swim() {
        if (swim == null) {
            swim = new Swim(this);
        }
        return swim;
    }

    synchronized void add(ChannelUser user) {
        channels.add(user);
        tellStatus();
        links.values().forEach(channels::open);
    }

    synchronized void remove(ChannelUser user) {
        if (channels.remove(user)) {
            tellStatus();
            links.values().forEach(link -> link.close(user));
        }
    }

    /** Those to nodes that cannot be reached now, too. */
    synchronized List<Link> all() {
        return List.copyOf(links.values());
    }

    /** Says goodbye to all. */
    synchronized void close() {
        closed = true;
        if (swim != null) {
            swim.close();
        }
        caller.close();
        for (Link link : links.values()) {
            LinkConnection control = link.control();
            if (control != null) {
                control.loop().execute(() -> leave(control));
            }
        }
        reach.end(self.node());
    }

    private static void leave(LinkConnection control) {
        control.send(Words.of("leaving", "true"));
        control.close(CloseReason.GOING_AWAY);
    }

    @Override
    public synchronized Supplier<Peer> admit(Hello hello, LinkConnection connection)
            throws Refused {
        if (closed) {
            throw new Refused(Reason.NOT_NOW, self.node() + " is ending");
        }
        if (hello.node().equals(self.node())) {
            throw new Refused(Reason.SELF, "that is the node itself");
        }
        if (hello.node().name().equals(self.node().name())) {
            throw namesake(hello);
        }
        checkIdentity(hello.node().name(), hello.address(), hello.claim());
        return hello.user().equals(Hello.CONTROL)
                ? admitControl(hello, connection)
                : channels.admit(links.get(hello.node().name()), hello, connection);
    }

    /**
     * Of two that start at the same time and both search, the one with the lower number gives way.
     */
    private Refused namesake(Hello hello) {
        return reach.isSearching() && hello.node().run() > self.node().run()
                ? new Refused(Reason.NOT_NOW, "this node may have to change its name")
                : taken(self.node(), self.address());
    }

    private static Refused taken(Node first, String address) {
        return new Refused(
                Reason.NAME_TAKEN,
                "there is a node '%s' already, at %s".formatted(first.name(), address));
    }

    private Supplier<Peer> admitControl(Hello hello, LinkConnection connection) throws Refused {
        Link link = link(hello.node().name(), hello.address());
        refuseSecond(link, hello.node());
        if (dials(link)) {
            link.moveTo(hello.address());
            dial(link);
            throw new Refused(Reason.NOT_NOW, "it is called back");
        }
        up(link, hello, connection);
        return () -> {
            connection.send(status());
            return new Control(this, link, connection);
        };
    }

    /** Who greets under the name of a node that can be reached does not take its place. */
    private static void refuseSecond(Link link, Node other) throws Refused {
        Node present = link.node();
        if (other.equals(present)) {
            throw new Refused(Reason.NOT_NOW, "it is linked already");
        }
        if (present != null) {
            throw taken(present, link.address());
        }
    }

    /** The other node welcomes the control connection. */
    private synchronized Peer welcomed(Hello host, LinkConnection connection) throws Refused {
        checkIdentity(host.node().name(), host.address(), host.claim());
        Link link = link(host.node().name(), host.address());
        refuseSecond(link, host.node());
        if (closed) {
            throw new Refused(Reason.NOT_NOW, "this node is ending");
        }
        up(link, host, connection);
        connection.send(status());
        return new Control(this, link, connection);
    }

    private void up(Link link, Hello other, LinkConnection connection) {
        if (!connection.info().secure() && !warned) {
            warned = true;
            LOG.warn(
                    "Cluster: no certificates: whoever has an account on this machine can link with"
                            + " this node; docs/clustering.md says how to change that");
        }
        connection.admit(link.traffic(), settings.heartbeat(), settings.silence());
        link.up(other, connection);
        LOG.info("Cluster: linked with {} at {}", other.node(), other.address());
        tellChange();
        CompletableFuture<LinkConnection> waiting = awaited.get(other.address());
        if (waiting != null) {
            waiting.complete(connection);
        }
        swim().start();
    }

    /** The control connection is gone. */
    synchronized void down(Link link, LinkConnection connection) {
        if (link.control() == connection) {
            LOG.info("Cluster: no link with {} any more", link.name());
            link.down();
            tellChange();
            dial(link);
        }
    }

    /** The other node has said something on the control connection. */
    synchronized void heard(Link link, Words words) throws Refused {
        if (words.has("identity") && bootstrap.isIdentityLoaded()) {
            checkIdentity(link.name(), link.address(), Hello.claimOf(words));
        }
        if (words.has("leaving") && link.node() != null) {
            left(link.name(), link.node().run());
        }
        if (words.has("users")) {
            link.vote(BootstrapVote.parse(words.get("bootstrap")));
            link.offers(Set.copyOf(List.of(words.get("users").split(","))));
            channels.open(link);
        }
        for (String node : words.get("nodes").split(",")) {
            int at = node.indexOf('=');
            Link known = at > 0 ? links.get(node.substring(0, at)) : null;
            if (known != null) {
                known.heardOf();
            } else if (at > 0) {
                meet(node.substring(0, at), node.substring(at + 1));
            }
        }
        if (words.number("time") > 0) {
            link.clock(words.number("time") - System.currentTimeMillis());
        }
    }

    /** Whether it is this node that opens the connections of that link. */
    boolean dials(Link link) {
        return self.node().name().compareTo(link.name()) < 0;
    }

    private void dial(Link link) {
        if (!closed
                && links.get(link.name()) == link
                && link.node() == null
                && dials(link)
                && bootstrap.isIdentityLoaded()
                && link.reserve(CONTROL)) {
            caller.call(
                    link.address(),
                    hello(Hello.CONTROL, 0),
                    (host, connection) -> {
                        answered(link);
                        return welcomed(host, connection);
                    },
                    refused -> notReached(link, refused));
        }
    }

    private synchronized void answered(Link link) {
        link.release(CONTROL);
    }

    private synchronized void notReached(Link link, Refused refused) {
        link.release(CONTROL);
        LOG.debug("Cluster: {} is not reached: {}", link.name(), refused.getMessage());
        int factor = 1 << Math.min(link.failedAgain(), 10);
        later(() -> dial(link), Math.min(RETRY_FACTOR_MAX, factor));
    }

    /** Runs tasks one after another, in the order in which each thread gives them. */
    void inTurn(Runnable task) {
        clock.execute(task);
    }

    /** Runs a task under the lock after a multiple of a short time. */
    void later(Runnable task, int factor) {
        clock.schedule(
                () -> {
                    synchronized (this) {
                        if (!closed) {
                            task.run();
                        }
                    }
                },
                RETRY.multipliedBy(factor));
    }

    private Link link(String name, String address) {
        resting.remove(name);
        return links.computeIfAbsent(name, absent -> new Link(name, address, new Traffic(loops)));
    }

    /** Tells all nodes what is new here, and what time it is. */
    synchronized void tellStatus() {
        Words status = status();
        for (Link link : links.values()) {
            LinkConnection control = link.control();
            if (control != null) {
                control.loop().execute(() -> control.send(status));
            }
        }
    }

    /** A node that comes learns at once of those that are there, and need not wait for SWIM. */
    private synchronized Words status() {
        var nodes =
                links.values().stream()
                        .filter(link -> link.node() != null)
                        .map(link -> link.name() + "=" + link.address());
        return Words.of(
                "users",
                channels.names(),
                "identity",
                bootstrap.claim().encode(),
                "bootstrap",
                announcedVote.name(),
                "nodes",
                String.join(",", nodes.toList()),
                "time",
                Long.toString(System.currentTimeMillis()));
    }

    private void tellChange() {
        var present = new HashSet<Node>();
        present.add(self.node());
        for (Link link : links.values()) {
            if (link.node() != null) {
                present.add(link.node());
            }
        }
        reach.changed(Set.copyOf(present), links.size() + 1);
        remember();
        announceBootstrapState();
    }

    private void remember() {
        if (forgetful) {
            return;
        }
        var addresses = new TreeMap<>(resting);
        links.values().forEach(link -> addresses.put(link.name(), link.address()));
        memory.keep(addresses);
    }
}
