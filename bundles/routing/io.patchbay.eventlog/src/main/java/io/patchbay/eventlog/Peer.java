package io.patchbay.eventlog;

import io.patchbay.api.transport.CloseReason;
import io.patchbay.api.transport.ConnectionHandler;
import io.patchbay.eventlog.ReplicationMessage.Fetch;
import io.patchbay.eventlog.ReplicationMessage.Receipt;
import io.patchbay.eventlog.ReplicationMessage.Records;
import io.patchbay.spi.cluster.ClusterChannel;
import io.patchbay.wamp.Uri;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.Map;

/**
 * Another node and the channel to it. Each log has at most one request and one response in flight
 * per direction, and large responses share a window, which bounds the channel's queue. Confined to
 * the thread of the logs, except for the channel callbacks.
 */
final class Peer implements ConnectionHandler {
    private static final Logger LOG = LoggerFactory.getLogger(Peer.class);

    /** The size up to which a response needs no window, so that a backlog delays no other log. */
    static final int SMALL_RESPONSE_BYTES = 16 << 10;

    private static final int WINDOW_BYTES = 4 << 20;

    private final ClusterChannel channel;
    private final String name;
    private final long origin;
    private final Listener listener;

    /** The node's unanswered requests by log. They may precede the log's rule on this node. */
    private final Map<Long, Fetch> fetches = new HashMap<>();

    private long lastFetchId;
    private long bytesInFlight;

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

    boolean isWindowOpen() {
        return bytesInFlight < WINDOW_BYTES;
    }

    /** Answers the request for a log. */
    void respond(Records response) {
        long bytes = response.bytes();
        bytesInFlight += bytes > SMALL_RESPONSE_BYTES ? bytes : 0;
        fetches.remove(response.log());
        send(response);
    }

    void sendReceipt(Records response) {
        long bytes = response.bytes();
        if (bytes > SMALL_RESPONSE_BYTES) {
            send(new Receipt(response.log(), bytes));
        }
    }

    /** Returns whether the receipt has opened the window. */
    boolean onReceipt(Receipt receipt) {
        boolean wasOpen = isWindowOpen();
        bytesInFlight -= receipt.bytes();
        return !wasOpen && isWindowOpen();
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
