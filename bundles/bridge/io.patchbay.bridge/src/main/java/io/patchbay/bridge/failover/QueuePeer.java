package io.patchbay.bridge.failover;

import io.patchbay.api.transport.CloseReason;
import io.patchbay.api.transport.ConnectionHandler;
import io.patchbay.journal.JournalRecord;
import io.patchbay.spi.cluster.ClusterChannel;
import io.patchbay.spi.cluster.Node;
import io.patchbay.wamp.Uri;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.util.Set;
import java.util.concurrent.atomic.AtomicLong;

/**
 * A peer node and its queue replication channel. Confined to the {@link QueueReplicator} loop,
 * except for the channel callbacks.
 */
final class QueuePeer implements ConnectionHandler {
    private static final Logger LOG = LoggerFactory.getLogger(QueuePeer.class);

    /** The amount of unsent data at which replication to this peer pauses. */
    private static final long MAX_UNSENT_BYTES = 8L << 20;

    private static final int BATCH_BYTES = 512 << 10;

    private final ClusterChannel connection;
    private final Node node;
    private final QueueReplicator replicator;

    private Set<String> mappings = Set.of();

    /** Bytes scheduled on the event loop but not yet written to the channel. */
    private final AtomicLong scheduledBytes = new AtomicLong();

    private volatile long channelPendingBytes;

    QueuePeer(ClusterChannel connection, Node node, QueueReplicator replicator) {
        this.connection = connection;
        this.node = node;
        this.replicator = replicator;
    }

    Node node() {
        return node;
    }

    /** Sets the mappings for which the peer can act as a follower. */
    void follows(Set<String> names) {
        mappings = names;
    }

    boolean follows(String mapping) {
        return mappings.contains(mapping);
    }

    /** Returns the size after which no further record is added to a message. */
    int batchBytes() {
        return Math.min(BATCH_BYTES, connection.maxMessageBytes() / 2);
    }

    /** Returns whether a record fits into a message after a full batch. */
    boolean canSend(JournalRecord record) {
        return record.bytes().length
                <= connection.maxMessageBytes()
                        - batchBytes()
                        - QueueReplicationMessage.MESSAGE_OVERHEAD_BYTES;
    }

    /** Returns whether the unsent data is below the limit. */
    boolean isWritable() {
        return scheduledBytes.get() + channelPendingBytes < MAX_UNSENT_BYTES;
    }

    void send(QueueReplicationMessage message) {
        byte[] encoded = message.encode();
        scheduledBytes.addAndGet(encoded.length);
        connection.loop().execute(() -> send(encoded));
    }

    private void send(byte[] encoded) {
        connection.send(encoded, encoded.length, encoded, 0, 0);
        channelPendingBytes = connection.pendingBytes();
        scheduledBytes.addAndGet(-encoded.length);
    }

    @Override
    public void receive(byte[] data, int offset, int length) {
        try {
            QueueReplicationMessage.decode(data, offset, length, connection::onSkipped)
                    .ifPresent(message -> replicator.onPeerMessage(this, message));
        } catch (IllegalArgumentException e) {
            LOG.warn(
                    "Malformed queue replication message from node {}: {}; closing the channel",
                    node,
                    e.getMessage());
            connection.close(CloseReason.PROTOCOL_VIOLATION);
        }
    }

    @Override
    public void onProtocolViolation(String reason) {}

    @Override
    public void drained() {
        channelPendingBytes = 0;
        replicator.schedulePush();
    }

    @Override
    public void shutDown(Uri reason) {
        connection.close(CloseReason.NORMAL);
    }

    @Override
    public void closed() {
        replicator.onPeerClosed(this);
    }
}
