package io.patchbay.bench.net;

/** Callbacks for one connection, invoked on the event-loop thread. */
public interface NioConnectionHandler {
    /** Called when the transport handshake has completed. */
    void onOpen();

    /** Handles a message. The bytes are valid only during this call. */
    void onMessage(byte[] data, int from, int length);

    /**
     * Called at most once when the connection fails or the peer closes it, but not after a local
     * close.
     */
    void onFailure(String reason);
}
