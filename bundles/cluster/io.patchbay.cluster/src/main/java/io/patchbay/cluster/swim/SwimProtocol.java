package io.patchbay.cluster.swim;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.patchbay.cluster.link.ClusterLinkManager;
import io.patchbay.cluster.link.Member;
import io.patchbay.cluster.link.MembershipProtocol;
import io.patchbay.spi.cluster.Node;
import io.patchbay.support.concurrent.Threads;
import io.scalecube.cluster.Cluster;
import io.scalecube.cluster.ClusterConfig;
import io.scalecube.cluster.ClusterImpl;
import io.scalecube.cluster.ClusterMessageHandler;
import io.scalecube.cluster.membership.MembershipEvent;
import io.scalecube.cluster.metadata.MetadataCodec;
import io.scalecube.cluster.transport.api.Message;
import io.scalecube.cluster.transport.api.Transport;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;

/**
 * Runs ScaleCube's SWIM protocol, which decides which nodes are members, detects their failure and
 * distributes their metadata. Started lazily with the first connection. Thread-safe.
 */
public final class SwimProtocol implements MembershipProtocol, ClusterMessageHandler {
    private static final Logger LOG = LoggerFactory.getLogger(SwimProtocol.class);
    private static final int SYNC_MS = 30_000;

    /** On a busy machine, shorter times only cause suspicions that are gossiped and refuted. */
    private static final int PING_MS = 4_000;

    private static final int PING_TIMEOUT_MS = 2_000;
    private static final int METADATA_TIMEOUT_MS = 5_000;

    /** The time to reconnect and refute a suspicion after an outage. */
    private static final int REFUTATION_MS = 6_000;

    private static final Duration START_RETRY_DELAY = Duration.ofSeconds(10);
    private static final Duration START_TIMEOUT = Duration.ofSeconds(5);
    private static final int HEXADECIMAL = 16;

    private final ClusterLinkManager links;
    private final SwimGossip gossip;
    private final SwimInbox inbox;
    private final Duration resumeTimeout;
    private final CountDownLatch closed = new CountDownLatch(1);
    private volatile @Nullable SwimTransport transport;
    private @Nullable Thread starter;
    private @Nullable Cluster cluster;
    private String protocols = "";

    /**
     * @param resumeTimeout the longest outage that must not remove a member
     */
    public SwimProtocol(ClusterLinkManager links, SwimGossip gossip, Duration resumeTimeout) {
        this.links = links;
        this.gossip = gossip;
        this.inbox = new SwimInbox(links::executeSerially, data -> links.onSkipped("swim", data));
        this.resumeTimeout = resumeTimeout;
    }

    /**
     * Creates a ScaleCube instance with the settings and codecs of a node. It is not started.
     *
     * @param seed the transport address of the member to join
     * @param resumeTimeout the longest outage that must not remove a member
     */
    public static ClusterImpl createCluster(
            Node node, Transport transport, String seed, Duration resumeTimeout) {
        // Unique per instance, because receivers detect duplicate gossip by member ID and counter.
        String id = "%x-%x".formatted(node.bootId(), ThreadLocalRandom.current().nextInt());
        // The suspicion timeout is this factor times log2(members), at least 2, ping intervals.
        int suspicionFactor =
                (int) Math.ceilDiv(resumeTimeout.toMillis() + REFUTATION_MS, 2 * PING_MS);
        ClusterConfig config =
                ClusterConfig.defaultLanConfig()
                        .memberAlias(node.name())
                        .memberId(id)
                        .metadata("")
                        .metadataTimeout(METADATA_TIMEOUT_MS)
                        .metadataCodec(new TextMetadata());
        return new ClusterImpl(config)
                .transport(c -> c.transportFactory(any -> transport))
                .membership(c -> c.seedMembers(seed).suspicionMult(suspicionFactor))
                .membership(c -> c.syncInterval(SYNC_MS).namespace("patchbay"))
                .failureDetector(c -> c.pingInterval(PING_MS).pingTimeout(PING_TIMEOUT_MS))
                .gossip(SwimGossip::configure);
    }

    @Override
    public synchronized void start() {
        if (starter == null && !isClosed()) {
            // Loading ScaleCube and Reactor takes too long for an event loop.
            starter = Threads.start("patchbay-cluster-swim", this::run);
        }
    }

    private boolean isClosed() {
        return closed.getCount() == 0;
    }

    private void run() {
        // ScaleCube loads services through the context class loader.
        Thread.currentThread().setContextClassLoader(SwimProtocol.class.getClassLoader());
        ReactorThreads.track();
        try {
            awaitLocalHost();
            var swimTransport = new SwimTransport(links, inbox);
            transport = swimTransport;
            String initial = currentProtocols();
            if (!isClosed()) {
                createCluster(
                                links.self().node(),
                                swimTransport,
                                SwimTransport.ANY_NODE,
                                resumeTimeout)
                        .config(c -> c.metadata(initial))
                        .handler(created -> onCreated(created, initial))
                        .start()
                        .subscribe(started -> links.onJoined(), SwimProtocol::logStartFailure);
            }
        } catch (InterruptedException | RuntimeException e) {
            logStartFailure(e);
        }
    }

    /** ScaleCube does not start unless the name of the local host resolves. */
    private void awaitLocalHost() throws InterruptedException {
        do {
            try {
                LOG.debug("Cluster: the local host is {}", InetAddress.getLocalHost());
                return;
            } catch (UnknownHostException e) {
                LOG.error(
                        "Cluster: cannot join because the local host name does not resolve ({});"
                                + " add it to /etc/hosts; will retry",
                        e.getMessage());
            }
        } while (!closed.await(START_RETRY_DELAY.toSeconds(), TimeUnit.SECONDS));
    }

    private static void logStartFailure(Throwable cause) {
        LOG.error("Cluster: failed to start ScaleCube; this node cannot join a cluster", cause);
    }

    private synchronized String currentProtocols() {
        return protocols;
    }

    /** Called while ScaleCube starts, before it contacts the seed. */
    private synchronized ClusterMessageHandler onCreated(Cluster created, String initialProtocols) {
        cluster = created;
        gossip.attach(created);
        if (!protocols.equals(initialProtocols)) {
            setProtocols(protocols);
        }
        return this;
    }

    @Override
    public synchronized void setProtocols(String names) {
        protocols = names;
        if (cluster != null && !isClosed()) {
            cluster.updateMetadata(names)
                    .subscribe(
                            null,
                            e ->
                                    LOG.warn(
                                            "Cluster: failed to announce this node's protocols; other nodes may not open their channels",
                                            e));
        }
    }

    @Override
    public void receive(byte[] data, int offset, int length) throws IOException {
        inbox.receive(data, offset, length);
    }

    @Override
    public void synchronize(String name, String address) {
        SwimTransport swimTransport = transport;
        if (swimTransport != null) {
            swimTransport.synchronize(name, address);
        }
    }

    @Override
    public void close() {
        Thread thread;
        synchronized (this) {
            closed.countDown();
            thread = starter;
        }
        try {
            // The thread loads classes, which fails once the bundle has stopped.
            if (thread != null && !thread.join(START_TIMEOUT)) {
                LOG.warn("Cluster: ScaleCube is still starting while this node stops");
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        shutDown();
    }

    private synchronized void shutDown() {
        if (cluster != null) {
            gossip.detach(cluster);
            cluster.shutdown();
            cluster = null;
        }
    }

    @Override
    public void onGossip(Message message) {
        gossip.onGossip(message);
    }

    /** Never throws, which would end ScaleCube's delivery of events. */
    @Override
    public void onMembershipEvent(MembershipEvent event) {
        try {
            String id = event.member().id();
            long bootId = Long.parseLong(id.split("-", 2)[0], HEXADECIMAL);
            var node = new Node(event.member().alias(), bootId);
            if (event.isAdded() || event.isUpdated()) {
                String address = SwimTransport.advertisedAddress(event.member().address());
                String names = TextMetadata.decode(event.newMetadata());
                Set<String> offered = Set.copyOf(List.of(names.split(",")));
                links.onMemberUpdated(new Member(id, node, address, offered));
            } else {
                links.onMemberRemoved(node, id, event.isLeaving());
            }
        } catch (RuntimeException e) {
            LOG.error("Cluster: failed to handle the membership event {}", event, e);
        }
    }

    /** Encodes the metadata of a member, which is the list of its protocols, as UTF-8. */
    private static final class TextMetadata implements MetadataCodec {
        static String decode(@Nullable ByteBuffer buffer) {
            return buffer == null ? "" : UTF_8.decode(buffer.duplicate()).toString();
        }

        @Override
        public Object deserialize(ByteBuffer buffer) {
            return decode(buffer);
        }

        @Override
        public ByteBuffer serialize(Object metadata) {
            return ByteBuffer.wrap(metadata.toString().getBytes(UTF_8));
        }
    }
}
