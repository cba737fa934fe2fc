package io.patchbay.bridge.inbound;

import io.patchbay.api.bridge.BridgeConnector;
import io.patchbay.api.config.ConfigReader;
import io.patchbay.bridge.spec.LinkSpec;
import io.patchbay.bridge.spec.MappingSpec;

import java.util.Optional;

/**
 * Remembers which sources have left {@linkplain BridgeConnector#sourceStateId state} at a broker.
 * Thread-safe; methods may wait briefly for the connector.
 */
public interface SourceHistory {
    /** Returns the options of the last source on this node that used the shard's state. */
    Optional<ConfigReader> previousOptions(LinkSpec link, MappingSpec mapping, int shard);

    /** Returns whether the mappings may include edits of a file that will not be applied. */
    boolean isProvisional();

    /** Records that the shard's source has been opened. */
    void recordOpened(LinkSpec link, MappingSpec mapping, int shard);
}
