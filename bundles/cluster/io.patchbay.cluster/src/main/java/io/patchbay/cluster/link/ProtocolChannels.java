package io.patchbay.cluster.link;

import io.netty.channel.EventLoop;
import io.patchbay.api.transport.ConnectionHandler;
import io.patchbay.cluster.channel.ChannelKey;
import io.patchbay.cluster.channel.ChannelResources;
import io.patchbay.cluster.channel.ResumableChannel;
import io.patchbay.cluster.channel.ResumableChannel.Descriptor;
import io.patchbay.cluster.channel.Segment;
import io.patchbay.cluster.handshake.HandshakeRejectedException;
import io.patchbay.cluster.handshake.HandshakeRejectedException.Reason;
import io.patchbay.cluster.handshake.HandshakeRequest;
import io.patchbay.cluster.handshake.NodeDialer;
import io.patchbay.cluster.wire.ControlMessage;
import io.patchbay.cluster.wire.FrameType;
import io.patchbay.cluster.wire.LinkConnection;
import io.patchbay.cluster.wire.NetworkPath;
import io.patchbay.net.EventLoops;
import io.patchbay.net.NettyLoop;
import io.patchbay.spi.cluster.ClusterProtocol;
import io.patchbay.spi.cluster.Node;
import io.patchbay.spi.cluster.UnknownData;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.Predicate;
import java.util.function.Supplier;

/**
 * Opens the channels of each {@link ClusterProtocol} that both nodes of a link support, and a
 * dedicated connection for each busy channel. Either node may open a channel. Guarded by the {@link
 * ClusterLinkManager} lock unless noted otherwise.
 */
final class ProtocolChannels {
    private static final Logger LOG = LoggerFactory.getLogger(ProtocolChannels.class);
    private static final Duration REOPEN_DELAY = Duration.ofMillis(100);
    private static final Duration OPEN_RETRY_DELAY = Duration.ofMillis(500);
    private static final Duration DEDICATED_RETRY_DELAY = Duration.ofSeconds(5);

    private final ClusterLinkManager links;
    private final NodeDialer dialer;
    private final ChannelResources resources;
    private final List<NettyLoop> loops = new ArrayList<>();
    private final Map<String, ClusterProtocol> protocols = new TreeMap<>();

    ProtocolChannels(
            ClusterLinkManager links,
            NodeDialer dialer,
            EventLoops eventLoops,
            ChannelResources resources) {
        this.links = links;
        this.dialer = dialer;
        this.resources = resources;
        eventLoops.workers().forEach(loop -> loops.add(eventLoops.loop((EventLoop) loop)));
    }

    void add(ClusterProtocol protocol) {
        protocols.put(protocol.name(), protocol);
    }

    /** Removes a protocol and returns whether it was registered. */
    boolean remove(ClusterProtocol protocol) {
        return protocols.remove(protocol.name(), protocol);
    }

    /** Returns the comma-separated protocol names. */
    String names() {
        return String.join(",", protocols.keySet());
    }

    /** Opens the missing channels of a reachable node and returns whether all are open. */
    boolean openMissing(NodeLink link) {
        Member member = link.member();
        NetworkPath path = link.activePath();
        if (link.node() == null || member == null || path == null) {
            return false;
        }
        boolean isComplete = true;
        boolean isRetryDue = link.isOpenDue();
        for (ClusterProtocol protocol : protocols.values()) {
            int count = member.protocols().contains(protocol.name()) ? protocol.channels() : 0;
            for (int i = 0; i < count; i++) {
                var key = new ChannelKey(protocol.name(), i);
                ResumableChannel channel = find(link, key);
                if (channel != null && channel.isOpen()) {
                    continue;
                }
                isComplete = false;
                if (isRetryDue) {
                    link.delayOpen(OPEN_RETRY_DELAY);
                    long id = ThreadLocalRandom.current().nextLong(Long.MAX_VALUE);
                    sendOpen(channel == null ? create(link, path, protocol, i, id) : channel, path);
                }
            }
        }
        return isComplete;
    }

    private static @Nullable ResumableChannel find(NodeLink link, ChannelKey key) {
        for (ResumableChannel channel : link.channels) {
            if (channel.descriptor().key().equals(key)) {
                return channel;
            }
        }
        return null;
    }

    private ResumableChannel create(
            NodeLink link, NetworkPath path, ClusterProtocol protocol, int index, long id) {
        var key = new ChannelKey(protocol.name(), index);
        Node node = Objects.requireNonNull(link.node());
        var descriptor =
                new Descriptor(id, key, protocol, node, link.version(), path.connection().info());
        var channel =
                new ResumableChannel(
                        descriptor, loopOf(link.name(), key), path, resources, new LinkOwner(link));
        link.channels.add(channel);
        return channel;
    }

    /**
     * Returns the event loop of a channel. It is constant, so that a protocol sees a channel close
     * before its successor opens. Thread-safe.
     */
    NettyLoop loopOf(String node, ChannelKey key) {
        int hash = node.hashCode() + key.protocol().hashCode() + key.index();
        return loops.get(Math.floorMod(hash, loops.size()));
    }

    /** Sends from the channel's event loop, after the predecessor has closed there. */
    private static void sendOpen(ResumableChannel channel, NetworkPath path) {
        Descriptor descriptor = channel.descriptor();
        ControlMessage open = openRequest(descriptor.id(), descriptor.key());
        channel.execute(() -> path.send(FrameType.OPEN, open.encode()));
    }

    static ControlMessage openRequest(long id, ChannelKey key) {
        return ControlMessage.of("id", id)
                .with("protocol", key.protocol())
                .with("index", key.index());
    }

    /** Handles the remote node's request to open a channel. Thread-safe. */
    void onOpen(NodeLink link, ControlMessage request) {
        synchronized (links) {
            NetworkPath path = link.activePath();
            if (!links.isActive(link) || link.node() == null || path == null) {
                return; // this node opens the channel once the remote node is reachable
            }
            ClusterProtocol protocol = protocols.get(request.get("protocol"));
            long index = request.getLong("index");
            if (protocol == null || index < 0 || index >= protocol.channels()) {
                Segment.sendReset(path, request.getLong("id"));
            } else {
                accept(link, path, protocol, (int) index, request.getLong("id"));
            }
        }
    }

    private void accept(
            NodeLink link, NetworkPath path, ClusterProtocol protocol, int index, long id) {
        ResumableChannel existing = find(link, new ChannelKey(protocol.name(), index));
        if (existing == null) {
            create(link, path, protocol, index, id).accept();
        } else if (existing.descriptor().id() == id) {
            existing.accept();
        } else if (existing.isOpen()) {
            // The request may have been delayed on another path. If it is current, the remote node
            // answers the poll with a reset, and the channel is opened again.
            existing.poll();
        } else if (links.takesPrecedence(link)) {
            sendOpen(existing, path); // both nodes are opening the channel
        } else {
            link.channels.remove(existing);
            existing.terminate("both nodes have opened it");
            create(link, path, protocol, index, id).accept();
        }
    }

    /** Passes a frame to its channel. Thread-safe. */
    static void onSegment(NodeLink link, byte[] frame, int start, int length) {
        long id = Segment.channelId(frame, start);
        for (ResumableChannel channel : link.channels) {
            if (channel.descriptor().id() == id) {
                channel.receive(frame, start, length);
                return;
            }
        }
        NetworkPath path = link.paths.current();
        if (path != null && frame[start] != FrameType.RESET) {
            Segment.sendReset(path, id);
        }
    }

    /**
     * Closes the matching channels of each link once all of them have delivered their messages,
     * because a protocol may discard the input of its other channels when the first one closes.
     *
     * @return a future that completes when the channels are about to close
     */
    static CompletableFuture<?> closeGracefully(
            Collection<NodeLink> links, Predicate<ClusterProtocol> filter) {
        var closed = new ArrayList<CompletableFuture<?>>();
        for (NodeLink link : links) {
            List<ResumableChannel> matching =
                    link.channels.stream()
                            .filter(channel -> filter.test(channel.descriptor().protocol()))
                            .toList();
            var drained = matching.stream().map(ResumableChannel::drain);
            Runnable close = () -> matching.forEach(it -> it.terminate("its protocol is stopping"));
            closed.add(
                    CompletableFuture.allOf(drained.toArray(CompletableFuture<?>[]::new))
                            .thenRun(close));
        }
        return CompletableFuture.allOf(closed.toArray(CompletableFuture<?>[]::new));
    }

    /** Accepts a dedicated connection, which must be on the event loop of its channel. */
    Supplier<ConnectionHandler> acceptDedicated(HandshakeRequest request, LinkConnection connection)
            throws HandshakeRejectedException {
        NodeLink link = links.find(request.node().name());
        var key = new ChannelKey(request.protocol(), request.index());
        ResumableChannel channel = link == null ? null : find(link, key);
        if (link == null || channel == null || !request.node().equals(link.node())) {
            throw Reason.NOT_NOW.exception("the requested channel is not open");
        }
        return () -> attach(link, channel, connection);
    }

    private ConnectionHandler attach(
            NodeLink link, ResumableChannel channel, LinkConnection connection) {
        connection.establish(link.traffic, () -> 1);
        channel.attach(connection);
        return new DedicatedConnectionHandler(links, channel, connection);
    }

    private record DedicatedConnectionHandler(
            ClusterLinkManager links, ResumableChannel channel, LinkConnection connection)
            implements EstablishedConnectionHandler {
        @Override
        public void receive(byte[] data, int offset, int length) {
            if (length >= Segment.HEADER_BYTES
                    && FrameType.isSegment(data[offset])
                    && Segment.channelId(data, offset) == channel.descriptor().id()) {
                channel.receive(data, offset, length);
            } else if (length > 0 && FrameType.isUnknown(data[offset])) {
                links.onSkipped(FrameType.PROTOCOL, UnknownData.MESSAGE);
            } else {
                connection.abort();
            }
        }

        @Override
        public void closed() {
            channel.detach(connection);
        }
    }

    private final class LinkOwner implements ResumableChannel.Owner {
        private final NodeLink link;
        private final Deadline nextDial = new Deadline();

        LinkOwner(NodeLink link) {
            this.link = link;
        }

        /** Both nodes see the traffic; the one that opened the shared connection dials. */
        @Override
        public void onBusy(ResumableChannel channel) {
            NetworkPath shared = link.paths.direct();
            if (shared == null
                    || !shared.connection().isOutbound()
                    || !nextDial.renewIfPassed(DEDICATED_RETRY_DELAY)) {
                return;
            }
            ChannelKey key = channel.descriptor().key();
            dialer.connect(
                    channel.loop(),
                    link.address(),
                    link.name(),
                    links.handshakeRequest(key.protocol(), key.index()),
                    (remote, connection) -> {
                        if (!remote.node().equals(channel.descriptor().node())) {
                            throw Reason.NOT_NOW.exception("another node has answered");
                        }
                        return attach(link, channel, connection);
                    },
                    e -> LOG.debug("Cluster: {} keeps using the shared connection", channel, e));
        }

        @Override
        public void onClosed(ResumableChannel channel) {
            synchronized (links) {
                if (link.channels.remove(channel)) {
                    link.delayOpen(REOPEN_DELAY);
                    links.reconcile(link);
                }
            }
        }
    }
}
