package io.patchbay.api.transport;

import io.patchbay.wamp.Uri;

import org.osgi.annotation.versioning.ProviderType;

/**
 * The inbound callbacks of a connection. The transport calls all methods on the connection's event
 * loop.
 */
@ProviderType
public interface ConnectionHandler {
    /**
     * Handles one complete message. The array is borrowed and may be reused after this method
     * returns.
     */
    void receive(byte[] data, int offset, int length);

    /**
     * Handles a violation of the transport protocol by aborting the session, if any, with the given
     * message.
     */
    void onProtocolViolation(String message);

    /** Called when {@link Connection#pendingBytes} drops to zero. */
    void drained();

    /**
     * Ends the session, if any, and closes the connection. A transport that stops passes {@code
     * wamp.close.system_shutdown}; the router decides whether the client gets GOODBYE.
     */
    void shutDown(Uri reason);

    /**
     * Reports messages that the peer has sent, but that are discarded because the connection is
     * aborted. The number is a lower bound.
     */
    default void onInputDiscarded(int messages) {}

    /** Called when the connection has closed. No calls follow. */
    void closed();
}
