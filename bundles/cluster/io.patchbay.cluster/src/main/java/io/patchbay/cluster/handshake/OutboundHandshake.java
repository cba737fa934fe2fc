package io.patchbay.cluster.handshake;

import io.patchbay.api.transport.ConnectionHandler;
import io.patchbay.cluster.handshake.HandshakeRejectedException.Reason;
import io.patchbay.cluster.wire.ControlMessage;
import io.patchbay.cluster.wire.LinkConnection;

import java.util.function.Consumer;

/** The dialing side of the link handshake. */
public final class OutboundHandshake extends LinkHandshake {
    /** Receives a connection that the remote node has accepted. */
    public interface Callback {
        /**
         * Completes the connection setup. Called on the connection's event loop.
         *
         * @param remote the identity and address of the remote node
         * @return the handler for subsequent messages
         * @throws HandshakeRejectedException if the remote node is not the expected one
         */
        ConnectionHandler onAccepted(HandshakeRequest remote, LinkConnection connection)
                throws HandshakeRejectedException;
    }

    /**
     * A connection attempt.
     *
     * @param target the name of the node that must answer; empty for any
     * @param onFailure called on an arbitrary thread if connecting or the handshake fails
     */
    record Attempt(
            String target,
            HandshakeRequest request,
            Callback callback,
            Consumer<HandshakeRejectedException> onFailure) {
        void fail(HandshakeRejectedException rejection) {
            onFailure.accept(rejection);
        }
    }

    private final Attempt attempt;
    private boolean requestSent;

    OutboundHandshake(LinkConnection connection, Attempt attempt) {
        super(connection);
        this.attempt = attempt;
    }

    @Override
    void onMessage(ControlMessage message) throws HandshakeRejectedException {
        if (message.has("refused")) {
            throw new HandshakeRejectedException(
                    Reason.of(message.get("refused")), message.get("because"), message.get("name"));
        }
        if (!requestSent) {
            if (!message.get("patchbay").equals("cluster")) {
                throw Reason.MALFORMED.exception("the peer is not a Patchbay cluster node");
            }
            requestSent = true;
            connection.send(
                    attempt.request.toMessage(message.get("nonce")).with("target", attempt.target));
            return;
        }
        HandshakeRequest remote = HandshakeRequest.parse(message);
        if (!remote.cluster().equals(attempt.request.cluster())) {
            throw Reason.CLUSTER.exception(
                    "the peer belongs to a different cluster, '" + remote.cluster() + "'");
        }
        authenticatePeer(remote);
        ConnectionHandler handler = attempt.callback.onAccepted(remote, connection);
        finish();
        connection.attach(handler);
    }

    @Override
    void onFailure(HandshakeRejectedException rejection) {
        attempt.fail(rejection);
    }
}
