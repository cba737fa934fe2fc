/**
 * A WAMP test client that shares no code, and therefore no bugs, with the router. It supports JSON,
 * MessagePack and CBOR over RawSocket and WebSocket, and lets tests violate the protocol.
 */
package io.patchbay.itests.client;
