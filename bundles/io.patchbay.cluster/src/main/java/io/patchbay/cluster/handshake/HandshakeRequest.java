package io.patchbay.cluster.handshake;

import io.patchbay.cluster.handshake.HandshakeRejectedException.Reason;
import io.patchbay.cluster.wire.ControlMessage;
import io.patchbay.spi.cluster.ClusterIdentity.Claim;
import io.patchbay.spi.cluster.Node;

/**
 * Identifies the connecting node and the purpose of the connection.
 *
 * @param cluster the name of the cluster
 * @param address the node's advertised address, as {@code host:port}
 * @param protocol the protocol of the channel that needs a dedicated connection, or {@link
 *     #CONTROL}
 * @param index the channel index within the protocol
 * @param claim the cluster identity of the node
 */
public record HandshakeRequest(
        String cluster, Node node, String address, String protocol, int index, Claim claim) {
    /** Reserved protocol name of the connection that all channels share. */
    public static final String CONTROL = ".control";

    /**
     * Oldest supported link protocol version. The next release must still support this release's
     * version.
     */
    static final int MIN_VERSION = 3;

    public static final int MAX_VERSION = 3;

    private static final int MAX_STRING_LENGTH = 255;

    /**
     * Encodes the request.
     *
     * @param nonce the nonce sent by the accepting node, which prevents replay
     */
    public ControlMessage toMessage(String nonce) {
        return withVersionRange(describeNode())
                .with("nonce", nonce)
                .with("user", protocol)
                .with("index", index);
    }

    /** Encodes this node's identity as the response to an accepted request. */
    ControlMessage toResponse(int version) {
        return describeNode().with("version", version);
    }

    /** Encodes the identity of the node, which {@link #parse} decodes. */
    public ControlMessage describeNode() {
        return ControlMessage.of("cluster", cluster)
                .with("name", node.name())
                .with("run", node.bootId())
                .with("address", address)
                .with("identity", claim.encode());
    }

    /** Adds the link protocol versions that this node supports. */
    static ControlMessage withVersionRange(ControlMessage message) {
        return message.with("oldest", MIN_VERSION).with("newest", MAX_VERSION);
    }

    /**
     * Parses a request or response.
     *
     * @throws HandshakeRejectedException if a required attribute is missing or invalid
     */
    public static HandshakeRequest parse(ControlMessage message) throws HandshakeRejectedException {
        String name = message.get("name");
        String address = message.get("address");
        long bootId = message.getLong("run");
        if (name.isEmpty()
                || name.length() > MAX_STRING_LENGTH
                || address.length() > MAX_STRING_LENGTH
                || bootId < 0) {
            throw Reason.MALFORMED.exception(
                    "the handshake has an invalid node name, address or boot ID");
        }
        return new HandshakeRequest(
                message.get("cluster"),
                new Node(name, bootId),
                address,
                message.get("user"),
                Math.clamp(message.getLong("index"), 0, Integer.MAX_VALUE),
                claimOf(message));
    }

    /** Reads a peer's cluster identity. */
    public static Claim claimOf(ControlMessage message) throws HandshakeRejectedException {
        try {
            return Claim.decode(message.get("identity"));
        } catch (IllegalArgumentException e) {
            throw Reason.MALFORMED.exception("malformed cluster identity");
        }
    }

    /**
     * Returns the highest version that both nodes support.
     *
     * @throws HandshakeRejectedException if there is none
     */
    static int negotiateVersion(ControlMessage message) throws HandshakeRejectedException {
        long peerMin = message.getLong("oldest");
        long peerMax = message.getLong("newest");
        if (peerMax < MIN_VERSION || peerMin > MAX_VERSION) {
            throw Reason.VERSION.exception(
                    ("incompatible link protocol: the peer supports versions %d to %d,"
                                    + " this node %d to %d")
                            .formatted(peerMin, peerMax, MIN_VERSION, MAX_VERSION));
        }
        return (int) Math.min(peerMax, MAX_VERSION);
    }
}
