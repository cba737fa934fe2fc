package io.patchbay.cluster.handshake;

import io.patchbay.api.transport.ConnectionHandler;
import io.patchbay.cluster.handshake.HandshakeRejectedException.Reason;
import io.patchbay.cluster.wire.ControlMessage;
import io.patchbay.cluster.wire.LinkConnection;
import io.patchbay.net.NettyLoop;

import org.jspecify.annotations.Nullable;

import java.math.BigInteger;
import java.security.SecureRandom;
import java.util.function.Supplier;

/** The accepting side of the link handshake. */
public final class InboundHandshake extends LinkHandshake {
    /** Decides whether to accept a connection. Implementations must be thread-safe. */
    public interface Acceptor {
        /** Returns the identity of the local node. */
        HandshakeRequest self();

        /** Returns the event loop that the connection must use, or {@code null} for any. */
        @Nullable NettyLoop requiredLoop(HandshakeRequest request);

        /**
         * Accepts a connection.
         *
         * @return a supplier of the message handler, to be called after the response has been sent
         * @throws HandshakeRejectedException if the connection is rejected
         */
        Supplier<ConnectionHandler> accept(HandshakeRequest request, LinkConnection connection)
                throws HandshakeRejectedException;
    }

    private static final SecureRandom RANDOM = new SecureRandom();
    private static final int NONCE_BITS = 128;

    private final Acceptor acceptor;
    private final RejectionReporter rejections;
    private final String nonce = new BigInteger(NONCE_BITS, RANDOM).toString(Character.MAX_RADIX);

    public InboundHandshake(
            LinkConnection connection, Acceptor acceptor, RejectionReporter rejections) {
        super(connection);
        this.acceptor = acceptor;
        this.rejections = rejections;
        connection.send(ControlMessage.of("patchbay", "cluster").with("nonce", nonce));
    }

    @Override
    void onMessage(ControlMessage message) throws HandshakeRejectedException {
        HandshakeRequest request = HandshakeRequest.parse(message);
        if (!message.get("nonce").equals(nonce)) {
            throw Reason.REPLAYED.exception(
                    "nonce mismatch in the handshake of " + request.node() + "; possible replay");
        }
        String localCluster = acceptor.self().cluster();
        if (!request.cluster().equals(localCluster)) {
            throw Reason.CLUSTER.exception(
                    "%s belongs to cluster '%s', but this node belongs to '%s'"
                            .formatted(request.node(), request.cluster(), localCluster));
        }
        authenticatePeer(request);
        String target = message.get("target");
        if (!target.isEmpty() && !target.equals(acceptor.self().node().name())) {
            throw Reason.NOT_NOW.exception("the address now belongs to another node");
        }
        NettyLoop loop = acceptor.requiredLoop(request);
        if (loop == null || loop == connection.loop()) {
            accept(request, connection);
            finish();
        } else {
            finish();
            connection.moveTo(loop, moved -> acceptOrAbort(request, moved));
        }
    }

    private void accept(HandshakeRequest request, LinkConnection accepted)
            throws HandshakeRejectedException {
        Supplier<ConnectionHandler> handler = acceptor.accept(request, accepted);
        accepted.send(acceptor.self().toResponse(request.negotiatedVersion()));
        accepted.attach(handler.get());
    }

    private void acceptOrAbort(HandshakeRequest request, LinkConnection moved) {
        try {
            accept(request, moved);
        } catch (HandshakeRejectedException e) {
            rejections.report(moved.info().remote(), e);
            moved.abort();
        }
    }

    @Override
    void onFailure(HandshakeRejectedException rejection) {
        rejections.report(connection.info().remote(), rejection);
        Reason reason = rejection.reason();
        String name = reason.isError() ? "" : acceptor.self().node().name();
        var refusal = ControlMessage.of("refused", reason.label()).with("name", name);
        connection.send(refusal.with("because", String.valueOf(rejection.getMessage())));
    }
}
