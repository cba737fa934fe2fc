package io.patchbay.spi.cluster;

import io.patchbay.api.transport.Connection;

import org.osgi.annotation.versioning.ProviderType;

/** A channel of a {@link ClusterProtocol} to another node. */
@ProviderType
public interface ClusterChannel extends Connection {
    /** Returns the highest of the {@link ProtocolVersions} that both nodes support. Constant. */
    int version();

    /** Counts input that the protocol has skipped. Thread-safe. */
    void onSkipped(UnknownData data);
}
