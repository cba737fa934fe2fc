package io.patchbay.store.replication;

import io.patchbay.api.transport.CloseReason;
import io.patchbay.api.transport.ConnectionHandler;
import io.patchbay.spi.cluster.ClusterChannel;
import io.patchbay.store.replication.replica.Replica;
import io.patchbay.store.replication.replica.ReplicaEffects.OutboundMessage;
import io.patchbay.store.replication.replica.ReplicationCodec;
import io.patchbay.store.replication.replica.ReplicationMessage;
import io.patchbay.support.memory.MemoryPolicy;
import io.patchbay.wamp.Uri;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;

/**
 * The replication channels to other nodes. Pauses reading while too much input is unprocessed, and
 * drops messages to a slow node, which later pulls what it missed. Thread-safe.
 */
final class ReplicationChannels {
    private static final Logger LOG = LoggerFactory.getLogger(ReplicationChannels.class);

    private final Map<String, ReplicaChannel> channelsByNode = new ConcurrentHashMap<>();

    /** Registers all open channels with a new replica. */
    void registerWith(Replica replica) {
        channelsByNode.values().forEach(channel -> channel.registerWith(replica));
    }

    int size() {
        return channelsByNode.size();
    }

    /** Records which channels the replica has caught up on. Runs on the replicator thread. */
    void updateSynced(Replica replica) {
        for (ReplicaChannel channel : channelsByNode.values()) {
            if (channel.isRegistered && !channel.isSynced) {
                channel.isSynced = replica.protocol().hasSyncedWith(channel.node);
            }
        }
    }

    /** See {@link io.patchbay.spi.store.Store#isSyncedWith}. */
    boolean isSynced(String node) {
        ReplicaChannel channel = channelsByNode.get(node);
        return channel != null && channel.isSynced;
    }

    /** Returns one channel's share of a limit. A channel may exceed it by one message. */
    private long shareOf(long limitBytes) {
        return limitBytes / Math.max(1, channelsByNode.size());
    }

    /** Registers a channel and returns the handler that passes its messages to the replicator. */
    synchronized ConnectionHandler open(
            ClusterChannel connection, String node, Replicator replicator) {
        var channel = new ReplicaChannel(connection, node, replicator);
        channelsByNode.put(node, channel);
        replicator.submit(channel::registerWith);
        return channel;
    }

    /**
     * Unregisters a channel. Synchronized so that a replacement channel to the same node is not
     * reported as closed.
     */
    private synchronized void closed(ReplicaChannel channel) {
        if (channelsByNode.remove(channel.node, channel)) {
            channel.replicator.submit(replica -> replica.protocol().onChannelClosed(channel.node));
        }
    }

    void send(List<OutboundMessage> messages) {
        var encoded = new IdentityHashMap<ReplicationMessage, byte[]>();
        for (OutboundMessage outbound : messages) {
            ReplicaChannel channel = channelsByNode.get(outbound.node());
            if (channel != null) {
                byte[] bytes =
                        encoded.computeIfAbsent(outbound.message(), ReplicationCodec::encode);
                boolean isPage = outbound.message() instanceof ReplicationMessage.Page;
                channel.connection.loop().execute(() -> channel.send(bytes, isPage));
            }
        }
    }

    void close() {
        for (ReplicaChannel channel : channelsByNode.values()) {
            channel.connection.loop().execute(() -> channel.connection.close(CloseReason.NORMAL));
        }
    }

    private final class ReplicaChannel implements ConnectionHandler {
        private final ClusterChannel connection;
        private final String node;
        private final Replicator replicator;
        private final int maxMessageBytes;
        private final AtomicLong inboundBytes = new AtomicLong();
        private volatile boolean isPaused;
        private volatile boolean isSynced;

        /** Until then, the replica's state is that of an earlier channel to the node. */
        private boolean isRegistered;

        /** Exempt from the outbound limit, so that one large page does not block other messages. */
        private int lastPageBytes;

        ReplicaChannel(ClusterChannel connection, String node, Replicator replicator) {
            this.connection = connection;
            this.maxMessageBytes = connection.maxMessageBytes();
            this.node = node;
            this.replicator = replicator;
        }

        void registerWith(Replica replica) {
            replica.protocol().onChannelOpened(node, maxMessageBytes);
            isRegistered = true;
        }

        void send(byte[] message, boolean isPage) {
            if (message.length > maxMessageBytes) {
                replicator.counters().dropped.increment();
                LOG.error(
                        "Replication message of {} bytes exceeds the size limit for"
                                + " node {}; dropping it",
                        message.length,
                        node);
            } else if (connection.pendingBytes() - lastPageBytes
                    > shareOf(MemoryPolicy.REPLICATION_OUTBOUND.bytes())) {
                replicator.counters().dropped.increment();
            } else {
                lastPageBytes = isPage ? message.length : lastPageBytes;
                connection.send(message, message.length, message, 0, 0);
            }
        }

        @Override
        public void receive(byte[] data, int offset, int length) {
            ReplicationMessage message;
            try {
                message =
                        ReplicationCodec.decode(data, offset, length, connection::onSkipped)
                                .orElse(null);
                if (message == null) {
                    return;
                }
                replicator.validate(message);
            } catch (IllegalArgumentException e) {
                replicator.counters().malformed.increment();
                LOG.warn(
                        "Invalid replication message from node {}: {}; closing the channel",
                        node,
                        e.getMessage());
                connection.close(CloseReason.PROTOCOL_VIOLATION);
                return;
            }
            if (inboundBytes.addAndGet(length)
                    > shareOf(MemoryPolicy.REPLICATION_INBOUND.bytes())) {
                isPaused = true;
                connection.setReading(false);
            }
            replicator.submitMessage(
                    replica -> replica.protocol().onMessage(node, message),
                    () -> onProcessed(length));
        }

        private void onProcessed(int length) {
            if (inboundBytes.addAndGet(-length) == 0 && isPaused) {
                connection.loop().execute(this::resumeIfDrained);
            }
        }

        private void resumeIfDrained() {
            if (isPaused && inboundBytes.get() == 0) {
                isPaused = false;
                connection.setReading(true);
            }
        }

        @Override
        public void onProtocolViolation(String message) {}

        @Override
        public void drained() {}

        @Override
        public void shutDown(Uri reason) {
            connection.close(CloseReason.NORMAL);
        }

        @Override
        public void closed() {
            ReplicationChannels.this.closed(this);
        }
    }
}
