package io.patchbay.cluster.handshake;

import io.patchbay.api.cluster.ClusterIdentity.Claim;
import io.patchbay.api.cluster.Node;
import io.patchbay.cluster.handshake.HandshakeRejectedException.Reason;
import io.patchbay.cluster.wire.ControlMessage;

/**
 * Identifies the connecting node and the purpose of the connection.
 *
 * @param cluster the name of the cluster
 * @param address the node's advertised address, as {@code host:port}
 * @param protocol the protocol that owns the channel, or {@link #CONTROL}
 * @param index the channel index within the protocol
 * @param claim the cluster identity of the node
 */
public record HandshakeRequest(
        String cluster, Node node, String address, String protocol, int index, Claim claim) {
    /** Reserved protocol name of the control connection, which tracks reachability. */
    public static final String CONTROL = ".control";

    /**
     * Oldest supported link protocol version. The next release must still support this release's
     * version.
     */
    static final int MIN_VERSION = 2;

    public static final int MAX_VERSION = 2;

    private static final int MAX_STRING_LENGTH = 255;

    /**
     * Encodes the request.
     *
     * @param nonce the nonce sent by the accepting node, which prevents replay
     */
    public ControlMessage toAttributes(String nonce) {
        return ControlMessage.of(
                "oldest",
                Integer.toString(MIN_VERSION),
                "newest",
                Integer.toString(MAX_VERSION),
                "nonce",
                nonce,
                "cluster",
                cluster,
                "name",
                node.name(),
                "run",
                Long.toString(node.bootId()),
                "address",
                address,
                "user",
                protocol,
                "identity",
                claim.encode(),
                "index",
                Integer.toString(index));
    }

    /** Encodes this node's identity as the response to an accepted request. */
    ControlMessage toResponse(int version) {
        return ControlMessage.of(
                "version",
                Integer.toString(version),
                "cluster",
                cluster,
                "name",
                node.name(),
                "run",
                Long.toString(node.bootId()),
                "identity",
                claim.encode(),
                "address",
                address);
    }

    /**
     * Parses a request or response.
     *
     * @throws HandshakeRejectedException if a required attribute is missing or invalid
     */
    static HandshakeRequest parse(ControlMessage attributes) throws HandshakeRejectedException {
        String name = attributes.get("name");
        String address = attributes.get("address");
        long bootId = attributes.getLong("run");
        if (name.isEmpty()
                || name.length() > MAX_STRING_LENGTH
                || address.length() > MAX_STRING_LENGTH
                || bootId < 0) {
            throw new HandshakeRejectedException(
                    Reason.MALFORMED, "the handshake has an invalid node name, address or boot ID");
        }
        return new HandshakeRequest(
                attributes.get("cluster"),
                new Node(name, bootId),
                address,
                attributes.get("user"),
                Math.clamp(attributes.getLong("index"), 0, Integer.MAX_VALUE),
                claimOf(attributes));
    }

    /** Reads a peer's cluster identity. Versions that predate cluster IDs send none. */
    public static Claim claimOf(ControlMessage attributes) throws HandshakeRejectedException {
        try {
            return attributes.has("identity")
                    ? Claim.decode(attributes.get("identity"))
                    : Claim.LEGACY;
        } catch (IllegalArgumentException e) {
            throw new HandshakeRejectedException(Reason.MALFORMED, "malformed cluster identity");
        }
    }

    /**
     * Returns the highest version that both nodes support.
     *
     * @throws HandshakeRejectedException if there is none
     */
    static int negotiateVersion(ControlMessage attributes) throws HandshakeRejectedException {
        long peerMin = attributes.getLong("oldest");
        long peerMax = attributes.getLong("newest");
        if (peerMax < MIN_VERSION || peerMin > MAX_VERSION) {
            throw new HandshakeRejectedException(
                    Reason.VERSION,
                    ("incompatible link protocol: the peer supports versions %d to %d,"
                                    + " this node %d to %d")
                            .formatted(peerMin, peerMax, MIN_VERSION, MAX_VERSION));
        }
        return (int) Math.min(peerMax, MAX_VERSION);
    }
}
