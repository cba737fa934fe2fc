package io.patchbay.transport.rawsocket;

/** The reasons for rejecting a RawSocket handshake. */
enum HandshakeError {
    /** The magic octet is wrong or the serializer ID is 0. No reply is sent. */
    NOT_RAW_SOCKET(0),
    UNSUPPORTED_SERIALIZER(1),
    RESERVED_BITS(3),
    TOO_MANY_CONNECTIONS(4),
    /** The handshake timed out. No reply is sent. */
    TIMEOUT(0);

    private final int code;

    HandshakeError(int code) {
        this.code = code;
    }

    /** Returns the error code of the handshake reply, or 0 if no reply is sent. */
    int code() {
        return code;
    }
}
