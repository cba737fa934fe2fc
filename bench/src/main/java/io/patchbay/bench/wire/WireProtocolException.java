package io.patchbay.bench.wire;

/**
 * Thrown when the server rejects a handshake or sends malformed data. The message is shown to the
 * user.
 */
public final class WireProtocolException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    public WireProtocolException(String message) {
        super(message);
    }
}
