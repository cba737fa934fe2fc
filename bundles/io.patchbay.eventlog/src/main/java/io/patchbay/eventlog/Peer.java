package io.patchbay.eventlog;

import io.patchbay.api.transport.CloseReason;
import io.patchbay.api.transport.ConnectionHandler;
import io.patchbay.eventlog.ReplicationMessage.Fetch;
import io.patchbay.spi.cluster.ClusterChannel;
import io.patchbay.wamp.Uri;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.Map;

/**
 * Another node and the channel to it. Each log has at most one request and one response in flight
 * per direction, which bounds the channel's queue. Confined to the thread of the logs, except for
 * the channel callbacks.
 */
final class Peer implements ConnectionHandler {
    private static final Logger LOG = LoggerFactory.getLogger(Peer.class);

    private final ClusterChannel channel;
    private final String name;
    private final long origin;
    private final Listener listener;

    /** The node's unanswered requests by log. They may precede the log's rule on this node. */
    private final Map<Long, Fetch> fetches = new HashMap<>();

    private long lastFetchId;

    /** Receives the input of the channel on its event loop. */
    interface Listener {
        void onMessage(Peer peer, ReplicationMessage message);

        void onClosed(Peer peer);
    }

    Peer(ClusterChannel channel, String name, Listener listener) {
        this.channel = channel;
        this.name = name;
        this.origin = Keys.of(name);
        this.listener = listener;
    }

    String name() {
        return name;
    }

    long origin() {
        return origin;
    }

    Map<Long, Fetch> fetches() {
        return fetches;
    }

    long nextFetchId() {
        return ++lastFetchId;
    }

    int maxMessageBytes() {
        return channel.maxMessageBytes();
    }

    void send(ReplicationMessage message) {
        byte[] encoded = message.encode();
        channel.loop().execute(() -> channel.send(encoded, encoded.length, encoded, 0, 0));
    }

    @Override
    public void receive(byte[] data, int offset, int length) {
        try {
            ReplicationMessage.decode(ByteBuffer.wrap(data, offset, length), channel::onSkipped)
                    .ifPresent(message -> listener.onMessage(this, message));
        } catch (IllegalArgumentException e) {
            LOG.warn(
                    "Malformed event log message from node {}: {}; closing the channel",
                    name,
                    e.getMessage());
            channel.close(CloseReason.PROTOCOL_VIOLATION);
        }
    }

    @Override
    public void onProtocolViolation(String reason) {}

    @Override
    public void drained() {}

    @Override
    public void shutDown(Uri reason) {
        channel.close(CloseReason.NORMAL);
    }

    @Override
    public void closed() {
        listener.onClosed(this);
    }
}
