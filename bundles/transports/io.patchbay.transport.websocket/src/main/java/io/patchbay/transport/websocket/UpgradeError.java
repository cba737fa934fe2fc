package io.patchbay.transport.websocket;

/** The reasons for rejecting a WebSocket upgrade. */
enum UpgradeError {
    /** The request is not a valid RFC 6455 opening handshake. */
    NO_HANDSHAKE,
    UNSUPPORTED_VERSION,
    FORBIDDEN_ORIGIN,
    UNSUPPORTED_SUBPROTOCOL,
    /** The router is not accepting further connections. */
    ROUTER_FULL
}
