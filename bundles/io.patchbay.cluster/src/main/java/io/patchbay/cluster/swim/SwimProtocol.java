package io.patchbay.cluster.swim;

import io.patchbay.cluster.link.ClusterLinkManager;
import io.patchbay.cluster.link.MembershipProtocol;
import io.scalecube.cluster.ClusterConfig;
import io.scalecube.cluster.ClusterImpl;
import io.scalecube.cluster.ClusterMessageHandler;
import io.scalecube.cluster.membership.MembershipEvent;
import io.scalecube.cluster.metadata.MetadataCodec;
import io.scalecube.cluster.transport.api.Message;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.concurrent.ThreadLocalRandom;

/**
 * Runs ScaleCube's SWIM membership protocol, through which a node connected to one member discovers
 * all others and their departures. Started lazily with the first link. Thread-safe.
 */
public final class SwimProtocol implements MembershipProtocol, ClusterMessageHandler {
    private static final Logger LOG = LoggerFactory.getLogger(SwimProtocol.class);
    private static final int SYNC_MS = 30_000;

    /**
     * Deliberately long, because link heartbeats determine reachability. On a busy machine a short
     * interval only causes false suspicions, which are gossiped and then refuted.
     */
    private static final int PING_MS = 5_000;

    private static final int PING_TIMEOUT_MS = 3_000;

    private static final int HEXADECIMAL = 16;

    private final ClusterLinkManager links;
    private final SwimGossip gossip;
    private @Nullable ClusterImpl protocol;
    private volatile @Nullable SwimTransport transport;
    private boolean closed;

    public SwimProtocol(ClusterLinkManager links, SwimGossip gossip) {
        this.links = links;
        this.gossip = gossip;
    }

    /** Starts the protocol asynchronously. Idempotent. */
    @Override
    public synchronized void start() {
        if (transport == null && !closed) {
            var swimTransport = new SwimTransport(links);
            transport = swimTransport;
            Thread.ofPlatform()
                    .name("patchbay-cluster-swim")
                    .daemon()
                    .start(() -> run(swimTransport));
        }
    }

    /** Handles a SWIM message from another node. */
    @Override
    public void receive(byte[] data, int offset, int length) throws IOException {
        SwimTransport swimTransport = transport;
        if (swimTransport != null) {
            swimTransport.receive(data, offset, length);
        }
    }

    @Override
    public synchronized void close() {
        closed = true;
        if (protocol != null) {
            gossip.detach(protocol);
            protocol.shutdown();
        }
    }

    private void run(SwimTransport swimTransport) {
        // ScaleCube loads services through the context class loader.
        Thread.currentThread().setContextClassLoader(SwimProtocol.class.getClassLoader());
        ReactorThreads.track();
        try {
            ClusterImpl created = createProtocol(swimTransport);
            synchronized (this) {
                if (closed) {
                    return;
                }
                protocol = created;
            }
            created.start().subscribe(started -> onStarted(created), SwimProtocol::logStartFailure);
        } catch (RuntimeException e) {
            logStartFailure(e);
        }
    }

    private synchronized void onStarted(ClusterImpl started) {
        if (!closed) {
            gossip.attach(started);
        }
    }

    private static void logStartFailure(Throwable cause) {
        LOG.error("Cluster: failed to start SWIM; only the seed nodes may be discovered", cause);
    }

    private ClusterImpl createProtocol(SwimTransport swimTransport) {
        ClusterConfig config =
                ClusterConfig.defaultLanConfig()
                        .memberAlias(links.self().node().name())
                        .memberId(newMemberId())
                        .metadataCodec(new NoMetadata());
        return new ClusterImpl(config)
                .transport(
                        c -> c.transportFactory(any -> swimTransport).messageCodec(new SwimCodec()))
                .membership(c -> c.seedMembers(ClusterLinkManager.ANY_NODE))
                .membership(c -> c.syncInterval(SYNC_MS).namespace("patchbay"))
                .failureDetector(c -> c.pingInterval(PING_MS).pingTimeout(PING_TIMEOUT_MS))
                .gossip(SwimGossip::configure)
                .handler(cluster -> this);
    }

    /** Unique per instance, because receivers detect duplicate gossip by member ID and counter. */
    private String newMemberId() {
        return Long.toHexString(links.self().node().bootId())
                + "-"
                + Integer.toHexString(ThreadLocalRandom.current().nextInt());
    }

    @Override
    public void onGossip(Message message) {
        gossip.onGossip(message);
    }

    @Override
    public void onMembershipEvent(MembershipEvent event) {
        String name = event.member().alias();
        long bootId = Long.parseLong(event.member().id().split("-", 2)[0], HEXADECIMAL);
        if (event.isAdded()) {
            links.addNode(name, bootId, event.member().address());
        } else if (event.isLeaving()) {
            links.onNodeLeft(name, bootId);
        }
    }

    /** A no-op metadata codec; the member alias and ID identify a node. */
    private static final class NoMetadata implements MetadataCodec {
        @Override
        public @Nullable Object deserialize(ByteBuffer buffer) {
            return null;
        }

        @Override
        public ByteBuffer serialize(@Nullable Object metadata) {
            return ByteBuffer.allocate(0);
        }
    }
}
