package io.patchbay.cluster.link;

import java.io.IOException;

/**
 * The protocol that decides which nodes are members. It reports its decisions to the {@link
 * ClusterLinkManager}, which carries its messages. Thread-safe.
 */
public interface MembershipProtocol {
    /** Starts the protocol asynchronously. Idempotent. */
    void start();

    /** Handles a protocol message from another node. */
    void receive(byte[] data, int offset, int length) throws IOException;

    /** Announces this node to another one and requests its membership table. */
    void synchronize(String name, String address);

    /** Publishes the comma-separated names of this node's protocols as member metadata. */
    void setProtocols(String names);

    /** Announces that this node is leaving, and then stops the protocol. May block briefly. */
    void close();
}
