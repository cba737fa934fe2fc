package io.patchbay.itests.client;

import java.io.IOException;

/** Thrown when the router rejects the transport handshake. */
public final class HandshakeFailedException extends IOException {
    private static final long serialVersionUID = 1;

    private final int code;

    /**
     * Creates the exception.
     *
     * @param code the RawSocket error code, the HTTP status of a WebSocket upgrade, or 0 if the
     *     router closed the connection
     */
    public HandshakeFailedException(int code) {
        super("Handshake rejected with code " + code);
        this.code = code;
    }

    public int code() {
        return code;
    }
}
