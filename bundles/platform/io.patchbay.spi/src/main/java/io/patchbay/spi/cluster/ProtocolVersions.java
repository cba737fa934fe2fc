package io.patchbay.spi.cluster;

import java.util.OptionalInt;

/**
 * A range of versions of the cluster protocol. One number covers everything that nodes exchange:
 * links, membership, gossip, every {@link ClusterProtocol}, and the format of replicated records.
 *
 * <p>An addition that an older node may skip needs no new version; see {@link UnknownData}. Any
 * other change does, and must be used only if {@link ClusterChannel#version} or {@link
 * Cluster#protocolVersion} allows it.
 *
 * @param oldest the lowest version, inclusive
 * @param newest the highest version, inclusive
 */
public record ProtocolVersions(int oldest, int newest) {
    /** The versions of this release. They must include the newest one of the previous release. */
    public static final ProtocolVersions SUPPORTED = new ProtocolVersions(5, 5);

    /** Returns the highest version in both ranges, or empty if the nodes are incompatible. */
    public OptionalInt negotiate(ProtocolVersions other) {
        int version = Math.min(newest, other.newest);
        return version >= Math.max(oldest, other.oldest)
                ? OptionalInt.of(version)
                : OptionalInt.empty();
    }

    @Override
    public String toString() {
        return oldest == newest ? "version " + oldest : "versions " + oldest + " to " + newest;
    }
}
