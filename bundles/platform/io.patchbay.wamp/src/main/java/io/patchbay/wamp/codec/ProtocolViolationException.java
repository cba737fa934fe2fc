package io.patchbay.wamp.codec;

/** Thrown when a peer violates the WAMP protocol, which aborts its session. Has no stack trace. */
public sealed class ProtocolViolationException extends RuntimeException
        permits AttributeLimitException {
    private static final long serialVersionUID = 1;

    public ProtocolViolationException(String message) {
        super(message, null, false, false);
    }
}
