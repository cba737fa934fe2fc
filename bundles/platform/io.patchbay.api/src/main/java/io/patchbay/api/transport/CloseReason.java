package io.patchbay.api.transport;

/**
 * The reason for which the router closes a connection. Each transport maps it to its own protocol.
 */
public enum CloseReason {
    /** The session ended normally. */
    NORMAL,
    /** The router has ended the session, or a component that uses the connection is stopping. */
    GOING_AWAY,
    /**
     * The router, the listener or one of their bundles is restarting. The peer should reconnect.
     */
    RESTARTING,
    /** The router cannot serve the peer at the moment. The peer should reconnect. */
    TRY_AGAIN_LATER,
    /** The peer violated the protocol. */
    PROTOCOL_VIOLATION,
    /** The peer was denied access. */
    REFUSED,
    /** The peer does not read its messages fast enough. */
    TOO_SLOW,
    /** An internal error occurred in the router. */
    INTERNAL_ERROR
}
