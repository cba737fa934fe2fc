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

    private final HandshakeRequest request;
    private final Callback callback;
    private final Consumer<HandshakeRejectedException> failureHandler;
    private boolean requestSent;

    OutboundHandshake(
            LinkConnection connection,
            HandshakeRequest request,
            Callback callback,
            Consumer<HandshakeRejectedException> failureHandler) {
        super(connection);
        this.request = request;
        this.callback = callback;
        this.failureHandler = failureHandler;
    }

    @Override
    void onMessage(ControlMessage attributes) throws HandshakeRejectedException {
        if (attributes.has("refused")) {
            throw new HandshakeRejectedException(
                    Reason.of(attributes.get("refused")),
                    attributes.get("because"),
                    attributes.get("name"));
        }
        if (!requestSent) {
            if (!attributes.get("patchbay").equals("cluster")) {
                throw new HandshakeRejectedException(
                        Reason.MALFORMED, "the peer is not a Patchbay cluster node");
            }
            requestSent = true;
            connection().send(request.toAttributes(attributes.get("nonce")));
            return;
        }
        HandshakeRequest remote = HandshakeRequest.parse(attributes);
        if (!remote.cluster().equals(request.cluster())) {
            throw new HandshakeRejectedException(
                    Reason.CLUSTER,
                    "the peer belongs to a different cluster, '" + remote.cluster() + "'");
        }
        authenticatePeer(remote);
        ConnectionHandler handler = callback.onAccepted(remote, connection());
        finish();
        connection().attach(handler);
    }

    @Override
    void onFailure(HandshakeRejectedException rejection) {
        failureHandler.accept(rejection);
    }
}
