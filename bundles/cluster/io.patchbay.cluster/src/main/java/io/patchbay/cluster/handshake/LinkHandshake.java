package io.patchbay.cluster.handshake;

import io.patchbay.api.transport.CloseReason;
import io.patchbay.api.transport.ConnectionHandler;
import io.patchbay.api.transport.EventLoopExecutor.Timer;
import io.patchbay.cluster.config.LinkSettings;
import io.patchbay.cluster.handshake.HandshakeRejectedException.Reason;
import io.patchbay.cluster.wire.ControlMessage;
import io.patchbay.cluster.wire.LinkConnection;
import io.patchbay.wamp.Uri;

import java.io.IOException;

/**
 * One side of the handshake that starts every inter-node connection. The accepting node sends a
 * nonce, the dialing node replies with a {@link HandshakeRequest} that echoes it, and the accepting
 * node accepts or rejects the request. Confined to the connection's event loop.
 */
public abstract class LinkHandshake implements ConnectionHandler {
    final LinkConnection connection;
    private final Timer timer;
    private boolean finished;

    LinkHandshake(LinkConnection connection) {
        this.connection = connection;
        Runnable onTimeout = () -> reject(Reason.TIMEOUT.exception("the handshake timed out"));
        this.timer = connection.loop().schedule(onTimeout, LinkSettings.HANDSHAKE_TIMEOUT);
    }

    /** Handles a handshake message from the peer. */
    abstract void onMessage(ControlMessage message) throws HandshakeRejectedException;

    /** Handles a failed handshake. Called at most once. */
    abstract void onFailure(HandshakeRejectedException rejection);

    /** Verifies the peer's certificate or, without TLS, its OS user. */
    final void authenticatePeer(HandshakeRequest peer) throws HandshakeRejectedException {
        NodeCertificateVerifier.verify(connection.info(), peer.node().name());
        if (!connection.info().secure()) {
            PeerUidCheck.check(
                    connection.channel().localAddress(), connection.channel().remoteAddress());
        }
    }

    /** Marks the handshake as finished and cancels its timeout. */
    final void finish() {
        finished = true;
        timer.cancel();
    }

    @Override
    public final void receive(byte[] data, int offset, int length) {
        if (finished) {
            return;
        }
        try {
            onMessage(ControlMessage.decode(data, offset, length));
        } catch (IOException e) {
            reject(Reason.MALFORMED.exception("malformed handshake message"));
        } catch (HandshakeRejectedException e) {
            reject(e);
        }
    }

    @Override
    public final void onProtocolViolation(String message) {
        reject(Reason.MALFORMED.exception("malformed handshake: received " + message));
    }

    @Override
    public final void drained() {}

    @Override
    public final void shutDown(Uri reason) {
        connection.abort();
    }

    @Override
    public final void closed() {
        reject(Reason.NOT_NOW.exception("the peer closed the connection"));
    }

    public final void reject(HandshakeRejectedException rejection) {
        if (!finished) {
            finish();
            onFailure(rejection);
            connection.close(CloseReason.REFUSED);
        }
    }
}
