package io.patchbay.support.jwt;

/** Signals that an issuer is unreachable or returned an invalid response. */
public final class IssuerException extends RuntimeException {
    private static final long serialVersionUID = 1;

    private final int status;

    IssuerException(String message) {
        this(message, 0);
    }

    IssuerException(String message, int status) {
        super(message);
        this.status = status;
    }

    /** Returns the unexpected HTTP status, or 0 if the failure has another cause. */
    public int status() {
        return status;
    }
}
