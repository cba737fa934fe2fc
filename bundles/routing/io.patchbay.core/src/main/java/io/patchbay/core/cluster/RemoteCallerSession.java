package io.patchbay.core.cluster;

import io.patchbay.api.session.Identity;
import io.patchbay.api.transport.ConnectionInfo;
import io.patchbay.core.dealer.RemoteCallerNode;
import io.patchbay.core.realm.Realm;
import io.patchbay.core.session.ClientFeatures;
import io.patchbay.core.session.ClientInfo;
import io.patchbay.core.session.ClientRole;
import io.patchbay.core.session.RequestValidator;
import io.patchbay.core.session.RouterSession;
import io.patchbay.core.session.SessionDetails;
import io.patchbay.core.session.SessionMemory;
import io.patchbay.spi.realm.Feature;
import io.patchbay.support.memory.MemoryBudget.Use;
import io.patchbay.support.memory.PressureAction;
import io.patchbay.wamp.Dict;
import io.patchbay.wamp.Message;
import io.patchbay.wamp.Message.ToClient;
import io.patchbay.wamp.Payload;
import io.patchbay.wamp.Uri;
import io.patchbay.wamp.WampError;

import java.net.SocketAddress;
import java.util.LinkedHashMap;
import java.util.List;

/**
 * A proxy session for a caller on another node. Responses are sent to the realm's {@link
 * PeerForwardingSession} on that node. Confined to the channel's event loop.
 */
final class RemoteCallerSession extends ChannelSession implements RemoteCallerNode {
    /** Inter-node detail that indicates whether the caller supports payload passthru mode. */
    private static final String PASSTHRU = "payload_passthru_mode";

    private static final ClientFeatures FEATURES =
            ClientFeatures.NONE.with(
                    ClientRole.CALLER,
                    Feature.PROGRESSIVE_CALL_RESULTS,
                    Feature.PROGRESSIVE_CALL_INVOCATIONS);

    static final int PROXY_BYTES = 3 * 1024;

    /** The number of CALL messages that have arrived. */
    long receivedCalls;

    /** The number of outages of the channel for which the calls have been aborted. */
    int outages;

    /** Whether the realm had no room for the caller's details, so that its calls must fail. */
    final boolean isRefused;

    private int pauseCount;

    /**
     * Opens a proxy, without the details if they do not fit. A proxy cannot be disconnected to make
     * room, so the callers of several nodes could otherwise exceed the heap of this one. Small
     * details always fit, because {@link RemoteCallers} limits the number of idle proxies.
     *
     * @param details the result of {@link #callerDetails} on the caller's node
     */
    static RemoteCallerSession open(PeerChannel channel, Realm realm, long id, Dict details) {
        long bytes = details.heapSize();
        boolean fits =
                bytes <= PROXY_BYTES || bytes <= realm.policy().memory().available(Use.STATE);
        return new RemoteCallerSession(channel, realm, id, fits ? details : Dict.EMPTY, !fits);
    }

    private RemoteCallerSession(
            PeerChannel channel, Realm realm, long id, Dict details, boolean isRefused) {
        super(channel, realm, client(id, details));
        this.isRefused = isRefused;
        session.memory().charge(PROXY_BYTES + details.heapSize());
    }

    private static ClientInfo client(long id, Dict details) {
        var attributes = new LinkedHashMap<>(details.asMap());
        attributes.keySet().removeAll(SessionDetails.RESERVED_KEYS);
        attributes.remove(PASSTHRU);
        ConnectionInfo connection = connection(details.dict("transport"));
        return new ClientInfo(
                id, identity(details), connection, features(details), Dict.of(attributes));
    }

    /** Returns the details that a peer needs to create a proxy session for the caller. */
    static Dict callerDetails(RouterSession caller) {
        return Dict.of(SessionDetails.of(caller))
                .with(PASSTHRU, caller.supports(ClientRole.CALLER, Feature.PAYLOAD_PASSTHRU_MODE));
    }

    /**
     * Returns the features assumed for the caller. Its own node has already performed most feature
     * checks.
     */
    private static ClientFeatures features(Dict details) {
        return details.bool(PASSTHRU, false)
                ? FEATURES.with(ClientRole.CALLER, Feature.PAYLOAD_PASSTHRU_MODE)
                : FEATURES;
    }

    static Identity identity(Dict details) {
        return new Identity(
                details.string("authid", ""),
                details.string("authrole", ""),
                details.string("authmethod", ""),
                details.string("authprovider", ""),
                Dict.EMPTY);
    }

    private static ConnectionInfo connection(Dict transport) {
        return new ConnectionInfo(
                transport.string("type", ""),
                transport.string("listener", ""),
                new RemoteClientAddress(transport.string("peername", "")),
                transport.bool("secure", false),
                List.of());
    }

    /** A client address as reported by the client's node. */
    private static final class RemoteClientAddress extends SocketAddress {
        private static final long serialVersionUID = 1;

        private final String name;

        RemoteClientAddress(String name) {
            this.name = name;
        }

        @Override
        public String toString() {
            return name;
        }
    }

    @Override
    public boolean isRemote() {
        return true;
    }

    /** Sends a RESULT or ERROR, the only messages that a caller receives. */
    @Override
    public boolean send(ToClient message) {
        return channel.writer.send(realm.clusterName(), session.id(), message);
    }

    @Override
    public boolean returnCall(long request, Payload payload, Uri error, String text) {
        var rejection =
                new Message.Error(Message.CALL, request, Dict.of("message", text), error, payload);
        boolean sent =
                channel.writer.send(
                        FrameType.CALL_REJECTED, realm.clusterName(), session.id(), rejection);
        session.queue().onQueued(payload);
        return sent;
    }

    /** Fails a call of a refused caller, whose next call then brings its details again. */
    void refuse(Message.Call call) {
        realm.policy().memory().report(PressureAction.REFUSE, "remote caller " + session.id());
        RequestValidator.of(session, call).reject(WampError.UNAVAILABLE, SessionMemory.EXHAUSTED);
        reportIdle();
    }

    /** Asks the peer to withdraw the caller, unless it has sent another call meanwhile. */
    void reportIdle() {
        channel.writer.sendNumbers(FrameType.CALLER_IDLE, session.id(), receivedCalls);
    }

    /** Applies or releases back-pressure from the remote caller. Pauses are reference-counted. */
    void setPaused(boolean paused) {
        // A RESUME can belong to the PAUSE of an earlier proxy of the same caller.
        pauseCount = Math.max(0, pauseCount + (paused ? 1 : -1));
        if (pauseCount == 0) {
            session.queue().onDrained();
        }
    }

    @Override
    public long pendingBytes() {
        long pending = super.pendingBytes();
        return pauseCount > 0 ? Math.max(pending, session.limits().throttleBytes() + 1) : pending;
    }

    @Override
    public boolean isThrottledRemotely() {
        return pauseCount > 0;
    }

    @Override
    public void pause() {
        channel.writer.sendControl(FrameType.PAUSE, realm, session.id());
    }

    @Override
    public void resume() {
        channel.writer.sendControl(FrameType.RESUME, realm, session.id());
    }
}
