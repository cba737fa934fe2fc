package io.patchbay.spi.transport;

import io.patchbay.api.transport.Connection;

/** A connection that can queue a message without copying it. */
public interface SharingConnection extends Connection {
    /**
     * Sends a message, in order with all others. It is released once it has been written or
     * discarded.
     */
    void send(SharedMessage message);

    /** Returns the length up to which a message must be copied, because sharing saves nothing. */
    default int maxCopiedBytes() {
        return 0;
    }

    /** Returns the part of {@link #pendingBytes} that belongs to shared messages. */
    long pendingSharedBytes();
}
