package io.patchbay.cluster.link;

import java.io.IOException;

/** A gossip protocol that discovers nodes over the control connections. Thread-safe. */
public interface MembershipProtocol {
    /** Starts the protocol asynchronously. Idempotent. */
    void start();

    /** Handles a protocol message from another node. */
    void receive(byte[] data, int offset, int length) throws IOException;

    /** Stops the protocol. */
    void close();
}
