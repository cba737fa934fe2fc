package io.patchbay.cluster.handshake;

import io.patchbay.cluster.handshake.HandshakeRejectedException.Reason;
import io.patchbay.cluster.wire.ControlMessage;
import io.patchbay.spi.cluster.ClusterIdentity.Claim;
import io.patchbay.spi.cluster.Node;
import io.patchbay.spi.cluster.ProtocolVersions;

/**
 * Identifies the connecting node and the purpose of the connection.
 *
 * @param cluster the name of the cluster
 * @param address the node's advertised address, as {@code host:port}
 * @param protocol the protocol of the channel that needs a dedicated connection, or {@link
 *     #CONTROL}
 * @param index the channel index within the protocol
 * @param claim the cluster identity of the node
 * @param versions the protocol versions that the node supports
 */
public record HandshakeRequest(
        String cluster,
        Node node,
        String address,
        String protocol,
        int index,
        Claim claim,
        ProtocolVersions versions) {
    /** Reserved protocol name of the connection that all channels share. */
    public static final String CONTROL = ".control";

    private static final int MAX_STRING_LENGTH = 255;

    /** Describes a node of this release. */
    public HandshakeRequest(
            String cluster, Node node, String address, String protocol, int index, Claim claim) {
        this(cluster, node, address, protocol, index, claim, ProtocolVersions.SUPPORTED);
    }

    /**
     * Encodes the request.
     *
     * @param nonce the nonce sent by the accepting node, which prevents replay
     */
    public ControlMessage toMessage(String nonce) {
        return describeNode().with("nonce", nonce).with("user", protocol).with("index", index);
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
                .with("identity", claim.encode())
                .with("oldest", versions.oldest())
                .with("newest", versions.newest());
    }

    /**
     * Parses a request, a response or a path probe.
     *
     * @throws HandshakeRejectedException if the node is incompatible, or a required attribute is
     *     missing or invalid
     */
    public static HandshakeRequest parse(ControlMessage message) throws HandshakeRejectedException {
        // First, because any other attribute may differ in an incompatible version.
        ProtocolVersions versions = versionsOf(message);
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
                claimOf(message),
                versions);
    }

    /** Reads a peer's cluster identity. */
    public static Claim claimOf(ControlMessage message) throws HandshakeRejectedException {
        try {
            return Claim.decode(message.get("identity"));
        } catch (IllegalArgumentException e) {
            throw Reason.MALFORMED.exception("malformed cluster identity");
        }
    }

    private static ProtocolVersions versionsOf(ControlMessage message)
            throws HandshakeRejectedException {
        var versions =
                new ProtocolVersions(
                        Math.clamp(message.getLong("oldest"), 0, Integer.MAX_VALUE),
                        Math.clamp(message.getLong("newest"), 0, Integer.MAX_VALUE));
        if (ProtocolVersions.SUPPORTED.negotiate(versions).isEmpty()) {
            // Both nodes log this text.
            String format =
                    "incompatible cluster protocol: node %.255s supports %s, but the other node"
                            + " supports %s; upgrade one release at a time,"
                            + " see docs/guides/backup-and-upgrade.md";
            throw Reason.VERSION.exception(
                    format.formatted(message.get("name"), versions, ProtocolVersions.SUPPORTED));
        }
        return versions;
    }

    /** Returns the highest protocol version that the described node and this one support. */
    public int negotiatedVersion() {
        return ProtocolVersions.SUPPORTED.negotiate(versions).orElseThrow();
    }
}
