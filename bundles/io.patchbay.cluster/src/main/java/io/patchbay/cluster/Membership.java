package io.patchbay.cluster;

import io.netty.channel.Channel;
import io.patchbay.api.cluster.ChannelUser;
import io.patchbay.api.cluster.ClusterIdentity;
import io.patchbay.api.cluster.ClusterIdentity.Claim;
import io.patchbay.api.cluster.Node;
import io.patchbay.api.config.InvalidSetting;
import io.patchbay.api.metrics.MetricSource.Sink;
import io.patchbay.cluster.Refused.Reason;
import io.patchbay.transport.netty.Dialer;
import io.patchbay.transport.netty.EventLoops;
import io.patchbay.transport.netty.Listener;
import io.patchbay.transport.netty.ListenerSettings;
import io.patchbay.transport.netty.NettyLoop;
import io.patchbay.transport.netty.Tls;
import io.patchbay.wamp.WampError;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collection;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Supplier;

/** This node among others, while one configuration is in force. Any thread. */
final class Membership {
    private static final Logger LOG = LoggerFactory.getLogger(Membership.class);
    private static final Duration GRACE = Duration.ofSeconds(1);

    /** A node that has died is noticed sooner: then its name is free. */
    private static final Duration DEATH = Duration.ofSeconds(10);

    private final EventLoops loops;
    private final NettyLoop clock;
    private final ClusterSettings settings;
    private final Reach reach;
    private final Refusals refusals = new Refusals();
    private final Listener listener;
    private final Links links;
    private final Finder finder;
    private final Consumer<String> conflict;
    private final Supplier<Optional<ClusterIdentity>> identity;
    private final boolean secure;
    private long takenSince;
    private boolean isConflictTold;
    private volatile boolean closed;

    /**
     * Listens when this returns.
     *
     * @param data where to keep the addresses of other nodes
     * @param conflict told, once or more, that another node has the name of this one
     * @param away told, once or more, of a node that is away for longer than it may be
     * @throws InvalidSetting naming the key that cannot be used, say a port that is taken
     */
    Membership(
            EventLoops loops,
            NettyLoop clock,
            Node self,
            ClusterSettings settings,
            ListenerSettings listening,
            Path data,
            Collection<ChannelUser> users,
            Watchers watchers,
            Supplier<Optional<ClusterIdentity>> identity,
            Consumer<String> conflict,
            Consumer<String> away) {
        this.loops = loops;
        this.clock = clock;
        this.settings = settings;
        this.reach = new Reach(watchers, clock, settings.minimum());
        this.conflict = conflict;
        Optional<Tls> tls = listening.tls().map(keys -> Tls.ofClient(listening.source(), keys));
        var dialer = new Dialer(loops, listening.name(), tls);
        var caller = new Caller(loops, dialer, tls.isPresent(), settings.links());
        var memory = new KnownNodes(data.resolve("nodes"));
        var hello = new Hello(settings.cluster(), self, settings.address(), "", 0, Claim.EMPTY);
        var bootstrap = new Bootstrap(settings, identity);
        this.links =
                new Links(hello, loops, clock, caller, settings.links(), reach, memory, bootstrap);
        this.listener = Listener.open(loops, listening, this::accept);
        this.secure = tls.isPresent();
        links.listensAt(address());
        users.forEach(links::add);
        this.finder = new Finder(links, settings.seeds(), clock, this::nameTaken);
        Map<String, String> before = memory.read();
        reach.begin(self, !before.isEmpty() || !settings.seeds().entries().isEmpty());
        this.identity = identity;
        startSearchTimeout();
        before.forEach(links::meet);
        finder.start();
        if (settings.absence().isPositive()) {
            watchAbsence(clock, away);
        }
    }

    private void watchAbsence(NettyLoop clock, Consumer<String> away) {
        if (!closed) {
            links.away(settings.absence()).forEach(away);
            clock.schedule(() -> watchAbsence(clock, away), GRACE);
        }
    }

    Links links() {
        return links;
    }

    /** Looks for others there, too; the links that there are stay. */
    void lookAt(Seeds seeds) {
        finder.lookAt(seeds);
    }

    /** Tells the other nodes, and ends all connections with them. */
    void close() {
        closed = true;
        finder.close();
        links.close();
        listener.close(WampError.SYSTEM_SHUTDOWN, GRACE);
    }

    void collect(Sink sink) {
        refusals.collect(sink);
        reach.collect(sink);
        for (Link link : links.all()) {
            link.collect(sink);
        }
    }

    /** What others are to dial. */
    private String address() {
        int port = ((InetSocketAddress) listener.addresses().getFirst()).getPort();
        String given = links.self().address();
        return Addresses.isValid(given) ? given : Addresses.of(given, port);
    }

    /** No link is possible before the store is loaded, so that time does not count. */
    private void startSearchTimeout() {
        if (identity.get().isPresent()) {
            clock.schedule(this::giveUpSearching, settings.searchTimeout());
        } else if (!closed) {
            clock.schedule(this::startSearchTimeout, GRACE);
        }
    }

    private void giveUpSearching() {
        if (closed) {
            return; // another configuration is in force, and searches anew
        }
        boolean hasClusterId = !links.self().claim().id().isEmpty();
        if (isNameInQuestion()) {
            clock.schedule(this::giveUpSearching, GRACE);
        } else if (reach.giveUpSearching() && hasClusterId) {
            LOG.warn(
                    "Cluster: nobody answered for {} s at the seeds ({}) nor where others were"
                            + " before; this node serves alone, and keeps asking",
                    settings.searchTimeout().toSeconds(),
                    String.join(", ", settings.seeds().entries()));
        }
    }

    /** It may be the former run of this node, of which the others do not know yet that it ended. */
    private synchronized void nameTaken(String where) {
        long now = System.nanoTime();
        if (takenSince == 0) {
            takenSince = now;
        } else if (now - takenSince > DEATH.toNanos()) {
            if (reach.isSearching()) {
                conflict.accept(where);
            } else if (!isConflictTold) {
                isConflictTold = true;
                LOG.error("Cluster: {}: no link is made; one of the two needs another name", where);
            }
        }
    }

    /** Whether it is not known yet if somebody else has the name of this node. */
    private synchronized boolean isNameInQuestion() {
        return takenSince != 0 && System.nanoTime() - takenSince < 2 * DEATH.toNanos();
    }

    private void accept(Listener by, Channel channel, boolean tooMany) {
        channel.pipeline()
                .addLast(
                        new Entrance(
                                secure,
                                open -> receive(by, open, tooMany),
                                cause ->
                                        refusals.add(
                                                channel.remoteAddress(), Refused.insecure(cause))));
    }

    private LinkConnection receive(Listener by, Channel channel, boolean tooMany) {
        var connection =
                new LinkConnection(
                        channel,
                        loops.loop(channel.eventLoop()),
                        by.describe(channel, "cluster"),
                        settings.links());
        var reception = new Reception(connection, links, refusals);
        connection.attach(reception);
        if (tooMany) {
            reception.end(new Refused(Reason.TOO_MANY, "there are too many connections"));
        }
        return connection;
    }
}
