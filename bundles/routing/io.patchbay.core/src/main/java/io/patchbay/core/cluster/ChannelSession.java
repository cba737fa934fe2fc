package io.patchbay.core.cluster;

import io.patchbay.core.dealer.DealerSession;
import io.patchbay.core.realm.Realm;
import io.patchbay.core.session.ClientInfo;
import io.patchbay.core.session.RouterSession;
import io.patchbay.core.session.SessionMemory;
import io.patchbay.core.session.SessionOutput;
import io.patchbay.wamp.Dict;
import io.patchbay.wamp.Uri;

/**
 * The base of the proxy sessions whose output is a routing channel. Confined to the channel's event
 * loop, but its final fields may be read from any thread.
 */
abstract class ChannelSession implements SessionOutput {
    final PeerChannel channel;
    final Realm realm;
    final RouterSession session;
    final DealerSession dealerSession;

    ChannelSession(PeerChannel channel, Realm realm, ClientInfo client) {
        this.channel = channel;
        this.realm = realm;
        this.session =
                new RouterSession(
                        client, realm.policy(), channel.protocol.host, channel.loopState, this);
        this.dealerSession = new DealerSession(session);
    }

    /** Ends the session and its pending calls. */
    void close() {
        session.close(() -> realm.dealer().leave(dealerSession));
    }

    @Override
    public boolean lackedMemory() {
        return channel.writer.lackedMemory();
    }

    @Override
    public long pendingBytes() {
        return channel.flow.pendingBytes(session);
    }

    @Override
    public long writtenBytes() {
        return channel.connection.writtenBytes();
    }

    @Override
    public void shutDown(Uri reason, Dict details) {}

    @Override
    public void failed(RuntimeException e) {
        channel.failed(e);
    }

    @Override
    public void closeSlowConsumer() {
        channel.closeSlowConsumer();
    }

    @Override
    public SessionMemory sharedQueueMemory() {
        return channel.queueMemory;
    }

    @Override
    public String peerNode() {
        return channel.peerNode.node().name();
    }
}
