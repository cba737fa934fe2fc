package io.patchbay.wamp.codec;

/** Thrown when a peer violates the WAMP protocol, which aborts its session. Has no stack trace. */
public final class ProtocolViolationException extends RuntimeException {
    private static final long serialVersionUID = 1;

    public ProtocolViolationException(String message) {
        super(message, null, false, false);
    }
}
