package io.patchbay.api.transport;

/**
 * The reason for which the router closes a connection. Each transport maps it to its own protocol.
 */
public enum CloseReason {
    /** The session ended normally. */
    NORMAL,
    /** The router, the listener or one of their components is shutting down. */
    GOING_AWAY,
    /** The peer violated the protocol. */
    PROTOCOL_VIOLATION,
    /** The peer was denied access. */
    REFUSED,
    /** The peer does not read its messages fast enough. */
    TOO_SLOW,
    /** An internal error occurred in the router. */
    INTERNAL_ERROR
}
